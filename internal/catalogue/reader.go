package catalogue

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/dustin/go-humanize"
	"golang.org/x/sync/errgroup"
)

const (
	// DefaultSize is the default bound on the files of one site together.
	DefaultSize = 256 << 20
	// blockSize is the least that a file counts, because it takes that much of a disk.
	blockSize = 4 << 10
	// parallelFetches bounds the requests to one site at a time, below a browser's six.
	parallelFetches = 4
)

// A FetchFunc returns the file with a CID. It fails if the bytes have another CID, or are more than limit.
type FetchFunc func(ctx context.Context, c CID, limit int) ([]byte, error)

// A Reader reads and checks the editions of one site.
type Reader struct {
	Fetch FetchFunc
	// MaxSize bounds the bytes of all files together.
	MaxSize int64
	// MaxFaults is the number of faults after which it starts no further fetch.
	MaxFaults int
}

// A Reading is the result of [Reader.Read].
type Reading struct {
	// Editions has those whose files have all passed.
	Editions []*Edition
	// Faults has an error for each file that has not, which names the file and its key.
	Faults []error
	// Fetched has the files that were fetched within MaxSize, and Size is what they count together.
	Fetched map[CID]bool
	Size    int64
}

// Err returns the first fault, or nil.
func (r *Reading) Err() error {
	if len(r.Faults) == 0 {
		return nil
	}

	return r.Faults[0]
}

// A pass is one call of Read.
type pass struct {
	Reader

	mu     sync.Mutex // mu guards the rest, and the edition that is being read.
	result Reading
	isFull bool
	cards  map[CID]*Card // cards is shared by the editions, so that MaxSize also bounds memory.
}

// wanted has the role of each file, such as "the card of cup-".
type wanted map[CID]string

// Read reads the editions of verified statements.
func (r Reader) Read(ctx context.Context, list []Signed) *Reading {
	p := &pass{Reader: r, result: Reading{Fetched: map[CID]bool{}}, cards: map[CID]*Card{}}

	for _, s := range list {
		if e, ok := p.edition(ctx, s); ok {
			p.result.Editions = append(p.result.Editions, e)
		}
	}

	slices.SortFunc(p.result.Faults, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })

	if ctx.Err() != nil && len(p.result.Editions) < len(list) {
		p.result.Faults = slices.Insert(p.result.Faults, 0, context.Cause(ctx))
	}

	return &p.result
}

func (p *pass) edition(ctx context.Context, s Signed) (e *Edition, ok bool) {
	e = &Edition{Signed: s, cards: map[CID]*Card{}, types: map[CID]string{s.Index: TypeJSON}, sprites: map[CID]bool{}}
	index := wanted{s.Index: "the index of " + s.Issuer.String()}

	hasIndex := p.fetchAll(ctx, index, MaxIndexSize, func(_ CID, file []byte) (err error) {
		e.Index, err = ParseIndex(file)

		return err
	})
	if !hasIndex {
		return nil, false
	}

	hasCards := p.fetchAll(ctx, e.wantedCards(), MaxCardSize, func(c CID, file []byte) (err error) {
		if p.cards[c] == nil {
			p.cards[c], err = ParseCard(file)
		}

		e.cards[c] = p.cards[c]
		e.types[c] = TypeJSON

		return err
	})
	hasPictures := p.fetchAll(ctx, e.wantedPictures(), MaxPictureSize, func(c CID, file []byte) (err error) {
		e.types[c], err = PictureType(file)
		e.sprites[c] = err == nil && isSprite(file)

		return err
	})

	e.Collection = e.cards[e.Index.Collection]
	e.spellings = map[string]string{}

	for _, key := range slices.Sorted(maps.Keys(e.Index.Items)) {
		e.spellings[strings.ToLower(key)] = key
		e.kinds = append(e.kinds, Kind{Key: key, Card: e.cards[e.Index.Items[key]]})
	}

	return e, hasCards && hasPictures
}

// fetchAll passes each file to accept, one at a time, and reports whether all were accepted. The order of the
// fetches is fixed, so that a caller with a cache gets further with each attempt.
func (p *pass) fetchAll(ctx context.Context, files wanted, limit int, accept func(CID, []byte) error) bool {
	var group errgroup.Group

	group.SetLimit(parallelFetches)

	for _, c := range slices.SortedFunc(maps.Keys(files), func(a, b CID) int { return slices.Compare(a[:], b[:]) }) {
		group.Go(func() error {
			if ctx.Err() != nil || p.hasGivenUp() {
				return errSkipped
			}

			file, err := p.Fetch(ctx, c, limit)

			p.mu.Lock()
			defer p.mu.Unlock()

			if err == nil {
				err = p.count(c, file)
			}
			if err == nil {
				err = accept(c, file)
			}
			if err != nil && !errors.Is(err, errSkipped) {
				p.result.Faults = append(p.result.Faults, fmt.Errorf("%s, file %s: %w", files[c], c, err))
			}

			return err
		})
	}

	return group.Wait() == nil
}

// errSkipped marks a file that was not read because of an earlier fault.
var errSkipped = errors.New("skipped")

func (p *pass) hasGivenUp() bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.isFull || len(p.result.Faults) >= max(p.MaxFaults, 1)
}

// count adds a file to the size. The caller holds mu.
func (p *pass) count(c CID, file []byte) error {
	size := int64(max(len(file), blockSize))

	switch {
	case p.isFull:
		return errSkipped
	case p.result.Fetched[c]:
		return nil
	case size > p.MaxSize-p.result.Size:
		p.isFull = true

		return fmt.Errorf("with it the site's files exceed the %s of api.catalogue_size", humanize.IBytes(uint64(p.MaxSize)))
	}

	p.result.Fetched[c] = true
	p.result.Size += size

	return nil
}
