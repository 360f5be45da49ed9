package node

import (
	"bytes"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/statesync/duties"
	"github.com/phantom-paradox/paradox/node/statesync/move"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

var quickSealing = move.Sealing{Passphrase: "some words", Work: 4}

func someWords(string) (string, error) { return "some words", nil }

// homeOf returns the settings of a running node's home, and puts its keys there.
func (c *cluster) homeOf(i int) *config.Config {
	home := c.config(i, false).Settings
	home.Admin.Listen = c.nodes[i].admin.Addr().String()
	c.writeKeys(i, home.KeyDir())

	return home
}

func TestTheListenerObeysOnlyItsOwnHome(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	c.observer()

	member := c.homeOf(0)
	observer := c.homeOf(1)
	observer.Admin.Listen = member.Admin.Listen

	for _, whose := range []string{"its own keys", "the member's keys, as after a move"} {
		var file bytes.Buffer

		for _, err := range []error{
			move.Out(t.Context(), observer, c.file, quickSealing, &file),
			move.Snapshot(t.Context(), observer, c.file, &file),
			move.WriteCutoffs(t.Context(), observer, c.file, &file),
		} {
			if err == nil || !strings.Contains(err.Error(), "another home") || file.Len() > 0 {
				t.Errorf("with %s: got %d bytes, %v, want a refusal", whose, file.Len(), err)
			}
		}

		// Outside tests, the two nodes are processes of their own.
		otherProcess := os.WriteFile(filepath.Join(observer.DataDir(), "LOCK"), []byte("1\n"), 0o600)
		if err := errors.Join(otherProcess, os.RemoveAll(observer.KeyDir())); err != nil {
			t.Fatal(err)
		}

		c.writeKeys(0, observer.KeyDir())
	}

	a := c.wallet(0, 1000)
	b := c.wallet(1, 0)
	c.seen()
	c.settled(c.take(0, c.pay(a, b, 10)))
}

func TestARetiredNodeLeavesItsPeersAndTakesNoIntents(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	c.observer()

	a := c.wallet(0, 1000)
	b := c.wallet(1, 0)
	c.seen()
	c.settled(c.take(1, c.pay(a, b, 10)))

	if err := move.Out(t.Context(), c.homeOf(1), c.file, quickSealing, new(bytes.Buffer)); err != nil {
		t.Fatal(err)
	}

	c.wait("the member has no peer", func() bool {
		return c.nodes[1].status.Status().Moved && len(c.nodes[0].host.LibP2P().Network().Peers()) == 0
	})

	_, err := c.nodes[1].backend.Submit(t.Context(), []*intent.Signed{c.pay(a, b, 10)})
	if !errors.Is(err, wire.ErrNotReady) {
		t.Errorf("got %v, want %v", err, wire.ErrNotReady)
	}
}

func TestAMoveKnowsTheDutiesThatOnlyTheNodeWasGiven(t *testing.T) {
	c := newCluster(t, 1)

	cfg := c.config(0, true)
	cfg.Settings.Committee.RemoveAfter = "168h"

	if err := c.startConfig(0, cfg); err != nil {
		t.Fatal(err)
	}

	old := c.homeOf(0)

	for _, state := range []string{"running", "stopped"} {
		var file bytes.Buffer
		if err := move.Out(t.Context(), old, c.file, quickSealing, &file); err != nil {
			t.Fatal(err)
		}

		_, _, err := new(move.Options).In(&config.Config{Home: t.TempDir()}, c.file, &file, someWords)
		if !errors.Is(err, duties.ErrLacking) {
			t.Errorf("%s: got %v, want %v", state, err, duties.ErrLacking)
		}

		c.halt(0)
	}
}

func TestARetiredHomeThatStartsAgainYieldsToTheNewOne(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	c.observer()
	c.seen()
	c.moveHome(1, true, true)

	c.keys = append(c.keys, c.keys[1])
	c.nodes = append(c.nodes, nil)

	if err := c.startConfig(2, c.config(1, false)); err != nil {
		t.Fatal(err)
	}

	c.wait("the old home has met the new one, and left", func() bool {
		_, hasMet := c.nodes[2].host.DuplicateProcess()

		return hasMet && len(c.nodes[2].host.LibP2P().Network().Peers()) == 0
	})

	if got := c.nodes[1].host.LibP2P().Network().Peers(); len(got) != 1 {
		t.Errorf("the new home: got the peers %v, want the member", got)
	}
}

func TestAMemberMovesAfterTheMembersHaveChanged(t *testing.T) {
	inBothScopes(t, func(t *testing.T, withHistory bool) {
		c, a, b := started(t, 1, 1)
		early := c.take(0, c.pay(a, b, 10))
		c.settled(early)
		c.approve(0, 0, c.admitting(1))
		c.epoch(1)
		c.moves(0, a, b)

		c.moveHome(0, false, withHistory)
		c.moves(0, a, b)

		if _, has, err := c.nodes[0].records.Outcome(early[0]); has != withHistory || err != nil {
			t.Errorf("got the first payment: %t, %v, want %t", has, err, withHistory)
		}
	})
}

func TestAMoveRefusesWhatWouldDoHarm(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)

	a := c.wallet(0, 19_088_743)
	b := c.wallet(1, 0)
	c.seen()
	c.settled(c.take(0, c.pay(a, b, 1000)))

	old := c.homeOf(0)
	entry, _, err := c.nodes[0].status.Status().State.Account(a.Public, c.file.Mints[0].Mint)
	c.halt(0)
	c.raiseBalance(old, entry.Balance)

	var file bytes.Buffer
	if err := errors.Join(err, move.Out(t.Context(), old, c.file, quickSealing, &file)); err != nil {
		t.Fatal(err)
	}

	home := &config.Config{Home: t.TempDir()}
	if _, _, err := new(move.Options).In(home, c.file, bytes.NewReader(file.Bytes()),
		someWords); !errors.Is(err, ledger.ErrSnapshot) {
		t.Errorf("a state that its certificate does not sign: got %v, want %v", err, ledger.ErrSnapshot)
	}

	if left, _ := filepath.Glob(filepath.Join(home.Home, "*", "*")); len(left) > 0 {
		t.Errorf("got %q, want neither keys nor data", left)
	}

	if err := os.RemoveAll(old.KeyDir()); err != nil {
		t.Fatal(err)
	}

	if _, _, err := new(move.Options).In(old, c.file, &file, someWords); !errors.Is(err, usererr.Input) {
		t.Errorf("a home with the data of a node: got %v, want %v", err, usererr.Input)
	}
}

// raiseBalance adds one to a balance in the settled state of a stopped node.
func (c *cluster) raiseBalance(home *config.Config, balance uint64) {
	store, err := storage.Open(home.DataDir(), storage.Options{})
	if err != nil {
		c.t.Fatal(err)
	}

	states, _, err := snapshot.OpenState(store)
	if err != nil {
		c.t.Fatal(err)
	}

	from := binary.LittleEndian.AppendUint64(nil, balance)
	to := binary.LittleEndian.AppendUint64(nil, balance+1)
	batch := store.Batch()

	err = states.Iterate(nil, func(key, value []byte) bool {
		batch.Set(states, key, bytes.ReplaceAll(value, from, to))

		return true
	})
	if err := errors.Join(err, batch.Commit(storage.Durable), store.Close()); err != nil {
		c.t.Fatal(err)
	}
}
