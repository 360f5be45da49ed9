package client

import (
	"encoding/json"
	"html"
	"net/url"
	"slices"
	"strings"
	"testing"
)

func TestLinksAreFoundInAnyText(t *testing.T) {
	var v bidVectors

	readVectors(t, "bids.json", &v)

	for _, link := range []string{v.Valid[0].Link, v.Valid[0].Lot, v.Valid[2].Link} {
		data := link[strings.IndexByte(link, '#'):]
		want := []string{data, data}
		quoted, _ := json.Marshal(link)

		for _, text := range []string{
			link, data[1:] + "\n", "My bid: " + link + ".", link + ".Thanks", link + "...", "(" + link + "),",
			"_" + link + "_", "[here](" + link + ")", `<a href="` + html.EscapeString(link) + `">`, string(quoted),
			"https://mail.example/?url=" + url.QueryEscape(link) + "&source=mail", "„" + link + "“。",
			strings.NewReplacer("#", "%23", ":", "%3a", "=", "%3d", "&", "%26", "/", "%2f").Replace(link),
			strings.NewReplacer("=", "&#x3D;", "&", "&#38;", "/", "&#x2f;").Replace(link),
			strings.ReplaceAll(link, "=", `\u003d`), url.QueryEscape(url.QueryEscape(link)),
			html.EscapeString(html.EscapeString(link)),
		} {
			if got := FindLinks(text + " or " + text); !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", text, got, want)
			}
		}
	}
}

func TestAPartOfALinkIsFoundAndRefused(t *testing.T) {
	var v bidVectors

	readVectors(t, "bids.json", &v)

	link := v.Valid[0].Link
	for _, part := range []string{link[:100], link[100:], link[:len(link)-40]} {
		found := FindLinks("I offer " + part + ".")
		if len(found) != 1 {
			t.Fatalf("%s: got %q, want one link", part, found)
		}

		if _, err := ParseBid(vectorNetwork(t).Intents(), found[0]); err == nil {
			t.Errorf("%s: got a bid, want an error", part)
		}
	}
}

func FuzzFindLinks(f *testing.F) {
	var v bidVectors

	readVectors(f, "bids.json", &v)
	f.Add("#bid:", ". Regards")

	link := v.Valid[0].Link

	f.Fuzz(func(t *testing.T, before, after string) {
		want := link[strings.IndexByte(link, '#'):]
		if got := FindLinks(before + link + " " + after); !slices.Contains(got, want) {
			t.Fatalf("got %q, want %s among them", got, want)
		}
	})
}
