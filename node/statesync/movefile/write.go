package movefile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/earnings"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/duties"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/node/webhook"
	"github.com/phantom-paradox/paradox/storage"
)

// A Home is that of a retired node, which may run.
type Home struct {
	Settings *config.Config
	Duties   duties.List
	Store    *storage.Store
	File     *network.File
}

// Write writes the home, with its database as of one moment.
func (h Home) Write(out io.Writer, withHistory bool) error {
	// The header is read first: the database must have what the votes promise, and what the webhook has delivered.
	header, err := h.header(withHistory)
	if err != nil {
		return err
	}

	if err := h.Store.CommitDeferred(storage.Buffered); err != nil && !errors.Is(err, storage.ErrDiskFull) {
		return err
	}

	moment, err := h.Store.Snapshot()
	if err != nil {
		return err
	}
	defer moment.Close()

	essential, err := h.essentialKeys(moment)
	if err != nil {
		return err
	}

	w := &chunkWriter{out: out}
	if err := w.write(kindHeader, header); err != nil {
		return err
	}

	if err := w.writePart(kindEssential, kindBoundary, moment, essential, nil); err != nil {
		return err
	}

	if !withHistory {
		return w.write(kindEnd, nil)
	}

	return w.writePart(kindHistory, kindEnd, moment, storage.AllKeys(), append(essential, records.VoteKeys()...))
}

// writePart writes keys as chunks of one kind, and the chunk that ends them.
func (w *chunkWriter) writePart(part, end byte, moment *storage.Snapshot, only, except storage.Keys) error {
	if err := moment.Dump(only, except, func(record []byte) error { return w.write(part, record) }); err != nil {
		return err
	}

	return w.write(end, nil)
}

// header returns the encoded header.
func (h Home) header(withHistory bool) ([]byte, error) {
	votes, err := records.ExportVotes(h.Store)
	if err != nil {
		return nil, err
	}

	size, err := storage.DiskBytes(h.Store.Dir())
	if err != nil {
		return nil, err
	}

	header := Header{
		Network: h.File.Hash(), HasHistory: withHistory, Bytes: size, Votes: votes, Webhook: map[string][]byte{},
		Duties: h.Duties,
	}

	for _, name := range webhook.HomeFiles() {
		text, err := bounded.ReadFile(filepath.Join(h.Settings.Home, name), maxChunk)
		if err == nil {
			header.Webhook[name] = text
		} else if !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("reading the webhook's progress: %w", err)
		}
	}

	header.Catalogues, err = bounded.ReadFile(CataloguePath(h.Settings), maxChunk)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("reading the notes on catalogues: %w", err)
	}

	return cbor.Marshal(header)
}

// essentialKeys selects what a node needs to continue without its history. That includes the open height with its
// blocks, since a vote log is useless without them if no other member has a copy.
func (h Home) essentialKeys(moment *storage.Snapshot) (storage.Keys, error) {
	state, settled, err := snapshot.StateKeys(h.Store, moment, h.File)
	if err != nil {
		return nil, err
	}

	recs, err := records.Open(h.Store)
	if err != nil {
		return nil, err
	}

	book, err := recs.EssentialKeys(moment, settled)
	if err != nil {
		return nil, err
	}

	blocks, err := moment.PinnedKeys(batch.PinOwner(settled+1), admission.PinOwner)
	if err != nil {
		return nil, err
	}

	return slices.Concat(
		storage.SchemaKeys(), state, book, blocks,
		storage.BucketKeys(poolBucket), storage.BucketKeys(approvalBucket), storage.BucketKeys(amendmentBucket),
		storage.BucketKeys(successorBucket), storage.BucketKeys(earnings.BucketName),
	), nil
}

// These buckets have what a node has acknowledged, and what no height has yet: the intents that wait, the approvals of
// changes and of amendments, and the statements on a successor. Their names are part of the format of a data directory.
const (
	poolBucket      = "pool"
	approvalBucket  = "council"
	amendmentBucket = "amendments"
	successorBucket = "successor"
)
