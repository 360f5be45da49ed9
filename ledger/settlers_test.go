package ledger

import (
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
)

// paying is a world whose fees are a tenth of an amount, half of which goes to settlers. These have landed the two chunks of height 1.
func paying(t *testing.T, settlers ...intent.Key) *world {
	t.Helper()
	f := testFile()
	f.FeeBps, f.Params.SettlerBps = 1000, 5000
	w := newWorld(t, f)
	for _, k := range []intent.Key{alice, bob, carol} {
		w.fund(k, 0, 1_000_000)
	}

	w.settlers = settlers
	r := w.run(w.pay(alice, bob, 10_000))
	if len(r.Chunks) != 2 || len(r.earned) != 0 {
		t.Fatalf("height 1 has %d chunks and pays %v, want 2 chunks and no pay: no height was landed before", len(r.Chunks), r.earned)
	}
	return w
}

func TestSettlersArePaid(t *testing.T) {
	for name, c := range map[string]struct {
		settlers    []intent.Key
		amount      uint64
		carol, bob  uint64 // earned
		feesAreLeft uint64
	}{
		"one":                            {[]intent.Key{carol}, 10_010, 500, 0, 501},
		"two":                            {[]intent.Key{carol, bob}, 10_010, 250, 250, 501},
		"what does not divide":           {[]intent.Key{carol, bob}, 10_030, 250, 250, 503},
		"one without an entry":           {[]intent.Key{dave, bob}, 10_000, 0, 250, 750},
		"the fee owner":                  {[]intent.Key{testFile().FeeOwner, bob}, 10_000, 0, 250, 750},
		"none":                           {nil, 10_000, 0, 0, 1000},
		"a share that rounds to nothing": {[]intent.Key{carol, bob}, 30, 0, 0, 3},
		"the least that is paid":         {[]intent.Key{carol, bob}, 40, 1, 1, 2},
	} {

		t.Run(name, func(t *testing.T) {
			w := paying(t, c.settlers...)
			r := w.run(w.pay(alice, bob, c.amount))
			w.wantBalance(carol, 0, 1_000_000+c.carol)
			w.wantBalance(bob, 0, 1_010_000+c.amount+c.bob)
			w.wantBalance(w.file.FeeOwner, 0, 1000+c.feesAreLeft)

			sum := netting.Int128{}
			for _, d := range r.Deltas {
				sum = sum.Add(d.Amount)
			}
			if sum.Sign() != 0 {
				t.Errorf("the changes add up to %s, want 0", sum)
			}
		})
	}
}

// TestSettlersGetWhatTheFeeOwnerHas: the fee owner may spend its fees in the height that brings them, and keeps what it asked to withdraw.
func TestSettlersGetWhatTheFeeOwnerHas(t *testing.T) {
	w := paying(t, carol)
	owner, mint := w.file.FeeOwner, w.file.Mints[0].Mint
	w.run(w.pay(alice, bob, 10_000), w.pay(owner, bob, 1600)) // 1000 + 1000 + its own fee of 160 come to 2160, less 1760
	w.wantBalance(carol, 0, 1_000_400)
	w.wantBalance(owner, 0, 0)

	w.run(w.pay(alice, bob, 10_000))
	w.wantBalance(owner, 0, 500)
	w.request(mint, 0, 800)
	w.run(w.pay(alice, bob, 3000)) // 500 are asked for, and of 300 that come half is paid on
	w.wantBalance(owner, 0, 650)
}

func TestDroppedHeightsEarnNothing(t *testing.T) {
	w := paying(t, bob)
	w.emit(Event{Tag: EventLanded, Settler: carol})
	w.gen++
	w.floor = w.cut.Number + 1
	w.emit(Event{Tag: EventDropped, Height: 2, Generation: w.gen})

	w.run(w.pay(alice, bob, 10_000))
	w.wantBalance(carol, 0, 1_000_000)
	w.wantBalance(bob, 0, 1_020_500)
}

// TestSettlersAreBounded: a crowd that lands one chunk each adds no more than maxSettlers entries to the next height.
func TestSettlersAreBounded(t *testing.T) {
	w := paying(t)
	w.events = w.events[:len(w.events)-1]
	settled := Event{Tag: EventSettled, Height: 1, Digest: w.state.HeaderDigest()}
	w.cut.Number--
	w.cut.Hash = w.state.Cut().Hash
	for k := range maxSettlers + 1 {
		w.fund(keyOf("crowd", k), 0, 0)
	}
	for k := range maxSettlers + 1 {
		w.emit(Event{Tag: EventLanded, Settler: keyOf("crowd", k)})
	}
	w.emit(settled)

	w.run(w.pay(alice, bob, 100_000))
	w.wantBalance(keyOf("crowd", maxSettlers-1), 0, 5000/(maxSettlers+1))
	w.wantBalance(keyOf("crowd", maxSettlers), 0, 0)
}

func TestPayThatCancelsAChangeIsRecorded(t *testing.T) {
	w := paying(t, carol)
	// The fees are 1000 and 100, of which carol gets 550. She spends 1100, and is paid 550.
	r := w.run(w.pay(alice, bob, 9450), w.pay(alice, carol, 550), w.pay(carol, bob, 1000))
	w.wantBalance(carol, 0, 1_000_000)

	list, err := r.BalanceChanges()
	if err != nil {
		t.Fatal(err)
	}

	isReward := func(b BalanceChange) bool {
		return b.Earned == netting.FromUint64(550) && b.Opening == 1_000_000 && b.Closing == 1_000_000
	}
	if !slices.ContainsFunc(list, isReward) {
		t.Errorf("got %+v, want a reward of 550 on a balance that stays 1000000", list)
	}
}
