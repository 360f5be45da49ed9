package batch_test

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/mempool"
)

func TestUnfundedPaymentsAreNettedOnce(t *testing.T) {
	l := newLine(t, 1000)
	l.payAmount(5, 300, 1<<40)
	l.payAmount(9, 200, 1<<40)
	version := l.pool.Version()
	l.pool.Park(l.dryRun(l.now).Pending, version)
	wantRun(t, "once their wallets are parked", l.dryRun(l.now), 0, 0)

	l.pay(0, 1)
	wantRun(t, "beside a payment of others", l.dryRun(l.now), 1, 1)
	l.pay(8, 1)
	wantRun(t, "beside a payment to one of them", l.dryRun(l.now), 2, 202)
}

func TestAWalletThatChangedDuringASelectionIsNotParked(t *testing.T) {
	l := newLine(t, 1000)
	l.payAmount(5, 1, 1<<40)
	version, run := l.pool.Version(), l.dryRun(l.now)
	l.pool.Unpark([]intent.Key{publicKey(5)}) // a deposit
	l.pool.Park(run.Pending, version)
	wantRun(t, "afterwards", l.dryRun(l.now), 0, 1)
}

// A market plays a pool against the ledger. Its intents have no signatures.
type market struct {
	*rapid.T
	file   *network.File
	state  *ledger.State
	events []ledger.Event // since state
	op     *ledger.Opening
	pool   *mempool.Pool
	now    int64 // unix seconds
	nonce  uint64
	seed   intent.Hash
	late   func() // parks by an earlier selection
}

const traders = 4

type noDisk struct{}

func (noDisk) Put(context.Context, []mempool.Record) error { return nil }
func (noDisk) SetBundles([]mempool.Record) error           { return nil }
func (noDisk) Load(func(mempool.Record) error) error       { return nil }

func newMarket(t *rapid.T) *market {
	m := &market{T: t, now: 1000, late: func() {}, file: &network.File{Version: network.Version, Name: "market", Time: 1000, Params: network.LocalParams(),
		FeeOwner: intent.Key{1}, FeeBps: 3400, Mints: []intent.Mint{{Mint: intent.Key{7}, Symbol: "A"}, {Mint: intent.Key{8}, Symbol: "B"}}}}
	var err error
	m.state, err = ledger.Load(m.file, &ledger.MemStore{})
	m.must(err)
	m.pool, err = mempool.New(m.file.Intents(), noDisk{}, nil)
	m.must(err)

	for n := range uint32(traders) {
		for _, mint := range m.file.Mints {
			m.emit(ledger.Event{Tag: ledger.EventOpen, Mint: mint.Mint, Entry: n, Owner: intent.Key{byte(n + 1)}})
		}
	}
	return m
}

func (m *market) must(err error) {
	if err != nil {
		m.Fatal(err)
	}
}

func (m *market) emit(e ledger.Event) {
	e.Number = m.state.Cut().Number + uint64(len(m.events)) + 1
	m.events = append(m.events, e)
	var err error
	m.op, err = m.state.Open(m.events)
	m.must(err)
	m.pool.SetGate(stateGate{m.op})
	m.pool.Unpark(m.op.ChangedWallets(e.Number - 1))
}

func (m *market) draw(what string, from, to int) int { return rapid.IntRange(from, to).Draw(m.T, what) }

// add pools an intent of a wallet.
func (m *market) add(from int, i intent.Intent) intent.ID {
	m.nonce++
	i.From, i.Nonce, i.Created, i.Expires = intent.Key{byte(from + 1)}, m.nonce, m.now, m.now+int64(m.draw("life", 1, 6))
	if i.Kind != intent.Ask {
		i.Fee = intent.Fee(i.Total(), m.file.FeeBps)
	}

	s := &intent.Signed{Intent: i}
	id := intent.ID(sha256.Sum256(s.Encode()))
	c := mempool.Candidate{ID: id, Signed: s, Wire: s.Encode(), Ref: &mempool.Ref{Bundle: ledger.BlockCID(id[:])}}
	if err := m.pool.Add(m.Context(), []mempool.Candidate{c}, m.now*1000)[0]; i.Signer == nil { // a session may be over, or too small
		m.must(err)
	}
	return id
}

func (m *market) selectFrom(list []ledger.Candidate) *ledger.Selection {
	s, err := m.op.Select(list, ledger.SelectParams{Time: m.now, Seed: m.seed})
	m.must(err)
	return s
}

// everything is the readable counterpart of Proposable.
func (m *market) everything() (list []ledger.Candidate) {
	for _, e := range m.pool.All() {
		list = append(list, ledger.Candidate{ID: e.ID, Signed: e.Signed, Size: e.Size, Bundle: e.Bundles[0].Bundle})
	}
	slices.SortFunc(list, func(a, b ledger.Candidate) int {
		return cmp.Or(cmp.Compare(a.Signed.Nonce, b.Signed.Nonce), cmp.Compare(a.Bundle, b.Bundle))
	})
	return list
}

// settle settles a height of a leader that has only some of the intents.
func (m *market) settle() {
	s := m.selectFrom(slices.DeleteFunc(m.everything(), func(ledger.Candidate) bool { return m.draw("lacks", 0, 2) == 2 }))
	if len(s.Taken) > 0 {
		m.execute(s)
	}
}

// execute settles a selection as the next height.
func (m *market) execute(s *ledger.Selection) {
	res, err := s.Execute(&ledger.Input{Time: m.now})
	m.must(err)
	m.pool.Reserve(res.Accepted, res.Height(), m.now*1000)
	m.pool.Unpark(res.ChangedWallets())
	m.pool.Forget(res.Accepted)
	m.state, m.events = res.State(intent.Hash{1}), nil
	m.emit(ledger.Event{Tag: ledger.EventSettled, Height: res.Height(), Digest: intent.Hash{1}})
}

// payBySession pools a payment of a session key, and perhaps one of the wallet's own key with the same nonce. It may renew the session first.
func (m *market) payBySession(from, to int, amount uint64) {
	key, mint := intent.Key{99}, m.file.Mints[0].Mint
	if volume := uint64(m.draw("volume", 0, 6)); volume > 1 {
		d := ledger.Delegation{Key: key, Actions: ledger.ActionBits([]intent.Action{"pay"}), Volume: volume, End: uint64(m.now + 2)}
		m.emit(ledger.Event{Tag: ledger.EventDelegated, Mint: mint, Entry: uint32(from), Delegation: d})
	}

	m.add(from, intent.Intent{Kind: intent.Pay, Signer: &key, To: &intent.Key{byte(to + 1)}, Mint: &mint, Amount: amount})
	if own := uint64(m.draw("own amount", 0, 4)); own > 0 {
		m.nonce--
		m.add(from, intent.Intent{Kind: intent.Pay, To: &intent.Key{byte(to + 1)}, Mint: &mint, Amount: own})
	}
}

func (m *market) step(sales bool) {
	from, amount, mint := m.draw("from", 0, traders-1), uint64(m.draw("amount", 1, 4)), 0
	to := (from + m.draw("to", 1, traders-1)) % traders
	if sales {
		mint = m.draw("mint", 0, 1)
	}
	money, goods := m.file.Mints[mint].Mint, m.file.Mints[1-mint].Mint

	switch step := m.draw("step", 0, 9); {
	case step == 1:
		m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: money, Entry: uint32(from), Amount: amount})
	case step == 2:
		m.settle()
	case step == 3:
		m.late()
		version, s := m.pool.Version(), m.selectFrom(m.pool.Proposable(0))
		m.late = func() { m.pool.Park(s.Pending, version) }

	case step == 4:
		m.now++
	case step == 5 && m.pool.Stats().Intents > 0:
		m.pool.Forget([]intent.ID{rapid.SampledFrom(m.everything()).Draw(m.T, "dropped").ID})
	case step >= 8 && sales:
		ask := m.add(to, intent.Intent{Kind: intent.Ask, Mint: &money, Amount: amount, Item: goods.String(), Quantity: amount})
		m.add(from, intent.Intent{Kind: intent.Buy, Mint: &money, Amount: amount, Ask: &ask})
	case step >= 8:
		m.payBySession(from, to, amount)
	default:
		i := intent.Intent{Kind: intent.Pay, To: &intent.Key{byte(to + 1)}, Mint: &money, Amount: amount}
		if third := m.draw("share for", 0, traders-1); third != from && third != to {
			i.Shares = []intent.Share{{To: intent.Key{byte(third + 1)}, Amount: uint64(m.draw("share", 1, 2))}}
		}
		m.add(from, i)
	}
	m.pool.UnparkDue(m.now)
}

// play makes random steps, and passes the candidates after each to check.
func (m *market) play(sales bool, check func(candidates []ledger.Candidate)) {
	for range 60 {
		m.step(sales)
		m.seed[0]++
		candidates := m.pool.Proposable(0)
		check(candidates)
		if m.draw("parks", 0, 1) == 0 {
			m.pool.Park(m.selectFrom(candidates).Pending, m.pool.Version())
		}
	}
}

func TestParkingChangesNoSelectionOfPayments(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := newMarket(t)
		m.play(false, func(candidates []ledger.Candidate) {
			if got, want := m.selectFrom(candidates).Intents, m.selectFrom(m.everything()).Intents; !slices.Equal(got, want) {
				t.Fatalf("got %d intents, want the %d of the whole pool", len(got), len(want))
			}
		})
	})
}

// With sales, netting's result depends on the intents that it rejects, so parking can change it. But the first debit of an account is never left
// out if the balance covers it.
func TestAFundedWalletIsNotParked(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := newMarket(t)
		m.play(true, func(candidates []ledger.Candidate) {
			queued := map[[2]intent.Key]bool{} // by wallet and mint
			for _, c := range m.everything() {
				i := c.Signed
				if i.Kind == intent.Ask {
					continue
				}

				if ask, ok := m.pool.FindAsk(*cmp.Or(i.Ask, &intent.ID{})); ok {
					goods, _ := intent.ItemMint(ask.Item)
					queued[[2]intent.Key{ask.From, goods}] = true
				}

				account := [2]intent.Key{i.From, *i.Mint}
				isCovered := i.Total()+i.Fee <= (stateGate{m.op}).Spendable(i.From, *i.Mint)
				if !queued[account] && isCovered && !slices.Contains(candidates, c) {
					t.Fatalf("the covered intent %d is left out, want it among the candidates", i.Nonce)
				}
				queued[account] = true
			}
		})
	})
}

// sale pools an ask for all tokens of wallet 1, its buy by wallet 2, and a payment of wallet 1 that needs the same tokens.
func (m *market) sale(buyerFunds uint64) (buy intent.ID) {
	money, goods := m.file.Mints[0].Mint, m.file.Mints[1].Mint
	m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: goods, Entry: 1, Amount: 1})
	m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: money, Entry: 2, Amount: buyerFunds})
	ask := m.add(1, intent.Intent{Kind: intent.Ask, Mint: &money, Amount: 1, Item: goods.String(), Quantity: 1})
	m.add(1, intent.Intent{Kind: intent.Pay, To: &intent.Key{4}, Mint: &goods, Amount: 1})
	return m.add(2, intent.Intent{Kind: intent.Buy, Mint: &money, Amount: 1, Ask: &ask})
}

// Neither an unfunded buy nor one that leaves the pool keeps the seller from spending the tokens.
func TestAFailedBuyDoesNotHoldUpItsSeller(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := newMarket(t)
		funds := uint64(m.draw("the buyer's funds", 0, 1))
		buy := m.sale(funds)
		m.pool.Park(m.selectFrom(m.pool.Proposable(0)).Pending, m.pool.Version())
		if funds > 0 {
			m.pool.Forget([]intent.ID{buy})
		}

		if got := m.selectFrom(m.pool.Proposable(0)).Intents; len(got) != 1 {
			t.Fatalf("got %d intents, want the seller's payment", len(got))
		}
	})
}

// BenchmarkUnfundedPool measures the dry run for one new payment beside payments that lack funds.
func BenchmarkUnfundedPool(b *testing.B) {
	for _, each := range []int{10, 1000} {
		l := newLine(b, 10_000)
		for n := range attackers - 1 {
			l.payAmount(n+2, each, 1<<40)
		}
		l.pay(0, 1)
		x := l.executor(l.now)

		for _, state := range []string{"new", "parked"} {
			b.Run(fmt.Sprintf("%s=%d", state, each*(attackers-1)), func(b *testing.B) {
				for b.Loop() {
					if run, err := x.DryRun(l.op); err != nil || run.Selectable != 1 {
						b.Fatalf("got %d selectable, %v, want 1", run.Selectable, err)
					}
				}
			})
			l.pool.Park(l.fullSelection().Pending, l.pool.Version())
		}
	}
}

// The buyer's payment waits behind its buy. The seller's does not, although no wallet is parked.
func TestAnUnfundedBuyHoldsUpOnlyItsOwnWallet(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := newMarket(t)
		money, goods := m.file.Mints[0].Mint, m.file.Mints[1].Mint
		m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: goods, Entry: 1, Amount: 1})
		m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: money, Entry: 2, Amount: 1})
		ask := m.add(1, intent.Intent{Kind: intent.Ask, Mint: &money, Amount: 2, Item: goods.String(), Quantity: 1})
		want := m.add(1, intent.Intent{Kind: intent.Pay, To: &intent.Key{4}, Mint: &goods, Amount: 1})
		m.add(2, intent.Intent{Kind: intent.Buy, Mint: &money, Amount: 2, Ask: &ask})
		m.add(2, intent.Intent{Kind: intent.Pay, To: &intent.Key{4}, Mint: &money, Amount: 1})

		if got := m.selectFrom(m.everything()).Intents; len(got) != 1 || got[0].ID != want {
			t.Fatalf("got %v, want the seller's payment alone", got)
		}
	})
}

func TestAPaymentBehindABuyIsSelectedOnceTheAskFails(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := newMarket(t)
		money, goods := m.file.Mints[0].Mint, m.file.Mints[1].Mint
		m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: goods, Entry: 1, Amount: 1})
		m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: money, Entry: 2, Amount: 1})
		ask := m.add(1, intent.Intent{Kind: intent.Ask, Mint: &money, Amount: 2, Item: goods.String(), Quantity: 1})
		m.add(2, intent.Intent{Kind: intent.Buy, Mint: &money, Amount: 2, Ask: &ask})
		m.add(2, intent.Intent{Kind: intent.Pay, To: &intent.Key{4}, Mint: &money, Amount: 1})
		m.pool.Park(m.selectFrom(m.pool.Proposable(0)).Pending, m.pool.Version())

		m.emit(ledger.Event{Tag: ledger.EventRequest, Mint: goods, Entry: 1, Amount: ledger.Everything})
		if got := m.selectFrom(m.pool.Proposable(0)).Intents; len(got) != 1 {
			t.Fatalf("got %d intents, want the buyer's payment", len(got))
		}
	})
}
