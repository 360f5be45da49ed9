package archive

import (
	"bytes"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/canonical"
)

func encode(t testing.TB, i Info) []byte {
	t.Helper()
	b, err := canonical.Encode(i)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestParseInfo(t *testing.T) {
	want := Info{First: 7, Height: 9, Archive: true, URL: "https://archive.example.org"}
	got, err := ParseInfo(encode(t, want))
	if err != nil || *got != want {
		t.Fatalf("got %+v, %v; want %+v", got, err, want)
	}

	for name, bad := range map[string][]byte{
		"nothing":           nil,
		"a first height 0":  encode(t, Info{Height: 9}),
		"a script's URL":    encode(t, Info{First: 1, URL: "javascript:alert(1)"}),
		"a URL without end": encode(t, Info{First: 1, URL: "https://" + strings.Repeat("a", maxURL)}),
		"bytes after it":    append(encode(t, want), 0),
	} {
		if got, err := ParseInfo(bad); err == nil {
			t.Errorf("%s: got %+v and no error", name, got)
		}
	}
}

func FuzzParseInfo(f *testing.F) {
	f.Add(encode(f, Info{First: 1, Height: 2, URL: "http://a"}))
	f.Fuzz(func(t *testing.T, b []byte) {
		i, err := ParseInfo(b)
		if err == nil && !bytes.Equal(encode(t, *i), b) {
			t.Errorf("%x is accepted, and encoded again as %x", b, encode(t, *i))
		}
	})
}
