package settling

import (
	"slices"
	"time"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/routine"
)

// An endpoint can keep a signed transaction, call it refused, failed or expired, and have it executed later. It pays
// its fee even if it fails. So a raised fee counts as spent from its signature until two endpoints show its expiry.

// reviewWait bounds how long an endpoint that hangs delays a raised bid.
const reviewWait = 3 * time.Second

// An allowance bounds the fees of a job's transactions at prices above DefaultMaxPrice.
type allowance struct {
	// floor is what those fees must leave, in lamports: half of what the payer could first spend.
	floor uint64
	// left is what may still be signed, in lamports.
	left uint64
	// until is the last block height at which a signed transaction can be executed, and next is that of one that is
	// signed now.
	until, next uint64
}

// spend counts a transaction that is about to be signed.
func (a *allowance) spend(d draft) {
	a.left -= min(a.left, chain.UsualFee+d.fee)
	a.until = max(a.until, a.next)
}

// review renews an allowance from the payer's balance if nothing that it has counted can still be executed. It reports
// whether enough endpoints have answered. The blockhash to be signed must have been read before.
func (m *Machine) review(sc *routine.Scope, a *allowance) bool {
	sources := m.cfg.Endpoints()
	needed := min(len(sources), chain.AgreeingSources)

	views := payerViews(sc, sources)
	if len(views) < max(needed, 1) {
		m.cfg.Logger.Warn("settler: too few endpoints show the fee payer's balance, so the bid stays low")
		return false
	}

	var heights, balances []uint64
	a.next = 0
	for _, v := range views {
		heights = append(heights, v.height)
		balances = append(balances, v.lamports)
		a.next = max(a.next, v.valid)
	}
	slices.Sort(heights)
	slices.Sort(balances)

	height := heights[len(views)-needed]
	lamports := balances[len(views)-needed]

	if a.until == 0 || height > a.until {
		spendable := lamports - min(lamports, payerReserve)
		if a.floor == 0 {
			a.floor = spendable - spendable/2
		}
		a.left = spendable - min(spendable, a.floor)
	}
	return true
}

// A payerView is one endpoint's finalised block height, the payer's balance after that block, and the last valid
// height of its newest blockhash.
type payerView struct{ height, lamports, valid uint64 }

// payerViews returns the views of the sources that answer in time.
func payerViews(sc *routine.Scope, sources []Endpoint) []*payerView {
	asking := sc.WithTimeout(reviewWait)
	views := make([]*payerView, len(sources))

	asking.Each(len(sources), len(sources), func(i int) { views[i] = viewAt(asking, Via{Endpoint: sources[i]}) })

	return slices.DeleteFunc(views, func(v *payerView) bool { return v == nil })
}

// viewAt returns an endpoint's view, or nil if it does not answer.
func viewAt(sc *routine.Scope, at Via) *payerView {
	height, err := routine.Ask[uint64](sc, BlockHeight{at})
	if err != nil {
		return nil
	}

	payer, err := routine.Ask[*rpc.GetAccountInfoResult](sc, Payer{at})
	if err != nil || payer == nil || payer.Value == nil {
		return nil
	}

	hash, err := routine.Ask[*rpc.LatestBlockhashResult](sc, Blockhash{at})
	if err != nil {
		return nil
	}
	return &payerView{height, payer.Value.Lamports, hash.LastValidBlockHeight}
}
