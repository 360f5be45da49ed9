package api

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/test/cataloguetest"
	"github.com/phantom-paradox/paradox/wire"
)

// serveCups returns a visitor's view of a node whose studio has replaced its hat with cups.
func serveCups(t *testing.T) (visit func(path string) *httptest.ResponseRecorder, cups *catalogue.Studio) {
	t.Helper()

	key, _ := testWallet(1)
	studio := cataloguetest.Studio{Key: key, Network: testNet, Domain: "studio.example"}
	studio.Items = map[string]cataloguetest.Card{"hat": {Name: "Hat"}}
	hats := studio.Open(t)
	studio.Items = map[string]cataloguetest.Card{"cup-": {
		Name: "Cup", Terms: "A fee applies.", Picture: cataloguetest.Picture(1),
		Attributes: []catalogue.Attribute{{Trait: "Weight", Value: "1.50", IsNumber: true}},
	}}
	cups = studio.Open(t)
	set := catalogue.NewSet([]*catalogue.Studio{cups}, cataloguetest.Changes(hats, cups, testTime))
	current := func() *catalogue.Set { return set }

	s, err := New(Config{Backend: newFake(t), Network: testNet, Clock: testClock, Catalogues: current})
	if err != nil {
		t.Fatal(err)
	}

	return func(path string) *httptest.ResponseRecorder { return forward(s, http.MethodGet, path, "192.0.2.1", "") }, cups
}

func TestCardsDescribeOnlyTheIssuersItems(t *testing.T) {
	visit, cups := serveCups(t)
	_, stranger := testWallet(2)
	issuer := cups.Signed.Issuer.String()
	card := cups.Kinds()[0].Card
	want := wire.Cards{HasCatalogues: true, Cards: []wire.ItemCard{
		{Item: stranger.String() + "/cup-7"},
		{Item: issuer + "/hat", Changed: testTime},
		{Item: issuer + "/cup-7", Card: &wire.Card{
			CID: card.CID.String(), Key: "cup-", Domain: "studio.example", Studio: "Studio", Name: "Cup",
			Terms: "A fee applies.", Picture: card.Image.String(),
			Attributes: []wire.CardAttribute{{Trait: "Weight", Value: "1.50"}},
		}},
	}}

	var got wire.Cards

	answer := visit("/api/cards?item=" + want.Cards[0].Item + "&item=" + issuer + "/hat&item=" + issuer + "%2Fcup-7")
	if json.Unmarshal(answer.Body.Bytes(), &got) != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %s, want %+v", answer.Body, want)
	}

	signed, _ := json.Marshal(cups.Signed)
	if got := visit("/api/catalogues").Body; !bytes.Contains(got.Bytes(), signed) {
		t.Errorf("got %s, want the list's entry %s in it", got, signed)
	}
}

func TestTheParametersOfCardsAndFiles(t *testing.T) {
	visit, cups := serveCups(t)
	item := "&item=" + cups.Signed.Issuer.String() + "/cup-1"

	for path, want := range map[string]int{
		"/api/cards": 400, "/api/cards?item=cup-1": 400,
		"/api/cards?" + strings.Repeat(item, 50): 200, "/api/cards?" + strings.Repeat(item, 51): 400,
		catalogue.FilesRoute + "..%2Fstate.json": 400, catalogue.FilesRoute + catalogue.CID{1}.String(): 404,
	} {
		if got := visit(path); got.Code != want || got.Header().Get("Cache-Control") != "no-store" {
			t.Errorf("%.80s: got %d and %v, want %d and no caching", path, got.Code, got.Header(), want)
		}
	}
}

func TestACataloguesFileCannotRunInABrowser(t *testing.T) {
	visit, cups := serveCups(t)
	card := cups.Kinds()[0].Card

	for c, mediaType := range map[catalogue.CID]string{card.Image: "image/png", card.CID: "application/json"} {
		answer := visit(catalogue.FilesRoute + c.String())
		if got := catalogue.CIDOf(answer.Body.Bytes()); got != c {
			t.Errorf("got the file %s, want %s", got, c)
		}

		for header, want := range map[string]string{
			"Content-Type": mediaType, "X-Content-Type-Options": "nosniff",
			"Content-Security-Policy": "default-src 'none'; sandbox", "Cache-Control": "public, max-age=86400, immutable",
		} {
			if got := answer.Header().Get(header); got != want {
				t.Errorf("%s: got %q, want %q", header, got, want)
			}
		}
	}
}

func TestPicturesHaveTheirOwnRateLimit(t *testing.T) {
	visit, cups := serveCups(t)

	for _, path := range []string{catalogue.FilesRoute + cups.Kinds()[0].Card.Image.String(), "/api/asks"} {
		got := 0
		for got <= clientRequestBurst && visit(path).Code == http.StatusOK {
			got++
		}

		if got != clientRequestBurst {
			t.Errorf("%s: got %d answers, want %d", path, got, clientRequestBurst)
		}
	}
}
