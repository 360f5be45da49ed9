package api

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/duplicates"
	"github.com/phantom-paradox/paradox/wire"
)

func TestAnIntentBelongsToItsFirstWish(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	body := jsonOf(t, pay(t, 1))
	for _, c := range []struct {
		names string
		want  bool
	}{{"", false}, {"; wishes=a", false}, {"; wishes=b", true}, {"; wishes=a", false}, {"; wishes=b.c", false}} {
		_, answer := post(t, h.URL+"/api/intents", typeJSON+c.names, body)
		if got := resultsOf(t, answer)[0]; got.Foreign != c.want || got.State != wire.Pending {
			t.Errorf("%q: got %+v, want it pending with foreign %t", c.names, got, c.want)
		}
	}
}

func TestAMarkedWishIsRefusedUntilItNamesItsRival(t *testing.T) {
	f := newFake(t)
	f.check = func(s *intent.Signed) *intent.Error {
		if s.Nonce == 9 {
			return &intent.Error{Code: intent.BadSignature}
		}
		return nil
	}
	_, h := serve(t, f, 0)

	tag := "" // It is that of the latest warning.

	for step, c := range []struct {
		name  string
		nonce uint64
		want  intent.Code
	}{
		{"a!", 9, intent.BadSignature}, // A stranger's forgery is not a rival.
		{"a!", 1, ""},
		{"a!", 1, ""},
		{"a", 3, ""},
		{"b!", 4, ""},
		{"a!", 2, intent.Equivocation},
		{"a!", 2, intent.Equivocation},
		{"a!TAG", 2, ""},
		{"a!TAG", 1, intent.Equivocation},
		{"a!TAG", 1, ""},
		{"a!", 2, ""}, // A replay is not a new rival.
	} {
		name := strings.Replace(c.name, "TAG", tag, 1)
		_, answer := post(t, h.URL+"/api/intents", typeJSON+"; wishes="+name, jsonOf(t, pay(t, c.nonce)))

		got := resultsOf(t, answer)[0]
		if got.Code != c.want {
			t.Errorf("step %d: got %+v, want the code %q", step, got, c.want)
		}

		if got.Field == duplicates.Field {
			tag = duplicates.TagOf(got.Detail)
		}
	}

	if got := len(f.submitted); got != 8 {
		t.Errorf("got %d submissions to the pool, want 8", got)
	}
}

func FuzzWishes(f *testing.F) {
	for _, names := range []string{"", "; wishes=a", "; wishes=a.b", `; wishes="."`, "; wishes=a; wishes=b"} {
		f.Add(typeJSON + names)
	}

	f.Fuzz(func(t *testing.T, contentType string) {
		w := newWishes()
		for range 2 {
			results := []wire.Result{{ID: &intent.ID{1}}, {ID: &intent.ID{2}}}
			if w.markForeign(contentType, results); results[0].Foreign || results[1].Foreign {
				t.Fatalf("%q: got %+v, want no foreign intent while the names stay the same", contentType, results)
			}
		}
	})
}
