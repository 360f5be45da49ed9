package api

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/wire"
)

// maxCards bounds the items of one request for cards. It is a page of asks, and fits into the bound on headers.
const maxCards = defaultPage

type cardsIn struct {
	Items []string `query:"item,explode" required:"true" minItems:"1" maxItems:"50"`
}

type catalogueFileIn struct {
	CID string `path:"cid"`
}

func (s *Server) registerCatalogues(o operations) {
	get(o, "/api/catalogues", "listCatalogues", "items", "", s.listCatalogues)
	get(o, "/api/cards", "getCards", "items", "", s.cards)

	picture := &huma.MediaType{Schema: &huma.Schema{Type: huma.TypeString, Format: "binary"}}
	op := o.operation(http.MethodGet, catalogue.FilesRoute+"{cid}", "getCatalogueFile", "items")
	op.Responses["200"] = &huma.Response{Description: "The file", Content: map[string]*huma.MediaType{
		catalogue.TypePNG: picture, catalogue.TypeJPEG: picture,
		catalogue.TypeJSON: {Schema: &huma.Schema{Type: huma.TypeObject}},
	}}
	huma.Register(o.api, op, s.catalogueFile)
}

func (s *Server) listCatalogues(context.Context, *none) (*wire.Catalogues, error) {
	out := &wire.Catalogues{Catalogues: []wire.Catalogue{}}

	for _, studio := range s.catalogues().Studios() {
		signed := studio.Signed
		out.Catalogues = append(out.Catalogues, wire.Catalogue{
			Domain: studio.Domain, Name: studio.Collection.Name, Picture: pictureOfCard(studio.Collection),
			Signed: wire.SignedCatalogue{
				Version: signed.Version, Network: intent.Hash(signed.Network), Issuer: intent.Key(signed.Issuer),
				Domain: signed.Domain, Index: signed.Index.String(), Created: signed.Created,
				Signature: intent.Signature(signed.Signature),
			},
		})
	}

	return out, nil
}

func (s *Server) cards(_ context.Context, in *cardsIn) (*wire.Cards, error) {
	if len(in.Items) == 0 || len(in.Items) > maxCards {
		return nil, problem.BadParameter("item", fmt.Sprintf("item must be given 1 to %d times", maxCards),
			"Repeat the parameter for each item, and ask again for the rest.")
	}

	set := s.catalogues()
	out := &wire.Cards{HasCatalogues: len(set.Studios()) > 0}

	for _, item := range in.Items {
		if err := param.Item(item); err != nil {
			return nil, err
		}

		entry := wire.ItemCard{
			Item: item, Changed: set.Changed(item),
			TermsChanged: set.Aspects().Terms.Of(item), AppearanceChanged: set.Aspects().Appearance.Of(item),
		}
		if match, ok := set.Find(item); ok {
			entry.Card = cardOfMatch(match)
		} else {
			entry.SimilarKey = set.SimilarKey(item)
		}

		out.Cards = append(out.Cards, entry)
	}

	return out, nil
}

func cardOfMatch(m catalogue.Match) *wire.Card {
	card := &wire.Card{
		CID: m.Card.CID.String(), Key: m.Key, Domain: m.Studio.Domain, Studio: m.Studio.Collection.Name, OfMint: m.IsMint,
		Name: m.Card.Name, Description: m.Card.Description, Terms: m.Card.Terms, Picture: pictureOfCard(m.Card),
	}
	for _, a := range m.Card.Attributes {
		card.Attributes = append(card.Attributes, wire.CardAttribute{Trait: a.Trait, Value: a.Value})
	}

	return card
}

func pictureOfCard(c *catalogue.Card) string {
	if !c.HasImage() {
		return ""
	}

	return c.Image.String()
}

// catalogueFile serves a studio's bytes at the origin of the wallet page, so a browser must never run them.
func (s *Server) catalogueFile(_ context.Context, in *catalogueFileIn) (*huma.StreamResponse, error) {
	c, err := catalogue.ParseCID(in.CID)
	if err != nil {
		return nil, problem.BadParameter("cid", err.Error(), "Use a CID that /api/cards or /api/catalogues returned.")
	}

	file, mediaType, err := s.catalogues().File(c)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, problem.NotFound("no catalogue of this node has that file")
	}
	if err != nil {
		return nil, s.asProblem(err, "")
	}

	return &huma.StreamResponse{Body: func(hc huma.Context) {
		hc.SetHeader("Content-Type", mediaType)
		hc.SetHeader("Content-Length", strconv.Itoa(len(file)))
		hc.SetHeader("Content-Security-Policy", "default-src 'none'; sandbox")
		hc.SetHeader("Cache-Control", "public, max-age=86400, immutable")
		hc.SetStatus(http.StatusOK)

		_, _ = hc.BodyWriter().Write(file) // The client has gone if this fails.
	}}, nil
}
