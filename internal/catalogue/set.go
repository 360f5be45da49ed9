package catalogue

import (
	"io/fs"
	"strings"

	"github.com/gagliardetto/solana-go"
)

// FilesRoute is the path at which a node serves a file, followed by its CID.
const FilesRoute = "/api/catalogues/files/"

// A Studio is an edition as a node has it.
type Studio struct {
	*Edition

	// Domain is the domain that has served the edition. It is empty for a folder.
	Domain string
	// ReadFile returns a file of the edition from the node's own copy.
	ReadFile func(CID) ([]byte, error)
}

// A Match is the card that describes an item.
type Match struct {
	Kind

	Studio *Studio
	// IsMint is set for a deposited NFT. Key is then its mint, which the studio need not have issued.
	IsMint bool
}

// A Set has the catalogues that a node shows at one moment. It never changes. A nil Set is empty.
type Set struct {
	studios  []*Studio
	byIssuer map[string]*Studio
	changes  Changes
	aspects  Aspects
}

// NewSet returns a set. Of two studios that describe one issuer or mint, the first counts.
func NewSet(studios []*Studio, changes Changes) *Set {
	s := &Set{byIssuer: map[string]*Studio{}, changes: changes}

	for _, studio := range studios {
		if issuer := studio.Signed.Issuer.String(); s.byIssuer[issuer] == nil {
			s.byIssuer[issuer] = studio
			s.studios = append(s.studios, studio)
		}
	}

	return s
}

// WithAspects returns a copy that knows which parts of the cards have changed.
func (s *Set) WithAspects(a Aspects) *Set {
	next := *s
	next.aspects = a

	return &next
}

// Studios returns one studio per issuer, in the operator's order. The caller must not modify them.
func (s *Set) Studios() []*Studio {
	if s == nil {
		return nil
	}

	return s.studios
}

// Studio returns an issuer's studio, or nil.
func (s *Set) Studio(issuer [32]byte) *Studio {
	if s == nil {
		return nil
	}

	return s.byIssuer[solana.PublicKey(issuer).String()]
}

// Find returns the card of an item, which is given as ISSUER/NAME.
func (s *Set) Find(item string) (Match, bool) {
	issuer, name, _ := strings.Cut(item, "/")
	if issuer == vaultIssuer {
		return s.findMint(name)
	}
	if s == nil || s.byIssuer[issuer] == nil {
		return Match{}, false
	}

	studio := s.byIssuer[issuer]

	kind, ok := studio.Kind(name)
	if !ok {
		return Match{}, false
	}

	return Match{Studio: studio, Kind: kind}, true
}

func (s *Set) findMint(mint string) (Match, bool) {
	for _, studio := range s.Studios() {
		if card, ok := studio.Index.Mints[mint]; ok {
			return Match{Studio: studio, Kind: Kind{Key: mint, Card: studio.cards[card]}, IsMint: true}, true
		}
	}

	return Match{}, false
}

// Changed returns when an item last lost its card or got another, in unix seconds, or 0 if there is no note of that.
func (s *Set) Changed(item string) int64 {
	if s == nil {
		return 0
	}

	return s.changes.Of(item)
}

// Aspects returns the notes for each part of the cards.
func (s *Set) Aspects() Aspects {
	if s == nil {
		return Aspects{}
	}

	return s.aspects
}

// SimilarKey returns a key of an item's issuer that would describe the item if case did not matter, or "".
func (s *Set) SimilarKey(item string) string {
	issuer, name, _ := strings.Cut(item, "/")
	if s == nil || s.byIssuer[issuer] == nil {
		return ""
	}

	for lower := range keysOf(strings.ToLower(name)) {
		if key, ok := s.byIssuer[issuer].spellings[lower]; ok {
			return key
		}
	}

	return ""
}

// File returns a file of one of the editions, with its checked media type. For any other CID the error is
// fs.ErrNotExist.
func (s *Set) File(c CID) (file []byte, mediaType string, err error) {
	for _, studio := range s.Studios() {
		if mediaType, ok := studio.types[c]; ok {
			file, err = studio.ReadFile(c)

			return file, mediaType, err
		}
	}

	return nil, "", fs.ErrNotExist
}
