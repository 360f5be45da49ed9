package addressbook

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestAnIssuerCanBeAContact(t *testing.T) {
	bob := intent.Key{8}
	for text, want := range map[string]string{
		"bob/sword": bob.String() + "/sword", "carol/sword": "carol/sword", "bob": "bob",
	} {
		if got := (Book{"bob": bob}).Item(text); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func TestContactsAsPeopleEditThem(t *testing.T) {
	bob := `"` + intent.Key{8}.String() + `"`
	book, err := parse([]byte("\ufeff{\r\n\u00a0“bob”: " + bob + "\r\n}"))
	if err != nil || book["bob"] != (intent.Key{8}) {
		t.Errorf("got %v, %v, want bob", book, err)
	}

	for text, want := range map[string]string{
		`{"bob":` + bob + ",\n" + `"bob":` + bob + "}": "line 2, column 1: bob: the field is there twice",
		`{"bob":null}`: "bob: it is null",
		`{"` + intent.Key{9}.String() + `":` + bob + "}": "is itself a key",
		`["bob"]`:                           "want an object, have a list",
		strings.Repeat(" ", maxFile) + "{}": "the limit is 4 MiB",
	} {
		if _, err := parse([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: got %v, want %q", text, err, want)
		}
	}
}

func FuzzContacts(f *testing.F) {
	f.Add([]byte(`{"bob":"` + intent.Key{8}.String() + `"}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		if book, err := parse(b); err == nil && (book == nil || len(book) > maxContacts) {
			t.Errorf("got %d contacts, want a book of at most %d", len(book), maxContacts)
		}
	})
}

func TestACompanyCanBeAContact(t *testing.T) {
	for name, valid := range map[string]bool{
		"Müller Maschinenbau GmbH": true, "Smith & Sons, Inc.": true, "Nord A/S": true, "株式会社 青空": true,
		"-x": false, "=1+1": false, "a\u202eb": false, "a\x1b[0m": false, "": false, strings.Repeat("a ", 60): false,
		intent.Key{9}.String(): false, "Bob " + intent.Key{9}.String(): false,
	} {
		if err := Add(t.TempDir(), name, intent.Key{8}); (err == nil) != valid {
			t.Errorf("%q: got %v, want valid: %t", name, err, valid)
		}
	}

	if key, err := (Book{"Müller GmbH": {8}}).Key("Mu\u0308ller\u00a0 GmbH"); err != nil || key != (intent.Key{8}) {
		t.Errorf("another spelling: got %s, %v, want the contact", key, err)
	}
}
