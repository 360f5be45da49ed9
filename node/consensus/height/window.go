package height

import (
	"errors"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
)

// A window is what the rounds of a height share on a network with a window.
type window struct {
	// union has the decided slices. The current round decides union.Next().
	union *ledger.Union
	// awaited is set once something is known to wait for the next height.
	awaited bool
	// proposedAt, preparedAt and dryRanAt are when this node last proposed, approved a fresh slice, and began
	// a dry run.
	proposedAt, preparedAt, dryRanAt time.Time

	// top is the opening on top of the union topOf, at the newest cut that was tried.
	top   *ledger.Opening
	topOf *ledger.Union
	// refused is the newest cut at which the union is not valid. While behind is set, selections use an
	// older cut, and may park wallets that have funds at the newest.
	refused ledger.Cut
	behind  bool

	fetching
}

// misleads reports whether selections on top of the union have seen other funds than the wallets have when
// the height ends. settled is the header that has settled, or nil.
func (w *window) misleads(settled *ledger.Header) bool {
	return w.behind || len(w.union.Intents()) > 0 && (settled == nil || !w.union.Fits(settled))
}

// openTop makes the opening on top of the union at a cut, unless it has it. It keeps the union's own cut
// if that is newer, or if the union is not valid at the other.
func (w *window) openTop(op *ledger.Opening, due int64) (*ledger.Opening, error) {
	u := w.union
	if u.Newest() == nil {
		return u.Top(op, due)
	}
	if op.Cut().Number <= u.Opening().Cut().Number || op.Cut() == w.refused {
		op = u.Opening()
	}
	if w.topOf == u && w.top.Cut() == op.Cut() {
		return w.top, nil
	}

	top, err := u.Top(op, due)
	if errors.Is(err, ledger.ErrBatch) {
		w.refused = op.Cut()
		top, err = u.Top(u.Opening(), due)
	}
	if err != nil {
		return nil, err
	}

	w.top, w.topOf = top, u
	return top, nil
}
