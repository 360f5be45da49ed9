package archive

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	publishEvery  = time.Hour   // each snapshot writes the whole state once more
	publishPoll   = time.Second // between looks at the node's status
	keptSnapshots = 2           // a download of the previous one can finish
	reserveFactor = 4           // times the store's reserve stays free, so that heights can still be written

	// publishedBucket is part of the format of a data directory. Under keptKey it has the list of complete snapshots. Under blockPrefix, a
	// snapshot's number and a CID it has each block, written before the block is pinned, so that a crash loses no pin.
	publishedBucket = "published"
	keptKey         = "kept"
	blockPrefix     = "b"
)

// Published describes a snapshot on IPFS.
type Published struct {
	Number uint64 `cbor:"number"` // counts this node's snapshots
	Height uint64 `cbor:"height"`
	CID    string `cbor:"cid"` // of the root
}

// PublisherConfig has the parts that a Publisher works with.
type PublisherConfig struct {
	Store   *storage.Store
	IPFS    *storage.IPFS
	Status  func() *consensus.Status
	Export  func(io.Writer) (*snapshot.Info, error)
	Archive bool // false: nothing is published, and earlier snapshots are deleted
	Logger  *slog.Logger
}

// A Publisher keeps an archive's newest snapshots on IPFS.
type Publisher struct {
	cfg    PublisherConfig
	bucket *storage.Bucket
	kept   atomic.Pointer[[]Published] // the newest first
	due    time.Time                   // of the next snapshot; owned by Run

	tooLarge bool                             // no further attempt is made; owned by Run
	free     func(dir string) (uint64, error) // storage.FreeBytes, except in tests
}

// NewPublisher returns a publisher that knows the snapshots of earlier runs.
func NewPublisher(cfg PublisherConfig) (*Publisher, error) {
	bucket, err := cfg.Store.Bucket(publishedBucket)
	if err != nil {
		return nil, err
	}
	var kept []Published
	value, err := bucket.Get([]byte(keptKey))
	if err == nil && value != nil {
		err = canonical.Decode(value, &kept, canonical.Limits{})
	}
	if err != nil {
		return nil, fmt.Errorf("reading the list of published snapshots: %w", err)
	}

	p := &Publisher{cfg: cfg, bucket: bucket, free: storage.FreeBytes}
	p.kept.Store(&kept)
	return p, nil
}

// Newest returns the newest snapshot, or the zero value. It is safe for concurrent use.
func (p *Publisher) Newest() Published {
	if kept := *p.kept.Load(); len(kept) > 0 {
		return kept[0]
	}
	return Published{}
}

// Run publishes snapshots until ctx ends. On a node that is not an archive it deletes them and returns.
func (p *Publisher) Run(ctx context.Context) error {
	if !p.cfg.Archive {
		err := p.cfg.Store.Jobs().Report("deleting published snapshots", p.deleteAll(ctx))
		if err != nil && ctx.Err() == nil {
			p.cfg.Logger.Warn("published snapshots stay on disk until the next start", "err", err)
		}
		return nil
	}

	pause := backoff.Pause{First: 2 * firstPause, Longest: publishEvery}
	poll, announce := time.NewTicker(publishPoll), time.NewTimer(firstPause)
	defer poll.Stop()
	defer announce.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-announce.C: // repeated, since the DHT may have had no peers
			if id, err := cid.Decode(p.Newest().CID); err == nil {
				p.cfg.IPFS.Provide(id)
			}
			announce.Reset(pause.Next())

		case now := <-poll.C:
			before := p.Newest()
			if err := p.publishIfDue(ctx, now); err != nil && ctx.Err() == nil {
				p.cfg.Logger.Warn("cannot publish a snapshot", "err", err, "retry_in_an_hour", !p.tooLarge)
			}
			if s := p.Newest(); s != before {
				p.cfg.Logger.Info("published a snapshot on IPFS", "height", s.Height, "cid", s.CID)
				pause.Reset()
				announce.Reset(0)
			}
		}
	}
}

func (p *Publisher) publishIfDue(ctx context.Context, now time.Time) error {
	if s := p.cfg.Status(); p.tooLarge || now.Before(p.due) || !s.Synced || s.Height <= p.Newest().Height {
		return nil
	}
	p.due = now.Add(publishEvery)
	return p.cfg.Store.Jobs().Report("publishing a snapshot", p.publishAndSweep(ctx))
}

func (p *Publisher) publishAndSweep(ctx context.Context) error {
	if err := p.sweep(ctx); err != nil { // an interrupted attempt had the same number
		return err
	}

	err := p.publish(ctx)
	p.tooLarge = errors.Is(err, errTooLarge)
	return errors.Join(err, p.sweep(ctx))
}

func (p *Publisher) publish(ctx context.Context) error {
	number := p.Newest().Number + 1
	w := &chunkWriter{put: func(block []byte) (cid.Cid, error) { return p.put(ctx, number, block) }}
	info, err := p.cfg.Export(w)
	if err != nil {
		return err
	}
	id, err := w.finish()
	if err != nil {
		return err
	}

	kept := append([]Published{{number, info.Height, id.String()}}, *p.kept.Load()...)
	return p.setKept(kept[:min(len(kept), keptSnapshots)])
}

func (p *Publisher) put(ctx context.Context, number uint64, block []byte) (cid.Cid, error) {
	if err := ctx.Err(); err != nil {
		return cid.Undef, err
	}
	if err := p.checkSpace(); err != nil {
		return cid.Undef, err
	}

	id := storage.CIDOf(block)
	entry := append(binary.BigEndian.AppendUint64([]byte(blockPrefix), number), id.Bytes()...)
	if err := p.bucket.Set(entry, []byte{1}, storage.Buffered); err != nil {
		return cid.Undef, err
	}

	_, err := p.cfg.IPFS.PutPinned(ctx, pinOwner(number), block)
	return id, err
}

var errLowSpace = errors.New("too little disk space for a snapshot")

func (p *Publisher) checkSpace() error {
	dir := p.cfg.Store.Dir()
	free, err := p.free(storage.VolumeDir(dir))
	if err != nil {
		return err
	}
	if need := reserveFactor * storage.MinFreeOn(dir); free < need {
		return fmt.Errorf("%w: %d MB are free and %d MB must stay free; enlarge the volume", errLowSpace, free>>20, need>>20)
	}
	return nil
}

// pinOwner differs between snapshots, because they can share chunks.
func pinOwner(number uint64) string { return fmt.Sprint("snapshot/", number) }

func (p *Publisher) setKept(kept []Published) error {
	value, err := canonical.Encode(kept)
	if err != nil {
		return err
	}
	if err := p.bucket.Set([]byte(keptKey), value, storage.Durable); err != nil {
		return err
	}
	p.kept.Store(&kept)
	return nil
}

func (p *Publisher) deleteAll(ctx context.Context) error {
	if p.Newest().Number > 0 {
		if err := p.setKept([]Published{}); err != nil {
			return err
		}
	}
	return p.sweep(ctx)
}

// sweep deletes the blocks of old and of incomplete snapshots.
func (p *Publisher) sweep(ctx context.Context) error {
	var failure error
	err := p.bucket.Iterate([]byte(blockPrefix), func(entry, _ []byte) bool {
		failure = p.deleteUnlessKept(ctx, slices.Clone(entry))
		return failure == nil
	})
	return errors.Join(err, failure)
}

func (p *Publisher) deleteUnlessKept(ctx context.Context, entry []byte) error {
	id, err := cid.Cast(entry[min(len(entry), len(blockPrefix)+8):])
	if err != nil {
		return fmt.Errorf("reading the blocks of published snapshots: %w", err)
	}
	number := binary.BigEndian.Uint64(entry[len(blockPrefix):])
	if slices.ContainsFunc(*p.kept.Load(), func(s Published) bool { return s.Number == number }) {
		return nil
	}

	if err := p.cfg.IPFS.Unpin(pinOwner(number), id); err != nil {
		return err
	}
	if err := p.cfg.IPFS.DeleteUnpinned(ctx, id); err != nil {
		return err
	}
	batch := p.cfg.Store.FreeingBatch()
	batch.Delete(p.bucket, entry)
	return batch.Commit(storage.Buffered)
}
