package query

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/mempool"
)

// An offer is in mid-move from the cancel that announces a successor until that arrives, or can no longer sell
// (docs/spec/resting.md).

// successorOf returns the id of a dropped ask's successor if the node has that or expects it, and otherwise nil.
func (rd *Reader) successorOf(id intent.ID, ask *intent.Intent) (*intent.ID, error) {
	next, err := ledger.SuccessorOf(ask).ID(rd.Net)
	if err != nil {
		return nil, nil //nolint:nilerr // Its nonce would be too high.
	}

	// The move is read first, since the arrival of the successor ends it.
	moving, err := rd.movingBetween(ask.From, ask.Nonce, ask.Nonce)
	isMoving := slices.ContainsFunc(moving, func(e mempool.Entry) bool { return e.ID == id })

	if isMoving || rd.Pool.Known(next) || rd.Records.HasOutcome(next) {
		return &next, nil
	}

	return nil, err
}

// movingAsks returns a wallet's dropped asks that are in mid-move. Its window of nonces bounds them.
func (rd *Reader) movingAsks(state *ledger.StateReader, wallet intent.Key) ([]mempool.Entry, error) {
	w, err := state.NonceWindow(wallet, wallet)
	if err != nil {
		return nil, err
	}

	return rd.movingBetween(wallet, max(w.Floor, ledger.NonceWindow)-ledger.NonceWindow+1, w.Floor+ledger.NonceWindow)
}

// movingBetween is movingAsks for the nonces from first to last.
func (rd *Reader) movingBetween(wallet intent.Key, first, last uint64) (asks []mempool.Entry, err error) {
	moves, err := rd.Records.Moves(wallet, first, last)
	if err != nil || len(moves) == 0 {
		return nil, err
	}

	state, s, err := rd.State()
	if err != nil {
		return nil, err
	}

	w, err := state.NonceWindow(wallet, wallet)
	if err != nil {
		return nil, err
	}

	outlook := s.Opening.Outlook(s.Union, rd.Records, rd.Pool)
	highest := rd.highestNonce(wallet, w.Floor, w.Used)

	for _, m := range moves {
		// No client moves an ask so early, so the cancel has its lifetime by chance.
		isEarly := highest <= m.Nonce+ledger.NonceWindow/2
		next := m.Nonce + ledger.NonceWindow

		holder, isHeld := rd.Pool.ByNonce(wallet, wallet, next)
		if isEarly || w.Used(next) {
			continue
		}

		ask, err := rd.askThatCanReturn(outlook, m.Ask)
		if err != nil {
			return nil, err
		}

		if ask != nil && (!isHeld || !endsMove(holder.Signed, ask)) {
			asks = append(asks, mempool.Entry{ID: m.Ask, Signed: ask})
		}
	}

	return asks, nil
}

// endsMove reports whether the pending holder of a successor's nonce ends the move of an ask. A payment, or a shorter
// ask for other goods, can expire and leave the nonce to the successor.
func endsMove(holder, ask *intent.Signed) bool {
	return holder.Kind == intent.Ask && (holder.Item == ask.Item || holder.Expires >= ask.Expires)
}

// highestNonce returns the highest nonce of a wallet's own key that is used or pooled.
func (rd *Reader) highestNonce(wallet intent.Key, floor uint64, isUsed func(uint64) bool) uint64 {
	pooled := rd.Pool.WalletNonces(wallet, wallet)

	nonce := floor + ledger.NonceWindow
	for nonce > floor && !pooled[nonce] && !isUsed(nonce) {
		nonce--
	}

	return nonce
}

// askThatCanReturn returns a dropped ask if its successor could still sell, and otherwise nil.
func (rd *Reader) askThatCanReturn(outlook *ledger.Outlook, id intent.ID) (*intent.Signed, error) {
	o, ok, err := rd.Records.Outcome(id)
	if !ok {
		return nil, err
	}

	ask, err := intent.Decode(o.Wire)
	if err != nil {
		return nil, err
	}

	if canSell, err := outlook.CanStillSell(ledger.SuccessorOf(&ask.Intent), rd.Clock().Unix()); !canSell {
		return nil, err
	}

	return ask, nil
}

// isBeingMoved reports whether the pool has a cancel that announces the successor of an ask.
func (rd *Reader) isBeingMoved(ask *intent.Intent) bool {
	cancel, ok := rd.Pool.CancelOf(ask.From, ask.From, ask.Nonce)
	return ok && ledger.AnnouncesSuccessor(rd.Net, &cancel.Signed.Intent)
}
