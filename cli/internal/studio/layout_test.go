package studio

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/catalogue"
)

func TestGeneratorsFoldersBuildAsTheyAre(t *testing.T) {
	other := string(asPNG(corner(4, 4)))
	uploaded := cupWith("ipfs://NewUriToReplace/0.png")

	for name, c := range map[string]struct {
		content  files
		warnings int
	}{
		"HashLips":            {files{"json/0.json": uploaded, "json/_metadata.json": "[]", "images/0.png": art}, 0},
		"HashLips for Solana": {files{"json/0.json": cupWith("0.png"), "images/0.png": art, "gifs/0.gif": ""}, 1},
		"with a logo":         {files{"JSON/0.json": cupWith(""), "Images/0.png": art, "collection.png": other}, 0},
		"with a list":         {files{"metadata/0.json": uploaded, "images/0.png": art, "_dna.json": "[]"}, 1},
		"a relative path":     {files{"json/0.json": cupWith("../images/gold.png"), "images/gold.png": art}, 0},
		"only pictures apart": {files{"0.json": uploaded, "images/0.png": art}, 0},
		"another extension":   {files{"0.json": cupWith("0.jpg"), "0.png": art}, 0},
		"an absolute path":    {files{"0.json": cupWith("/0.png"), "0.png": art}, 0},
		"another name":        {files{"0.json": cupWith("REPLACE"), "0.png": art}, 1},
		"a video":             {files{"0.json": cupWith("0.mp4"), "0.mp4": "video", "0.png": art}, 1},
		"the image wins":      {files{"0.json": cupWith("gold.dat"), "gold.dat": art, "0.png": other}, 1},
		"a partner wins":      {files{"0.json": uploaded, "0.png": art, "images/0.png": other}, 1},
		"one of two formats":  {files{"json/0.json": uploaded, "images/0.png": art, "images/0.gif": other}, 1},
		"a path from the card": {
			files{"json/0.json": cupWith("../art/gold.png"), "art/gold.png": art, "images/0.png": other}, 1,
		},
		"a name in images":   {files{"json/0.json": cupWith("gold.png"), "images/gold.png": art, "images/0.png": other}, 1},
		"the top level wins": {files{"0.png": art, "json/1.json": uploaded, "images/1.png": other}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			got := build(t, optionsFor(t, c.content))
			if len(got.Cards) != 1 || got.Cards[0].Key != "0" || got.Cards[0].Picture != catalogue.CIDOf([]byte(art)) {
				t.Errorf("got %+v, want only the card 0, with its picture", got.Cards)
			}
			if len(got.Warnings) != c.warnings {
				t.Errorf("got the warnings %q, want %d", got.Warnings, c.warnings)
			}
		})
	}
}

func TestAGeneratorsMissingPictureBelongsAmongTheOthers(t *testing.T) {
	const want = "save the picture as images/0.png" // At the top level, it would become the only item.

	_, err := Build(t.Context(), optionsFor(t, files{"json/0.json": cupWith("ipfs://NewUriToReplace/0.png")}))
	if !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestCommonTermsPrecedeThoseOfEachItem(t *testing.T) {
	o := optionsFor(t, files{"a.json": "\ufeff" + `{"Name": "A", "Terms": "Own.", "price": "2"}`, "B b.png": art})
	plain := build(t, o)
	o.Terms = new("Fee.")
	built := build(t, o)

	got, err := json.Marshal(built.Sources)
	must(t, err)

	want := `[{"key":"a","file":"a.json","card":{"name":"A","price":"2","terms":"Fee. Own."}},` +
		`{"key":"b-b","file":"B b.png","card":{"name":"B b","terms":"Fee."}}]`
	if string(got) != want || plain.Sources != nil {
		t.Errorf("got %s, and %v without terms, want %s, and none", got, plain.Sources, want)
	}

	byHand := files{"B b.png": art}
	byHand["a.json"] = `{"name": "A", "terms": "Fee. Own."}`
	byHand["B b.json"] = `{"name": "B b", "terms": "Fee."}`

	if want := build(t, optionsFor(t, byHand)).Index; built.Index != want {
		t.Errorf("got the index %s, want %s, as with the terms in the files", built.Index, want)
	}

	o.Terms = new(strings.Repeat("é", 200))
	if _, err := Build(t.Context(), o); !strings.Contains(fmt.Sprint(err), "a.json: with --terms, its terms have 205") {
		t.Errorf("got %v, want an error about the length of a's terms", err)
	}
}
