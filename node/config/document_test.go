package config

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

func TestSettingsAsPeopleWriteThem(t *testing.T) {
	for _, c := range []struct {
		text, key string
		want      any
	}{
		{"\ufeff[log]\r\nlevel = \"debug\"\r\n", "log.level", "debug"},
		{"\xff\xfea\x00p\x00i\x00.\x00r\x00a\x00t\x00e\x00=\x007\x00", "api.rate", 7},
		{"```toml\n# f\xfcr Zo\xeb\napi.rate = 7\n```\n", "api.rate", 7},
		{"[api]\n\u00a0rate\u00a0= 7", "api.rate", 7},
		{`history.days = "010"`, "history.days", 10},
		{`history.days = 30.0`, "history.days", 30},

		{`history.size = 6000000000`, "history.size", "6000000000"},
		{`p2p.public = "false"`, "p2p.public", false},
		{`p2p.conns_per_address = 0`, "p2p.conns_per_address", 0},
		{`clock.ntp = ['']`, "clock.ntp", []string{}},
		{`clock.ntp = "a.example, b.example"`, "clock.ntp", []string{"a.example", "b.example"}},
		{`chain.rpc = "http://a.example,http://b.example"`, "chain.rpc", []string{"http://a.example", "http://b.example"}},
		{`chain.rpc = "http://a.example/?k=1,2"`, "chain.rpc", []string{"http://a.example/…"}},
	} {
		loaded, err := loadText(t, c.text, nil)
		if err != nil {
			t.Errorf("%q: got %v, want no error", c.text, err)
			continue
		}

		if f, _ := FieldOf(c.key); !reflect.DeepEqual(f.Value(&loaded.Config), c.want) {
			t.Errorf("%q: got %#v, want %#v", c.text, f.Value(&loaded.Config), c.want)
		}
	}
}

func TestCommasInSizes(t *testing.T) {
	for size, want := range map[string]uint64{
		"1,5 GB": 1.5e9, "0,500 GB": 0.5e9, "1,500 MB": 1.5e9, "1,000,000 kB": 1e9, "1,500.5\u00a0MB": 1.5005e9,
		"1,500 GB": 0, "1,5,0 GB": 0, "1.500,5 GB": 0,
	} {
		h := History{Size: size}
		if err := h.Check(); h.Bytes() != want || want == 0 && !strings.Contains(fmt.Sprint(err), "comma") {
			t.Errorf("%s: got %d, %v, want %d, or for 0 an error about the comma", size, h.Bytes(), err, want)
		}
	}
}

func TestFaultsOfTheFileNameLineAndCause(t *testing.T) {
	for text, want := range map[string]string{
		"[history]\ndays = 0.5":      "is not a whole number (from config.toml, line 2)",
		"[history]\ndays = true":     "is not a whole number",
		"[history]\ndays = 106752":   "is more than 106751 (config.toml, line 2)",
		"[history]\ndays = 1e30":     "is not a whole number",
		"[history]\ndays = 010":      "line 2, column 8: this is not a valid number",
		"[history]\n\nsize = 6GiB":   "line 3, column 8: a text needs quotes",
		"history.archive = 2":        "is not true or false",
		"history.url = true":         "is not a text in quotes",
		"clock.ntp = false":          "is not a list",
		"expect.batch_window = 9e15": "is more than 3600",

		"[p2p]\npublic = False":           "line 2, column 10: write `false`",
		"[log]\nlevel = “debug”":          "line 2, column 9: the quotes are typographic",
		"[log]\nlevel =\n":                "line 2, column 1: the value is missing",
		"[log]\nlevel: debug\n":           "line 2, column 1: this is not a setting",
		"[log]\nlevel = 'é' x":            "line 2, column 13",
		"[log]\nlevel = 'a'\nlevel = 'b'": "line 3, column 1: this key or table is there twice",
		"[log]\n[api]\n[log]":             "line 3, column 1: this key or table is there twice",
		"\n[log]\nlevl = 'a'":             `line 3, column 1: it has the unknown key "log.levl"`,
		`network = "C:\Users\net.json"`:   "single quotes",
		`network = "C:\net\file.json"`:    "single quotes",

		"a" + strings.Repeat(".a", 20_000) + " = 1":   "line 1, column 34: it is nested too deep",
		"a = " + strings.Repeat("[\n", 100_000):       "nested too deep",
		"a = " + strings.Repeat("{a=", 100_000):       "nested too deep",
		strings.Repeat("[[a]]\n", 2000):               "too many keys",
		"a = [" + strings.Repeat("1,", 100_000) + "]": "lists are too long",
		"#" + strings.Repeat(" ", maxFile):            "the limit is 1 MiB",
	} {
		if _, err := loadText(t, text, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.60q: got %v, want %q", text, err, want)
		}
	}
}

func TestFaultsOfTheFileShowNoSecret(t *testing.T) {
	secret := strings.Repeat("77773", 17)
	for _, form := range []string{
		"%s", "akash.key = %s", "akash.key = x%s", "akash.key = ['%s']", "api.rate = '%s'", "%s = 1", "[%s]\n[%[1]s]",
		"admin.operators = ['%s']", "webhook.secret = { a = '%s' }", "ipfs.pinning_tokens = [%s]",
		"%s = 1\n%[1]s = 2", "%s = 1\n[%[1]s]", "a = { %s = 1, %[1]s = 2 }",
	} {
		if _, err := loadText(t, fmt.Sprintf(form, secret), nil); err == nil || strings.Contains(err.Error(), "77773") {
			t.Errorf("%s: got %v, want an error without the secret", form, err)
		}
	}
}

func TestEveryNumberHasAnEnforcedRange(t *testing.T) {
	for _, f := range Fields() {
		if f.typ.Kind() != reflect.Int {
			continue
		}

		r, _ := rangeOf(f.Key)
		for n, valid := range map[int64]bool{r.least - 1: false, r.least: true, r.most: true, r.most + 1: false} {
			if _, err := loadText(t, "", nil, fmt.Sprint(f.Env, "=", n)); (err == nil) != valid {
				t.Errorf("%s = %d: got %v, want valid: %v", f.Key, n, err, valid)
			}
		}
	}
}

func TestAnEmptyVariableTurnsOffWhatAnEmptySettingDoes(t *testing.T) {
	c, err := loadText(t, "admin.listen = '127.0.0.1:1'\nsentry.dsn = 'https://a.example'\napi.rate = 7", nil,
		"PARADOX_CLOCK_NTP=", "PARADOX_HISTORY_SIZE=", "PARADOX_ADMIN_LISTEN=", "SENTRY_DSN=", "PARADOX_API_RATE=")
	if err != nil {
		t.Fatal(err)
	}
	if len(c.Clock.NTP) != 0 || c.History.Size+c.Admin.Listen+c.Sentry.DSN != "" || c.API.Rate != 7 {
		t.Errorf("got %+v, want no time server, size, admin listener or Sentry, and the rate 7", c.Config)
	}
}

func TestSetKeepsCommentsAndLineEnds(t *testing.T) {
	for _, c := range []struct{ text, value, want string }{
		{"[clock]\n  ntp = ['#']  # agreed\n", "c", "[clock]\n  ntp = ['c']  # agreed\n"},
		{"[clock]\nntp = [\n  'a', # one\n  'b',\n] # all\n", "c", "[clock]\n# one\nntp = ['c'] # all\n"},
		{"[clock]\nntp = [] # agreed\n", "", "[clock]\n# agreed\n"},
		{"\ufeff[clock] # time\r\n", "c", "[clock] # time\r\nntp = ['c']\r\n"},
		{"clock = { ntp = [] } # time", "c", "clock.ntp = ['c'] # time\n"},
	} {
		home := t.TempDir()
		if err := os.WriteFile(filepath.Join(home, fileName), []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}

		_, err := Set(Sources{Flags: map[string]any{"home": home}}, "clock.ntp", strings.Fields(c.value))
		if got, _ := os.ReadFile(filepath.Join(home, fileName)); err != nil || string(got) != c.want {
			t.Errorf("%q: got %q, %v, want %q", c.text, got, err, c.want)
		}
	}
}

// FuzzDocument checks that a syntax error has a line.
func FuzzDocument(f *testing.F) {
	f.Add("a = \"\"\"x\"\"\"\" # c\n[b]\nc = [1, # d\n{e.f = 'g'}]\nc = ")
	f.Fuzz(func(t *testing.T, text string) {
		if _, err := parseDocument(text); err != nil && err.(*userfile.Error).Line == 0 { //nolint:errorlint // It is one.
			t.Fatalf("got %v, want a line", err)
		}
	})
}
