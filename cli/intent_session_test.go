package cli

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// A sessionKey is a key that the treasury of a network can let spend.
type sessionKey struct {
	*payingNetwork
	file, address string
}

func (n *payingNetwork) sessionKey(name string) sessionKey {
	var made struct{ Wallet intent.Key }

	file := filepath.Join(n.dir, name+".json")
	n.good(json.Unmarshal([]byte(n.must("wallet", "new", "--key", file, "--json")), &made))

	return sessionKey{n, file, made.Wallet.String()}
}

// opens returns the command that opens a session and waits for its confirmation.
func (k sessionKey) opens(volume string, more ...string) []string {
	args := []string{"session", "open", k.address, volume, "TUSD", "--action=pay", "--wait=confirmed", "-y"}

	return append(args, more...)
}

// pays returns the command with which the key pays the owner of the fees, who has an entry.
func (k sessionKey) pays(amount string, more ...string) []string {
	to := k.payingNetwork.file.FeeOwner.String()
	args := []string{"intent", "pay", amount, "TUSD", to, "--key", k.file, "--from", k.treasury.String(), "-y"}

	return append(args, more...)
}

// listed returns the key's session, or the zero value.
func (k sessionKey) listed() client.Session {
	w, err := k.node.Wallet(k.t.Context(), k.treasury)
	k.good(err)

	at := slices.IndexFunc(w.Sessions, func(s client.Session) bool { return s.Key.String() == k.address })
	if at < 0 {
		return client.Session{}
	}

	return w.Sessions[at]
}

// behind returns the address of a node that learns of the key's session only after it has refused a submission.
func (k sessionKey) behind() string {
	var once sync.Once

	return k.proxy(func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		answer := httptest.NewRecorder()
		forward.ServeHTTP(answer, r)

		once.Do(func() {
			out, err := k.command(k.opens("5", "--home", k.elsewhere().home)...).CombinedOutput()
			if err != nil || answer.Code != http.StatusUnprocessableEntity {
				k.t.Errorf("got status %d, then %v and %s, want a refusal, then a session", answer.Code, err, out)
			}
		})

		w.WriteHeader(answer.Code)
		_, _ = answer.Body.WriteTo(w) // The command fails without it.
	})
}

// No height closes within these tests, so all that they see is only confirmed.
func TestAConfirmedSessionIsUsedAndRevoked(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t, "--window=10m", "--prompt-sessions")
	game := n.sessionKey("game")

	n.says(t, 0, []string{"is pending"}, game.pays("1", "--node", game.behind())...)
	n.says(t, 0, []string{"is confirmed"}, game.pays("2", "--wait=confirmed")...)

	if got := game.listed(); !got.Confirmed || got.Used != 0 || *got.ConfirmedUsed != 3_003_000 {
		t.Fatalf("got the session %+v, want a confirmed one that has spent both payments once", got)
	}

	n.says(t, 0, []string{"3.003 TUSD", "confirmed, not settled yet"}, "session", "list")
	n.says(t, 0, []string{`"signer"`}, "history", "--kind", "pay", "--json")
	n.says(t, 1, []string{"session_volume"}, game.pays("5")...)

	n.must("session", "revoke", game.address, "-y")
	n.says(t, 0, []string{"its revoke is pending"}, "session", "list")

	// A delegation is in the opening of the height.
	old := n.sessionKey("old")
	n.must("wallet", "delegate", old.address, "7", "TUSD", "-y")
	n.await("the delegation is counted", func() bool { return old.listed().MaxVolume == 7e6 })

	n.must("session", "revoke", old.address, "--wait=confirmed", "-y")

	if got := old.listed(); got.Confirmed || got.Revoke != wire.RevokeConfirmed {
		t.Errorf("got the session %+v, want a settled one with a confirmed revoke", got)
	}
}

func TestASessionThatReplacesASpentOneIsAwaitedUntilItSettles(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t, "--window=2s", "--prompt-sessions")
	game := n.sessionKey("game")

	n.must(game.opens("1.001")...)
	n.must(game.pays("1", "--wait=settled")...)
	n.says(t, 0, []string{"is settled"}, game.opens("9")...)
	n.says(t, 0, []string{"is pending"}, game.pays("5")...)
}

func TestWithoutPromptSessionsAConfirmedSessionIsNotListed(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t, "--window=10m")
	game := n.sessionKey("game")

	n.says(t, 0, []string{"is confirmed", "can sign once the session is settled"}, game.opens("5")...)
	n.says(t, 0, []string{"has no sessions"}, "session", "list")
	n.says(t, 1, []string{"unknown_session"}, game.pays("1")...)
}

func TestARepeatedOpeningContinuesAndARevokeCancelsTheRest(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t, "--window=10m", "--prompt-sessions")
	game := n.sessionKey("game")

	n.must(game.opens("10")...)
	n.says(t, 0, []string{"is not a second session"}, game.opens("10", "--home", n.elsewhere().home)...)
	n.says(t, 1, []string{"session_exists", "stays pending"}, game.opens("20")...)
	n.says(t, 0, []string{"20 TUSD  pending as"}, "session", "list")
	n.says(t, 0, []string{"kind: cancel", "kind: revoke"}, "session", "revoke", game.address, "-y")
}
