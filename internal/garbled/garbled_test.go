package garbled

import (
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

func TestOfFindsWhatWasMadeOfASavedName(t *testing.T) {
	for _, c := range []struct{ page, name, saved string }{
		{"Shift-JIS", "松田-1", "\x8f\xbc\x93c-1"},
		{"Shift-JIS, converted by iconv", "1〜3", "1\x81`3"},
		{"GBK", "发票7", "\xb7\xa2\xc6\xb17"},
		{"Big5", "發票7", "\xb5o\xb2\xbc7"},
		{"EUC-KR", "청구 7", "\xc3\xbb\xb1\xb8 7"},
		{"Windows-1250", "Łódź/7", "\xa3\xf3d\x9f/7"},
		{"Windows-1251", "Счет 7", "\xd1\xf7\xe5\xf2 7"},
		{"Mac Roman", "Müller 7", "M\x9fller 7"},
		{"code page 850, with a no-break space at the end", "7á", "7\xa0"},
	} {
		want := userfile.Trim(string(userfile.FromWindows([]byte(c.saved))))
		if got := Of(c.name); !slices.Contains(got, want) {
			t.Errorf("%s: got %q, want %q among them", c.page, got, want)
		}

		if got := Originals(want); !IsLossy(want) && !isASCII(want) && !slices.Contains(got, c.name) {
			t.Errorf("%s: got the originals %q, want %q among them", c.page, got, c.name)
		}
	}

	if got := Forms("INV-7"); got != nil {
		t.Errorf("got %q, want no other form of ASCII", got)
	}
}

func FuzzForms(f *testing.F) {
	f.Add("請求-1")
	f.Fuzz(func(t *testing.T, name string) {
		if got := Forms(name); slices.Contains(got, name) || slices.Contains(got, "") {
			t.Fatalf("got %q, want only other names", got)
		}
	})
}
