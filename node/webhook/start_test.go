package webhook

import (
	"context"
	"log/slog"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/wire"
)

// A shop takes orders once its node has caught up. Those can settle before the caller looks at the node again.
func TestEveryHeightAfterTheCatchUpIsOwed(t *testing.T) {
	for name, atFirstLook := range map[string]error{"not ready": wire.ErrNotFound, "behind": nil} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				want := []wire.Gap{{First: 5, Last: 6}}
				if got := storedAfterQuickStart(t, atFirstLook); !slices.Equal(got.Missed, want) || got.First != 5 {
					t.Errorf("got the missed heights %v and a beginning at %d, want %v and 5", got.Missed, got.First, want)
				}
			})
		})
	}
}

// storedAfterQuickStart lets a node that holds no heights catch up at height 4 and reach height 6 between two looks.
func storedAfterQuickStart(t *testing.T, atFirstLook error) Status {
	node := consensus.NewLatestStatus()

	c, err := New(Config{
		Secret: secret, Wallets: []intent.Key{{1}}, File: filepath.Join(t.TempDir(), "webhook"),
		Logger: slog.New(slog.DiscardHandler), FirstSynced: node.FirstSynced,
		Synced: func() bool { return node.Status().Synced },
		Height: func() (uint64, error) {
			if s := node.Status(); s.Synced {
				return s.Height, nil
			}

			return 0, atFirstLook
		},
		Movements: func(context.Context, uint64, intent.Key) ([]wire.StatementIntent, error) {
			return nil, wire.ErrNotFound
		},
	})
	if err != nil {
		t.Fatal(err)
	}

	time.AfterFunc(time.Millisecond, func() {
		node.Publish(&consensus.Status{Height: 2})
		node.Publish(&consensus.Status{Height: 4, Synced: true})
		node.Publish(&consensus.Status{Height: 6, Synced: true})
	})

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	if err := c.Run(ctx); err != nil {
		t.Fatal(err)
	}

	return OpenProgress(c.cfg.File, c.cfg.Logger).Status()
}
