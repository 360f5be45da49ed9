package config

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strings"

	"github.com/knadh/koanf/parsers/toml/v2"
	"github.com/knadh/koanf/v2"

	"github.com/phantom-paradox/paradox/internal/container"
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
	text, err := os.ReadFile(s.file())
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
	return c, errors.Join(faults...)
}

// load is Load with the text of config.toml.
func load(s Sources, text []byte) (*Loaded, error) {
	c, err := read(s, text)
	if err != nil {
		return nil, err
	}
	if err := c.Check(); err != nil {
		return nil, err
	}
	return c, nil
}

// read merges the sources without validating the result.
func read(s Sources, text []byte) (*Loaded, error) {
	l := &loader{Loaded: &Loaded{Origin: map[string]Origin{}}, k: koanf.New("."), fields: Fields()}
	env := environ(s.Environ)
	layers := []func() error{
		func() error { return l.defaults(s.home(env)) },
		func() error { return l.file(s.file(), text) },
		func() error { return l.environment(env) },
		func() error { return l.flags(s.Flags) },
	}

	for _, layer := range layers {
		if err := layer(); err != nil {
			return nil, err
		}
	}

	if err := l.k.Unmarshal("", &l.Config); err != nil {
		return nil, l.unreadable(err)
	}

	return l.Loaded, nil
}

type loader struct {
	*Loaded
	k      *koanf.Koanf
	fields []Field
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

func (l *loader) defaults(home string) error {
	m := map[string]any{}
	for _, f := range l.fields {
		if f.Default != "" {
			m[f.Key] = f.parse(f.Default)
		}
		l.Origin[f.Key] = FromDefault
	}
	m["home"] = home
	return l.put(m)
}

func (l *loader) file(path string, text []byte) error {
	k := koanf.New(".")
	if err := k.Load(rawText(text), toml.Parser()); err != nil {
		return unreadableFile(path, err)
	}

	known, sections := map[string]bool{}, map[string]bool{}
	for _, f := range l.fields {
		known[f.Key] = true
		if section, _, ok := strings.Cut(f.Key, "."); ok {
			sections[section] = true
		}
	}

	for _, key := range k.Keys() {
		if m, ok := k.Get(key).(map[string]any); ok && len(m) == 0 && sections[key] {
			continue // a header without settings
		}

		switch {
		case key == "home":
			return &Error{Field: path, Problem: "sets home, which is where the file itself lies", Remedy: "remove the line; use --home or PARADOX_HOME"}
		case !known[key]:
			return &Error{Field: path, Problem: fmt.Sprintf("has the unknown key %q", key), Remedy: "`paradox config` prints every key"}
		}
		l.Origin[key] = FromFile
	}

	return l.k.Merge(k)
}

func unreadableFile(path string, err error) error {
	return &Error{Field: path, Problem: "cannot be read: " + err.Error(), Remedy: "mend the file; `paradox config` prints every key"}
}

// rawText is a koanf.Provider of bytes that were read already.
type rawText []byte

// ReadBytes returns the text.
func (t rawText) ReadBytes() ([]byte, error) { return t, nil }

// Read is not called for a provider with a parser.
func (rawText) Read() (map[string]any, error) { return nil, errors.ErrUnsupported }

// environment reads legacy names first, so that PARADOX_ names win over them.
func (l *loader) environment(env map[string]string) error {
	m, known := map[string]any{}, map[string]bool{container.UserEnv: true, container.StayUpEnv: true}
	for _, f := range l.fields {
		known[f.Env] = true
		for _, name := range []string{f.Legacy, f.Env} {
			if v, ok := env[name]; ok && name != "" && v != "" {
				m[f.Key] = f.parse(v)
				l.Origin[f.Key] = Origin(name)
			}
		}
	}

	for name := range env {
		if strings.HasPrefix(name, Prefix) && !known[name] {
			l.Unknown = append(l.Unknown, name)
		}
	}

	sort.Strings(l.Unknown)
	return l.put(m)
}

func (l *loader) flags(set map[string]any) error {
	m := map[string]any{}
	for _, f := range l.fields {
		if v, ok := set[f.Key]; ok {
			m[f.Key] = v
			l.Origin[f.Key] = Origin(f.Flag)
		}
	}
	return l.put(m)
}

func (l *loader) put(flat map[string]any) error {
	for key, v := range flat {
		if err := l.k.Set(key, v); err != nil {
			return fmt.Errorf("config: setting %s: %w", key, err)
		}
	}
	return nil
}

// unreadable returns the error for a text that is not a number or boolean, with the field and the text's origin.
func (l *loader) unreadable(err error) error {
	for _, f := range l.fields {
		one := koanf.New(".")
		var c Config
		if one.Set(f.Key, l.k.Get(f.Key)) == nil && one.Unmarshal("", &c) != nil {
			return &Error{
				Field: f.Key, Value: fmt.Sprint(l.k.Get(f.Key)), Problem: "is no " + f.typ.String() + " (from " + string(l.Origin[f.Key]) + ")",
				Remedy: f.Help,
			}
		}
	}
	return fmt.Errorf("config: %w", err)
}

// UserDir returns the directory that contains the default home.
func UserDir() string {
	if dir, err := os.UserHomeDir(); err == nil {
		return dir
	}
	return "."
}
