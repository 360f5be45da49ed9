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

func TestOfFindsWhatTheSavingProgramHasChanged(t *testing.T) {
	for _, c := range []struct{ how, name, saved string }{
		{"question marks", "請求-1", "??-1"},
		{"a question mark in Shift-JIS", "請求é-1", "\x90\xbf\x8b\x81?-1"},
		{"a question mark for each half of a pair", "𠮷田-1", "??\x93c-1"},
		{"one question mark for a pair", "𠮷田-1", "?\x93c-1"},
		{"underscores", "Счет 7", "____ 7"},
		{"the closest letters", "Łódź/7", "L\xf3dz/7"},
		{"narrow digits", "請求１２", "??12"},
		{"IBM's codes, as in Windows", "髙﨑Ⅰ-1", "\xfb\xfc\xfa\xb1\x87\x54-1"},
		{"Big5 without Hong Kong's codes", "港十包-1", "\xb4\xe4\xa4\x51\xa5\x5d-1"},
		{"a wide space in GBK", "发票\u30007", "\xb7\xa2\xc6\xb1\xa1\xa17"},
		{"NEC's codes", "髙-1", "\xee\xe0-1"},
		{"a wide space at the end", "松田-1", "\x8f\xbc\x93c-1\x81@"},
	} {
		want := string(userfile.FromWindows([]byte(c.saved)))
		if got := Of(c.name); !slices.Contains(got, want) {
			t.Errorf("%s: got %q, want %q among them", c.how, got, want)
		}
	}
}

func BenchmarkOf(b *testing.B) {
	for b.Loop() {
		Of("請求書-2027-0001")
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
