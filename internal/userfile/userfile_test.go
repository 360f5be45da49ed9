package userfile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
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

// savedForms returns a text in the forms in which people save it.
func savedForms(text string) map[string]string {
	return map[string]string{
		"plain":             text,
		"BOM":               "\ufeff" + text,
		"CRLF":              strings.ReplaceAll(text, "\n", "\r\n"),
		"CR":                strings.ReplaceAll(text, "\n", "\r"),
		"UTF-16":            inUTF16(text),
		"UTF-16 big-endian": "\xfe\xff\x00" + strings.TrimSuffix(inUTF16(text)[2:], "\x00"),
	}
}

// storedForms returns a text in forms that only a stored file may have, each under the cause that other files get.
func storedForms(text string) map[string]string {
	return map[string]string{
		"line 1, column 2: a zero byte": inUTF16(text)[2:],
		"code fence":                    "```text\n" + text + "```\n",
		"shell prompt":                  "anna@box:~/net$ cat file\n" + text + "anna@box:~/net$ ",
		"this line is a shell prompt":   text + "PS C:\\Users\\Anna> ",
		"colour code":                   "\x1b[1;32m" + text + "\x1b[0m",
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
	for form, text := range forms {
		if got, err := Text([]byte(text)); err != nil || string(got) != want {
			t.Errorf("%s: got %q, %v, want %q", form, got, err, want)
		}
	}

	stored := storedForms(want)
	stored["line 1, column 10: this is not UTF-8 text"] = "name = Zo\xeb\n# a comment\n"
	for cause, text := range stored {
		_, err := Text([]byte(text))
		wantError(t, text, err, cause)
	}

	maps.Copy(forms, stored)
	for form, text := range forms {
		if got, err := StoredText([]byte(text)); err != nil || Trim(string(got)) != Trim(want) {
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
	stored := storedForms(text)
	stored["line 2, column 1: U+00A0 is a no-break space"] = strings.ReplaceAll(text, " ", "\u00a0\u200b")
	stored["line 2, column 23: members[0].name: a typographic quote"] = strings.Replace(text, `"Zoë"`, "“Zoë”", 1)
	stored["a typographic quote"] = strings.Replace(text, `"big"`, `„big"`, 1)
	stored["line 4, column 2: this line is a shell prompt"] = strings.TrimSpace(text) + "anna@box:~$ "

	for cause, text := range stored {
		wantError(t, text, Unmarshal([]byte(text), new(club), Options{Limits: small}), cause)
		forms[cause] = string(StoredJSON([]byte(text)))

		d := NewDecoder(iotest.OneByteReader(strings.NewReader(text)), small)
		wantError(t, text, cmp.Or(d.skip(), d.End()), cause[strings.LastIndex(cause, ":")+1:])
	}

	for form, text := range forms {
		var got club
		if err := Unmarshal([]byte(text), &got, Options{Limits: small}); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, %v, want %+v", form, got, err, want)
		}
	}
}

func TestOnlyATypedFileHasNamesInAnyCase(t *testing.T) {
	const text = `{"Big": "7", "more": null}`

	wantError(t, text, Unmarshal([]byte(text), new(club), Options{Limits: small, Lenient: true}), "lower case")

	typed := Options{Limits: small, Lenient: true, Typed: true}
	if got := new(club); Unmarshal([]byte(text), got, typed) != nil || got.Big != 7 {
		t.Errorf("got %+v, want 7", got)
	}

	const twice = `{"Big": "7", "big": "8"}`
	wantError(t, twice, Unmarshal([]byte(twice), new(club), typed), "twice")
}

func TestADecoderDoesNotBufferAnEndlessString(t *testing.T) {
	_, err := NewDecoder(unending(`"`+strings.Repeat("a", 4<<20)), small).String()
	wantError(t, "a long string", err, "too long")
}

func TestUnmarshalNamesPlaceAndCause(t *testing.T) {
	var many strings.Builder
	for i := range 20 {
		fmt.Fprintf(&many, `"n%d":1,`, i)
	}

	for text, want := range map[string]string{
		"":                                          "it is empty",
		"{\"big\":\"1\",\r\n}":                      "line 1, column 11: a comma follows the last element",
		"{\n\"ages\":{\"é\":1 \"b\":2}}":            "line 2, column 15: ages: this is not JSON",
		`{"members":[{"weight":65536}]}`:            `members[0].weight: "65536" is not a whole number from 0 to 65535`,
		`{"members":[{"weight":1.5}]}`:              "is not a whole number",
		`{"members":[{"weight":"1"}]}`:              "want a whole number without quotes, have a string",
		`{"members":[{"weight":01}]}`:               "line 1, column 24: members[0]: this is not JSON",
		`{"members":{}}`:                            "members: want a list, have an object",
		`{"open":1}`:                                "open: want true or false",
		`{"open":True}`:                             "open: this is not JSON: invalid character 'T'",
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

// FuzzUnmarshal checks that just the valid JSON is read, and that a stored file keeps its meaning.
func FuzzUnmarshal(f *testing.F) {
	const seed = `{"a":[1e3,true,null,"é“\ud83d\ude00\ud83d\n"],"b":{}}` + "\n"
	for _, forms := range []map[string]string{savedForms(seed), storedForms(seed)} {
		for _, text := range forms {
			f.Add([]byte(text))
		}
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		o := Options{Limits: Limits{Depth: 20, Values: 1000, String: 1000}, Lenient: true}
		_ = Unmarshal(StoredJSON(b), new(club), o)
		_, _ = Values(bytes.NewReader(b), o.Limits)

		var out json.RawMessage
		err := Unmarshal(b, &out, o)

		var got, want any
		valid := utf8.Valid(b) && json.Unmarshal(b, &want) == nil
		switch {
		case err == nil && !json.Valid(Decode(b)):
			t.Fatalf("got %q, want an error", out)
		case valid && err != nil && len(b) < 40 && !strings.Contains(err.Error(), "twice"):
			t.Fatalf("got %v, want valid JSON to be read", err)
		case valid && (json.Unmarshal(StoredJSON(b), &got) != nil || !reflect.DeepEqual(got, want)):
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
