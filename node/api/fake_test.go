package api

import (
	"context"
	"crypto/ed25519"
	"flag"
	"io"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/node/api/internal/pages"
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
	health    *Health
	submitted [][]*intent.Signed
	check     func(*intent.Signed) *intent.Error
	waits     *intent.Error // of every intent that is taken
	listeners map[chan Event]struct{}
	listening chan struct{} // ticks when a listener comes or goes
	pages     []Page
	asks      AskFilter
	history   HistoryFilter
}

func newFake(t testing.TB) *fake {
	return &fake{t: t, listeners: map[chan Event]struct{}{}, listening: make(chan struct{}, 1024)}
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
			out[i].State = Pending
			out[i].Waits = f.waits
		}
	}
	return out, nil
}

func (f *fake) Intent(context.Context, intent.ID) (*IntentStatus, error) {
	s := pay(f.t, 7)
	return answerOf(f, &IntentStatus{ID: idOf(f.t, s), State: Settled, Intent: IntentJSON(jsonOf(f.t, s)), Received: testTime + 1,
		Accepted: &Acceptance{Height: 7, View: 1, Time: testTime + 2, Batch: "bafyreibatch", Proof: sampleProof(f.t)},
		Settled:  &Transactions{Transactions: []string{"5sig"}, Slot: 99, Time: testTime}, Progress: &Progress{Step: StepFinal, Height: 7, Chunks: 1, Applied: 1}})
}

func (f *fake) Holders(context.Context, intent.ID) *Holders {
	return &Holders{Held: 2, Answered: 3, Members: 4}
}

func (f *fake) Proof(context.Context, uint64, intent.ID) (*Proof, error) {
	return answerOf(f, sampleProof(f.t))
}

func (f *fake) Nonce(context.Context, intent.Key, intent.Key) (next, floor uint64, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return 8, 5, f.fail
}

func (f *fake) page(p Page) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.pages = append(f.pages, p)
}

func (f *fake) Rounds(_ context.Context, p Page) (*Rounds, error) {
	f.page(p)
	return answerOf(f, &Rounds{Rounds: []Round{*sampleRound()}, Next: "7"})
}

func (f *fake) Round(context.Context, uint64) (*Round, error) { return answerOf(f, sampleRound()) }

func (f *fake) Batch(_ context.Context, cid string, p Page) (*Batch, error) {
	f.page(p)
	s := pay(f.t, 7)
	before := "bafyreibefore"
	return answerOf(f, &Batch{CID: cid, Network: testNet.Hash, Height: 7, Previous: &before, Count: 1,
		Bundles: []Bundle{{CID: "bafyreibundle", Taken: []int{0}}},
		Intents: []BatchIntent{{ID: idOf(f.t, s), Intent: IntentJSON(jsonOf(f.t, s))}}, Next: "50"})
}

func (f *fake) BatchCAR(_ context.Context, cid string, w io.Writer) error {
	if cid == unknownCID {
		return ErrNotFound
	}
	if _, err := w.Write([]byte("blocks of " + cid)); err != nil {
		return err
	}
	if cid == brokenCID {
		return io.ErrUnexpectedEOF
	}
	return nil
}

func (f *fake) Wallet(_ context.Context, key intent.Key, p Page) (*Wallet, error) {
	f.page(p)
	_, other := testWallet(3)
	return answerOf(f, &Wallet{Wallet: key, Entries: []Entry{{Mint: testMint, Symbol: "USDC", Number: 3,
		Balance: 1<<64 - 1, Requested: 2, Spendable: 1<<64 - 3}}, Items: []string{key.String() + "/sword"},
		Sessions: []Session{{Key: other, Mint: testMint, Symbol: "USDC", MaxVolume: 100, Used: 10, Expires: testTime + 60,
			Actions: []intent.Action{"buy", "pay"}}},
		Pending: []intent.ID{idOf(f.t, pay(f.t, 7))}, Height: 7, Next: "sword"})
}

func (f *fake) History(_ context.Context, _ intent.Key, filter HistoryFilter, p Page) (*History, error) {
	f.page(p)
	f.mu.Lock()
	f.history = filter
	f.mu.Unlock()
	id, n, entry, amount, balance := idOf(f.t, pay(f.t, 7)), Decimal(12), uint32(3), Decimal(500), Decimal(1500)
	_, other := testWallet(2)
	return answerOf(f, &History{History: []Happening{
		{Type: "intent", State: Settled, Time: testTime, ID: &id, Kind: intent.Pay, Height: 7, Slot: 99, Direction: Inward, Counterparty: &other, Mint: &testMint, Amount: &amount,
			Balance: &balance, Memo: "=rent <b>for</b> May"},
		{Type: "event", State: Settled, Event: "deposit", Direction: Inward, Number: &n, Mint: &testMint, Entry: &entry, Amount: &amount, Slot: 50, Transaction: "5sig", Due: 8},
	}, Unsettled: []Happening{{Type: "intent", State: Pending, ID: &id, Kind: intent.Pay, Direction: Outward, Mint: &testMint, Amount: &amount,
		Waits: &Why{Code: intent.Uncovered, Detail: "needs <90>, has 60"}}}, Next: "12"})
}

func (f *fake) HeightOf(_ context.Context, signature string) (uint64, error) {
	if signature != testSignature {
		return 0, ErrNotFound
	}
	return 7, nil
}

func (f *fake) Activity(context.Context) (*Activity, error) {
	gross, net := map[string]string{testMint.String(): "900"}, map[string]string{testMint.String(): "300"}
	return answerOf(f, &Activity{Since: 1, Height: 7, Intents: 40, Legs: 80, Changes: 20, Mints: []Saving{{Mint: testMint,
		Symbol: "USDC", Gross: Sum(netting.FromUint64(9_000_000)), Net: Sum(netting.FromUint64(3_000_000))}},
		Heights: []ActivityPoint{{Height: 6, Time: testTime - 5, Intents: 10, Gross: gross, Net: net, Decided: 300, Final: 900}, {Height: 7, Time: testTime, Intents: 30, Gross: gross, Net: net}}})
}

func (f *fake) Movements(_ context.Context, height uint64, key intent.Key) ([]StatementIntent, error) {
	if _, payee := testWallet(1); height != 7 || key != payee {
		return nil, nil
	}
	amount := Decimal(500)
	return []StatementIntent{{ID: idOf(f.t, pay(f.t, 7)), Kind: intent.Pay, Direction: Inward, Mint: &testMint, Amount: &amount, Memo: "order 12"}}, nil
}

func (f *fake) Item(_ context.Context, item string, p Page) (*Item, error) {
	f.page(p)
	issuer, _, _ := intent.ItemIssuer(item)
	_, owner := testWallet(2)
	id, price := idOf(f.t, pay(f.t, 7)), Decimal(90_000_000)
	return answerOf(f, &Item{Item: item, Issuer: issuer, Owner: owner, History: []ItemOwner{{Height: 7, Owner: owner, Time: testTime, ID: &id, From: &issuer, Mint: &testMint, Price: &price}, {Height: 3, Owner: issuer}}})
}

func (f *fake) Asks(_ context.Context, a AskFilter, p Page) (*Asks, error) {
	f.page(p)
	f.mu.Lock()
	f.asks = a
	f.mu.Unlock()
	s := pay(f.t, 7)
	return answerOf(f, &Asks{Asks: []OpenAsk{{ID: idOf(f.t, s), Intent: IntentJSON(jsonOf(f.t, s))}}, Next: "x"})
}

func (f *fake) Network(context.Context) (*Network, error) {
	return answerOf(f, &Network{Name: testNet.Name, Hash: testNet.Hash, Mints: testNet.Mints, FeeBps: testNet.FeeBps, FeeOwner: testMint, MaxAge: testNet.MaxAge,
		Members: []Member{sampleMember()}, Threshold: 2, Time: testTime, Parameters: Parameters{MinIntents: 1, MaxIntents: 10000},
		Chain:     NetworkChain{Cluster: intent.Hash{1}, ProgramID: testMint, Vault: testMint, WithdrawDelay: 9000, DropTime: 4500},
		Bootstrap: []string{"/ip4/192.0.2.1/tcp/4001/p2p/12D3KooW"}, Changes: sampleChanges(), Successor: sampleSuccessor()})
}

func (f *fake) Peers(_ context.Context, p Page) (*Peers, error) {
	f.page(p)
	return answerOf(f, &Peers{ID: "12D3me", Addresses: []string{"/ip4/192.0.2.1/tcp/4001/p2p/12D3me"},
		Peers: []Peer{{ID: "12D3you", Address: "/ip4/192.0.2.2/tcp/4001", Agent: "paradox/1 <script>alert(1)</script>",
			Version: 1, Latency: 1.5, Score: 2, Since: testTime, Member: "bob", Versions: &Versions{Min: 1, Max: 2}}},
		Versions: Versions{Min: 1, Max: 1}, Incompatible: []IncompatiblePeer{{ID: "12D3later", Agent: "paradox/2",
			Versions: Versions{Min: 2, Max: 3}, Since: testTime, Member: "carol"}},
		Bootstrap:    []Bootstrap{{Address: "/ip4/192.0.2.3/tcp/4001/p2p/12D3him", Attempts: 3, Last: testTime, Error: "connection refused"}},
		Limits:       PeerLimits{Connections: 160, ConnsPerAddress: 64, Refused: map[string]uint64{"address": 2}},
		Reachability: Reachability{State: "relayed", Refuted: []string{"/ip4/192.0.2.1/tcp/4001/p2p/12D3me"}, Relayed: []string{"/ip4/192.0.2.4/tcp/4001/p2p/12D3it/p2p-circuit/p2p/12D3me"}, Punched: 3, Unpunched: 1}})
}

func (f *fake) Status(context.Context) (*Status, error) {
	_, leader := testWallet(4)
	return answerOf(f, &Status{Version: "1.2.3", Network: testNet.Name, NetworkHash: testNet.Hash, Member: "alice", Voting: "voting", Height: 7, Deciding: 8, View: 1,
		Leader: leader.String(), LeaderName: "<img src=x onerror=alert(1)>", Phase: "prepare", Pool: 3, Peers: 1,
		Synced: true, Why: "", Chain: StatusChain{Height: 6, Slot: 99, Time: testTime, Events: 12},
		Successor: sampleSuccessor(), StateDigest: Digest{1}, Started: testTime - 60, Time: testTime})
}

func (f *fake) Stats(context.Context) (*Stats, error) {
	return answerOf(f, &Stats{Pool: PoolStats{Intents: 3, Free: 2, Asks: 1, Bytes: 900, Oldest: testTime},
		Traffic: Traffic{BytesIn: 1, BytesOut: 2, BlocksIn: 3, BlocksOut: 4, Duplicates: 5}, Disk: Disk{Used: 6, Free: 7},
		Totals: map[string]float64{"paradox_heights_decided_total": 7}})
}

func (f *fake) Health(context.Context) (*Health, error) {
	f.mu.Lock()
	h := f.health
	f.mu.Unlock()
	if h == nil {
		h = NewHealth(Check{Name: "chain", Status: Healthy, Detail: "slot 99"},
			Check{Name: "peers", Status: Degraded, Detail: "one peer <script>", Remedy: "Name more bootstrap peers."})
	}
	return answerOf(f, h)
}

func (f *fake) Ready() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.ready
}

func (f *fake) Subscribe() (<-chan Event, func()) {
	ch := make(chan Event, 16)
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

func (f *fake) publish(e Event) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for ch := range f.listeners {
		ch <- e
	}
}

func sampleMember() Member {
	_, key := testWallet(4)
	return Member{Name: "alice", Key: key, VRF: Hex{2, 3}, Weight: 1}
}

func sampleHeader() Header {
	_, leader := testWallet(4)
	return Header{Network: testNet.Hash, Epoch: 0, Height: 7, Generation: 1, Time: testTime + 2, View: 0, Leader: leader, VRFOutput: Digest{2}, VRFProof: Hex{3, 4},
		Previous: Digest{5}, Batch: "bafyreibatch", Count: 17, Bytes: 4000, OutcomeRoot: Digest{6}, StateDigest: Digest{7}, CutNumber: 12, CutHash: Digest{8},
		SettlementHead: Digest{9}, Digest: Digest{10}}
}

func sampleCertificate() Certificate {
	_, member := testWallet(4)
	return Certificate{View: 1, Signatures: []Signature{{Member: member, Sig: intent.Signature{1}}}}
}

func sampleRound() *Round {
	return &Round{Header: sampleHeader(), Certificate: sampleCertificate(),
		Outcome:    Outcome{Accepted: 17, Legs: 20, Changes: 5, Items: 1, Gross: map[string]string{testMint.String(): "170"}, Net: map[string]string{testMint.String(): "40"}},
		Settlement: Settlement{State: "settled", Transactions: []string{"5sig"}, Slot: 99, Chunks: 2, Applied: 2, Milliseconds: 900}, Decided: testTime + 3}
}

func sampleProof(t testing.TB) *Proof {
	return &Proof{ID: idOf(t, pay(t, 7)), Height: 7, Leaf: Hex{1, 2}, Index: 3, Size: 17, Path: []Digest{{1}, {2}}, OutcomeRoot: Digest{6},
		Header: sampleHeader(), HeaderBody: Hex{0xa1}, Certificate: sampleCertificate(),
		Epochs: []Epoch{{Members: []Member{sampleMember()}, HeaderBody: Hex{0xa2}, Certificate: sampleCertificate()}}}
}

func signText(priv ed25519.PrivateKey, text string) intent.Signature {
	return intent.Signature(ed25519.Sign(priv, []byte(text)))
}

func (f *fake) Picture(_ context.Context, _ uint64, _ intent.Key, style PictureStyle) ([]byte, error) {
	if style.Embedded {
		return []byte("<svg></svg>"), nil
	}
	return []byte("<svg xmlns=\"http://www.w3.org/2000/svg\"></svg>\n"), nil
}

func (f *fake) Approve(_ context.Context, approval []byte) (*Approved, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(approval) == 0 {
		return nil, ErrRefused
	}
	return &Approved{Changes: sampleChanges()}, f.fail
}

func (f *fake) NameSuccessor(_ context.Context, statement []byte) (*Stated, error) {
	if len(statement) == 0 {
		return nil, ErrRefused
	}
	return &Stated{Members: []string{"m1"}, Weight: 1, Threshold: 2}, f.fail
}

func sampleSuccessor() *Successor {
	return &Successor{Name: "test-2", Hash: intent.Hash{2}, URL: "https://example.org/test-2.json", Since: testTime, Weight: 3, Statements: []Hex{{1}, {2}, {3}}}
}

func sampleChanges() []Change {
	_, key := testWallet(5)
	return []Change{{ID: Digest{4}, Action: "admit", Member: Member{Name: "m5", Key: key, VRF: Hex{2, 3}, Weight: 1}, Epoch: 1,
		Approved: []string{"m1"}, Weight: 1, Threshold: 2, Own: true, Expires: testTime + 60}}
}

func (f *fake) Evidence(context.Context) (*EvidenceList, error) {
	_, key := testWallet(5)
	return answerOf(f, &EvidenceList{Evidence: []Evidence{{Member: key, Name: "m5", Height: 7, Votes: []Vote{{Kind: "commit", View: 1, Digest: Digest{1}},
		{Kind: "commit", View: 1, Digest: Digest{2}}}, Proof: Hex{0xa2}}}})
}

func (f *fake) Statement(_ context.Context, height uint64, key intent.Key, p Page) (*Statement, error) {
	f.page(p)
	_, other := testWallet(2)
	amount, fee := Decimal(2_000_000), Decimal(2_000)
	return answerOf(f, &Statement{Wallet: key, Height: height, Time: testTime + 2, Batch: "bafyreibatch",
		Balances: []StatementLine{{Mint: testMint, Symbol: "USDC", Before: 10_000_000, Deposited: Sum(netting.FromUint64(5)), Withdrawn: Sum(netting.FromUint64(3)), Opening: 10_000_002,
			In: Sum{}, Out: Sum(netting.FromUint64(2_002_000)), Delta: Sum(netting.FromUint64(2_002_000).Neg()), Closing: 7_998_002}},
		Gained: []string{key.String() + "/sword"}, Given: []string{},
		Intents: []StatementIntent{{ID: idOf(f.t, pay(f.t, 7)), Kind: intent.Pay, Direction: Outward, Mint: &testMint, Symbol: "USDC", Amount: &amount, Fee: &fee, Counterparty: &other}}, Next: "50"})
}

const (
	problemType = wire.ProblemType
	pagePolicy  = pages.Policy
)
