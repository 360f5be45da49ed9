package audit

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	blocks "github.com/ipfs/go-block-format"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/storage"
)

var (
	// ErrBadExport means that a height's file is missing, damaged, or not that of the settled height.
	ErrBadExport = usererr.Check.Errorf("the file is not the export of the height")
	// ErrOtherNetwork accompanies ErrBadExport for a file of another network.
	ErrOtherNetwork = errors.New("it belongs to another network")
)

// badExport returns an ErrBadExport that names the file.
func badExport(path, format string, args ...any) error {
	return usererr.Mark(ErrBadExport, fmt.Errorf("%s: %w", path, fmt.Errorf(format, args...)))
}

// An Export is the open file of one height. Its blocks stay on disk, because bundles can be far larger than the batch
// that takes intents from them.
type Export struct {
	// Header is that of the file's certificate, whose signatures have not been checked.
	Header *ledger.Header

	certificate *ledger.Certificate
	file        *os.File
	sections    map[ledger.CID]*io.SectionReader
}

// OpenExport checks that all blocks of a file match their CIDs, and that it has a certificate for a height of a
// network. The caller closes it.
func OpenExport(path string, network intent.Hash, height uint64) (*Export, error) {
	switch info, err := os.Stat(path); {
	case errors.Is(err, fs.ErrNotExist):
		return nil, badExport(path, "the file is missing")
	case err == nil && !info.Mode().IsRegular():
		return nil, badExport(path, "it is not a regular file")
	}

	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}

	x := &Export{file: file, sections: map[ledger.CID]*io.SectionReader{}}
	if err := x.index(network, height); err != nil {
		return nil, errors.Join(badExport(path, "%w", err), file.Close())
	}

	return x, nil
}

// index finds the blocks and the newest certificate. Older ones are those of changes of members.
func (x *Export) index(network intent.Hash, height uint64) error {
	in := &countingReader{from: bufio.NewReader(x.file)}

	var end int64 // end is the offset after the last whole block.

	roots, err := storage.ReadCAR(in, func(b blocks.Block) error {
		end = in.count
		size := int64(len(b.RawData()))
		x.sections[ledger.CID(b.Cid().KeyString())] = io.NewSectionReader(x.file, end-size, size)
		x.noteCertificate(b.RawData())

		return nil
	})

	switch h := x.Header; {
	case err != nil:
		return fmt.Errorf("it is cut short or damaged: %w", err)
	case h == nil || len(roots) != 1 || h.Batch != ledger.CID(roots[0].KeyString()):
		return errors.New("it lacks the certificate of its batch, so it is cut short or is not an export")
	case end != in.count: // The CAR reader accepts a file that ends right after the length of a block.
		return errors.New("it is cut short after the length of a block")
	case h.Network != network:
		return fmt.Errorf("%w, %s", ErrOtherNetwork, h.Network)
	case h.Height != height:
		return fmt.Errorf("it has height %d instead of %d", h.Height, height)
	}

	return nil
}

func (x *Export) noteCertificate(block []byte) {
	certificate, err := ledger.ParseCertificate(block)
	if err != nil {
		return
	}

	if h, err := ledger.ParseHeader(certificate.Body); err == nil && (x.Header == nil || h.Height > x.Header.Height) {
		x.Header = h
		x.certificate = certificate
	}
}

// CheckBlocks returns an ErrBadExport unless the file has the batch's root and all its bundles.
func (x *Export) CheckBlocks() error {
	block, err := x.block(x.Header.Batch)
	if err != nil {
		return err
	}

	root, err := ledger.ParseBatchRoot(block)
	if errors.Is(err, network.ErrLaterRules) { // An adopting batch has no bundles.
		return nil
	} else if err != nil {
		return badExport(x.file.Name(), "%w", err)
	}

	for _, ref := range root.Bundles {
		if x.sections[ref.Bundle] == nil {
			return x.lacks(ref.Bundle)
		}
	}

	return nil
}

func (x *Export) lacks(id ledger.CID) error { return badExport(x.file.Name(), "it lacks block %s", id) }

// block reads a block and checks it again, because the file can have changed.
func (x *Export) block(id ledger.CID) ([]byte, error) {
	section := x.sections[id]
	if section == nil {
		return nil, x.lacks(id)
	}

	data := make([]byte, section.Size())
	if _, err := section.ReadAt(data, 0); err != nil {
		return nil, badExport(x.file.Name(), "reading block %s: %w", id, err)
	}

	if ledger.BlockCID(data) != id {
		return nil, badExport(x.file.Name(), "block %s does not match its CID", id)
	}

	return data, nil
}

// Close closes the file.
func (x *Export) Close() error { return x.file.Close() }

type countingReader struct {
	from  io.Reader
	count int64
}

func (r *countingReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p)
	r.count += int64(n)

	return n, err
}
