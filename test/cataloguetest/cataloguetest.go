// Package cataloguetest builds signed catalogues for tests. It checks no bounds, so it can also build bad ones.
package cataloguetest

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/catalogue"
)

// A Card is a card with the bytes of its picture, which may be nil.
type Card struct {
	Name, Description, Terms string
	Attributes               []catalogue.Attribute
	Picture                  []byte
}

// A Studio is the content of one edition. Key and Network are required.
type Studio struct {
	Key          ed25519.PrivateKey
	Network      *intent.Network
	Domain, Name string
	Logo         []byte
	Created      int64
	Items        map[string]Card
	Mints        map[intent.Key]Card
}

// Files has files by their CIDs.
type Files map[catalogue.CID][]byte

// Add adds a file, and returns its CID.
func (f Files) Add(file []byte) catalogue.CID {
	c := catalogue.CIDOf(file)
	f[c] = file

	return c
}

func (f Files) addCard(c Card) catalogue.CID {
	card := catalogue.Card{Name: c.Name, Description: c.Description, Terms: c.Terms, Attributes: c.Attributes}
	if c.Picture != nil {
		card.Image = f.Add(c.Picture)
	}

	return f.Add(card.Encode())
}

// Picture returns a PNG of one colour, which depends on the seed.
func Picture(seed int) []byte {
	sum := sha256.Sum256(fmt.Append(nil, seed))
	palette := color.Palette{color.RGBA{R: sum[0], G: sum[1], B: sum[2], A: 0xff}}

	var b bytes.Buffer

	_ = png.Encode(&b, image.NewPaletted(image.Rect(0, 0, 64, 64), palette)) // A buffer cannot fail.

	return b.Bytes()
}

// Sign returns the studio's statement for any index.
func (s Studio) Sign(index catalogue.CID) catalogue.Signed {
	n := catalogue.Network{Name: s.Network.Name, Hash: [32]byte(s.Network.Hash)}

	return catalogue.Sign(s.Key, n, cmp.Or(s.Domain, "studio.example"), index, s.Created)
}

// Build returns the edition's statement and files.
func (s Studio) Build() (catalogue.Signed, Files) {
	files := Files{}
	index := catalogue.Index{
		Collection: files.addCard(Card{Name: cmp.Or(s.Name, "Studio"), Picture: s.Logo}),
		Items:      map[string]catalogue.CID{}, Mints: map[string]catalogue.CID{},
	}

	for key, card := range s.Items {
		index.Items[key] = files.addCard(card)
	}

	for mint, card := range s.Mints {
		index.Mints[mint.String()] = files.addCard(card)
	}

	return s.Sign(files.Add(index.Encode())), files
}

// Write publishes the edition in a site's folder, as its only catalogue.
func (s Studio) Write(t testing.TB, site string) {
	t.Helper()

	dir := filepath.Join(site, catalogue.SitePath)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}

	signed, files := s.Build()
	for c, file := range files {
		if err := os.WriteFile(filepath.Join(dir, c.String()), file, 0o644); err != nil {
			t.Fatal(err)
		}
	}

	list := catalogue.List{Own: []catalogue.Signed{signed}}
	if err := atomicfile.Write(filepath.Join(dir, catalogue.ListName), list.Encode(), 0o644); err != nil {
		t.Fatal(err)
	}
}

// Open returns the edition as a node has it once Domain has served it.
func (s Studio) Open(t testing.TB) *catalogue.Studio {
	t.Helper()

	signed, files := s.Build()
	readFile := func(c catalogue.CID) ([]byte, error) { return files[c], nil }
	fetch := func(_ context.Context, c catalogue.CID, _ int) ([]byte, error) { return readFile(c) }

	read := catalogue.Reader{Fetch: fetch, MaxSize: catalogue.DefaultSize}.Read(t.Context(), []catalogue.Signed{signed})
	if err := read.Err(); err != nil {
		t.Fatal(err)
	}

	return &catalogue.Studio{Edition: read.Editions[0], Domain: s.Domain, ReadFile: readFile}
}

// Changes returns the notes of a node that has replaced one edition with another, at a time in unix seconds.
func Changes(old, next *catalogue.Studio, at int64) catalogue.Changes {
	before := catalogue.Description{}
	before.Add(old.Signed, old.Index)

	after := catalogue.Description{}
	after.Add(next.Signed, next.Index)

	return catalogue.Changes{}.With(before, after, at)
}
