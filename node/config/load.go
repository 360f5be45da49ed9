package config

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sort"
	"strings"

	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/container"
	"github.com/phantom-paradox/paradox/internal/plainerr"
	"github.com/phantom-paradox/paradox/internal/symlink"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// Sources are the places that Load reads besides the home directory.
type Sources struct {
	Flags   map[string]any // by Field.Key: only the flags on the command line
	Environ []string       // as of os.Environ
	UserDir string         // the user's home directory, for the default of Home
}

// An Origin is where a value comes from: a default, the file, or else the name of an environment variable or of a flag.
type Origin string

// The origins that are not names.
const (
	FromDefault Origin = "default"
	FromFile    Origin = fileName
)

// Loaded is a configuration with the origins of its values.
type Loaded struct {
	Config
	Origin  map[string]Origin // by Field.Key
	Unknown []string          // PARADOX_ variables without a field; a container may have them for other purposes
}

// fileName is the name of the configuration file in a home.
const fileName = "config.toml"

// Load reads defaults, config.toml, the environment and flags, each of which overrides the one before, and validates the result.
func Load(s Sources) (*Loaded, error) {
	if err := symlink.Check(s.file()); err != nil { // The defaults are not what its operator has chosen.
		return nil, err
	}

	text, err := bounded.ReadFile(s.file(), maxFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, unreadableFile(s.file(), err)
	}
	return load(s, text)
}

// LoadWithoutFile is Load for a new home on another machine, which has no config.toml. The
// variables in withheld are set there to values that are not known here, so the faults of their
// sections are not reported.
func LoadWithoutFile(s Sources, withheld []string) (*Loaded, error) {
	c, err := read(s, nil)
	if err != nil {
		return nil, err
	}

	var unknown []string
	for _, f := range Fields() {
		if slices.Contains(withheld, f.Env) || slices.Contains(withheld, f.Legacy) {
			section, _, _ := strings.Cut(f.Key, ".")
			unknown = append(unknown, section)
		}
	}

	faults := slices.DeleteFunc(c.faults(), func(err error) bool {
		e, ok := errors.AsType[*Error](err)
		if !ok {
			return false
		}
		section, _, _ := strings.Cut(e.Field, ".")
		return slices.Contains(unknown, section)
	})
	return c.Loaded, errors.Join(faults...)
}

// load is Load with the text of config.toml.
func load(s Sources, text []byte) (*Loaded, error) {
	c, err := read(s, text)
	if err != nil {
		return nil, err
	}

	faults := c.faults()
	for _, err := range faults {
		if e, ok := errors.AsType[*Error](err); ok && c.Origin[e.Field] == FromFile {
			e.Problem += " (" + c.source(e.Field) + ")"
		}
	}
	if err := errors.Join(faults...); err != nil {
		return nil, err
	}
	return c.Loaded, nil
}

// read merges the sources without validating the result.
func read(s Sources, text []byte) (*loader, error) {
	l := &loader{Loaded: &Loaded{Origin: map[string]Origin{}}, values: map[string]any{}, fields: Fields()}
	env := environ(s.Environ)
	l.defaults(s.home(env))
	if err := l.file(text); err != nil {
		return nil, unreadableFile(s.file(), err)
	}
	l.environment(env)
	l.flags(s.Flags)

	for _, f := range l.fields {
		v, ok := l.values[f.Key]
		if !ok {
			continue
		}

		converted, e := f.convert(v)
		if e != nil {
			e.Problem += " (from " + l.source(f.Key) + ")"
			return nil, e
		}
		reflect.ValueOf(&l.Config).Elem().FieldByIndex(f.index).Set(reflect.ValueOf(converted))
	}
	return l, nil
}

// A loader merges the sources.
type loader struct {
	*Loaded
	fields   []Field
	values   map[string]any // values has each setting as its last source has it.
	document *document
}

// source returns the origin of a setting, with its line if it is in the file.
func (l *loader) source(key string) string {
	if l.Origin[key] == FromFile {
		return fmt.Sprintf("%s, line %d", fileName, l.document.errorAt(key, "").Line)
	}
	return string(l.Origin[key])
}

func environ(list []string) map[string]string {
	env := map[string]string{}
	for _, s := range list {
		if name, value, ok := strings.Cut(s, "="); ok {
			env[name] = value
		}
	}
	return env
}

// file returns the path of config.toml.
func (s Sources) file() string { return filepath.Join(s.home(environ(s.Environ)), fileName) }

// home is needed before the others, since config.toml lies in it.
func (s Sources) home(env map[string]string) string {
	if h, ok := s.Flags["home"].(string); ok && h != "" {
		return h
	}
	if h := env[Prefix+"HOME"]; h != "" {
		return h
	}
	return filepath.Join(s.UserDir, ".paradox")
}

// defaults sets the values that apply where no source has one.
func (l *loader) defaults(home string) {
	for _, f := range l.fields {
		if f.Default != "" {
			l.values[f.Key] = f.parse(f.Default)
		}
		l.Origin[f.Key] = FromDefault
	}
	l.values["home"] = home
}

// file reads the bytes of config.toml.
func (l *loader) file(b []byte) error {
	text, err := userfile.StoredText(b)
	if err != nil {
		return err
	}
	if l.document, err = parseDocument(string(text)); err != nil {
		return err
	}
	return l.table("", l.document.values)
}

// table takes the settings of a table whose keys begin with prefix.
func (l *loader) table(prefix string, table map[string]any) error {
	for _, name := range slices.Sorted(maps.Keys(table)) {
		key := prefix + name
		section, isTable := table[name].(map[string]any)
		isSection := slices.ContainsFunc(l.fields, func(f Field) bool { return strings.HasPrefix(f.Key, key+".") })

		switch _, known := l.Origin[key]; {
		case key == "home":
			return l.document.errorAt(key, "it sets home, which is where the file itself lies; use --home or PARADOX_HOME")
		case l.Origin[key] == FromFile:
			return l.document.errorAt(key, key+" is set twice")
		case known:
			l.values[key], l.Origin[key] = table[name], FromFile
		case isTable && (isSection || len(section) > 0):
			if err := l.table(key+".", section); err != nil {
				return err
			}
		default:
			return l.document.errorAt(key, "it has the unknown key "+userfile.Quote(key))
		}
	}
	return nil
}

// unreadableFile returns the error for a config.toml that cannot be opened or parsed.
func unreadableFile(path string, err error) error {
	if e, ok := errors.AsType[*userfile.Error](err); ok {
		err = e // It does not name the file again.
	}
	problem := "cannot be read: " + strings.TrimSuffix(plainerr.Text(err), "; is this the right file?")
	return &Error{Field: path, Problem: problem, Remedy: "Fix the file; `paradox config` prints every key."}
}

// environment reads legacy names first, so that PARADOX_ names win over them. An empty variable
// counts only where an empty setting turns something off.
func (l *loader) environment(env map[string]string) {
	known := map[string]bool{container.UserEnv: true, container.StayUpEnv: true}
	for _, f := range l.fields {
		known[f.Env] = true
		for _, name := range []string{f.Legacy, f.Env} {
			v, ok := env[name]
			if v = strings.TrimRight(v, "\r\n"); ok && name != "" && (v != "" || f.offIfEmpty()) {
				l.values[f.Key], l.Origin[f.Key] = f.parse(v), Origin(name)
			}
		}
	}

	for name := range env {
		if strings.HasPrefix(name, Prefix) && !known[name] {
			l.Unknown = append(l.Unknown, name)
		}
	}
	sort.Strings(l.Unknown)
}

// flags reads the settings of the command line.
func (l *loader) flags(set map[string]any) {
	for _, f := range l.fields {
		if v, ok := set[f.Key]; ok {
			l.values[f.Key], l.Origin[f.Key] = v, Origin(f.Flag)
		}
	}
}

// UserDir returns the directory that contains the default home.
func UserDir() string {
	if dir, err := os.UserHomeDir(); err == nil {
		return dir
	}
	return "."
}
