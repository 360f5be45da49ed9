package client

import (
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func readVectors(t testing.TB, name string, v any) {
	t.Helper()
	b, err := os.ReadFile("../../docs/spec/vectors/" + name)
	if err == nil {
		err = json.Unmarshal(b, v)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func vectorNetwork(t testing.TB) *network.File {
	t.Helper()
	var v struct{ File json.RawMessage }
	readVectors(t, "network.json", &v)
	f, err := network.Parse(v.File)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

type requestVectors struct {
	Page                     string
	To, Mint                 intent.Key
	Valid, Invalid, Checkout []struct {
		Why, Link, Reference   string
		Label, Message, Return string
		Written                bool
		Amount                 uint64 `json:",string"`
		Since, Expires         int64
	}
}

func TestRequestVectors(t *testing.T) {
	n, v := vectorNetwork(t).Intents(), requestVectors{}
	readVectors(t, "request.json", &v)
	for _, c := range slices.Concat(v.Valid, v.Checkout) {
		parse := ParseRequest
		if slices.Contains(v.Checkout, c) {
			parse = ParseCheckout
		}

		want := Request{To: v.To, Mint: v.Mint, Amount: c.Amount, Reference: c.Reference}
		want.Label, want.Message, want.Return = c.Label, c.Message, c.Return
		if c.Expires != 0 {
			want.Expires = time.Unix(c.Expires, 0)
		}
		if c.Since != 0 {
			want.Since = time.Unix(c.Since, 0)
		}

		if got, err := parse(n, c.Link); err != nil || *got != want || got.Check() != nil {
			t.Errorf("%s: got %+v, %v, want %+v", c.Why, got, err, want)
		}
		if got := want.Link(n, v.Page); c.Written && got != c.Link {
			t.Errorf("%s: got the link %s, want %s", c.Why, got, c.Link)
		}
	}

	for _, c := range v.Invalid {
		if _, err := ParseRequest(n, c.Link); !errors.Is(err, ErrRequest) {
			t.Errorf("%s: got %v, want %v", c.Why, err, ErrRequest)
		}
	}
}

func FuzzParseRequest(f *testing.F) {
	n, v := vectorNetwork(f).Intents(), requestVectors{}
	readVectors(f, "request.json", &v)
	for _, c := range slices.Concat(v.Valid, v.Invalid, v.Checkout) {
		f.Add(c.Link)
	}

	f.Fuzz(func(t *testing.T, link string) {
		want, err := ParseCheckout(n, link)
		if err != nil {
			return
		}
		if got, err := ParseCheckout(n, want.Link(n, v.Page)); err != nil || *got != *want {
			t.Errorf("written and read again: got %+v, %v, want %+v", got, err, want)
		}
	})
}

func TestADamagedRequestSaysSo(t *testing.T) {
	var v struct{ Damaged []struct{ Why, Link string } }

	readVectors(t, "request.json", &v)

	for _, c := range v.Damaged {
		got, err := ParseCheckout(vectorNetwork(t).Intents(), c.Link)
		if !errors.Is(err, ErrRequest) || !strings.Contains(err.Error(), damagedLink) {
			t.Errorf("%s: got %+v, %v, want %q", c.Why, got, err, damagedLink)
		}
	}
}
