package api

import "testing"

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
