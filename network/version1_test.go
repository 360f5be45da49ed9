package network

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"
)

// released returns a file that commit f02a454 has written.
func released(t testing.TB, name string) []byte {
	t.Helper()
	text, err := os.ReadFile("testdata/version1-" + name + ".json")
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestVersion1IsReadButNotRun(t *testing.T) {
	text := released(t, "signed")
	if _, err := Parse(text); !errors.Is(err, ErrVersion1) {
		t.Errorf("Parse: got %v, want ErrVersion1", err)
	}

	f, err := ParseAny(text)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := f.Hash().String(), "EV5AJP7TAmKpbsnDjW8addL6zai2KLj7be7P426qb1gR"; got != want {
		t.Errorf("got the hash %s, want %s", got, want)
	}
	if signed, _, err := f.Founders(); err != nil || len(signed) != 2 {
		t.Errorf("got the signatures of %v and error %v, want both founders", signed, err)
	}
	if !bytes.Equal(f.JSON(), text) {
		t.Errorf("got %s, want the file as it was read", f.JSON())
	}

	f.DropTime++
	if err := f.CheckFounders(); err == nil || !strings.Contains(err.Error(), "since it was signed: drop_time;") {
		t.Errorf("got %v, want an error that names drop_time alone", err)
	}
}

func TestADraftOfVersion1FoundsNothing(t *testing.T) {
	if _, note, err := ParseAnyDraft(released(t, "draft")); err != nil || note == "" {
		t.Errorf("got the note %q and error %v, want a draft", note, err)
	}
	if _, err := ParseAny(released(t, "draft")); err == nil {
		t.Error("got a network file, want an error")
	}
}

func TestVersion1HasItsOwnFieldsAndBounds(t *testing.T) {
	for field, edit := range map[string][2]string{
		"gap":                 {`"version": 1,`, `"version": 1, "gap": 2,`},
		"params.settler_bps":  {`"min_intents"`, `"settler_bps": 1, "min_intents"`},
		"mints[0].token_2022": {`"symbol"`, `"token_2022": true, "symbol"`},
		"drop_time":           {`"drop_time": 1500`, `"drop_time": 63`},
		"withdraw_delay":      {`"withdraw_delay": 3000`, `"withdraw_delay": 10000001`},
		"name":                {`"garden-1"`, `"Garden"`},
	} {
		_, err := ParseAny([]byte(strings.Replace(string(released(t, "signed")), edit[0], edit[1], 1)))
		if e, ok := errors.AsType[*Error](err); !ok || e.Field != field {
			t.Errorf("got %v, want an error about %s", err, field)
		}
	}
}

func FuzzParseAny(f *testing.F) {
	f.Add(released(f, "signed"))
	f.Add(released(f, "draft"))
	f.Fuzz(func(t *testing.T, text []byte) {
		file, err := ParseAny(text)
		if err != nil {
			return
		}
		_ = file.CheckFounders() // any verdict, but no panic
		if again, err := ParseAny(file.JSON()); err != nil || !bytes.Equal(again.JSON(), file.JSON()) {
			t.Errorf("got error %v or another file, want the stable form to be read back", err)
		}
	})
}
