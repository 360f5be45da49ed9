package config

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/knadh/koanf/parsers/toml/v2"
	"github.com/knadh/koanf/v2"
)

func TestEdit(t *testing.T) {
	for name, c := range map[string]struct{ text, key, value, want string }{
		"an empty file":              {"", "api.rate", "7", "[api]\nrate = 7\n"},
		"a setting that is there":    {"# mine\n[api]\n# fast\nrate = 5\nlisten = 'a'\n", "api.rate", "7", "# mine\n[api]\n# fast\nrate = 7\nlisten = 'a'\n"},
		"a section that is there":    {"[api]\nrate = 5\n\n# keys\n[log]\nlevel = 'info'\n", "api.listen", "'a'", "[api]\nrate = 5\nlisten = 'a'\n\n# keys\n[log]\nlevel = 'info'\n"},
		"an empty section":           {"[api]\n\n[log]\n", "api.rate", "7", "[api]\nrate = 7\n\n[log]\n"},
		"another section":            {"[api]\nrate = 5\n", "log.level", "'debug'", "[api]\nrate = 5\n\n[log]\nlevel = 'debug'\n"},
		"a setting without section":  {"[api]\nrate = 5\n", "network", "'n'", "network = 'n'\n[api]\nrate = 5\n"},
		"a dotted key":               {"api.rate = 5\n", "api.rate", "7", "api.rate = 7\n"},
		"beside a dotted key":        {"api.rate = 5\n", "api.listen", "'a'", "api.rate = 5\napi.listen = 'a'\n"},
		"the same name elsewhere":    {"[p2p]\nlisten = ['x']\n", "api.listen", "'a'", "[p2p]\nlisten = ['x']\n\n[api]\nlisten = 'a'\n"},
		"removed":                    {"[api]\nrate = 5\nlisten = 'a'\n", "api.rate", "", "[api]\nlisten = 'a'\n"},
		"removed where it is absent": {"[api]\nrate = 5\n", "api.listen", "", "[api]\nrate = 5\n"},
	} {
		if got, err := edit(c.text, c.key, c.value); err != nil || got != c.want {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, c.want)
		}
	}
}

func TestSet(t *testing.T) {
	home := t.TempDir()
	path := filepath.Join(home, "config.toml")
	s := Sources{Flags: map[string]any{"home": home}}

	for _, set := range []struct {
		key    string
		values []string
		want   any
	}{
		{"api.rate", []string{"7"}, 7},
		{"chain.submit", []string{"false"}, false},
		{"clock.ntp", []string{"a.example", "b.example"}, []string{"a.example", "b.example"}},
		{"log.level", []string{"debug"}, "debug"},
		{"api.rate", nil, 1000},
		{"p2p.tls_cert", []string{path}, path}, // one after the other, and then the address that needs both
		{"p2p.tls_key", []string{path}, path},
		{"p2p.listen", []string{"/ip4/0.0.0.0/tcp/4002/wss"}, []string{"/ip4/0.0.0.0/tcp/4002/wss"}},
	} {

		if _, err := Set(s, set.key, set.values); err != nil {
			t.Fatalf("set %s to %q: %v", set.key, set.values, err)
		}
		c, err := Load(s)
		if err != nil {
			t.Fatal(err)
		}

		f, err := FieldOf(set.key)
		if got := f.Value(&c.Config); err != nil || !reflect.DeepEqual(got, set.want) {
			t.Errorf("%s after it was set to %q: got %v, %v; want %v", set.key, set.values, got, err, set.want)
		}
	}

	before, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	for key, values := range map[string][]string{
		"api.rate": {"many"}, "log.level": {"loud"}, "p2p.public": {"perhaps"}, "api.listen": {"a", "b"}, "home": {"x"}, "no.such": {"x"}, "history.size": {"a lot"},
	} {
		var fault *Error
		if _, err := Set(s, key, values); !errors.As(err, &fault) {
			t.Errorf("set %s to %q: got %v, want a refusal that names the setting", key, values, err)
		}
	}

	if after, err := os.ReadFile(path); err != nil || string(after) != string(before) {
		t.Errorf("refused settings have changed the file from %q to %q, %v", before, after, err)
	}
}

// FuzzEdit: whatever else a valid file has stays in it.
func FuzzEdit(f *testing.F) {
	f.Add("[api]\nrate = 1\n[log]\nlevel = '''\n[x]\n'''\n")
	f.Add("log.level = [\n# ]\n]\n")
	f.Add("[[log]]\nlevel = 1")
	f.Fuzz(func(t *testing.T, text string) {
		before, err := toml.Parser().Unmarshal([]byte(text))
		if err != nil {
			return
		}

		out, err := edit(text, "log.level", "'debug'")
		if err != nil {
			t.Fatalf("%q is valid and cannot be edited: %v", text, err)
		}

		after, err := toml.Parser().Unmarshal([]byte(out))
		if err != nil {
			return // such as a log that is no table; Set refuses it
		}

		want, got := koanf.New("."), koanf.New(".")
		if want.Load(values(before), nil) != nil || got.Load(values(after), nil) != nil {
			return
		}
		for _, k := range []*koanf.Koanf{want, got} {
			if err := k.Set("log.level", "the same"); err != nil {
				t.Fatal(err)
			}
		}
		if !reflect.DeepEqual(want.All(), got.All()) {
			t.Errorf("%q became %q: the other settings were %v and are %v", text, out, want.All(), got.All())
		}
	})
}

// values is a koanf.Provider of a parsed text.
type values map[string]any

func (v values) Read() (map[string]any, error) { return v, nil }
func (v values) ReadBytes() ([]byte, error)    { return nil, errors.ErrUnsupported }
