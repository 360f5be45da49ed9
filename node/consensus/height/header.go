package height

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
)

// dryRunBurst is how many dry runs may follow each other beyond four per tick. A lone payment waits
// for none, and a stream of intents that no batch can take causes few.
const dryRunBurst = 8

// A header is the subject of a height's last round. A quiet market still settles, and a busy one makes
// bigger batches.
type header struct {
	*round
	// sealed has the confirmed intents, which the header must take. If there are none it is nil, and the
	// header is free.
	sealed *ledger.Union
}

func newHeader(r *round) *header {
	if u := r.union(); u != nil && len(u.Intents()) > 0 {
		return &header{r, u}
	}
	return &header{round: r}
}

// ParseHeader returns what agreement needs of a header's body.
func ParseHeader(body []byte) (agreement.HeaderView, error) {
	h, err := ledger.ParseHeader(body)
	if err != nil {
		return agreement.HeaderView{}, err
	}
	if h.VRFProof == nil { // The digest does not tell null from an empty proof, so two bodies would share one.
		return agreement.HeaderView{}, fmt.Errorf("%w: the header has no VRF proof", agreement.ErrLeader)
	}
	return agreement.HeaderView{
		Digest: h.Digest(), Network: h.Network, Instance: h.Instance, View: h.View, Leader: h.Leader, Bytes: h.Bytes,
	}, nil
}

func (h *header) restore() Effect { return RestoreHeader{Instance: h.inst} }

// resume refuses a round while the vote log is ahead: the node then sees the vault as it was earlier.
func (h *header) resume(s Stored) (*ledger.Certificate, bool) { return s.Certificate, !s.LogAhead }

func (h *header) closesAt(*Facts) time.Time { return onlyIf(h.sealed != nil, always()) }

func (h *header) startsAt(f *Facts) time.Time {
	reason := earliest(h.requestAt(f), h.dueAt(f, h.last.Selectable), onlyIf(f.ChangeWaits, always()))
	return onlyIf(f.Proposable != nil, reason)
}

// dueAt returns when a number of selectable intents starts the round.
func (h *header) dueAt(f *Facts, selectable int) time.Time {
	p := h.params
	due := earliest(
		onlyIf(selectable >= p.MinIntents, h.Decided.Add(ms(p.Tick))),
		onlyIf(f.Pool.Oldest > 0, time.UnixMilli(f.Pool.Oldest+p.MaxWait)),
	)
	isFull := selectable >= p.MaxIntents
	return onlyIf(selectable > 0, earliest(onlyIf(isFull, always()), h.filledAt(f, due)))
}

// filledAt postpones a height that is due while intents flood in, since most of a height's cost is per changed balance.
// It does not if the pooled intents may already change max_wallets balances. The delay is at most three eighths of a
// view, so a member that does not wait still takes the leader's proposal in time.
func (h *header) filledAt(f *Facts, due time.Time) time.Time {
	if f.Pool.BurstBegan == 0 || 2*f.Pool.Payers >= h.params.MaxWallets {
		return due
	}

	eighth := ms(h.params.ViewTimeout) / 8
	floodEnds := time.UnixMilli(f.Pool.BurstBegan).Add(eighth)
	limit := latest(due, h.Decided).Add(3 * eighth)
	return latest(due, earliest(floodEnds, limit))
}

func (h *header) dryRunAt(f *Facts) time.Time {
	return latest(h.dueAt(f, f.Pool.Free), h.paidUntil.Add(-dryRunBurst*ms(h.params.Tick)/4))
}

func (h *header) isRefused(*Facts) bool { return false }

func (h *header) mayBeEmpty(f *Facts) bool { return HasRequests(f.Proposable) || f.ChangeWaits }

func (h *header) open(f *Facts) *ledger.Opening { return f.Proposable }

// buildAt lets a leader whose operator has not approved a change rest in an empty market, however long
// the change waits.
func (h *header) buildAt(f *Facts) time.Time {
	takes := !h.last.isEmpty(f) || HasRequests(f.Proposable) || f.ProposesChange
	return onlyIf(h.sealed != nil || f.Proposable != nil && takes, always())
}

func (h *header) build(f *Facts, view uint32) Effect {
	return BuildHeader{View: view, Opening: f.Proposable, Union: h.sealed}
}

func (h *header) check(v agreement.Validate) (Effect, error) {
	proposed, err := ledger.ParseHeader(v.Body)
	if err != nil {
		return nil, err
	}

	c := CheckHeader{
		Basis:  Basis{Digest: v.Header.Digest, Cut: proposed.Cut, Fresh: v.Fresh},
		Header: proposed, Body: v.Body, Order: h.leaders, Arrived: v.Arrived,
	}
	if v.SkipClock && !h.isFarAhead(proposed.Time) {
		c.Arrived = time.Unix(proposed.Time, 0).UnixMilli() // others had it in time
	}

	switch {
	case h.sealed != nil && h.sealed.Fits(proposed):
		c.Union, c.Opening = h.sealed, h.sealed.Opening()
	case h.sealed != nil && v.Fresh:
		return nil, errors.New("it lacks the batch, cut or time of the confirmed slices")
	default:
		c.NeedsVault = v.Fresh
	}
	return c, nil
}

func (h *header) approve(v agreement.Validate, p *Proposal) { h.answer(v.View, p.Digest, nil) }

// adopt hands the height to the settler: at once if this node led the view of the certificate, and later by
// its place after that leader.
func (h *header) adopt(d *Decision) {
	n := len(h.leaders)
	rank := (slices.Index(h.leaders, h.place) + n - int(d.Certificate.View%uint32(n))) % n
	h.emit(Accept{
		Decision: *d, Settles: h.place != agreement.Observer, Delay: time.Duration(rank) * ms(h.params.TakeoverDelay),
		Unconfirmed: h.window != nil && h.sealed == nil,
	})
}

// hearOf does nothing, and neither does fetched. A node that misses a header learns of it from the vault.
func (h *header) hearOf(ledger.Instance) {}

func (h *header) fetched([]*ledger.Certificate, bool) {}
