package records

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/storage"
)

// A sample is the history of a height, which follows from its number and its size.
type sample struct {
	height   uint64
	ids      []intent.ID
	wallets  WalletIntents
	balances []ledger.BalanceChange
}

func sampleWallet(n uint32) (w intent.Key) {
	binary.BigEndian.PutUint32(w[:], n*2654435761)
	return w
}

func sampleMint(entry uint32) intent.Key { return intent.Key{1 + byte(entry%2)} }

// newSample draws payments among as many wallets as there are intents, and 40 more. Wallet 0 receives the even ones.
func newSample(height uint64, intents int) *sample {
	random := rand.New(rand.NewPCG(height, 1))
	h := &sample{height: height, ids: make([]intent.ID, intents), wallets: WalletIntents{}}

	for i := range h.ids {
		binary.BigEndian.PutUint64(h.ids[i][:], random.Uint64())
		binary.BigEndian.PutUint64(h.ids[i][24:], height)
	}

	slices.SortFunc(h.ids, func(a, b intent.ID) int { return bytes.Compare(a[:], b[:]) })

	moved := map[uint32]bool{0: true}

	for i, id := range h.ids {
		payer := 1 + random.Uint32N(uint32(intents)+40)
		moved[payer] = moved[payer] || i%3 == 0
		h.wallets.Add(sampleWallet(payer), uint32(i), id)

		if i%2 == 0 {
			h.wallets.Add(sampleWallet(0), uint32(i), id)
		}
	}

	for entry, changed := range moved {
		if changed {
			h.balances = append(h.balances, ledger.BalanceChange{
				Mint: sampleMint(entry), Entry: entry, Opening: 1000 + height, Closing: math.MaxUint64 - height,
				Deposited: netting.FromUint64(height % 3), Withdrawn: netting.FromUint64(uint64(entry)),
				Earned: netting.FromUint64(height % 5).SubUint64(1),
			})
		}
	}

	slices.SortFunc(h.balances, func(a, b ledger.BalanceChange) int {
		return bytes.Compare(appendEntryKey(nil, a.Mint, a.Entry), appendEntryKey(nil, b.Mint, b.Entry))
	})
	return h
}

func (h *sample) outcome(index int) IntentOutcome {
	return IntentOutcome{
		State: outcome.Settled, Height: h.height, Index: uint32(index), Received: int64(index) - 1,
		Bundle: []byte(ledger.HashCID(intent.Hash{byte(index)})), Place: uint32(index % 256),
	}
}

func (h *sample) round(settled bool) *Round {
	r := &Round{Certificate: *certificateOf(h.height), Chunks: [][]byte{{1}}, Settlement: Settlement{Settled: settled}}
	r.Outcome.Accepted = h.ids

	for _, b := range h.balances {
		r.Outcome.Deltas = append(r.Outcome.Deltas, ledger.Delta{Mint: b.Mint, Entry: b.Entry})
	}
	return r
}

// A layout adds a height to a write batch.
type layout func(*sample, *Store, *storage.Batch) error

// asTables writes a height with the calls of the engine.
func (h *sample) asTables(s *Store, batch *storage.Batch) error {
	return errors.Join(s.SetRound(batch, h.height, h.round(true)), h.withoutRound(s, batch))
}

func (h *sample) withoutRound(s *Store, batch *storage.Batch) error {
	for i, id := range h.ids {
		if err := s.SetOutcome(batch, id, h.outcome(i)); err != nil {
			return err
		}
	}

	s.SetWalletIntents(batch, h.height, h.wallets)
	return s.addHeight(batch, h.height, h.balances)
}

// asKeys writes a height as the releases without tables do.
func (h *sample) asKeys(s *Store, batch *storage.Batch) error {
	for i, id := range h.ids {
		if err := s.setOutcomeKey(batch, id, h.outcome(i)); err != nil {
			return err
		}
	}

	for wallet, list := range h.wallets {
		batch.Set(s.bucket, walletKey(wallet, h.height), list)
	}

	data, err := cbor.Marshal(h.round(true))
	batch.Set(s.bucket, heightKey(roundPrefix, h.height), data)
	s.setCertificate(batch, h.height, certificateOf(h.height))
	return errors.Join(err, s.AddBalances(batch, h.height, h.balances))
}

func (h *sample) prune(s *Store) error {
	if err := s.PruneHeight(h.height, slices.Collect(maps.Keys(h.wallets))); err != nil {
		return err
	}
	return s.PruneRound(h.height)
}

// A home is a data directory that a test can open again.
type home struct {
	*Store
	tb  testing.TB
	dir string
}

// smallRuns is the size of runs in tests, so that few intents make many.
const smallRuns = runRows / 64

func openHome(tb testing.TB, dir string) *home {
	tb.Helper()

	h := &home{tb: tb, dir: dir}
	h.restart()
	tb.Cleanup(func() { h.must(h.store.Close()) })
	return h
}

// openSmall opens records with small runs, in a database with the default bound.
func openSmall(dir string) (*Store, error) {
	store, err := storage.Open(dir, storage.Options{MaxBytes: 6 << 30, MaxFiles: 2048})
	if err != nil {
		return nil, err
	}

	s, err := Open(store)
	if err != nil {
		return nil, errors.Join(err, store.Close())
	}

	s.index.runRows = smallRuns
	s.index.wallets.runRows = smallRuns
	return s, nil
}

func (h *home) must(err error) {
	h.tb.Helper()

	if err != nil {
		h.tb.Fatal(err)
	}
}

func (h *home) restart() {
	h.tb.Helper()

	if h.Store != nil {
		h.must(h.store.Close())
	}

	var err error

	h.Store, err = openSmall(h.dir)
	h.must(err)
}

// write stores heights, up to 50 in a batch.
func (h *home) write(as layout, list ...*sample) {
	h.tb.Helper()

	for part := range slices.Chunk(list, 50) {
		batch := h.store.Batch()
		for _, height := range part {
			h.must(as(height, h.Store, batch))
		}

		h.must(batch.Commit(storage.Buffered))
	}
}

// keys returns the number of keys with any of some prefixes.
func (h *home) keys(prefixes ...byte) (n int) {
	for _, p := range prefixes {
		h.must(h.bucket.Iterate([]byte{p}, func(_, _ []byte) bool { n++; return true }))
	}
	return n
}

func samples(first, last uint64, size func(height uint64) int) (list []*sample) {
	for height := first; height <= last; height++ {
		list = append(list, newSample(height, size(height)))
	}
	return list
}

// mixedSizes gives most heights few intents, and some the sizes around the limits of heads and pages.
func mixedSizes(height uint64) int {
	page := outcomeTable.pageRows()
	if sizes := []int{inlineRows, inlineRows + 1, page, 2*page - 1, 2 * page, 1500}; height%97 == 0 {
		return sizes[int(height/97)%len(sizes)]
	}
	return int(height % 4)
}

// answers returns what a store answers about a height, as text.
func answers(s *Store, h *sample) (list []string) {
	add := func(values ...any) { list = append(list, fmt.Sprintf("%+v", values)) }

	r, err := s.Round(h.height)
	add("round", reflect.DeepEqual(r, h.round(true)), r == nil, err)

	for _, id := range h.ids {
		o, ok, err := s.Outcome(id)
		add("outcome", id, o, ok, err)
	}
	if len(h.ids) > 0 {
		twin := h.ids[0] // it has the same subject
		twin[20]++
		add("an unknown intent", s.HasOutcome(twin))
	}

	for _, n := range []uint32{0, 1, 2, 7, 30, 900} {
		for _, below := range []uint32{math.MaxUint32, uint32(len(h.ids) / 2)} {
			var ids []intent.ID

			err := s.WalletIntents(sampleWallet(n), h.height, below, func(index uint32, id intent.ID) bool {
				ids = append(ids, id, intent.ID{byte(index), byte(index >> 8)})
				return n == 0 || len(ids) < 4
			})
			add("wallet", n, below, ids, err)
		}

		b, err := s.Balance(sampleMint(n), n, h.height, 5)
		add("balance", n, fmt.Sprintf("%+v", b), err)

		earned, err := s.Earned(sampleMint(n), n, h.height-1, h.height+20)
		add("earned", n, earned, err)
	}
	return list
}

// wantSame compares the answers of two stores about all large heights and some of the others.
func wantSame(t *testing.T, when string, got, want *Store, list []*sample) {
	t.Helper()

	for _, h := range list {
		if len(h.ids) < inlineRows && h.height%41 > 1 {
			continue
		}

		wanted := answers(want, h)
		for i, answer := range answers(got, h) {
			if answer != wanted[i] {
				t.Fatalf("%s, height %d: got %.300s, want %.300s", when, h.height, answer, wanted[i])
			}
		}
	}

	sum, err := got.Earned(sampleMint(0), 0, 0, math.MaxUint64)
	if wanted, _ := want.Earned(sampleMint(0), 0, 0, math.MaxUint64); err != nil || sum != wanted {
		t.Fatalf("%s: got %s earned in all heights, %v; want %s", when, sum, err, wanted)
	}
}

// A home begins with the keys of an earlier release and goes on with tables. Whatever happens to it, it answers as one
// that has only keys. Entry 0 changes in every height, so its rows fill more than a page of the index.
func TestTablesAnswerAsKeysDo(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	tables, keys := openHome(t, t.TempDir()), openHome(t, t.TempDir())
	list := samples(1, 1700, mixedSizes)
	both := func(do func(*Store) error) { check(t, errors.Join(do(tables.Store), do(keys.Store))) }
	same := func(when string) { t.Helper(); wantSame(t, when, tables.Store, keys.Store, list) }

	keys.write((*sample).asKeys, list...)
	tables.write((*sample).asKeys, list[:100]...)
	tables.write((*sample).asTables, list[100:]...)

	if got := tables.keys(headPrefix); got != 1600 {
		t.Fatalf("got %d heights with tables, want 1600", got)
	}

	same("as written")

	before := tables.keys(runPrefix)
	check(t, tables.MergeIndex(t.Context()))

	if after := tables.keys(runPrefix); before < 8 || after != 1 {
		t.Errorf("got %d runs merged into %d, want at least 8 into 1", before, after)
	}

	tables.restart()
	same("after a merge and a restart")

	both(func(s *Store) error { return s.FinishImport(nil, certificateOf(1750), "state") })

	later := samples(1751, 1850, mixedSizes)
	list = slices.Concat(list, samples(1701, 1750, mixedSizes), later)
	keys.write((*sample).asKeys, later...)
	tables.write((*sample).asTables, later...)

	for _, h := range list[:200] {
		both(h.prune)
	}

	same("after a jump and pruning")
}

// wantWhole checks a height against its sample.
func wantWhole(t *testing.T, s *Store, h *sample) {
	t.Helper()

	if r, err := s.Round(h.height); err != nil || !reflect.DeepEqual(r, h.round(true)) {
		t.Fatalf("height %d: got another round or none, %v; want the settled one", h.height, err)
	}

	for i, id := range h.ids {
		if got, _, err := s.Outcome(id); err != nil || !reflect.DeepEqual(got, h.outcome(i)) {
			t.Fatalf("height %d: got %+v, %v; want %+v", h.height, got, err, h.outcome(i))
		}
	}

	received := 0

	check(t, s.WalletIntents(sampleWallet(0), h.height, math.MaxUint32, func(index uint32, id intent.ID) bool {
		received++
		return id == h.ids[index]
	}))

	b, err := s.Balance(sampleMint(0), 0, h.height, 0)
	if want := (len(h.ids) + 1) / 2; err != nil || received != want || b.Opening != 1000+h.height {
		t.Fatalf("height %d: got %d intents of wallet 0 and its balance %+v, %v; want %d, and %d at the opening",
			h.height, received, b, err, want, 1000+h.height)
	}
}

// wantAbsent checks that nothing of a height's history shows.
func wantAbsent(t *testing.T, s *Store, h *sample) {
	t.Helper()

	for _, id := range []intent.ID{h.ids[0], h.ids[len(h.ids)-1]} {
		if o, ok, err := s.Outcome(id); ok || err != nil {
			t.Fatalf("height %d: got the outcome %+v, %v; want none", h.height, o, err)
		}
	}

	check(t, s.WalletIntents(sampleWallet(0), h.height, math.MaxUint32, func(uint32, intent.ID) bool {
		t.Fatalf("height %d: got an intent of wallet 0, want none", h.height)
		return false
	}))
}

func sized(n int) func(uint64) int { return func(uint64) int { return n } }

func TestPruningLeavesNothingOfTablesAndIndex(t *testing.T) {
	h, list := openHome(t, t.TempDir()), samples(1, 12, sized(900))
	for _, height := range list {
		h.write((*sample).asTables, height)
		wantWhole(t, h.Store, height)
		check(t, h.MergeIndex(t.Context()))
	}

	for i, height := range list {
		check(t, errors.Join(height.prune(h.Store), height.prune(h.Store), h.MergeIndex(t.Context())))
		wantAbsent(t, h.Store, height)

		if i+1 < len(list) {
			wantWhole(t, h.Store, list[i+1])
		}
	}

	if n := h.keys(headPrefix, pagePrefix, runPrefix, runPagePrefix, roundPrefix, roundBodyPrefix); n != 0 {
		t.Errorf("got %d keys left, want none", n)
	}
}

// A wallet that is told "dropped" pays again, so that word must not outlive the height that settled the intent.
func TestAnIntentThatWasDroppedAndThenSettledIsNeverDroppedAgain(t *testing.T) {
	h, height := openHome(t, t.TempDir()), newSample(1, 3)
	batch := h.store.Batch()
	check(t, h.SetOutcome(batch, height.ids[0], IntentOutcome{State: outcome.Dropped, Code: intent.Expired}))
	check(t, batch.Commit(storage.Buffered))
	h.restart()

	h.write((*sample).asTables, height)
	wantWhole(t, h.Store, height)
	check(t, height.prune(h.Store))
	wantAbsent(t, h.Store, height)
}

func TestAHeightThatIsNotWholeIsStoredAsKeys(t *testing.T) {
	h, height := openHome(t, t.TempDir()), newSample(1, 50)
	slices.Reverse(height.ids)

	height.wallets = WalletIntents{}
	for i := 0; i < len(height.ids); i += 2 {
		height.wallets.Add(sampleWallet(0), uint32(i), height.ids[i])
	}

	h.write((*sample).asTables, height)
	wantWhole(t, h.Store, height)
}

func TestTwoStoresOfADirectorySeeTheSameHistory(t *testing.T) {
	h, height := openHome(t, t.TempDir()), newSample(1, 50)
	other, err := Open(h.store)
	check(t, err)
	wantAbsent(t, other, height)

	h.write((*sample).asTables, height)
	wantWhole(t, other, height)
}

func TestOnlyANewerHeightMayHaveAnOutcome(t *testing.T) {
	h, list := openHome(t, t.TempDir()), samples(1, 9, sized(400))
	for _, height := range list {
		h.write((*sample).asTables, height)
	}

	reads := h.store.Traffic().Reads

	for _, height := range list {
		if !h.MayHaveOutcome(height.ids[7], height.height-1) {
			t.Errorf("an intent of height %d in the state before it: got false, want true", height.height)
		}
	}
	if h.MayHaveOutcome(intent.ID{1}, 7) {
		t.Error("a new intent in a state that is two heights old: got true, want false")
	}
	if got := h.store.Traffic().Reads - reads; got != 0 {
		t.Errorf("got %d reads, want none", got)
	}
}

func TestARoundAndItsTablesAreWrittenOnce(t *testing.T) {
	h, height := openHome(t, t.TempDir()), newSample(1, 10_000)
	check(t, h.PutRound(1, height.round(false)))
	h.restart()

	state, err := h.store.Bucket("state")
	check(t, err)

	batch := h.store.Batch()
	for i := range uint32(8000) { // too many keys for one transaction
		batch.Set(state, binary.BigEndian.AppendUint32(nil, i), nil)
	}

	h.index.runRows = runRows
	check(t, errors.Join(height.asTables(h.Store, batch), batch.Commit(storage.Durable)))
	wantWhole(t, h.Store, height)

	tables := 10_000*outcomeRowSize + 15_000*walletRowSize + len(height.balances)*balanceRowSize
	if got, want := h.store.Traffic().WrittenBytes, uint64(tables+2*8000*12+20_000); got > want {
		t.Errorf("got %d bytes written, want at most %d: the tables once, and the state twice", got, want)
	}
}

func TestTheRoundOfAnotherHeaderReplacesAllOfTheFirst(t *testing.T) {
	h, height := openHome(t, t.TempDir()), newSample(1, 5)
	check(t, h.PutRound(1, newSample(2, 9).round(false)))
	h.write((*sample).asTables, height)
	wantWhole(t, h.Store, height)

	if n := h.keys(roundBodyPrefix); n != 1 {
		t.Errorf("got %d bodies, want 1", n)
	}
}

func FuzzHead(f *testing.F) {
	f.Add([]byte{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0})
	f.Add(append([]byte{0, 0, 0, 33}, make([]byte, 40)...))
	f.Fuzz(func(t *testing.T, head []byte) {
		for kind := range tableKinds {
			size, keySize := kind.sizes()

			rows, part, ok := parseHead(head, kind)
			if ok && len(part) != rows*size && len(part) != kind.pages(rows)*keySize {
				t.Errorf("table %d: got %d bytes for %d rows, want the rows or a key per page", kind, len(part), rows)
			}
		}
	})
}
