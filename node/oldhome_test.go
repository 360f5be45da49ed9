package node

import (
	"crypto/ed25519"
	"crypto/sha512"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"
	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// An oldHome is the home of an observer, node 1, whose heights are executed and written straight into its stores while
// it is stopped. Like a release before the indexes of histories, that leaves those as they are.
type oldHome struct {
	*cluster

	mint intent.Key
	view *consensustest.View
	// now is the time of the next height, and last the certificate of the newest.
	now       int64
	last      *ledger.Certificate
	lastBatch ledger.CID
	// follower stands at the end of the stored log of events.
	follower *vault.Follower
	// isSkipping is set while heights leave no records, until a snapshot follows.
	isSkipping bool
	// isKeyed is set while heights are stored as releases before 0.4.0 did: without tables, and with whole rounds.
	isKeyed bool
	// lacksTraits is set while heights are stored as releases up to 0.11.0 did.
	lacksTraits bool

	// These are open while the node is stopped.
	store   *storage.Store
	records *records.Store
	states  *storage.Bucket
	state   *ledger.State
}

const oldHomeWindow = 30 // seconds between two heights

func newOldHome(tb testing.TB, genesis intent.Hash) *oldHome {
	tb.Helper()

	c := newClusterWith(tb, 1, func(f *network.File) {
		f.Cluster = genesis
		f.ProgramID = intent.Key(localnet.DefaultVaultProgram())
		f.CodeHash = intent.Hash(localnet.CodeHash())
		f.Time -= 365 * 24 * 3600
		f.Params.SettlerBps = 5000
	})
	c.newcomer()
	c.stopVault()

	h := &oldHome{
		cluster: c, mint: c.file.Mints[0].Mint, view: c.vault.View(), now: c.file.Time + 1,
		follower: vault.NewFollower(chain.Addresses(c.file), chain.Founding(c.file)),
	}
	h.open()
	tb.Cleanup(h.close)

	return h
}

func (h *oldHome) must(errs ...error) {
	h.t.Helper()

	if err := errors.Join(errs...); err != nil {
		h.t.Fatal(err)
	}
}

func (h *oldHome) directory() string { return h.config(1, false).Settings.DataDir() }

// open stops the node, and opens its stores.
func (h *oldHome) open() {
	h.halt(1)

	var err error

	h.store, err = storage.Open(h.directory(), storage.Options{})
	h.must(err)

	h.states, h.records, err = snapshot.OpenState(h.store)
	h.must(err)

	h.state, err = ledger.Load(h.file, h.states)
	h.must(err)
}

func (h *oldHome) close() {
	if h.store != nil {
		h.must(h.store.Close())

		h.store = nil
	}
}

// signed completes an intent for the next height.
func (h *oldHome) signed(from *testWallet, i intent.Intent) *intent.Signed {
	from.Nonce++
	i.From = from.Public
	i.Nonce = from.Nonce
	i.Created = h.now
	i.Expires = h.now + 600

	if i.Kind == intent.Pay || i.Kind == intent.Buy {
		i.Fee = intent.Fee(i.Total(), h.net.FeeBps)
	}

	return h.signAs(from.Key, i)
}

func (h *oldHome) payment(from *testWallet, to intent.Key, memo string) *intent.Signed {
	return h.signed(from, intent.Intent{Kind: intent.Pay, To: &to, Mint: &h.mint, Amount: 10_000, Memo: memo})
}

func (h *oldHome) issue(from *testWallet, to intent.Key, name string) *intent.Signed {
	return h.signed(from, intent.Intent{Kind: intent.Issue, To: &to, Item: from.Public.String() + "/" + name})
}

func (h *oldHome) sale(seller, buyer *testWallet, item string) []*intent.Signed {
	ask := h.signed(seller, intent.Intent{Kind: intent.Ask, Item: item, Mint: &h.mint, Amount: 5000})
	buy := h.signed(buyer, intent.Intent{Kind: intent.Buy, Ask: new(h.idOf(ask)), Mint: &h.mint, Amount: 5000})

	return []*intent.Signed{ask, buy}
}

func (h *oldHome) idOf(s *intent.Signed) intent.ID {
	id, err := s.ID(h.net)
	h.must(err)

	return id
}

// strangers opens and funds entries, and returns their owners.
func (h *oldHome) strangers(count int) (owners []intent.Key) {
	for range count {
		owner := publicOf(seedKey("stranger", int(h.vault.Cut().Number)))
		h.vault.Deposit(h.mint, h.vault.Open(h.mint, owner), 1000)

		owners = append(owners, owner)
	}

	return owners
}

// execute returns the next height, with those of some intents that the ledger accepts.
func (h *oldHome) execute(bundle []byte, list []*intent.Signed) *batch.Proposal {
	events, err := h.view.Events(h.state.Cut().Number, h.vault.Cut().Number)
	h.must(err)

	op, err := h.state.Open(events)
	h.must(err)

	output, proof, err := h.keys[0].VRF.Prove(leader.Alpha(h.net.Hash, op.Instance().Height, op.Seed()))
	h.must(err)

	pool := make([]ledger.Candidate, len(list))
	for i, s := range list {
		pool[i] = ledger.Candidate{ID: h.idOf(s), Signed: s, Size: len(s.Encode()), Bundle: ledger.BlockCID(bundle), Index: i}
	}

	chosen, err := op.Select(pool, ledger.SelectParams{Time: h.now, Seed: output, PreviousBatch: h.lastBatch})
	h.must(err)

	in := &ledger.Input{Intents: chosen.Intents, Time: h.now, VRFOutput: output}
	result, err := op.Execute(in)
	h.must(err)

	header := result.Header(in, ledger.HeaderFields{
		Leader: h.file.Members[0].Key, VRFProof: proof, Batch: chosen.Root.CID(), Bytes: chosen.Bytes,
	})

	return &batch.Proposal{
		Header: header, Digest: header.Digest(), Result: result, Root: chosen.Root, Intents: chosen.Intents,
	}
}

// settle adds a height to the vault and to the home.
func (h *oldHome) settle(list ...*intent.Signed) {
	bundle := intent.EncodeList(list)
	p := h.execute(bundle, list)

	vote := ed25519.Sign(h.keys[0].Member, ledger.CommitMessage(h.net.Hash, p.Header.Instance, 0, p.Digest))
	h.last = &ledger.Certificate{
		Body: p.Header.Body(), Signatures: []ledger.MemberSignature{{Member: p.Header.Leader, Sig: intent.Signature(vote)}},
	}
	h.vault.Settle(settle.Job{Header: p.Header, Certificate: h.last, Chunks: p.Result.Chunks})

	h.lastBatch = p.Header.Batch
	h.now += oldHomeWindow

	tx := h.store.Batch()

	for _, c := range p.Result.Changes(p.Digest) {
		if c.Value == nil {
			tx.Delete(h.states, c.Key)
		} else {
			tx.Set(h.states, c.Key, c.Value)
		}
	}

	if owner := batch.PinOwner(p.Header.Height); !h.isSkipping {
		h.must(h.store.AddPinnedBlock(owner, bundle), h.store.AddPinnedBlock(owner, p.Root.Encode()))
		h.record(tx, p)
	}

	h.must(tx.Commit(storage.Buffered))

	if h.isKeyed && len(p.Intents) > 0 {
		if hasTables, err := h.records.HasTables(p.Header.Height); err != nil || hasTables {
			h.t.Fatalf("height %d: got tables or the error %v, want keys", p.Header.Height, err)
		}

		if round, err := h.records.Round(p.Header.Height); round == nil && !h.isSkipping {
			h.t.Fatalf("height %d: got no round and the error %v, want the node to read it", p.Header.Height, err)
		}
	}

	state, err := ledger.Load(h.file, h.states)
	h.must(err)

	h.state = state
}

// record makes the calls of the engine's merge.
func (h *oldHome) record(tx *storage.Batch, p *batch.Proposal) {
	height := p.Header.Height
	refs := p.BundleRefs()
	payees, sharers := batch.Named(p.Intents), batch.Sharers(p.Intents)
	histories := records.WalletIntents{}

	for leaf, i := range p.LeafOrder() {
		b := &p.Intents[i]
		settled := records.IntentOutcome{
			State: outcome.Settled, Height: height, Index: uint32(leaf),
			Bundle: []byte(refs[i].Bundle), Place: uint32(refs[i].Index),
		}
		h.must(h.records.SetOutcome(tx, b.ID, settled))

		if h.isKeyed { // Rows that repeat cannot form tables, so each record of the height gets a key.
			h.must(h.records.SetOutcome(tx, b.ID, settled))
		}

		if !h.lacksTraits {
			h.records.AddTraits(tx, height, &b.Signed.Intent, &payees[i], sharers[i] != nil)
		}

		histories.Add(b.Signed.From, uint32(leaf), b.ID)

		if payees[i] != (intent.Key{}) {
			histories.Add(payees[i], uint32(leaf), b.ID)
		}

		for _, wallet := range sharers[i] {
			histories.Add(wallet, uint32(leaf), b.ID)
		}
	}

	round := &records.Round{
		Certificate: *h.last, Outcome: p.Result.Outcome, Chunks: p.Result.Chunks,
		Settlement: records.Settlement{Settled: true, Transactions: []string{settlementOf(height)}},
	}

	h.records.SetWalletIntents(tx, height, histories)
	h.must(h.setRound(tx, height, round), h.records.AddResult(tx, height, p.Result))
}

func (h *oldHome) setRound(tx *storage.Batch, height uint64, round *records.Round) error {
	if !h.isKeyed {
		return h.records.SetRound(tx, height, round)
	}

	bucket, err := h.store.Bucket("book", storage.Retired, storage.Retired)
	h.must(err)

	whole, err := cbor.Marshal(round)
	tx.Set(bucket, binary.BigEndian.AppendUint64([]byte("r"), height), whole)
	tx.Set(bucket, binary.BigEndian.AppendUint64([]byte("c"), height), round.Certificate.Encode())

	return err
}

// settlementOf returns the signature of the transaction that settled a height of an oldHome.
func settlementOf(height uint64) string {
	return solana.Signature(sha512.Sum512(fmt.Append(nil, height))).String()
}

// finish stores the vault's new events in the watcher's released format, and closes the stores.
func (h *oldHome) finish() {
	events, err := h.view.Events(h.follower.Cut().Number, h.vault.Cut().Number)
	h.must(err)

	log := h.logIn(h.store)

	for some := range slices.Chunk(events, 2000) {
		var changes []ledger.Change

		for _, e := range some {
			h.follower.ApplyEvent(&e)

			changes = append(changes, ledger.Change{
				Key:   binary.BigEndian.AppendUint64([]byte("w/e"), e.Number),
				Value: slices.Concat([]byte{byte(len(e.Encode()))}, e.Encode(), []byte(settlementOf(e.Height))),
			})
		}

		h.must(log.Write(changes))
	}

	position := make([]byte, solana.SignatureLength+8)
	h.must(log.Write([]ledger.Change{{Key: []byte("w/s"), Value: slices.Concat(position, h.follower.Encode())}}))
	h.watcherOf(h.store) // It adds the marks and the openings, which every release keeps.
	h.must(h.records.MergeIndex(h.t.Context()))
	h.close()
}

func (h *oldHome) logIn(store *storage.Store) chainStore {
	bucket, err := store.Bucket("chain")
	h.must(err)

	return chainStore{Bucket: bucket, store: store}
}

// watcherOf returns a watcher that only reads its log.
func (h *oldHome) watcherOf(store *storage.Store) *watch.Watcher {
	w, err := watch.New(watch.Config{File: h.file, Sources: []chain.Source{{Name: "unused"}}, Store: h.logIn(store)})
	h.must(err)

	if got, _ := w.Head(); got != h.vault.Cut() {
		h.t.Fatalf("got a log up to %v, want %v", got, h.vault.Cut())
	}

	return w
}

// A loggedVault is a vault in memory whose events are read from a watcher's log.
type loggedVault struct {
	*consensustest.View

	log *watch.Watcher
}

func (v *loggedVault) Events(after, to uint64) ([]ledger.Event, error) {
	return v.log.Events(after, to)
}

func (v *loggedVault) Tenures(owner intent.Key) ([]ledger.Tenure, error) { return v.log.Tenures(owner) }

// run starts the node of a finished home. prepare is shown the node before it runs.
func (h *oldHome) run(prepare func(*Node)) *Node {
	logged := &loggedVault{View: h.vault.View()}
	logged.SetTime(h.now)

	cfg := h.config(1, false)
	cfg.vault = func() (vaultView, settler) { return logged, logged }
	h.made = func(n *Node) {
		logged.log = h.watcherOf(n.store)
		prepare(n)
	}

	h.must(h.startConfig(1, cfg))
	h.seen()

	return h.nodes[1].Node
}

// awaitIndexed waits until all running nodes have indexed the events up to one. They index their heights before.
func (c *cluster) awaitIndexed(event uint64) {
	isBehind := func(n *running) bool {
		if n == nil {
			return false
		}

		bucket, err := n.store.Bucket("eventindex")
		if err != nil {
			return true
		}

		watermark, _ := bucket.Get([]byte("!"))

		return watermark == nil || binary.BigEndian.Uint64(watermark) < event
	}

	c.wait("the events are indexed", func() bool { return !slices.ContainsFunc(c.nodes, isBehind) })
}
