package labels

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

func TestALongListTellsCopiesFromOriginals(t *testing.T) {
	studio := intent.Key{1}.String()
	stranger := intent.Key{2}.String()

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		items := r.URL.Query()["item"]
		answer := wire.Cards{HasCatalogues: true, Cards: make([]wire.ItemCard, min(len(items), 50))}

		for n := range answer.Cards {
			answer.Cards[n].Item = items[n]
			if strings.HasPrefix(items[n], studio) {
				answer.Cards[n].Card = &wire.Card{Domain: "studio.example"}
			}
		}

		json.NewEncoder(w).Encode(answer)
	}))
	defer server.Close()

	node, err := client.New(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()

	token := intent.Key{3}.String()
	goods := []string{token}

	for n := range 60 {
		goods = append(goods, fmt.Sprint(studio, "/axe-", n), fmt.Sprint(stranger, "/axe-", n))
	}

	found, _ := Read(t.Context(), node, goods)

	for want, got := range map[string]string{
		"from the studio, listed by studio.example": found[studio+"/axe-59"].Origin(studio),
		"resale, listed by studio.example":          found[studio+"/axe-59"].Origin(stranger),
		"not listed here":                           found[stranger+"/axe-59"].Origin(stranger),
		"":                                          found[token].Origin(studio),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}

	server.Close()

	if _, isPartial := Read(t.Context(), node, goods); !isPartial {
		t.Error("got a complete answer from a node that is down, want a partial one")
	}
}
