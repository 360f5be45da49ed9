package api

import (
	"context"
	"crypto/ed25519"
	"flag"
	"io"
	"iter"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/api/pages"
	"github.com/phantom-paradox/paradox/wire"
)

var update = flag.Bool("update", false, "write golden files and docs/api.md anew")

// The one network, wallet and time of these tests.
var (
	testMint = intent.Key{1, 2, 3}
	testNet  = &intent.Network{Name: "paradox-test-1", Hash: intent.Hash{7}, Mints: []intent.Mint{{Mint: testMint, Symbol: "USDC", Decimals: 6}},
		FeeBps: 10, MaxAge: intent.MaxAge{Default: 3600, Ask: 604800, Session: 2592000}}
)

// CIDs that are some.
const (
	knownCID   = "bafyreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy"
	unknownCID = "bafyreiaqnmgm5d2ldzmtl4yjtbn25mtehkpd5vhekhlxlqqyddsrlgpqmy"
	brokenCID  = "bafyreie7wyyg4ctzvkgobqzpsunwk5kprmeuxumcr3hxl2ozddgr3wexte"
)

// testSignature is the transaction that settled height 7.
var testSignature = intent.Signature{1}.String()

const testTime = 1_800_000_000

func testClock() time.Time { return time.Unix(testTime, 0) }

func testWallet(seed byte) (ed25519.PrivateKey, intent.Key) {
	priv := ed25519.NewKeyFromSeed(append(make([]byte, 31), seed))
	return priv, intent.Key(priv.Public().(ed25519.PublicKey))
}

// pay is a signed payment.
func pay(t testing.TB, nonce uint64) *intent.Signed {
	t.Helper()
	priv, from := testWallet(1)
	_, to := testWallet(2)
	s, err := intent.Sign(priv, testNet, intent.Intent{Kind: intent.Pay, From: from, To: &to, Mint: &testMint, Amount: 2_000_000,
		Fee: 2_000, Nonce: nonce, Created: testTime, Expires: testTime + 600, Memo: "rent <b>for</b> May"})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func idOf(t testing.TB, s *intent.Signed) intent.ID {
	t.Helper()
	id, err := s.ID(testNet)
	if err != nil {
		t.Fatal(err)
	}
	return id
}

func jsonOf(t testing.TB, s *intent.Signed) []byte {
	t.Helper()
	b, err := s.JSON(testNet)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// fake is a backend that knows one of everything.
type fake struct {
	t testing.TB

	mu        sync.Mutex
	ready     error
	fail      error // what every reader says
	health    *wire.Health
	submitted [][]*intent.Signed
	check     func(*intent.Signed) *intent.Error
	waits     *intent.Error // of every intent that is taken
	listeners map[chan wire.Event]struct{}
	listening chan struct{} // ticks when a listener comes or goes
	pages     []wire.Page
	asks      wire.AskFilter
	history   wire.HistoryFilter
}

func newFake(t testing.TB) *fake {
	return &fake{t: t, listeners: map[chan wire.Event]struct{}{}, listening: make(chan struct{}, 1024)}
}

// serve serves a backend as a listener on loopback.
func serve(t testing.TB, b Backend, rate int) (*Server, *httptest.Server) {
	t.Helper()
	s, err := New(Config{Backend: b, Network: testNet, Version: "1.2.3", Rate: rate, Clock: testClock})
	if err != nil {
		t.Fatal(err)
	}
	h := httptest.NewServer(s)
	t.Cleanup(func() { s.CloseStreams(); h.Close() })
	return s, h
}

func answerOf[T any](f *fake, v *T) (*T, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.fail != nil {
		return nil, f.fail
	}
	return v, nil
}

func (f *fake) Submit(_ context.Context, list []*intent.Signed) ([]Verdict, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ready != nil {
		return nil, f.ready
	}

	f.submitted = append(f.submitted, list)
	out := make([]Verdict, len(list))
	for i, s := range list {
		if id, err := s.ID(testNet); err == nil {
			out[i].ID = &id
		}
		if f.check != nil {
			out[i].Err = f.check(s)
		}
		if out[i].Err == nil {
			out[i].State = wire.Pending
			out[i].Waits = f.waits
		}
	}
	return out, nil
}

func (f *fake) Intent(context.Context, intent.ID) (*wire.IntentStatus, error) {
	s := pay(f.t, 7)
	return answerOf(f, &wire.IntentStatus{ID: idOf(f.t, s), State: wire.Settled, Intent: wire.IntentJSON(jsonOf(f.t, s)),
		Received: testTime + 1,
		Accepted: &wire.Acceptance{Height: 7, View: 1, Time: testTime + 2, Batch: "bafyreibatch", Proof: sampleProof(f.t)},
		Settled: &wire.Transactions{Transactions: []string{"5sig"}, Slot: 99,
			Time: testTime}, Progress: &wire.Progress{Step: wire.StepFinal, Height: 7, Chunks: 1, Applied: 1}})
}

func (f *fake) Intents(ctx context.Context, ids []intent.ID) iter.Seq2[*wire.IntentStatus, error] {
	return eachStatus(ids, func(id intent.ID) (*wire.IntentStatus, error) { return f.Intent(ctx, id) })
}

func eachStatus(ids []intent.ID, of func(intent.ID) (*wire.IntentStatus, error)) iter.Seq2[*wire.IntentStatus, error] {
	return func(yield func(*wire.IntentStatus, error) bool) {
		for _, id := range ids {
			if !yield(of(id)) {
				return
			}
		}
	}
}

func (f *fake) Holders(context.Context, intent.ID) *wire.Holders {
	return &wire.Holders{Held: 2, Answered: 3, Members: 4}
}

func (f *fake) Proof(context.Context, uint64, intent.ID) (*wire.Proof, error) {
	return answerOf(f, sampleProof(f.t))
}

func (f *fake) Nonces(_ context.Context, wallet, signer intent.Key) (*wire.Nonce, error) {
	return answerOf(f, &wire.Nonce{Wallet: wallet, Signer: signer, Next: 8, Floor: 5})
}

func (*fake) Chunks(context.Context, uint64) (*wire.Chunks, error) { return nil, wire.ErrNotFound }

func (*fake) Voids(context.Context, wire.Page) (*wire.Voids, error) {
	return &wire.Voids{Voids: []wire.Void{}}, nil
}

func (*fake) VoidEvidence(context.Context, uint64, uint32) (*wire.VoidEvidence, error) {
	return nil, wire.ErrNotFound
}

func (f *fake) page(p wire.Page) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.pages = append(f.pages, p)
}

func (f *fake) Rounds(_ context.Context, p wire.Page) (*wire.Rounds, error) {
	f.page(p)
	return answerOf(f, &wire.Rounds{Rounds: []wire.Round{*sampleRound()}, Next: "7"})
}

func (f *fake) Round(context.Context, uint64) (*wire.Round, error) { return answerOf(f, sampleRound()) }

func (f *fake) Batch(_ context.Context, cid string, p wire.Page) (*wire.Batch, error) {
	f.page(p)
	s := pay(f.t, 7)
	before := "bafyreibefore"
	return answerOf(f, &wire.Batch{CID: cid, Network: testNet.Hash, Height: 7, Previous: &before, Count: 1,
		Bundles: []wire.Bundle{{CID: "bafyreibundle", Taken: []int{0}}},
		Intents: []wire.BatchIntent{{ID: idOf(f.t, s), Intent: wire.IntentJSON(jsonOf(f.t, s))}}, Next: "50"})
}

func (f *fake) BatchCAR(_ context.Context, cid string, w io.Writer) error {
	if cid == unknownCID {
		return wire.ErrNotFound
	}
	if _, err := w.Write([]byte("blocks of " + cid)); err != nil {
		return err
	}
	if cid == brokenCID {
		return io.ErrUnexpectedEOF
	}
	return nil
}

func (f *fake) Wallet(_ context.Context, key intent.Key, p wire.Page) (*wire.Wallet, error) {
	f.page(p)
	_, other := testWallet(3)
	return answerOf(f, &wire.Wallet{Wallet: key, Entries: []wire.Entry{{Mint: testMint, Symbol: "USDC", Number: 3,
		Balance: 1<<64 - 1, Requested: 2, Spendable: 1<<64 - 3}}, Items: []string{key.String() + "/sword"},
		Sessions: []wire.Session{{Key: other, Mint: testMint, Symbol: "USDC", MaxVolume: 100, Used: 10,
			Expires: testTime + 60,
			Actions: []intent.Action{"buy", "pay"}}},
		Pending: []intent.ID{idOf(f.t, pay(f.t, 7))}, Height: 7, Next: "sword"})
}

func (f *fake) History(_ context.Context, _ intent.Key, filter wire.HistoryFilter, p wire.Page) (*wire.History, error) {
	f.page(p)
	f.mu.Lock()
	f.history = filter
	f.mu.Unlock()
	id := idOf(f.t, pay(f.t, 7))
	n, entry, amount, balance := uint64(12), uint32(3), uint64(500), uint64(1500)
	_, other := testWallet(2)
	return answerOf(f, &wire.History{History: []wire.Happening{
		{Type: "intent", State: wire.Settled, Time: testTime, ID: &id, Kind: "pay", Height: 7, Slot: 99,
			Direction: wire.Inward, Counterparty: &other, Mint: &testMint, Amount: &amount,
			Balance: &balance, Memo: "=rent <b>for</b> May"},
		{Type: "event", State: wire.Settled, Event: "deposit", Direction: wire.Inward, Number: &n, Mint: &testMint,
			Entry: &entry, Amount: &amount, Slot: 50, Transaction: "5sig", Due: 8},
	}, Unsettled: []wire.Happening{{Type: "intent", State: wire.Pending, ID: &id, Kind: "pay",
		Direction: wire.Outward, Mint: &testMint, Amount: &amount,
		Waits: &wire.Why{Code: intent.Uncovered, Detail: "needs <90>, has 60"}}}, Next: "12"})
}

func (f *fake) HeightOf(_ context.Context, signature string) (uint64, error) {
	if signature != testSignature {
		return 0, wire.ErrNotFound
	}
	return 7, nil
}

func (f *fake) Activity(context.Context) (*wire.Activity, error) {
	gross, net := map[string]string{testMint.String(): "900"}, map[string]string{testMint.String(): "300"}
	return answerOf(f, &wire.Activity{Since: 1, Height: 7, Intents: 40, Legs: 80, Changes: 20,
		Mints: []wire.Saving{{Mint: testMint,
			Symbol: "USDC", Gross: wire.Sum(netting.FromUint64(9_000_000)), Net: wire.Sum(netting.FromUint64(3_000_000))}},
		Heights: []wire.ActivityPoint{{Height: 6, Time: testTime - 5, Intents: 10, Gross: gross, Net: net, Decided: 300,
			Final: 900}, {Height: 7, Time: testTime, Intents: 30, Gross: gross, Net: net}}})
}

func (f *fake) Movements(_ context.Context, height uint64, key intent.Key) ([]wire.StatementIntent, error) {
	if _, payee := testWallet(1); height != 7 || key != payee {
		return nil, nil
	}
	amount := uint64(500)
	return []wire.StatementIntent{{ID: idOf(f.t, pay(f.t, 7)), Kind: intent.Pay, Direction: wire.Inward, Mint: &testMint,
		Amount: &amount, Memo: "order 12"}}, nil
}

func (f *fake) Item(_ context.Context, item string, p wire.Page) (*wire.Item, error) {
	f.page(p)
	issuer, _, _ := intent.ItemIssuer(item)
	_, owner := testWallet(2)
	id, price := idOf(f.t, pay(f.t, 7)), uint64(90_000_000)
	return answerOf(f, &wire.Item{Item: item, Issuer: issuer, Owner: owner,
		History: []wire.ItemOwner{{Height: 7, Owner: owner, Time: testTime, ID: &id, From: &issuer, Mint: &testMint,
			Price: &price}, {Height: 3, Owner: issuer}}})
}

func (f *fake) Asks(_ context.Context, a wire.AskFilter, p wire.Page) (*wire.Asks, error) {
	f.page(p)
	f.mu.Lock()
	f.asks = a
	f.mu.Unlock()
	s := pay(f.t, 7)
	return answerOf(f, &wire.Asks{Asks: []wire.OpenAsk{{ID: idOf(f.t, s), Intent: wire.IntentJSON(jsonOf(f.t, s))}},
		Next: "x"})
}

func (f *fake) Network(context.Context) (*wire.Network, error) {
	return answerOf(f, &wire.Network{Name: testNet.Name, Hash: testNet.Hash, Mints: testNet.Mints,
		FeeBps: testNet.FeeBps, FeeOwner: testMint, MaxAge: testNet.MaxAge,
		Members: []wire.Member{sampleMember()}, Threshold: 2, Time: testTime,
		Parameters: wire.Parameters{MinIntents: 1, MaxIntents: 10000},
		Chain: wire.NetworkChain{Cluster: intent.Hash{1}, ProgramID: testMint, Vault: testMint, WithdrawDelay: 9000,
			DropTime: 4500},
		Bootstrap: []string{"/ip4/192.0.2.1/tcp/4001/p2p/12D3KooW"}, Changes: sampleChanges(), Successor: sampleSuccessor()})
}

func (f *fake) Peers(_ context.Context, p wire.Page) (*wire.Peers, error) {
	f.page(p)
	return answerOf(f, &wire.Peers{ID: "12D3me", Addresses: []string{"/ip4/192.0.2.1/tcp/4001/p2p/12D3me"},
		Peers: []wire.Peer{{ID: "12D3you", Address: "/ip4/192.0.2.2/tcp/4001", Agent: "paradox/1 <script>alert(1)</script>",
			Version: 1, Latency: 1.5, Score: 2, Since: testTime, Member: "bob", Versions: &wire.Versions{Min: 1, Max: 2}}},
		Versions: wire.Versions{Min: 1, Max: 1}, Incompatible: []wire.IncompatiblePeer{{ID: "12D3later", Agent: "paradox/2",
			Versions: wire.Versions{Min: 2, Max: 3}, Since: testTime, Member: "carol"}},
		Bootstrap: []wire.Bootstrap{{Address: "/ip4/192.0.2.3/tcp/4001/p2p/12D3him", Attempts: 3, Last: testTime,
			Error: "connection refused"}},
		Limits: wire.PeerLimits{Connections: 160, ConnsPerAddress: 64, Refused: map[string]uint64{"address": 2}},
		Reachability: wire.Reachability{State: "relayed", Refuted: []string{"/ip4/192.0.2.1/tcp/4001/p2p/12D3me"},
			Relayed: []string{"/ip4/192.0.2.4/tcp/4001/p2p/12D3it/p2p-circuit/p2p/12D3me"}, Punched: 3, Unpunched: 1}})
}

func (f *fake) Status(context.Context) (*wire.Status, error) {
	_, leader := testWallet(4)
	return answerOf(f, &wire.Status{Version: "1.2.3", Network: testNet.Name, NetworkHash: testNet.Hash, Member: "alice",
		Voting: "voting", Height: 7, Deciding: 8, View: 1,
		Leader: leader.String(), LeaderName: "<img src=x onerror=alert(1)>", Phase: "prepare", Pool: 3, Peers: 1,
		Synced: true, Why: "", Chain: wire.StatusChain{Height: 6, Slot: 99, Time: testTime, Events: 12},
		Successor: sampleSuccessor(), StateDigest: intent.Hash{1}.Hex(), Started: testTime - 60, Time: testTime,
		Quorum: new(false)})
}

func (f *fake) Stats(context.Context) (*wire.Stats, error) {
	return answerOf(f, &wire.Stats{Pool: wire.PoolStats{Intents: 3, Free: 2, Asks: 1, Bytes: 900, Oldest: testTime},
		Traffic: wire.Traffic{BytesIn: 1, BytesOut: 2, BlocksIn: 3, BlocksOut: 4, Duplicates: 5},
		Disk:    wire.Disk{Used: 6, Free: 7},
		Totals:  map[string]float64{"paradox_heights_decided_total": 7}})
}

func (f *fake) Health(context.Context) (*wire.Health, error) {
	f.mu.Lock()
	h := f.health
	f.mu.Unlock()
	if h == nil {
		h = wire.NewHealth(wire.Check{Name: "chain", Status: wire.Healthy, Detail: "slot 99"},
			wire.Check{Name: "peers", Status: wire.Degraded, Detail: "one peer <script>", Remedy: "Name more bootstrap peers."})
	}
	return answerOf(f, h)
}

func (f *fake) Ready() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.ready
}

func (f *fake) Subscribe() (<-chan wire.Event, func()) {
	ch := make(chan wire.Event, 16)
	f.mu.Lock()
	f.listeners[ch] = struct{}{}
	f.mu.Unlock()
	f.listening <- struct{}{}
	return ch, func() {
		f.mu.Lock()
		delete(f.listeners, ch)
		f.mu.Unlock()
		close(ch)
		f.listening <- struct{}{}
	}
}

func (f *fake) publish(e wire.Event) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for ch := range f.listeners {
		ch <- e
	}
}

func sampleMember() wire.Member {
	_, key := testWallet(4)
	return wire.Member{Name: "alice", Key: key, VRF: network.VRFKey{2, 3}, Weight: 1}
}

func sampleHeader() wire.Header {
	_, leader := testWallet(4)
	return wire.Header{Network: testNet.Hash, Epoch: 0, Height: 7, Generation: 1, Time: testTime + 2, View: 0,
		Leader: leader, VRFOutput: wire.Digest{2}, VRFProof: wire.Hex{3, 4},
		Previous: wire.Digest{5}, Batch: "bafyreibatch", Count: 17, Bytes: 4000, OutcomeRoot: wire.Digest{6},
		StateDigest: wire.Digest{7}, CutNumber: 12, CutHash: wire.Digest{8},
		SettlementHead: wire.Digest{9}, Digest: wire.Digest{10}}
}

func sampleCertificate() wire.Certificate {
	_, member := testWallet(4)
	return wire.Certificate{View: 1, Signatures: []wire.Signature{{Member: member, Sig: intent.Signature{1}}}}
}

func sampleRound() *wire.Round {
	return &wire.Round{Header: sampleHeader(), Certificate: sampleCertificate(),
		Outcome: wire.Outcome{Accepted: 17, Legs: 20, Changes: 5, Items: 1,
			Gross: map[string]string{testMint.String(): "170"}, Net: map[string]string{testMint.String(): "40"},
			Payments: 2, Netted: []wire.Netted{
				wire.NewNetted(testMint, netting.Netted{Owed: netting.FromUint64(171), Moved: netting.FromUint64(40)})}},
		Settlement: wire.Settlement{State: "settled", Transactions: []string{"5sig"}, Slot: 99, Chunks: 2, Applied: 2,
			Milliseconds: 900}, Decided: testTime + 3}
}

func sampleProof(t testing.TB) *wire.Proof {
	return &wire.Proof{ID: idOf(t, pay(t, 7)), Height: 7, Leaf: wire.Hex{1, 2}, Index: 3, Size: 17,
		Path: []wire.Digest{{1}, {2}}, OutcomeRoot: wire.Digest{6},
		Header: sampleHeader(), HeaderBody: wire.Hex{0xa1}, Certificate: sampleCertificate(),
		Epochs: []wire.Epoch{{Members: []wire.Member{sampleMember()}, HeaderBody: wire.Hex{0xa2},
			Certificate: sampleCertificate()}}}
}

func signText(priv ed25519.PrivateKey, text string) intent.Signature {
	return intent.Signature(ed25519.Sign(priv, []byte(text)))
}

func (f *fake) Picture(_ context.Context, _ uint64, _ intent.Key, style wire.PictureStyle) ([]byte, error) {
	if style.Embedded {
		return []byte("<svg></svg>"), nil
	}
	return []byte("<svg xmlns=\"http://www.w3.org/2000/svg\"></svg>\n"), nil
}

func (f *fake) Approve(_ context.Context, approval []byte) (*wire.Approved, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(approval) == 0 {
		return nil, wire.ErrRefused
	}
	return &wire.Approved{Changes: sampleChanges()}, f.fail
}

func (f *fake) NameSuccessor(_ context.Context, statement []byte) (*wire.Stated, error) {
	if len(statement) == 0 {
		return nil, wire.ErrRefused
	}
	return &wire.Stated{Members: []string{"m1"}, Weight: 1, Threshold: 2}, f.fail
}

func sampleSuccessor() *wire.Successor {
	return &wire.Successor{Name: "test-2", Hash: intent.Hash{2}, URL: "https://example.org/test-2.json", Since: testTime,
		Weight: 3, Statements: []string{"01", "02", "03"}}
}

func sampleChanges() []wire.Change {
	_, key := testWallet(5)
	return []wire.Change{{ID: intent.Hash{4}.Hex(), Action: "admit",
		Member: wire.Member{Name: "m5", Key: key, VRF: network.VRFKey{2, 3}, Weight: 1}, Epoch: 1,
		Approved: []string{"m1"}, Weight: 1, Threshold: 2, Own: true, Expires: testTime + 60}}
}

func (f *fake) Evidence(context.Context) (*wire.EvidenceList, error) {
	_, key := testWallet(5)
	return answerOf(f, &wire.EvidenceList{Evidence: []wire.Evidence{{Member: key, Name: "m5", Height: 7,
		Votes: []wire.Vote{{Kind: "commit", View: 1, Digest: wire.Digest{1}},
			{Kind: "commit", View: 1, Digest: wire.Digest{2}}}, Proof: wire.Hex{0xa2}}}})
}

func (f *fake) Statement(_ context.Context, height uint64, key intent.Key, p wire.Page) (*wire.Statement, error) {
	f.page(p)
	_, other := testWallet(2)
	amount, fee := uint64(2_000_000), uint64(2_000)
	return answerOf(f, &wire.Statement{Wallet: key, Height: height, Time: testTime + 2, Batch: "bafyreibatch",
		Balances: []wire.StatementLine{{Mint: testMint, Symbol: "USDC", Before: 10_000_000,
			Deposited: wire.Sum(netting.FromUint64(5)), Withdrawn: wire.Sum(netting.FromUint64(3)), Opening: 10_000_002,
			In: wire.Sum{}, Out: wire.Sum(netting.FromUint64(2_002_000)), Delta: wire.Sum(netting.FromUint64(2_002_000).Neg()),
			Closing: 7_998_002}},
		Gained: []string{key.String() + "/sword"}, Given: []string{},
		Intents: []wire.StatementIntent{{ID: idOf(f.t, pay(f.t, 7)), Kind: intent.Pay, Direction: wire.Outward,
			Mint: &testMint, Symbol: "USDC", Amount: &amount, Fee: &fee, Counterparty: &other}}, Next: "50"})
}

const (
	problemType = wire.ProblemType
	pagePolicy  = pages.Policy
)
