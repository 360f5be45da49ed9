package cli

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// openRecords matches, below a network's outboxes, the intents that an equal command would continue.
const openRecords = "*/*.open"

// ends has the states of intents that a command has shown, by their ids.
type ends map[intent.ID]client.State

// concludeShown tells the outboxes of the intents that a command has shown to be settled
// or dropped. Only a command that names an intent calls it: a listing may belong to another job of the home.
func (k *intentSubmitter) concludeShown(ctx context.Context, shown ends) {
	for _, state := range shown {
		if state != client.Settled && state != client.Dropped {
			continue
		}

		k.conclude(ctx, func(s *intent.Signed) client.State {
			id, _ := s.ID(k.net) // it was signed over its text
			return shown[id]
		})

		return
	}
}

// cancelWait bounds the wait for the proof of a cancel whose intent an equal command would continue.
const cancelWait = 10 * time.Second

// concludeCancelled stops equal commands from continuing what a cancel withdraws, once a quorum has taken the cancel.
func (k *intentSubmitter) concludeCancelled(ctx context.Context, id intent.ID, cancel *intent.Signed) {
	if !k.concludeNonce(ctx, cancel, client.Dropped) {
		return
	}

	limited, stop := context.WithTimeout(ctx, cancelWait)
	defer stop()

	if s, err := k.node.AwaitConfirmed(limited, k.file, id, nil); err != nil || s.State == client.Dropped {
		k.a.note("Until this cancel has settled, an equal command continues the intent that it withdraws.\n")
		return
	}

	k.concludeNonce(ctx, cancel, client.Settled)
}

// concludeNonce gives a state to the open intents that have the nonce of another. It reports whether there are any.
func (k *intentSubmitter) concludeNonce(ctx context.Context, of *intent.Signed, state client.State) (found bool) {
	k.conclude(ctx, func(s *intent.Signed) client.State {
		if s.From != of.From || s.SigningKey() != of.SigningKey() || s.Nonce != of.Nonce {
			return ""
		}

		found = true

		return state
	})

	return found
}

// conclude calls [client.Outbox.Conclude] for the home's outboxes. It waits for the lock only of those
// that have an open record.
func (k *intentSubmitter) conclude(ctx context.Context, state func(*intent.Signed) client.State) {
	root := filepath.Dir(outboxDir(k.config.Home, k.net, intent.Key{}))
	wallets, _ := fs.Glob(os.DirFS(root), openRecords) // the pattern is valid

	for n, file := range wallets {
		wallets[n] = path.Dir(file)
	}

	for _, wallet := range slices.Compact(wallets) {
		box, err := k.a.openOutbox(context.WithoutCancel(ctx), k.node, filepath.Join(root, wallet), reopenWait)
		if err == nil {
			err = errors.Join(box.Conclude(state), box.Close())
		}

		if err != nil {
			k.a.note("An equal command of %s may still continue an earlier one: %v\n", wallet, err)
		}
	}
}
