package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"sync/atomic"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// Two of three nodes that tell the same are enough for two, and not for three.
func TestNodesAgreeOnAWallet(t *testing.T) {
	asked := make(chan struct{}, 100)
	node := func(balance int) string {
		c := serve(t, func(w http.ResponseWriter, _ *http.Request) {
			asked <- struct{}{}
			fmt.Fprintf(w, `{"wallet":%q,"height":7,"entries":[{"symbol":"USD","balance":"%d"}]}`, intent.Key{5}, balance)
		})
		return c.Address()
	}
	c, err := New(node(1), node(2), node(2))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	if w, err := c.AgreedWallet(t.Context(), intent.Key{5}, 2); err != nil || w.Entries[0].Balance != 2 {
		t.Errorf("for two nodes: got %+v, %v, want a balance of 2", w, err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() {
		for range 3 + 3 + 1 { // the questions above, a round of three, and the next
			<-asked
		}
		cancel()
	}()
	if _, err := c.AgreedWallet(ctx, intent.Key{5}, 3); !errors.Is(err, ErrDisagree) {
		t.Errorf("for three nodes: got %v, want %v", err, ErrDisagree)
	}
}

func TestOneNodeOfTwoMakesNoAgreement(t *testing.T) {
	for name, second := range map[string]string{"no answer": "", "no such item": `{"wallet":%q,"height":7}`} {
		ctx, cancel := context.WithCancel(t.Context())

		var rounds atomic.Int32
		first := serve(t, func(w http.ResponseWriter, _ *http.Request) {
			if rounds.Add(1) > 1 {
				cancel()
			}
			fmt.Fprintf(w, `{"wallet":%q,"height":7,"items":["axe"]}`, intent.Key{5})
		})
		other := serve(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, second, intent.Key{5}) })

		c, err := New(first.Address(), other.Address())
		if err != nil {
			t.Fatal(err)
		}
		if got, err := c.AgreedWallet(ctx, intent.Key{5}, 2); err == nil {
			t.Errorf("%s: got %+v, want an error", name, got)
		}
		c.Close()
		cancel()
	}
}

func TestAgreedConfirmedItemsAreThoseOfEnoughNodes(t *testing.T) {
	node := func(items string) string {
		return serve(t, func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"wallet":%q,"height":7,"confirmed_items":%s}`, intent.Key{5}, items)
		}).Address()
	}

	for other, want := range map[string][]string{`["axe","axe","cap"]`: {"axe"}, `[]`: {}, `null`: nil} {
		a := node(`["axe","bow"]`)
		b := node(other)

		for _, order := range [][2]string{{a, b}, {b, a}} {
			c, err := New(order[0], order[1])
			if err != nil {
				t.Fatal(err)
			}

			w, err := c.AgreedWallet(t.Context(), intent.Key{5}, 2)
			if err != nil || !reflect.DeepEqual(w.ConfirmedItems, want) {
				t.Errorf("beside %s: got %+v, %v, want the confirmed items %#v", other, w, err, want)
			}

			c.Close()
		}
	}
}
