package watching

import (
	"fmt"
	"log/slog"
	"time"

	"github.com/phantom-paradox/paradox/chain/vault"
)

// A board keeps the status that views show.
type board struct {
	Status

	logger *slog.Logger
	// published is set if the present step has published something.
	published bool

	lowerPolls   int    // lowerPolls counts the polls in a row whose slot was below the known one.
	lowerFrom    uint64 // lowerFrom is the slot of the first of them.
	unreadLogged uint64 // unreadLogged is how many transactions were set aside at the last poll.
}

// publishAccount publishes an account on which enough sources agree, unless its slot is stale.
//
// A slot below the known one is that of a source that lags, and what is known stays. But where the slot moves on below
// the known one, poll after poll, the known one was never reached: an endpoint showed a slot of the future, and without
// this no later answer would count.
func (b *board) publishAccount(now time.Time, v *vault.Vault, at vault.Clock) {
	if at.Slot < b.Clock.Slot {
		if b.lowerPolls == 0 {
			b.lowerFrom = at.Slot
		}

		b.lowerPolls++
		if b.lowerPolls < lowerPolls || at.Slot <= b.lowerFrom {
			return
		}

		b.logger.Warn("watcher: the endpoints have been below a slot that was shown before; it is not believed any more",
			"slot", at.Slot, "shown", b.Clock.Slot)
	}

	if at.Slot != b.Clock.Slot {
		b.moved = now
	}

	if b.first.Time == 0 || at.Slot < b.first.Slot {
		b.first = at
	}

	b.lowerPolls = 0
	b.Account = v
	b.Clock = at
	b.publish(nil)
}

// publishError puts the watcher into an error state and returns the error.
func (b *board) publishError(state error, text string) error {
	err := fmt.Errorf("%w: %s", state, text)
	b.publish(err)

	return err
}

// publish sets the error, and leaves account and moment as they are.
func (b *board) publish(err error) {
	b.Err = err
	b.published = true
}

// showUnread shows what is set aside.
func (b *board) showUnread(u *unread) {
	b.Unread = u.list
	b.UnreadCount = u.count()
}

// reportUnread is showUnread at the end of a poll. It warns if more is set aside than after the last one.
func (b *board) reportUnread(u *unread) {
	b.showUnread(u)

	if n := u.count(); n > b.unreadLogged && len(u.list) > 0 {
		b.logger.Warn("watcher: transactions that name the vault cannot be read; the replay goes on without them",
			"number", n, "newest", u.list[len(u.list)-1])
	}

	b.unreadLogged = u.count()
}
