package pages

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
)

// A label is what a page says about an item or a kind: its card, and who stands behind it.
type label struct {
	// Item is ISSUER/NAME. For a kind, the name is its key.
	Item, Name string
	Issuer     intent.Key
	// Card is nil if no catalogue describes the item.
	Card *catalogue.Card
	// Domain has served the card. It is empty for a card from a folder.
	Domain string
	// StudioPage and KindPage are addresses, if there is a card.
	StudioPage, KindPage string
	// IsUnlisted is set if the node has catalogues, and none describes the item.
	IsUnlisted bool
	// SimilarKey would describe an unlisted item if case did not matter.
	SimilarKey string
	// TermsChanged is the day on which the item's terms changed, or empty. Changed is that for the rest of its card.
	Changed, TermsChanged string
	// IsSprite is set if the picture is enlarged without smoothing.
	IsSprite bool
}

// Label returns the label of an item.
func (l *leaf) Label(item string) *label {
	issuer, name, _ := intent.ItemIssuer(item)
	out := &label{Item: item, Name: name, Issuer: issuer, IsUnlisted: l.HasCatalogues()}

	out.Changed = dayOf(l.catalogues.Changed(item))
	out.TermsChanged = dayOf(l.catalogues.Aspects().Terms.Of(item))

	if out.TermsChanged != "" {
		out.Changed = dayOf(l.catalogues.Aspects().Appearance.Of(item))
	}

	kind, ok := l.catalogues.Find(item)
	if !ok {
		out.SimilarKey = l.catalogues.SimilarKey(item)

		return out
	}

	out.IsUnlisted = false
	out.Card = kind.Card
	out.IsSprite = kind.Studio.IsSprite(kind.Card.Image)
	out.Domain = kind.Studio.Domain
	out.StudioPage = studioPath(kind.Studio)
	out.KindPage = out.StudioPage + "?kind=" + url.QueryEscape(kind.Key)

	if kind.IsMint {
		out.KindPage = "/item/" + item
	}

	return out
}

// HasCatalogues reports whether the node shows any studio.
func (l *leaf) HasCatalogues() bool { return len(l.catalogues.Studios()) > 0 }

func studioPath(s *catalogue.Studio) string { return "/catalogue/" + s.Signed.Issuer.String() }

func studioLabel(s *catalogue.Studio) *label {
	return &label{Item: s.Signed.Issuer.String(), Issuer: intent.Key(s.Signed.Issuer), Card: s.Collection,
		Domain: s.Domain, StudioPage: studioPath(s), IsSprite: s.IsSprite(s.Collection.Image)}
}

// OnChain reports whether the item's token is in the vault. Those have no issuer of their own.
func (b *label) OnChain() bool { return b.Issuer == intent.Key{} }

// Sale returns whether a seller's sale is the studio's own or a resale, or "" if the item is not a listed studio's.
func (b *label) Sale(seller intent.Key) string {
	switch {
	case b.Card == nil, b.OnChain():
		return ""
	case seller == b.Issuer:
		return "from the studio"
	}

	return "resale"
}

// Title returns the name on the card, or else the item's own.
func (b *label) Title() string {
	if b.Card == nil {
		return b.Name
	}

	return plain(b.Card.Name)
}

// Paragraphs returns the lines of the card's description.
func (b *label) Paragraphs() []string {
	return strings.FieldsFunc(b.Card.Description, func(r rune) bool { return r == '\n' || r == '\r' })
}

// Picture returns the address of the card's picture, or "".
func (b *label) Picture() string {
	if b.Card == nil || !b.Card.HasImage() {
		return ""
	}

	return catalogue.FilesRoute + b.Card.Image.String()
}

// A mark is a drawing of five by five cells that stands for an item without a picture.
type mark struct {
	Path string
	Hue  uint32
}

// Mark returns the mark of the item's full name, as web/labels.js draws it.
func (b *label) Mark() mark {
	bits := uint32(7)
	for _, c := range []byte(b.Item) {
		bits = bits*31 + uint32(c)
	}

	var path strings.Builder

	for y := range 5 {
		for x := range 5 {
			if bits>>(y*3+min(x, 4-x))&1 == 1 {
				fmt.Fprintf(&path, "M%d %dh1v1h-1z", x, y)
			}
		}
	}

	return mark{Path: path.String(), Hue: bits % 360}
}
