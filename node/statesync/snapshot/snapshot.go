// Package snapshot writes and reads a node's snapshot: the certificates that changed the members, then the ledger's own
// snapshot with the certificate of its height. A node needs no more to continue from there
// (docs/history.md).
//
// The format, its writer and its reader belong here. The package reads the records and the state on disk, and imports the API only for the
// text form of digests. It starts nothing and knows no peers.
package snapshot

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	magic = "paradox/node-snapshot/1\n"
	// maxEpochs bounds the changes of the members in a snapshot. They are rare, since people decide each of them.
	maxEpochs = 4096

	// stateBucket and secondBucket are the buckets of the settled state, of which the records name the current one, stateBucket at first. They are
	// part of the format of a data directory.
	stateBucket  = "state"
	secondBucket = "statetwo"
	// clearAtOnce is how many keys one write deletes.
	clearAtOnce = 1000
)

// The errors of importing and exporting.
var (
	// ErrHasState means that the node has a state already, which a snapshot does not replace.
	ErrHasState = usererr.InUse.Errorf("this node has a state already; a snapshot begins a new one: " +
		"take another home, or move the data directory away")
	// ErrHalfImported means that an import was interrupted.
	ErrHalfImported = usererr.Remedy(errors.New("an import of a snapshot has not ended"),
		"run `paradox snapshot import` again")
	// ErrNothingSettled means that no height is settled yet, so there is nothing to export.
	ErrNothingSettled = errors.New("no height is settled here yet; a new node needs no snapshot")
)

// Info describes a snapshot.
type Info struct {
	Network string      `json:"network"`
	Height  uint64      `json:"height"`
	Epoch   uint32      `json:"epoch"`
	Header  wire.Digest `json:"header_digest"`
	State   wire.Digest `json:"state_digest"`
	Signers int         `json:"signers"`
	Bytes   int64       `json:"bytes"`
}

// ExportDir writes the settled state of a stopped node's data directory.
func ExportDir(dir string, f *network.File, w io.Writer) (info *Info, err error) {
	var store *storage.Store
	if err = records.CheckNetwork(dir, f); err == nil {
		store, err = storage.OpenToExport(dir)
	}
	if errors.Is(err, storage.ErrCorrupted) {
		return salvage(dir, f, w)
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	return Export(store, f, w)
}

// Export writes a consistent snapshot of the state, with the changes of members as they are stored.
// The node may run meanwhile.
func Export(store *storage.Store, f *network.File, w io.Writer) (*Info, error) {
	recs, err := records.Open(store)
	if err != nil {
		return nil, err
	}
	return ExportWith(store, f, w, func(h *ledger.Header) (ledger.Epochs, error) { return recs.Epochs(h.Epoch, h.Height) })
}

// ExportWith is [Export] with the changes that epochsOf returns for the state's header.
func ExportWith(
	store *storage.Store, f *network.File, w io.Writer, epochsOf func(*ledger.Header) (ledger.Epochs, error),
) (*Info, error) {
	states, recs, err := OpenState(store)
	if err != nil {
		return nil, err
	}
	moment, err := store.Snapshot()
	if err != nil {
		return nil, err
	}

	defer moment.Close()
	state, err := ledger.Load(f, frozen{moment, states})
	if err != nil {
		return nil, fmt.Errorf("loading the settled state: %w", err)
	}
	if state.Height() == 0 {
		return nil, ErrNothingSettled
	}
	cert, err := recs.Certificate(state.Height())
	if err == nil && cert == nil {
		err = fmt.Errorf("the certificate of height %d is not here", state.Height())
	}

	if err != nil {
		return nil, err
	}
	h, err := ledger.ParseHeader(cert.Body)
	if err != nil {
		return nil, fmt.Errorf("the certificate of height %d: %w", state.Height(), err)
	}

	epochs, err := epochsOf(h)
	if err != nil {
		return nil, err
	}
	if len(epochs) != int(h.Epoch) {
		return nil, fmt.Errorf("%d changes of members are here, the state is of epoch %d", len(epochs), h.Epoch)
	}
	if len(epochs) > maxEpochs {
		return nil, fmt.Errorf("%d changes of members, a snapshot holds at most %d", len(epochs), maxEpochs)
	}
	out := &counter{w: w}
	if err := Write(out, epochs, state, cert); err != nil {
		return nil, err
	}
	return newInfo(f, h, cert, out.n), nil
}

// Write writes a snapshot of a state: the certificates that changed its members, and the certificate of its height.
func Write(w io.Writer, epochs ledger.Epochs, state *ledger.State, cert *ledger.Certificate) error {
	if _, err := w.Write(encodeEpochs(epochs)); err != nil {
		return fmt.Errorf("writing the snapshot: %w", err)
	}
	return state.Export(w, cert)
}

func newInfo(f *network.File, h *ledger.Header, c *ledger.Certificate, n int64) *Info {
	return &Info{Network: f.Name, Height: h.Height, Epoch: h.Epoch, Header: wire.Digest(h.Digest()),
		State: wire.Digest(h.StateDigest), Signers: len(c.Signatures), Bytes: n}
}

// OpenState opens the bucket of the settled state, and the records. With ErrHalfImported, for an interrupted import, it returns both as well.
func OpenState(store *storage.Store) (*storage.Bucket, *records.Store, error) {
	recs, err := records.Open(store)
	if err != nil {
		return nil, nil, err
	}
	name, err := recs.StateBucket()
	if err != nil {
		return nil, nil, err
	}

	states, err := openStates(store, cmp.Or(name, stateBucket))
	if err != nil {
		return nil, nil, err
	}
	if half, err := recs.Importing(); err != nil || half {
		return states, recs, errors.Join(err, ErrHalfImported)
	}
	return states, recs, nil
}

// ImportDir fills the data directory of a new node. If the snapshot does not match its certificates, ImportDir returns an error and leaves no
// data behind. The node itself checks that the vault has settled this height, before it votes or serves.
func ImportDir(dir string, f *network.File, r io.Reader) (info *Info, err error) {
	if err := records.CheckNetwork(dir, f); err != nil {
		return nil, err
	}

	store, err := storage.Open(dir, storage.Options{})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	states, recs, err := OpenState(store)
	switch half := errors.Is(err, ErrHalfImported); {
	case half:
		if err := clearState(store, states); err != nil {
			return nil, err
		}
	case err != nil:
		return nil, err
	}

	empty := true
	if err := states.Iterate(nil, func(_, _ []byte) bool { empty = false; return false }); err != nil {
		return nil, err
	}
	if !empty {
		return nil, ErrHasState
	}

	if err := recs.BeginImport(); err != nil {
		return nil, err
	}
	info, err = fill(store, states, recs, f, r)
	if err == nil {
		return info, nil
	}
	if clean := clearState(store, states); clean != nil {
		return nil, errors.Join(err, clean)
	}
	return nil, errors.Join(err, recs.AbortImport())
}

// fill imports a snapshot into empty buckets. Its last write marks the import as complete.
func fill(store *storage.Store, states *storage.Bucket, recs *records.Store, f *network.File, r io.Reader) (*Info, error) {
	s, err := read(f, r, filling{store, states})
	if err != nil {
		return nil, err
	}
	return &s.Info, recs.FinishImport(s.epochs, s.cert, states.Name())
}

// A Stream is an input that may stay open after the snapshot, such as a shell into a container. An
// import from it does not wait for its end.
type Stream struct{ io.Reader }

// Skip reads a snapshot up to its last element and stores nothing. It verifies the certificates and the
// form of the elements, but not their digest.
func Skip(f *network.File, r io.Reader) error {
	in := bufio.NewReader(r)
	epochs, err := readEpochs(in)
	if err != nil {
		return err
	}

	return ledger.SkipSnapshot(f, epochs, in)
}

// Check reports damage in a snapshot without its network file, as [ledger.CheckSnapshot] does.
func Check(r io.Reader) error {
	in := bufio.NewReader(r)
	if _, err := readEpochs(in); err != nil {
		return err
	}

	return ledger.CheckSnapshot(in)
}

// read verifies a snapshot while it writes the state to an empty store.
func read(f *network.File, r io.Reader, to ledger.WritableStore) (*Staged, error) {
	count := &counter{r: r}
	in := bufio.NewReader(count)
	epochs, err := readEpochs(in)
	if err != nil {
		return nil, err
	}

	importState := ledger.Import
	if _, open := r.(Stream); open {
		importState = ledger.ImportStream
	}
	cert, err := importState(f, epochs, in, to)
	if err != nil {
		return nil, err
	}
	h, err := ledger.ParseHeader(cert.Body)
	if err != nil {
		return nil, err
	}
	return &Staged{Info: *newInfo(f, h, cert, count.n), epochs: epochs, cert: cert}, nil
}

// clearState empties a state's bucket. It is done in steps, since a state can be larger than the memory for one write.
func clearState(store *storage.Store, states *storage.Bucket) error {
	var last []byte // A scan from the first key would pass all deleted ones again.
	for {
		batch := store.Batch()
		err := states.Scan(storage.Range{From: last, KeysOnly: true}, func(key, _ []byte) bool {
			last = bytes.Clone(key)
			batch.Delete(states, key)
			return batch.Len() < clearAtOnce
		})
		if err != nil || batch.Len() == 0 {
			return err
		}
		if err := batch.Commit(storage.Buffered); err != nil {
			return err
		}
	}
}

func encodeEpochs(list ledger.Epochs) []byte {
	out := binary.LittleEndian.AppendUint32([]byte(magic), uint32(len(list)))
	for i := range list {
		c := list[i].Encode()
		out = append(binary.LittleEndian.AppendUint32(out, uint32(len(c))), c...)
	}
	return out
}

// readEpochs reads the output of encodeEpochs. It does not check the signatures; the import does.
func readEpochs(in io.Reader) (ledger.Epochs, error) {
	head := make([]byte, len(magic)+4)
	if _, err := io.ReadFull(in, head); err != nil || !bytes.HasPrefix(head, []byte(magic)) {
		return nil, fmt.Errorf("%w: it does not begin as a node's snapshot", ledger.ErrSnapshot)
	}
	count := binary.LittleEndian.Uint32(head[len(magic):])
	if count > maxEpochs {
		return nil, fmt.Errorf("%w: %d changes of members", ledger.ErrSnapshot, count)
	}
	var list ledger.Epochs
	for i := range count {
		var size [4]byte
		if _, err := io.ReadFull(in, size[:]); err != nil {
			return nil, fmt.Errorf("%w: it ends too early", ledger.ErrSnapshot)
		}

		n := binary.LittleEndian.Uint32(size[:])
		if n > ledger.MaxCertificateBytes {
			return nil, fmt.Errorf("%w: a certificate of %d bytes", ledger.ErrSnapshot, n)
		}
		body := make([]byte, n)
		if _, err := io.ReadFull(in, body); err != nil {
			return nil, fmt.Errorf("%w: it ends too early", ledger.ErrSnapshot)
		}
		c, err := ledger.ParseCertificate(body)
		if err != nil {
			return nil, fmt.Errorf("%w: change %d of the members: %w", ledger.ErrSnapshot, i+1, err)
		}
		list = append(list, *c)
	}
	return list, nil
}

// frozen is a read-only view of a bucket at one moment, as a ledger's store.
type frozen struct {
	moment *storage.Snapshot
	bucket *storage.Bucket
}

func (z frozen) Get(key []byte) ([]byte, error) { return z.moment.Get(z.bucket, key) }

func (z frozen) Iterate(prefix []byte, fn func(key, value []byte) bool) error {
	return z.moment.Scan(z.bucket, storage.Range{Prefix: prefix}, fn)
}

// filling is the bucket that an import writes. Its content becomes valid with the import's last write.
type filling struct {
	store *storage.Store
	*storage.Bucket
}

func (z filling) Apply(list []ledger.Change) error {
	batch := z.store.Batch()
	for _, c := range list {
		if c.Value == nil {
			batch.Delete(z.Bucket, c.Key)
		} else {
			batch.Set(z.Bucket, c.Key, c.Value)
		}
	}
	return batch.Commit(storage.Buffered)
}

// counter counts the bytes that are written.
type counter struct {
	r io.Reader
	w io.Writer
	n int64
}

func (c *counter) Read(b []byte) (int, error) {
	n, err := c.r.Read(b)
	c.n += int64(n)
	return n, err
}

func (c *counter) Write(b []byte) (int, error) {
	n, err := c.w.Write(b)
	c.n += int64(n)
	return n, err
}
