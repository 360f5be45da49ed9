package jsoncopy

import (
	"reflect"
	"strings"
	"testing"
)

const signed = `{"n":1,"any":null,"list":[{"a":"x"}]}`

func TestCompare(t *testing.T) {
	for given, want := range map[string]Result{
		`{}`:                               {},
		`{"n":null,"any":[7],"more":[]}`:   {},
		`{"n":"1","list":[]}`:              {Differing: []string{"list", "n"}},
		`{"n":{},"list":[[]]}`:             {Differing: []string{"list[0]", "n"}},
		`{"N":2,"list":[{"a":"y","b":0}]}`: {Differing: []string{"list[0].a"}, Extra: []string{"N", "list[0].b"}},
		`{"a.b\u202e":1}`:                  {Extra: []string{"a?b?"}},
	} {
		if got, err := Compare([]byte(given), []byte(signed)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v and %v, want %+v", given, got, err, want)
		}
	}
}

func FuzzCompare(f *testing.F) {
	f.Add(`{"n":2,"list":[{"b\n":0}]}`)

	f.Fuzz(func(t *testing.T, given string) {
		r, _ := Compare([]byte(given), []byte(signed))
		if got := Phrase(r.Extra); len(got) > 2*maxNames*maxNameLength || strings.ContainsAny(got, "\n\x1b<") {
			t.Errorf("got %q, want a short and plain phrase", got)
		}
	})
}
