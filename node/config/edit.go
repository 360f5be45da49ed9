package config

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"

	"github.com/knadh/koanf/parsers/toml/v2"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/network"
)

// Set writes a setting into config.toml, or removes it where there are no values, and returns what Load returns afterwards. Everything else in
// the file stays as it is, comments included. If the result would not load, the file does not change.
func Set(s Sources, key string, values []string) (*Loaded, error) {
	f, err := settable(key)
	if err != nil {
		return nil, err
	}

	value := ""
	if len(values) > 0 {
		if f.file && len(values) == 1 && values[0] != "" && (key != "network" || !IsURL(values[0])) {
			if values, err = f.path(values[0]); err != nil {
				return nil, err
			}
		}
		if value, err = f.toml(values); err != nil {
			return nil, err
		}
	}

	path := s.file()
	if _, err := os.Stat(filepath.Dir(path)); err != nil {
		return nil, &Error{Field: "home", Value: filepath.Dir(path), Problem: "cannot be read: " + err.Error(), Remedy: "`paradox init --network FILE` makes a home; --home names another."}
	}

	var after *Loaded
	err = atomicfile.Update(path, 0o600, func(old []byte) ([]byte, error) {
		text, err := edit(string(old), key, value)
		if err != nil {
			return nil, &Error{Field: path, Problem: "cannot be read: " + err.Error(), Remedy: "Mend the file first."}
		}
		after, err = load(s, []byte(text))
		return []byte(text), err
	})
	if err != nil {
		return nil, err
	}
	return after, nil
}

// settable returns the field of a key that config.toml can have.
func settable(key string) (*Field, error) {
	for _, f := range Fields() {
		if f.Key == key && key != "home" {
			return &f, nil
		}
	}
	return nil, &Error{Field: key, Problem: "is no setting of " + fileName, Remedy: "`paradox config` prints every key."}
}

// path returns a file's absolute path, because a node may start in another directory. The file must be there, and a network file be valid.
func (f *Field) path(value string) ([]string, error) {
	path, err := filepath.Abs(value)
	if err != nil {
		return nil, fmt.Errorf("config: %s: %w", f.Key, err)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, &Error{Field: f.Key, Value: value, Problem: "cannot be read: " + err.Error(), Remedy: "Say the path of a file that is there."}
	}

	if f.Key == "network" {
		if _, err := network.Parse(text); err != nil {
			return nil, &Error{Field: f.Key, Value: value, Problem: "is no network file: " + err.Error(), Remedy: "Ask the network's founders for theirs."}
		}
	}
	return []string{path}, nil
}

// toml returns values as they stand behind the equals sign.
func (f *Field) toml(values []string) (string, error) {
	var v any = values
	if f.typ.Kind() != reflect.Slice {
		if len(values) != 1 {
			return "", &Error{Field: f.Key, Value: strings.Join(values, " "), Problem: "is more than one value", Remedy: f.Help}
		}
		v = values[0]
	}

	var err error
	switch f.typ.Kind() {
	case reflect.Bool:
		v, err = strconv.ParseBool(values[0])
	case reflect.Int:
		v, err = strconv.Atoi(values[0])
	default:
	}
	if err != nil {
		return "", &Error{Field: f.Key, Value: values[0], Problem: "is no " + f.typ.String(), Remedy: f.Help}
	}

	line, err := toml.Parser().Marshal(map[string]any{"v": v})
	if err != nil {
		return "", fmt.Errorf("config: encoding %s: %w", f.Key, err)
	}
	return strings.TrimPrefix(string(bytes.TrimSpace(line)), "v = "), nil
}

// edit sets a key in a TOML text, or removes it where the value is empty.
func edit(text, key, value string) (string, error) {
	if _, err := toml.Parser().Unmarshal([]byte(text)); err != nil {
		return "", err
	}
	var lines []string
	if text = strings.TrimRight(text, "\n"); text != "" {
		lines = strings.Split(text, "\n")
	}
	list, err := expressions(lines)
	if err != nil {
		return "", err
	}

	at, end, added := place(list, lines, key, value)
	out := append(append(append([]string{}, lines[:at]...), added...), lines[end:]...)
	return strings.Join(out, "\n") + "\n", nil
}

// place returns which lines give way to which others.
func place(list []expression, lines []string, key, value string) (at, end int, added []string) {
	section := key[:strings.LastIndex(key, ".")+1]
	after := -1 // the last expression of the key's own section
	for i, x := range list {
		switch {
		case !x.header && x.key == key && value == "":
			return x.from, x.to, nil
		case !x.header && x.key == key:
			return x.from, x.to, []string{strings.TrimPrefix(key, x.table) + " = " + value}
		case x.header && x.key+"." == section, !x.header && section != "" && strings.HasPrefix(x.key, section):
			after = i
		}
	}

	switch {
	case value == "":
		return 0, 0, nil
	case after >= 0 && list[after].header:
		return list[after].to, list[after].to, []string{strings.TrimPrefix(key, section) + " = " + value}
	case after >= 0:
		return list[after].to, list[after].to, []string{strings.TrimPrefix(key, list[after].table) + " = " + value}
	case section == "": // settings without a section come before the first one
		return 0, 0, []string{key + " = " + value}
	case len(lines) > 0:
		added = []string{""}
	}
	return len(lines), len(lines), append(added, "["+strings.TrimSuffix(section, ".")+"]", strings.TrimPrefix(key, section)+" = "+value)
}

// An expression is a table's header or a setting, with the lines from and up to which it stands.
type expression struct {
	from, to int
	header   bool
	key      string // whole, with that of its table
	table    string // empty, or with a dot at its end
}

// expressions splits a valid TOML text.
func expressions(lines []string) ([]expression, error) {
	var list []expression
	table := ""
	for i := 0; i < len(lines); {
		trimmed := strings.TrimSpace(lines[i])
		if trimmed == "" || trimmed[0] == '#' {
			i++
			continue
		}

		x, err := expressionAt(lines, i)
		if err != nil {
			return nil, err
		}

		if strings.HasPrefix(trimmed, "[[") {
			x.key += "[]" // a list of tables, which no setting is in
		}
		if x.header = trimmed[0] == '['; x.header {
			table = x.key + "."
		} else {
			x.key, x.table = table+x.key, table
		}

		list = append(list, x)
		i = x.to
	}
	return list, nil
}

// expressionAt takes lines until they are valid by themselves: a list or a text can go over several.
func expressionAt(lines []string, from int) (expression, error) {
	var first error
	for to := from + 1; to <= len(lines); to++ {
		m, err := toml.Parser().Unmarshal([]byte(strings.Join(lines[from:to], "\n")))
		if err == nil {
			return expression{from: from, to: to, key: keyOf(m)}, nil
		}
		if first == nil {
			first = err
		}
	}
	return expression{}, first
}

// keyOf returns the dotted key of a table that has one setting.
func keyOf(m map[string]any) string {
	var parts []string
	for len(m) == 1 {
		for k, v := range m {
			parts = append(parts, k)
			m, _ = v.(map[string]any)
		}
	}
	return strings.Join(parts, ".")
}
