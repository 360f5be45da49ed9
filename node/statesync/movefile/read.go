package movefile

import (
	"bytes"
	"encoding/binary"
	"io"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/node/records"
)

// A Reader reads the parts of a file in their order. It never waits for a byte beyond the part that it is asked for.
type Reader struct {
	Header

	in      io.Reader
	sum     checksum
	content bytes.Buffer // content is that of the last chunk. It grows only with the bytes that have arrived.
}

// NewReader reads the magic and the header.
func NewReader(in io.Reader) (*Reader, error) {
	magic := make([]byte, len(Magic))
	if _, err := io.ReadFull(in, magic); err != nil {
		return nil, readError(err)
	}

	if string(magic) != Magic {
		return nil, damaged("its keys are not followed by a database")
	}

	r := &Reader{in: in}

	kind, err := r.next()
	if err != nil {
		return nil, err
	}

	if kind != kindHeader || cbor.Unmarshal(r.content.Bytes(), &r.Header) != nil {
		return nil, damaged("its header does not decode")
	}

	if len(r.Votes) > 0 {
		if err := records.CheckVotes(r.Votes); err != nil {
			return nil, damaged("its vote log: %v", err)
		}
	}

	return r, nil
}

// Essentials passes the records of the essential keys to load, which must not keep them.
func (r *Reader) Essentials(load func(record []byte) error) error {
	return r.readPart(kindEssential, kindBoundary, load)
}

// History passes the records of all other keys to load. It must follow Essentials.
func (r *Reader) History(load func(record []byte) error) error {
	return r.readPart(kindHistory, kindEnd, load)
}

// readPart reads the chunks of one kind, and the chunk that ends them.
func (r *Reader) readPart(part, end byte, load func(record []byte) error) error {
	for {
		kind, err := r.next()
		if err != nil || kind == end {
			return err
		}

		if kind != part {
			return damaged("a chunk of the kind %q is out of place", kind)
		}

		if err := load(r.content.Bytes()); err != nil {
			return err
		}
	}
}

// next reads and checks a chunk.
func (r *Reader) next() (kind byte, _ error) {
	head := make([]byte, headBytes)
	if _, err := io.ReadFull(r.in, head); err != nil {
		return 0, readError(err)
	}

	size := binary.LittleEndian.Uint32(head[1:])
	if size > maxChunk {
		return 0, damaged("a chunk has %d bytes", size)
	}

	r.content.Reset()

	if _, err := io.CopyN(&r.content, r.in, int64(size)+sumBytes); err != nil {
		return 0, readError(err)
	}

	if all := r.content.Bytes(); !bytes.Equal(all[size:], r.sum.add(head, all[:size])) {
		return 0, damaged("a chunk fails its checksum")
	}

	r.content.Truncate(int(size))

	return head[0], nil
}
