package liars

import (
	"bufio"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/keys"
)

const (
	// asParadox is the variable with which the test binary is the paradox command.
	asParadox = "LIARS_AS_PARADOX"
	// timeout bounds the waits that only a failure exhausts.
	timeout   = 3 * time.Minute
	pollEvery = 100 * time.Millisecond
)

// A world is a running network of four members, which many stories share.
type world struct {
	home    string
	file    *network.File
	net     *intent.Network
	members []member

	// bank funds the wallets, is their payee, and buys their asks.
	bank      ed25519.PrivateKey
	bankNonce atomic.Uint64 // bankNonce is the last one taken.

	// crowd has the ids of payments that stay pending.
	crowd []string
}

type member struct {
	*client.Client

	key ed25519.PrivateKey
}

func check(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func keyOf(name ...any) ed25519.PrivateKey {
	seed := sha256.Sum256(fmt.Append(nil, name...))

	return ed25519.NewKeyFromSeed(seed[:])
}

func publicOf(key ed25519.PrivateKey) intent.Key { return intent.Key(key[ed25519.SeedSize:]) }

func paradox(ctx context.Context, home string, args ...string) *exec.Cmd {
	self, _ := os.Executable() // Without it, the command fails to start.
	cmd := exec.CommandContext(ctx, self, args...)
	cmd.Env = append(os.Environ(), asParadox+"=1", "PARADOX_HOME="+home)

	return cmd
}

func newWorld(t *testing.T, hasWindow bool) *world {
	w := &world{home: filepath.Join(t.TempDir(), "net"), bank: keyOf("bank")}
	w.launch(t, hasWindow)

	text, err := os.ReadFile(filepath.Join(w.home, "network.json"))
	check(t, err)

	w.file, err = network.Parse(text)
	check(t, err)

	w.net = w.file.Intents()

	var settings struct{ Nodes []struct{ Name, API string } }

	text, err = os.ReadFile(filepath.Join(w.home, "testnet.json"))
	check(t, errors.Join(err, json.Unmarshal(text, &settings)))

	for _, node := range settings.Nodes {
		c, err := client.New(node.API)
		check(t, err)
		t.Cleanup(c.Close)

		secrets, err := keys.Load(filepath.Join(w.home, "nodes", node.Name, "keys"), nil)
		check(t, err)

		w.members = append(w.members, member{Client: c.WithTimeout(timeout), key: secrets.Member})
	}

	return w
}

// launch runs the testnet until the test ends.
func (w *world) launch(t *testing.T, hasWindow bool) {
	up := paradox(t.Context(), w.home, "testnet", "up", "--home", w.home, "--observers=0", "--intents=0")
	if hasWindow {
		up.Args = append(up.Args, "--window=1s")
	}

	up.Cancel = func() error { return up.Process.Signal(os.Interrupt) }
	up.WaitDelay = timeout

	output, err := up.StderrPipe()
	check(t, errors.Join(err, up.Start()))
	t.Cleanup(func() { up.Wait() })

	var said []string

	for lines := bufio.NewScanner(output); lines.Scan(); said = append(said, lines.Text()) {
		if strings.Contains(lines.Text(), "nodes are ready") {
			go io.Copy(io.Discard, output)

			return
		}
	}

	t.Fatalf("got %q, want a testnet that is ready", said)
}

// until polls a condition.
func until(t *testing.T, what string, holds func() bool) {
	t.Helper()

	poll := time.NewTicker(pollEvery)
	defer poll.Stop()

	for late := time.Now().Add(timeout); !holds(); <-poll.C {
		if time.Now().After(late) {
			t.Fatalf("waited in vain until %s", what)
		}
	}
}

func (w *world) idOf(s *intent.Signed) intent.ID {
	id, _ := s.ID(w.net) // Whatever is signed has one.

	return id
}

type drafting func(*draft.Builder) (*intent.Intent, error)

// sign signs for a wallet without an outbox.
func (w *world) sign(t *testing.T, wallet intent.Key, key ed25519.PrivateKey, nonce uint64, d drafting) *intent.Signed {
	t.Helper()

	made, err := d(&draft.Builder{From: wallet, Signer: publicOf(key), Nonce: nonce, Now: time.Now()})
	check(t, err)

	signed, err := intent.Sign(key, w.net, *made)
	check(t, err)

	return signed
}

// bring submits intents until every member has them in a state.
func (w *world) bring(t *testing.T, state client.State, list ...*intent.Signed) {
	t.Helper()

	for _, m := range w.members {
		for part := range slices.Chunk(list, intent.MaxListLen/2) {
			until(t, fmt.Sprintf("%d intents are %s", len(part), state), func() bool {
				results, err := m.Submit(t.Context(), part)

				return err == nil && !slices.ContainsFunc(results, func(r client.Result) bool { return r.State != state })
			})
		}
	}
}

// balance returns a wallet's settled TUSD at a member, in base units.
func (m member) balance(t *testing.T, wallet intent.Key) uint64 {
	got, err := m.Wallet(t.Context(), wallet)
	check(t, err)

	for _, entry := range got.Entries {
		if entry.Symbol == "TUSD" {
			return entry.Balance
		}
	}

	return 0
}

// awaitQuiet waits until no member has an intent of a wallet that is about to settle.
func (w *world) awaitQuiet(t *testing.T, wallet intent.Key) {
	isUnderWay := func(row client.Happening) bool {
		return row.Kind != string(intent.Ask) && (row.Waits == nil || row.Waits.Code != intent.Uncovered)
	}

	for _, m := range w.members {
		until(t, "the wallet's intents have ended", func() bool {
			page, err := m.History(t.Context(), wallet, nil, 1, "")

			return err == nil && !slices.ContainsFunc(page.Unsettled, isUnderWay)
		})
	}
}

// buy lets the bank buy an ask if a member offers it, and waits for the outcome.
func (w *world) buy(t *testing.T, ask *intent.Signed) {
	for _, m := range w.members {
		if status, err := m.Intent(t.Context(), w.idOf(ask)); err != nil || status.State != client.Pending {
			continue
		}

		purchase := w.sign(t, publicOf(w.bank), w.bank, w.bankNonce.Add(1), func(b *draft.Builder) (*intent.Intent, error) {
			return b.Buy(w.net, w.idOf(ask), *ask.Mint, ask.Amount)
		})

		results, err := m.Submit(t.Context(), []*intent.Signed{purchase})
		check(t, err)

		if results[0].Code == "" {
			until(t, "a purchase has ended", func() bool {
				status, err := m.Intent(t.Context(), w.idOf(purchase))

				return err == nil && (status.State == client.Settled || status.State == client.Dropped)
			})

			return
		}
	}
}
