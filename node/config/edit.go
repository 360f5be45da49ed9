package config

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/plainerr"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/network"
)

// Set writes a setting into config.toml, or removes it where there are no values, and returns what Load returns afterwards. Everything else in
// the file stays as it is, comments included. If the result would not load, the file does not change.
func Set(s Sources, key string, values []string) (*Loaded, error) {
	f, err := FieldOf(key)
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
		text, err := editFile(old, key, value)
		if err != nil {
			return nil, unreadableFile(path, err)
		}
		after, err = load(s, text)
		if err == nil && key == "committee.remove_after" {
			err = after.Committee.check(after.knownNetwork())
		}
		return text, err
	})
	if err != nil {
		return nil, err
	}
	return after, nil
}

// FieldOf returns the field of a key that config.toml can have.
func FieldOf(key string) (*Field, error) {
	for _, f := range Fields() {
		if f.Key == key && key != "home" {
			return &f, nil
		}
	}
	return nil, &Error{Field: key, Problem: "is not a setting of " + fileName, Remedy: "`paradox config` lists every key."}
}

// path returns a file's absolute path, because a node may start in another directory. The file must be there, and a network file be valid.
func (f *Field) path(value string) ([]string, error) {
	path, err := filepath.Abs(value)
	if err != nil {
		return nil, fmt.Errorf("config: %s: %w", f.Key, err)
	}
	text, err := bounded.ReadFile(path, maxFile)
	if err != nil {
		return nil, &Error{Field: f.Key, Value: value, Problem: plainerr.Text(err), Remedy: "Name a file that exists."}
	}

	if f.Key == "network" {
		if _, err := network.Parse(text); err != nil {
			return nil, &Error{Field: f.Key, Value: value, Problem: "is not a network file: " + err.Error(),
				Remedy: "Ask the network's founders for theirs."}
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

	v, e := f.convert(v)
	if e != nil {
		return "", e
	}

	line, err := toml.Marshal(map[string]any{"v": v})
	if err != nil {
		return "", fmt.Errorf("config: encoding %s: %w", f.Key, err)
	}
	return strings.TrimPrefix(string(bytes.TrimSpace(line)), "v = "), nil
}

// editFile is edit for the bytes of a file. The result is UTF-8, with the line ends of the file.
func editFile(old []byte, key, value string) ([]byte, error) {
	b, err := userfile.StoredText(old)
	if err != nil {
		return nil, err
	}

	text, err := edit(string(b), key, value)
	if bytes.Contains(userfile.DecodeStored(old), []byte("\r\n")) {
		text = strings.ReplaceAll(text, "\n", "\r\n")
	}
	return []byte(text), err
}

// edit sets a key in a TOML text, or removes it where the value is empty.
func edit(text, key, value string) (string, error) {
	if text = strings.TrimRight(text, "\n"); text != "" {
		text += "\n"
	}
	d, err := parseDocument(text)
	if err != nil {
		return "", err
	}

	section := key[:strings.LastIndex(key, ".")+1]
	var last *statement // of the key's own section
	for i, s := range d.statements {
		switch {
		case !s.header && s.key == key:
			return d.replace(s, value), nil
		case s.header && s.key+"." == section, !s.header && section != "" && strings.HasPrefix(s.key, section):
			last = &d.statements[i]
		}
	}
	if value == "" {
		return d.text, nil
	}
	return d.add(last, section, key, value), nil
}

// replace returns the text with another value in a statement, or without the statement if the
// value is empty. Comments inside the old value move above it.
func (d *document) replace(s statement, value string) string {
	lineStart := strings.LastIndexByte(d.text[:s.from], '\n') + 1
	indent, rest := d.text[lineStart:s.from], d.text[s.to:]
	var b strings.Builder
	b.WriteString(d.text[:lineStart])
	for _, comment := range s.comments {
		b.WriteString(indent + comment + "\n")
	}

	switch behind := strings.TrimLeft(rest, " \t"); {
	case value == "" && strings.HasPrefix(behind, "#"):
		return b.String() + indent + behind
	case value == "":
		_, next, _ := strings.Cut(rest, "\n")
		return b.String() + next
	case d.text[s.value] == '{': // an inline table with this one setting
		return b.String() + indent + strings.TrimPrefix(s.key, s.table) + " = " + value + rest
	}
	return b.String() + d.text[lineStart:s.value] + value + rest
}

// add returns the text with a new setting behind last, the last statement of its section, if any.
func (d *document) add(last *statement, section, key, value string) string {
	line := func(table string) string { return strings.TrimPrefix(key, table) + " = " + value + "\n" }
	switch {
	case last != nil:
		at := last.to + strings.IndexByte(d.text[last.to:], '\n') + 1
		return d.text[:at] + line(last.table) + d.text[at:]
	case section == "": // Settings without a section come before the first one.
		return line("") + d.text
	}

	table := "[" + strings.TrimSuffix(section, ".") + "]\n" + line(section)
	if d.text == "" {
		return table
	}
	return d.text + "\n" + table
}
