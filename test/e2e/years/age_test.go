//go:build upgrade && linux

package years

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/gagliardetto/solana-go/rpc"
	"lukechampine.com/blake3"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// Places in the released formats of the state (ledger/element.go) and of the watcher's log.
const (
	headKey, sumKey, tipKey = "\x01", "\x80", "\x81"
	headCutAt, headFloorAt  = 80, 120
	followerAt              = 72
)

// A dating returns how long ago a height was that lies some heights below the newest.
type dating func(below uint64) time.Duration

func longAgo(uint64) time.Duration { return month }

// An ageing adds pruned heights to a home. Only the last has a valid certificate.
type ageing struct {
	*home

	book     *storage.Bucket
	follower *vault.Follower
	slot     uint64
	batch    *storage.Batch
}

// age moves a stopped net on to a height, and prunes all. The vault's newest event must have settled a height.
func (n *net) age(last uint64, date dating) {
	n.moveOn(last, func(a *ageing) { a.addPruned(last, date) })
}

// ageThinned is age with heights that are thinned already, which is much faster.
func (n *net) ageThinned(last uint64) { n.moveOn(last, func(a *ageing) { a.addThinned(last) }) }

// moveOn adds a last height behind those of addEarlier.
func (n *net) moveOn(last uint64, addEarlier func(*ageing)) {
	n.startChain()

	endpoint := rpc.New(n.file.RPC[0])
	account, err := endpoint.GetAccountInfo(n.tb.Context(), chain.Addresses(n.file).Vault)
	n.must(err, endpoint.Close())
	n.chain.stop(os.Interrupt)

	v, err := vault.DecodeVault(account.GetBinary())
	n.must(err)

	n.inHome(func(h *home) {
		a := newAgeing(h)
		newest := a.header(a.height())
		newest.Height = last

		addEarlier(a)
		a.addLast(newest)

		v.LastDigest = newest.Digest()
		v.Height = last
		v.EventNumber = a.follower.Cut().Number
		v.EventHash = a.follower.Cut().Hash
		v.Floor = a.follower.Floor()

		h.index()
	})
	n.storeVault(v, account.Value.Lamports)
}

// storeVault appends an account's record to the chain's journal (chain/localnet/compact.go).
func (n *net) storeVault(v *vault.Vault, lamports uint64) {
	const journal = "net/chain/localnet.journal"

	le := binary.LittleEndian
	account := le.AppendUint64(slices.Concat(chain.Addresses(n.file).Vault.Bytes(), n.file.ProgramID[:]), lamports)
	record := le.AppendUint32(make([]byte, 16), 2)

	for _, piece := range [][]byte{account, v.Encode()} {
		record = append(le.AppendUint16(record, uint16(len(piece))), piece...)
	}

	framed := le.AppendUint32(le.AppendUint32(n.read(journal), uint32(len(record))), crc32.ChecksumIEEE(record))
	n.write(journal, string(framed)+string(record))
}

func newAgeing(h *home) *ageing {
	none := func(*storage.Bucket, *storage.Batch) error { return nil }
	book, err := h.store.Bucket("book", none, none)
	h.must(err)

	state := h.value(h.log, "w/s")
	follower, err := vault.DecodeFollower(state[followerAt:], chain.Addresses(h.file), chain.Founding(h.file))
	h.must(err)

	slot := binary.LittleEndian.Uint64(state[followerAt-8:])

	return &ageing{home: h, book: book, follower: follower, slot: slot, batch: h.store.Batch()}
}

func numbered(prefix string, n uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte(prefix), n)
}

// addPruned adds the heights before the last, and dates the member's own ones back with them.
func (a *ageing) addPruned(last uint64, date dating) {
	newest := a.header(a.height())
	held, err := a.records.FirstComplete()
	a.must(err)
	a.prune(newest.Height)

	for height := max(held-1, 1); height < last; height++ {
		h := *newest
		h.Height = height
		h.Cut = a.follower.Cut()

		if height <= newest.Height {
			h = *a.header(height)
		} else {
			a.addEvents(height, intent.Hash{1}, signatureOf(height))
		}

		h.Time = newest.Time - int64(date(last-height).Seconds())
		a.addCertificate(&h, make([]ledger.MemberSignature, 5))
	}
}

// addThinned adds the heights before the last, and moves the watermarks of the index and of thinning past them.
func (a *ageing) addThinned(last uint64) {
	a.prune(a.height())
	a.index()

	for height := a.height() + 1; height < last; height++ {
		a.addEvents(height, intent.Hash{1}, "")
	}

	cut := a.follower.Cut()
	index, err := a.store.Bucket("eventindex")
	a.must(err, a.records.Thin(nil, records.Thinned{Height: last - 1, Cut: cut.Number}))
	a.batch.Set(index, []byte("!"), append(numbered("", cut.Number), cut.Hash[:]...))
	a.batch.Set(index, []byte("z"), numbered("", cut.Number))
}

func (a *ageing) addCertificate(h *ledger.Header, signatures []ledger.MemberSignature) {
	a.batch.Set(a.book, numbered("c", h.Height), (&ledger.Certificate{Body: h.Body(), Signatures: signatures}).Encode())
}

func signatureOf(height uint64) string {
	return strings.Repeat("4", 78) + strings.ReplaceAll(fmt.Sprintf("%010d", height), "0", "z")
}

// addEvents adds those of a height with one transaction and two chunks, on a network with a settlers' share.
func (a *ageing) addEvents(height uint64, digest intent.Hash, signature string) {
	if height%100 == 0 {
		a.must(a.batch.Commit(storage.Buffered))
		a.batch = a.store.Batch()
	}

	landed := ledger.Event{Tag: ledger.EventLanded, Settler: intent.Key{9}}

	for _, e := range []ledger.Event{landed, landed, {Tag: ledger.EventSettled, Height: height, Digest: digest}} {
		e.Number = a.follower.Cut().Number + 1
		e.Slot = a.slot
		a.follower.ApplyEvent(&e)

		hashed := e.Encode()
		a.batch.Set(a.log, numbered("w/e", e.Number), slices.Concat([]byte{byte(len(hashed))}, hashed, []byte(signature)))
	}
}

// addLast completes and signs the header of the last height, and gives the state and the log that height.
func (a *ageing) addLast(h *ledger.Header) {
	h.Cut = a.follower.Cut()
	h.StateDigest = a.moveState(h)
	digest := h.Digest()

	k, err := keys.Load(a.path(memberHome, "keys"), nil)
	a.must(err)

	vote := ed25519.Sign(k.Member, ledger.CommitMessage(h.Network, h.Instance, 0, digest))
	a.addCertificate(h, []ledger.MemberSignature{{Member: h.Leader, Sig: intent.Signature(vote)}})
	a.addEvents(h.Height, digest, signatureOf(h.Height))

	a.batch.Set(a.states, []byte(tipKey), digest[:])
	a.batch.Set(a.log, []byte("w/s"), slices.Concat(a.value(a.log, "w/s")[:followerAt], a.follower.Encode()))
	a.batch.Set(a.log, []byte("w/i"), numbered("", a.follower.Cut().Number))
	a.must(a.batch.Commit(storage.Durable), a.records.PruneHeight(h.Height, nil))
}

// moveState gives the state the height and the cut of a header, and returns its digest (docs/spec/state.md).
func (a *ageing) moveState(h *ledger.Header) intent.Hash {
	le := binary.LittleEndian
	head := a.value(a.states, headKey)
	sum := a.value(a.states, sumKey)

	addHead := func(sign int) {
		hash := blake3.New(len(sum), nil)
		_, _ = hash.Write(slices.Concat([]byte(headKey+"\x00\x00"), head)) // A hash does not fail.
		lanes := hash.Sum(nil)

		for i := 0; i < len(sum); i += 2 {
			le.PutUint16(sum[i:], le.Uint16(sum[i:])+uint16(sign)*le.Uint16(lanes[i:]))
		}
	}

	addHead(-1)
	le.PutUint64(head, h.Height)
	le.PutUint64(head[headCutAt:], h.Cut.Number)
	copy(head[headCutAt+8:], h.Cut.Hash[:])
	le.PutUint64(head[headFloorAt:], a.follower.Floor())
	addHead(1)

	a.batch.Set(a.states, []byte(headKey), head)
	a.batch.Set(a.states, []byte(sumKey), sum)

	return sha256.Sum256(sum)
}
