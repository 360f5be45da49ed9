// Package movefile writes and reads what follows the keys in a move file of version 2 (docs/spec/move.md): a header,
// the essential keys of the database, its other keys, and an end.
package movefile

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"path/filepath"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/statesync/duties"
	"github.com/phantom-paradox/paradox/storage"
)

// Magic follows the keys. It is no longer than anything that does in version 1, so a reader can wait for it.
const Magic = "paradox/move/2\n"

// RetireRoute is the path at which the operator's listener retires its node. The number keeps a command from retiring a
// running node of a release that can still acknowledge an intent after its file is written.
const RetireRoute = "/move/retire/2"

// WithoutHistory is the query with which the operator's listener leaves the history out.
const WithoutHistory = "without-history"

// The kinds of chunks, in their order in a file.
const (
	kindHeader    = 'H' // one, with the Header
	kindEssential = 'K' // any number, each with a record of a dump
	kindBoundary  = 'B' // one, empty
	kindHistory   = 'Y' // any number, each with a record of a dump
	kindEnd       = 'E' // one, empty
)

const (
	// headBytes is the size of a chunk's kind and length, and sumBytes that of its checksum.
	headBytes, sumBytes = 5, 4
	// maxChunk bounds the content of a chunk. A vote log has at most 40 kB for each view of one height.
	maxChunk = storage.MaxDumpRecord
)

// A Header has what a home keeps outside its database, and describes the rest of the file.
type Header struct {
	Network intent.Hash `cbor:"network"`
	// HasHistory is set if the file has the whole database, which took Bytes on its volume.
	HasHistory bool   `cbor:"history"`
	Bytes      uint64 `cbor:"bytes"`
	// Votes is the output of records.ExportVotes. It is empty if the vote log was incomplete.
	Votes []byte `cbor:"votes,omitempty"`
	// Webhook has the webhook's files by their names.
	Webhook map[string][]byte `cbor:"webhook,omitempty"`
	// Catalogues is the content of the file at CataloguePath. The new node fetches the catalogues themselves again.
	Catalogues []byte `cbor:"catalogues,omitempty"`
	// Duties is nil in a file of a release that did not list them.
	Duties duties.List `cbor:"duties"`
}

// ShownDuties returns the listed duties or, without a list, those that the webhook's files show.
func (h *Header) ShownDuties() duties.List {
	if h.Duties != nil {
		return h.Duties
	}

	return duties.ShownByFiles(func(name string) bool {
		_, isCarried := h.Webhook[name]

		return isCarried
	})
}

// CataloguePath returns the file in which a node notes the editions of its catalogues, and the cards that have changed.
func CataloguePath(c *config.Config) string { return filepath.Join(c.CatalogueDir(), "state.json") }

// A checksum is the CRC-32C of all chunks so far, without their checksums. So it also shows a missing chunk.
type checksum uint32

func (c *checksum) add(parts ...[]byte) []byte {
	for _, part := range parts {
		*c = checksum(crc32.Update(uint32(*c), crc32.MakeTable(crc32.Castagnoli), part))
	}

	return binary.LittleEndian.AppendUint32(nil, uint32(*c))
}

// A chunkWriter writes the magic and then chunks.
type chunkWriter struct {
	out io.Writer
	sum checksum
}

func (w *chunkWriter) write(kind byte, content []byte) error {
	if len(content) > maxChunk {
		return fmt.Errorf("a chunk has %d bytes, at most %d are allowed", len(content), maxChunk)
	}

	head := binary.LittleEndian.AppendUint32([]byte{kind}, uint32(len(content)))

	parts := [][]byte{[]byte(Magic), head, content, w.sum.add(head, content)}
	if kind != kindHeader {
		parts = parts[1:]
	}

	for _, part := range parts {
		if _, err := w.out.Write(part); err != nil {
			return err
		}
	}

	return nil
}

// damaged returns the error of a file that cannot be used.
func damaged(format string, args ...any) error {
	return usererr.Remedy(fmt.Errorf("%w: %s", keys.ErrDamaged, fmt.Sprintf(format, args...)),
		"send the whole file again, or run `paradox move out` again in the old home")
}

// readError explains why a read has failed.
func readError(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return damaged("it is cut short")
	}

	return fmt.Errorf("reading the file: %w; send the whole file again", err)
}
