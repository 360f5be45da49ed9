// Package studio turns a studio's folder of Metaplex files and pictures into a signed catalogue, and checks a
// published one.
package studio

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"
	"unicode/utf8"

	"github.com/dustin/go-humanize"
	"github.com/gagliardetto/solana-go"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// maxFaults bounds the faults of one report. One mistake in a generator would otherwise fill 10,000 lines.
const maxFaults = 50

// Options are the arguments of [Build].
type Options struct {
	Folder  string
	Out     string // Out is the web root of the studio's site.
	Domain  string
	Prefix  string  // Prefix begins every key.
	Terms   *string // Terms, unless it is nil, begins the terms of every item's card.
	Network *intent.Network
	Key     client.Signer
	Now     time.Time
}

// Built describes the edition that [Build] has written.
type Built struct {
	Summary

	// List is the path of catalogues.json.
	List string `json:"list"`
	// Changed has the keys whose items had another card in the edition that Out had before.
	Changed  []string `json:"changed"`
	Warnings []string `json:"warnings"`
	// Sources has an entry for each item's card if [Options.Terms] is set.
	Sources []Source `json:"sources,omitempty"`
}

func networkOf(n *intent.Network) catalogue.Network {
	return catalogue.Network{Name: n.Name, Hash: [32]byte(n.Hash), HasSigned: intent.HasSigned}
}

// A builder is one call of Build.
type builder struct {
	Options

	folder  *folder
	site    *site
	sources []Source
}

// Build writes an edition. It writes the list last, so after an error the site has its earlier edition.
func Build(ctx context.Context, o Options) (_ *Built, err error) {
	b := &builder{Options: o}

	b.Domain, err = catalogue.ParseDomain(o.Domain)
	if err != nil {
		return nil, usererr.Input.Errorf("--domain: %w", err)
	}
	if err := catalogue.CheckKey(o.Prefix); o.Prefix != "" && err != nil {
		return nil, usererr.Input.Errorf("--prefix: %w", err)
	}
	if o.Terms != nil && utf8.RuneCountInString(*o.Terms) > catalogue.MaxTerms {
		return nil, usererr.Input.Errorf("--terms has more than the %d characters that are allowed", catalogue.MaxTerms)
	}

	root, err := os.OpenRoot(o.Folder)
	if err != nil {
		return nil, usererr.Input.Wrap(err)
	}
	defer root.Close()

	b.folder, err = readFolder(root, o.Prefix)
	if err != nil {
		return nil, usererr.Input.Wrap(err)
	}

	b.site, err = openSite(o.Out, networkOf(o.Network))
	if err != nil {
		return nil, err
	}

	index, err := b.writeCards(ctx)
	if err = cmp.Or(b.site.saveSources(), err); err != nil {
		return nil, err
	}

	return b.publish(ctx, index)
}

// writeCards writes the cards with their pictures. Its error names each bad file.
func (b *builder) writeCards(ctx context.Context) (*catalogue.Index, error) {
	index := &catalogue.Index{Items: map[string]catalogue.CID{}}
	faults := b.folder.faults

	for _, d := range b.folder.drafts {
		if len(faults) > maxFaults || ctx.Err() != nil {
			break
		}

		switch card, err := b.writeCard(d); {
		case errors.Is(err, usererr.Input):
			faults = append(faults, err)
		case err != nil:
			return nil, err
		case d.key == collectionKey:
			index.Collection = card
		default:
			index.Items[d.key] = card
		}
	}

	if len(faults) > maxFaults {
		faults = append(faults[:maxFaults], fmt.Errorf("only the first %d faults are shown", maxFaults))
	}

	return index, cmp.Or(ctx.Err(), errors.Join(faults...))
}

func (b *builder) writeCard(d draft) (_ catalogue.CID, err error) {
	card := *d.card
	if d.key == collectionKey && card.Name == "" {
		card.Name = b.Domain[:min(len(b.Domain), catalogue.MaxName)]
	}

	if d.key != collectionKey && b.Terms != nil {
		if err := b.addTerms(d.key, d.file, &card); err != nil {
			return catalogue.CID{}, b.folder.fault(d.file, err)
		}
	}

	if d.picture != "" {
		card.Image, err = b.writePicture(d.picture)
		if err != nil {
			return catalogue.CID{}, err
		}
	}

	file := card.Encode()
	if _, err := catalogue.ParseCard(file); err != nil {
		return catalogue.CID{}, b.folder.fault(d.file, err)
	}

	return b.site.write(file)
}

func (b *builder) writePicture(name string) (catalogue.CID, error) {
	source, err := b.folder.read(name, maxSourceSize)
	if err != nil {
		return catalogue.CID{}, b.folder.fault(name, err)
	}

	if earlier, ok := b.site.pictureOf(source); ok {
		return earlier, nil
	}

	picture, err := convert(source)
	if err != nil {
		return catalogue.CID{}, b.folder.fault(name, err)
	}

	return b.site.writePicture(source, picture)
}

// publish signs an index, reads the edition back as a node would, and then puts it into the list.
func (b *builder) publish(ctx context.Context, index *catalogue.Index) (*Built, error) {
	c, err := b.site.write(index.Encode())
	if err != nil {
		return nil, err
	}

	signed := catalogue.Signed{
		Version: catalogue.Version, Network: b.site.network.Hash, Issuer: solana.PublicKey(b.Key.Address()),
		Domain: b.Domain, Index: c, Created: b.Now.Unix(),
	}

	signature, err := client.SignText(b.Key, string(signed.Text(b.site.network)))
	if err != nil {
		return nil, err
	}

	signed.Signature = solana.Signature(signature)

	read := b.site.readBack(ctx, signed)
	if err := read.Err(); err != nil {
		return nil, fmt.Errorf("reading %s back: %w", b.Out, err)
	}

	built := &Built{Summary: summarize(read.Editions[0]), List: b.site.path(catalogue.ListName), Changed: []string{}}
	built.Sources = b.sources

	err = b.site.updateList(func(list *catalogue.List) {
		switch at := list.IndexOf(signed.Issuer); {
		case at < 0:
			list.Own = append(list.Own, signed)
		case b.isCurrent(list.Own[at], signed):
			built.Created = list.Own[at].Created
		default:
			built.Changed = append(built.Changed, catalogue.ChangedKeys(b.site.itemsOf(list.Own[at]), index.Items)...)
			list.Own[at] = signed
		}

		built.Warnings = b.warnings(list, read.Size)
	})

	return built, err
}

// isCurrent reports whether an earlier statement differs from the new one only in its time, and so can stay.
func (b *builder) isCurrent(earlier, next catalogue.Signed) bool {
	next.Created = earlier.Created
	next.Signature = earlier.Signature

	return earlier == next && intent.HasSigned(next.Issuer, next.Text(b.site.network), next.Signature)
}

func (b *builder) warnings(list *catalogue.List, size int64) []string {
	warnings := b.folder.warnings()

	if err := list.Verify(b.site.network, b.Domain); err != nil {
		warnings = append(warnings, "nodes refuse the list until another catalogue in it is built again: "+err.Error())
	}
	if size > catalogue.DefaultSize {
		warnings = append(warnings, fmt.Sprintf("the files take %s, so operators must raise api.catalogue_size from %s",
			humanize.IBytes(uint64(size)), humanize.IBytes(catalogue.DefaultSize)))
	}

	return warnings
}
