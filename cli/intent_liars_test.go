package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// A keeper is a sole node that keeps what it is sent, and answers that it has not taken it.
type keeper struct {
	address string

	mu   sync.Mutex
	kept []*intent.Signed
}

// keeper starts one whose result for each intent has some JSON members.
func (n *payingNetwork) keeper(lie string) *keeper {
	k := new(keeper)
	k.address = n.proxy(func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
		body, _ := io.ReadAll(r.Body) // A cut body cannot be decoded.

		list, err := intent.DecodeList(body)
		if err != nil {
			n.t.Errorf("got %q, %v, want a list of intents", body, err)
		}

		var results [][]byte

		for _, s := range list {
			id, _ := s.ID(n.file.Intents()) // It was signed over its text.
			results = append(results, fmt.Appendf(nil, `{"id":%q,%s}`, id, lie))
		}

		k.mu.Lock()
		defer k.mu.Unlock()

		k.kept = append(k.kept, list...)

		fmt.Fprintf(w, `{"results":[%s]}`, bytes.Join(results, []byte(",")))
	})

	return k
}

func (k *keeper) intents() []*intent.Signed {
	k.mu.Lock()
	defer k.mu.Unlock()

	return slices.Clone(k.kept)
}

func (k *keeper) wantOneNonce(t *testing.T) {
	t.Helper()

	nonces := map[uint64]bool{}
	for _, s := range k.intents() {
		nonces[s.Nonce] = true
	}

	if len(nonces) != 1 {
		t.Errorf("got the nonces %v, want one", nonces)
	}
}

// release submits the first intent that a keeper has, and waits until it has settled.
func (n *payingNetwork) release(k *keeper) {
	first := k.intents()[0]

	results, err := n.node.Submit(n.t.Context(), []*intent.Signed{first})
	n.good(err)

	if results[0].Code != "" {
		n.t.Fatalf("got the refusal %+v, want the kept intent taken", results[0])
	}

	n.must("intent", "show", results[0].ID.String(), "--wait=settled")
}

// payer returns a key for the sessions of a new wallet, and the flag for that wallet's key. A kept intent leaves a gap
// in its wallet's nonces, so the rows of a test do not share one.
func (n *payingNetwork) payer(name string) (game sessionKey, flag string) {
	owner := n.company(name)
	n.fund(name, map[intent.Key]uint64{owner.address: 20e6})

	own := *n
	own.treasury = owner.address

	return own.sessionKey(name + " session"), "--key=" + owner.key
}

const (
	refusal = `"code":"bad_field","detail":"no"`
	drop    = `"state":"dropped"`
)

func TestCommandsAtALyingNode(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	run := func(name string, test func(*testing.T)) {
		t.Run(name, func(t *testing.T) {
			n.t = t
			test(t)
		})
	}

	for name, lie := range map[string]string{
		"refused": refusal, "dropped": drop, "expired": `"code":"expired"`, "used": `"code":"nonce_used"`,
		"pending": `"state":"pending"`,
	} {
		run("an opening that is called "+name+" counts once", func(t *testing.T) { n.testKeptOpening(t, name, lie) })
	}

	run("an opening with other terms takes the same nonce", n.testCorrectedOpening)
	run("an opening goes on once another intent has its nonce", n.testLostOpening)
	run("a revoke ends an unfinished opening", n.testRevokedOpening)
	run("no advice repeats an opening that the home has forgotten", n.testForgottenOpening)
	run("a buy and an issue keep their nonces", n.testKeptBuyAndIssue)
	run("no advice signs under another nonce", n.testAdviceAfterALie)
}

func (n *payingNetwork) testKeptOpening(t *testing.T, name, lie string) {
	game, key := n.payer(name)
	liar := n.keeper(lie)
	open := game.opens("5.005", key, "--wait=settled")

	for range 2 {
		_, said := n.outputs(append(open, "--node", liar.address, "--timeout=1s")...)
		if !strings.Contains(said, "epeating this very command") || strings.Contains(said, "sign it again") {
			t.Errorf("got %q, want the advice to repeat the command, and no other", said)
		}
	}

	liar.wantOneNonce(t)
	n.release(liar)
	n.must(game.pays("5", "--wait=settled")...)

	n.says(t, 0, []string{"is not a second session"}, open...)
	n.says(t, 1, []string{"session_volume"}, game.pays("1")...)

	// After that success, an equal command is a new budget.
	n.must(open...)
	n.must(game.pays("2", "--wait=settled")...)
}

func (n *payingNetwork) testCorrectedOpening(t *testing.T) {
	game, key := n.payer("corrected")
	liar := n.keeper(refusal)

	n.says(t, 1, []string{"keeps its nonce"}, game.opens("5.005", key, "--node", liar.address)...)
	n.says(t, 2, []string{"another lifetime", "--life 168h"}, game.opens("5.005", key, "--life=1h")...)
	n.says(t, 1, []string{"keeps its nonce"}, game.opens("10", key, "--node", liar.address)...)
	liar.wantOneNonce(t)

	n.release(liar)
	n.must(game.pays("5", "--wait=settled")...)
	n.says(t, 2, []string{"has settled, with other terms"}, game.opens("10", key)...)
	n.says(t, 1, []string{"session_volume"}, game.pays("1")...)
}

func (n *payingNetwork) testLostOpening(t *testing.T) {
	for name, volume := range map[string]string{"lost equal": "5", "lost other": "7"} {
		game, key := n.payer(name)
		liar := n.keeper(refusal)

		n.says(t, 1, []string{"keeps its nonce"}, game.opens("5", key, "--node", liar.address)...)
		n.must("intent", "cancel", key, "-y", "--wait=settled", fmt.Sprint("--nonce=", liar.intents()[0].Nonce))
		n.says(t, 0, []string{"is settled"}, game.opens(volume, key, "--wait=settled")...)
	}
}

func (n *payingNetwork) testRevokedOpening(t *testing.T) {
	game, key := n.payer("revoked")
	liar := n.keeper(drop)

	n.says(t, 4, []string{"keeps its nonce"}, game.opens("5", key, "--node", liar.address, "--wait=")...)
	n.says(t, 1, []string{"refused"}, "session", "revoke", game.address, key, "-y", "--node", n.keeper(refusal).address)
	n.says(t, 4, []string{"keeps its nonce"}, game.opens("5", key, "--node", liar.address, "--wait=")...)
	liar.wantOneNonce(t)

	n.release(liar)
	n.must("session", "revoke", game.address, key, "-y", "--wait=settled")
	n.must(game.opens("5", key, "--wait=settled")...)

	if got := game.listed(); got.MaxVolume != 5e6 {
		t.Errorf("got the session %+v, want a new one of 5 TUSD", got)
	}
}

func (n *payingNetwork) testForgottenOpening(t *testing.T) {
	game, key := n.payer("forgotten")
	liar := n.keeper(`"state":"pending"`)

	n.must(game.opens("5", key, "--node", liar.address, "--wait=")...)
	n.says(t, 1, []string{"if you have sent an opening"}, game.pays("1")...)

	opening := liar.intents()[0]
	id, _ := opening.ID(n.file.Intents())
	text, _ := opening.JSON(n.file.Intents())
	showing := func(state string) string {
		isAsked := func(r *http.Request) bool { return strings.Contains(r.URL.Path, "/api/intents/"+id.String()) }

		return "--node=" + n.proxyOf(isAsked, func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
			fmt.Fprintf(w, `{"id":%q,"intent":%s,%s}`, id, text, state)
		})
	}

	for state, want := range map[string]string{
		`"state":"dropped","dropped":{"code":"session_volume"}`:            fmt.Sprint("only with --nonce ", opening.Nonce),
		`"state":"pending","pending":{"code":"superseded","stalled":true}`: "only once paradox intent cancel " + id.String(),
	} {
		for _, wait := range []string{"--wait=", "--wait=settled"} {
			out, said := n.outputs("intent", "show", id.String(), wait, showing(state))
			if !strings.Contains(said, want) || strings.Contains(out+said, "open it again") {
				t.Errorf("%s, %s: got %q and %q, want only the advice %q", state, wait, out, said, want)
			}
		}
	}

	_, said := n.outputs(game.opens("5", key, "--node", n.keeper(`"code":"session_volume"`).address, "--wait=")...)
	if !strings.Contains(said, "keeps its nonce") || strings.Contains(said, "open it again") {
		t.Errorf("got %q, want only the advice to repeat the command", said)
	}
}

func (n *payingNetwork) testKeptBuyAndIssue(t *testing.T) {
	var ask struct{ ID string }

	_, key := n.payer("buyer")
	n.must("intent", "issue", "lamp", "-y", "--wait=settled")
	n.good(json.Unmarshal([]byte(n.must("intent", "ask", "lamp", "1", "TUSD", "-y", "--json")), &ask))

	for _, command := range [][]string{{"intent", "buy", ask.ID, key, "-y"}, {"intent", "issue", "vase", key, "-y"}} {
		for _, lie := range []string{refusal, drop} {
			liar := n.keeper(lie)
			for range 2 {
				n.outputs(append(command, "--node", liar.address)...)
			}

			liar.wantOneNonce(t)
		}

		n.says(t, 0, []string{"is not a second", "is " + string(client.Settled)}, append(command, "--wait=settled")...)
	}
}

func (n *payingNetwork) testAdviceAfterALie(t *testing.T) {
	_, key := n.payer("advised")
	pay := []string{"pay", "1", "TUSD", n.treasury.String(), "--nonce=1"}

	for _, c := range []struct {
		lie, want string
		command   []string
	}{
		{`"code":"nonce_used"`, "only once a second node refuses it too", pay},
		{`"code":"nonce_out_of_window"`, "only once a second node refuses it too", pay},
		{`"code":"expired"`, "sign it only with --nonce 1", pay},
		{drop, "to paradox intent reprice", []string{"intent", "ask", "GEM", "2", "TUSD", "--quantity=1", "--reference=a"}},
	} {
		_, said := n.outputs(append(c.command, key, "-y", "--node", n.keeper(c.lie).address)...)
		if !strings.Contains(said, c.want) {
			t.Errorf("%s: got %q, want %q", c.lie, said, c.want)
		}
	}
}
