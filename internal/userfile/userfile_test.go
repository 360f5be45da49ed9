package userfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
	"unicode/utf8"
)

// inUTF16 returns a text as PowerShell's > writes it.
func inUTF16(text string) string {
	var b []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"))) {
		b = append(b, byte(unit), byte(unit>>8))
	}
	return string(b)
}

// savedForms returns a text in the forms in which people save and copy it.
func savedForms(text string) map[string]string {
	return map[string]string{
		"plain":               text,
		"BOM":                 "\ufeff" + text,
		"CRLF":                strings.ReplaceAll(text, "\n", "\r\n"),
		"CR":                  strings.ReplaceAll(text, "\n", "\r"),
		"UTF-16":              inUTF16(text),
		"UTF-16 without mark": inUTF16(text)[2:],
		"UTF-16 big-endian":   "\xfe\xff\x00" + strings.TrimSuffix(inUTF16(text)[2:], "\x00"),
		"fence":               "```text\n" + text + "```\n",
		"prompt":              "anna@box:~/net$ cat file\n" + text + "anna@box:~/net$ ",
		"PowerShell prompt":   "PS C:\\Users\\Anna> type file\n" + text,
		"colours":             "\x1b[1;32m" + text + "\x1b[0m",
	}
}

func wantError(t *testing.T, input string, err error, want string) {
	t.Helper()
	if _, ok := errors.AsType[*Error](err); !ok || !strings.Contains(err.Error(), want) {
		t.Errorf("%.80q: got %v, want an *Error with %q", input, err, want)
	}
}

func TestTextReadsEverySavedForm(t *testing.T) {
	const want = "name = Zoë\n# a comment\n"
	forms := savedForms(want)
	forms["Windows-1252"] = "name = Zo\xeb\n# a comment\n"
	for form, text := range forms {
		if got, err := Text([]byte(text)); err != nil || Trim(string(got)) != Trim(want) {
			t.Errorf("%s: got %q, %v, want %q", form, got, err, want)
		}
		if got, err := FirstLine(strings.NewReader(text), 1<<10); err != nil || got != "name = Zoë" {
			t.Errorf("%s: got the first line %q, %v, want name = Zoë", form, got, err)
		}
	}

	for text, want := range map[string]string{"a\nb\x00": "line 2, column 2", "PK\x03\x04": "workbook", `{\rtf1`: "RTF"} {
		_, err := Text([]byte(text))
		wantError(t, text, err, want)
	}
}

func TestQuoteHidesSecrets(t *testing.T) {
	for _, secret := range []string{
		strings.Repeat("5Kd", 29), strings.Repeat("ab", 32), "[" + strings.Repeat("12,", 63) + "1]",
		strings.Repeat("abandon ", 11) + "about",
	} {
		if got := Quote(secret); !strings.Contains(got, "not shown") {
			t.Errorf("got %s, want the secret hidden", got)
		}
	}
	if address := strings.Repeat("A", 44); Quote(address) != `"`+address+`"` {
		t.Errorf("got %s, want the address", Quote(address))
	}
}

type member struct {
	Name   string `json:"name"`
	Weight uint16 `json:"weight"`
}

type club struct {
	Members []member       `json:"members"`
	Big     uint64         `json:"big,string"`
	Open    *bool          `json:"open"`
	Ages    map[string]int `json:"ages"`
}

var small = Limits{Depth: 3, Values: 40, String: 20}

func TestUnmarshalReadsEverySavedForm(t *testing.T) {
	const text = "{\n \"members\": [{\"name\": \"Zoë\", \"weight\": 2}],\n \"big\": \"7\", \"ages\": {\"a\": -1}\n}\n"
	want := club{Members: []member{{"Zoë", 2}}, Big: 7, Ages: map[string]int{"a": -1}}
	forms := savedForms(text)
	forms["no-break spaces"] = strings.ReplaceAll(text, " ", "\u00a0\u200b")
	forms["typographic quotes"] = strings.Replace(text, `"Zoë"`, "“Zoë”", 1)

	for form, text := range forms {
		var got club
		if err := Unmarshal([]byte(text), &got, Options{Limits: small}); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, %v, want %+v", form, got, err, want)
		}
	}
}

func TestUnmarshalNamesPlaceAndCause(t *testing.T) {
	var many strings.Builder
	for i := range 20 {
		fmt.Fprintf(&many, `"n%d":1,`, i)
	}

	for text, want := range map[string]string{
		"":                                          "it is empty",
		"{\"big\":\"1\",\r\n}":                      "line 1, column 11: a comma follows the last element",
		"{\n\"ages\":{\"é\":1 \"b\":2}}":            "line 2, column 15: ages: want a comma",
		`{"members":[{"weight":65536}]}`:            `members[0].weight: "65536" is not a whole number from 0 to 65535`,
		`{"members":[{"weight":1.5}]}`:              "is not a whole number",
		`{"members":[{"weight":"1"}]}`:              "want a whole number without quotes, have a string",
		`{"members":[{"weight":01}]}`:               "not a JSON number",
		`{"members":{}}`:                            "members: want a list, have an object",
		`{"open":1}`:                                "open: want true or false",
		`{"open":True}`:                             "want true or false, have 'T'",
		`{"open":null}`:                             "open: it is null",
		`{"Open":true}`:                             "line 1, column 2: Open: this is not a field; write open",
		`{"ages":{"bob":1,"b\u006fb":2}}`:           "ages.bob: the field is there twice",
		`{"ages":{` + many.String() + `"n19":1}}`:   "ages.n19: the field is there twice",
		"// note\n{}":                               "JSON has no comments",
		`{'open':true}`:                             "double quotes",
		"{\"big\":\"1\n2\"}":                        "line 1, column 10: big: the line ends inside a string",
		`{"big":"C:\x"}`:                            "backslash",
		"{\"big\":\"\xff\"}":                        "not UTF-8",
		`{"members":[`:                              "ends too early",
		`{} {}`:                                     "line 1, column 4: something follows",
		`{"big":"` + strings.Repeat("1", 21) + `"}`: "the limit is 20 bytes",
		`{"members":[` + strings.Repeat("{},", 50) + `{}]}`: "the limit is 40",
	} {
		wantError(t, text, Unmarshal([]byte(text), new(club), Options{Limits: small}), want)
	}

	deep := `{"more":` + strings.Repeat("[", 1<<20)
	wantError(t, deep, Unmarshal([]byte(deep), new(club), Options{Limits: small, Lenient: true}), "the limit is 3 levels")
}

// FuzzScanner checks that the scanner reads JSON as encoding/json does, and writes only valid JSON.
func FuzzScanner(f *testing.F) {
	for _, text := range savedForms(`{"a":[1e3,true,null,"é\ud83d\ude00\ud83d\n"],"b":{}}` + "\n") {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		limits := Limits{Depth: 20, Values: 1000, String: 1000}
		_ = Unmarshal(b, new(club), Options{Limits: limits, Lenient: true})
		s := NewScanner(iotest.OneByteReader(bytes.NewReader(b)), limits)
		out, err := s.Value(nil)
		if err == nil {
			err = s.End()
		}

		var got, want any
		valid := utf8.Valid(b) && json.Unmarshal(b, &want) == nil
		switch {
		case err == nil && !json.Valid(out):
			t.Fatalf("got %q, want valid JSON", out)
		case valid && err != nil && len(b) < 40 && !strings.Contains(err.Error(), "twice"):
			t.Fatalf("got %v, want valid JSON to be read", err)
		case valid && err == nil && (json.Unmarshal(out, &got) != nil || !reflect.DeepEqual(got, want)):
			t.Fatalf("got %v, want %v", got, want)
		}
	})
}

func FuzzText(f *testing.F) {
	for _, text := range savedForms("a = \"é\"\n") {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if got, err := Text(b); err == nil && (!utf8.Valid(got) || bytes.ContainsAny(got, "\r\x00")) {
			t.Fatalf("got %q, want UTF-8 with plain line ends", got)
		}
	})
}
