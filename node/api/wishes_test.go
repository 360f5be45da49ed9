package api

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestAnIntentBelongsToItsFirstWish(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	body := jsonOf(t, pay(t, 1))
	for _, c := range []struct {
		names string
		want  bool
	}{{"", false}, {"; wishes=a", false}, {"; wishes=b", true}, {"; wishes=a", false}, {"; wishes=b.c", false}} {
		_, answer := post(t, h.URL+"/api/intents", typeJSON+c.names, body)
		if got := resultsOf(t, answer)[0]; got.Foreign != c.want || got.State != Pending {
			t.Errorf("%q: got %+v, want it pending with foreign %t", c.names, got, c.want)
		}
	}
}

func FuzzWishes(f *testing.F) {
	for _, names := range []string{"", "; wishes=a", "; wishes=a.b", `; wishes="."`, "; wishes=a; wishes=b"} {
		f.Add(typeJSON + names)
	}

	f.Fuzz(func(t *testing.T, contentType string) {
		w := newWishes()
		for range 2 {
			results := []Result{{ID: &intent.ID{1}}, {ID: &intent.ID{2}}}
			if w.markForeign(contentType, results); results[0].Foreign || results[1].Foreign {
				t.Fatalf("%q: got %+v, want no foreign intent while the names stay the same", contentType, results)
			}
		}
	})
}
