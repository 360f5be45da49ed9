package ledger

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

const (
	sliceDomain     = "paradox/slice/1"
	sliceBodyDomain = "paradox/slice-body/1"

	// MaxSliceBytes bounds the body of a slice, which travels where that of a header does.
	MaxSliceBytes = MaxHeaderBytes
	// maxSliceBundles is how many bundles with the longest bitmap fit beside a slice's other fields.
	maxSliceBundles = 80
)

// A Slice is a part of a height's batch that the committee has confirmed, or is asked to. The header
// of the height must take the [Union] of its slices (docs/spec/slices.md).
type Slice struct {
	Network intent.Hash
	// Instance has the slice's number, from 1.
	Instance
	// View and Leader are those of its first proposal.
	View   uint32
	Leader intent.Key
	// Previous is the digest of the slice before or, for the first, of the header before.
	Previous intent.Hash
	// Cut is the cut at which the union with this slice is valid.
	Cut Cut
	// Time is when the height is due, in unix seconds. It becomes the time of the header.
	Time int64
	// Last is true if no slice follows.
	Last bool
	// Bundles select the intents that the slice adds. They ascend strictly by CID.
	Bundles []BundleRef
	// Bytes is the sum of the wire lengths of those intents.
	Bytes uint64
	// Root is the Merkle root of their ids.
	Root intent.Hash
}

// wireSlice is the map of a slice's body.
type wireSlice struct {
	V          uint64          `cbor:"v"`
	Network    []byte          `cbor:"network"`
	Epoch      uint32          `cbor:"epoch"`
	Height     uint64          `cbor:"height"`
	Generation uint32          `cbor:"generation"`
	Slice      uint32          `cbor:"slice"`
	View       uint32          `cbor:"view"`
	Leader     []byte          `cbor:"leader"`
	Previous   []byte          `cbor:"previous"`
	CutNumber  uint64          `cbor:"cut_number"`
	CutHash    []byte          `cbor:"cut_hash"`
	Time       int64           `cbor:"time"`
	Last       bool            `cbor:"last"`
	Bundles    []wireBundleRef `cbor:"bundles"`
	Bytes      uint64          `cbor:"bytes"`
	Root       []byte          `cbor:"root"`
}

// Body returns the slice's canonical dag-cbor.
func (s *Slice) Body() []byte {
	return encode(&wireSlice{
		V: 1, Network: s.Network[:], Epoch: s.Epoch, Height: s.Height, Generation: s.Generation, Slice: s.Slice,
		View: s.View, Leader: s.Leader[:], Previous: s.Previous[:], CutNumber: s.Cut.Number, CutHash: s.Cut.Hash[:],
		Time: s.Time, Last: s.Last, Bundles: toWireRefs(s.Bundles), Bytes: s.Bytes, Root: s.Root[:],
	})
}

// ParseSlice reads the body of a slice. It refuses bytes that Body would not write.
func ParseSlice(body []byte) (*Slice, error) {
	var w wireSlice
	if err := decode(body, MaxSliceBytes, &w); err != nil {
		return nil, fmt.Errorf("slice: %w", err)
	}

	for _, field := range [][]byte{w.Network, w.Leader, w.Previous, w.CutHash, w.Root} {
		if len(field) != len(intent.Hash{}) {
			return nil, fmt.Errorf("%w: slice: a digest or key has %d bytes, not 32", ErrEncoding, len(field))
		}
	}
	if w.V != 1 || w.Height == 0 || w.Slice == 0 || w.Bundles == nil || w.Time < 0 || w.Time > network.MaxTime ||
		max(w.Height, w.Bytes, w.CutNumber) > math.MaxInt64 {
		return nil, fmt.Errorf("%w: slice: a field is out of its range", ErrEncoding)
	}

	bundles, err := fromWireRefs(w.Bundles)
	if err != nil {
		return nil, fmt.Errorf("%w: slice: %w", ErrEncoding, err)
	}
	return &Slice{
		Network:  intent.Hash(w.Network),
		Instance: Instance{Epoch: w.Epoch, Height: w.Height, Generation: w.Generation, Slice: w.Slice},
		View:     w.View, Leader: intent.Key(w.Leader), Previous: intent.Hash(w.Previous),
		Cut:  Cut{Number: w.CutNumber, Hash: intent.Hash(w.CutHash)},
		Time: w.Time, Last: w.Last, Bundles: bundles, Bytes: w.Bytes, Root: intent.Hash(w.Root),
	}, nil
}

// Digest returns SHA-256("paradox/slice-body/1" || body), which the votes sign.
func (s *Slice) Digest() intent.Hash {
	return sha256.Sum256(append([]byte(sliceBodyDomain), s.Body()...))
}

// Until returns the time, in unix seconds, before which the vault cannot void the slice.
func (s *Slice) Until(f *network.File) int64 { return s.Time + f.Params.MaxWait/1000 }

// Intents returns the intents that the slice adds, in the order of its bundles and their bits. The
// error is ErrBatch if the slice names others than the bundles have, or exceeds a batch's limits.
func (s *Slice) Intents(read BundleReader, p *network.Params) ([]BatchIntent, error) {
	part := BatchRoot{Bundles: s.Bundles}
	links := len(part.Encode())
	list, size, err := part.Intents(read, p.MaxIntents, links+p.MaxBatchBytes)
	if err != nil {
		return nil, err
	}

	if size -= uint64(links); size != s.Bytes {
		return nil, fmt.Errorf("%w: the intents of the slice have %d bytes, not %d", ErrBatch, size, s.Bytes)
	}
	return list, nil
}

// OfHeader returns the instance that decides the header of i's height, epoch and generation.
func (i Instance) OfHeader() Instance {
	i.Slice = 0
	return i
}

// Domain returns what the votes of the instance sign in the place of the network hash: that hash for a
// header, and SHA-256("paradox/slice/1" || hash || number) for a slice. So a vote for a slice counts
// neither in the vault nor for another slice.
func (i Instance) Domain(net intent.Hash) intent.Hash {
	if i.Slice == 0 {
		return net
	}
	return sha256.Sum256(binary.LittleEndian.AppendUint32(append([]byte(sliceDomain), net[:]...), i.Slice))
}

// ParseSliceCertificate is ParseCertificate for a certificate whose body is a slice.
func ParseSliceCertificate(b []byte) (*Certificate, error) {
	return parseCertificate(b, func(body []byte) error {
		_, err := ParseSlice(body)
		return err
	})
}

// VerifySlice is Verify for a certificate whose body is a slice.
func (c *Certificate) VerifySlice(net intent.Hash, members []network.Member) (*Slice, error) {
	s, err := ParseSlice(c.Body)
	if err != nil {
		return nil, err
	}

	if s.Network != net {
		return nil, fmt.Errorf("%w: it is of network %s", ErrCertificate, s.Network)
	}
	if err := c.verifyCommits(CommitMessage(net, s.Instance, c.View, s.Digest()), s.View, members); err != nil {
		return nil, err
	}
	return s, nil
}
