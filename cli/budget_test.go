package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

func TestBudgets(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	run := func(name string, test func(*testing.T)) {
		t.Run(name, func(t *testing.T) {
			n.t = t
			test(t)
		})
	}

	run("a budget is set, spent, raised and lowered", n.testBudget)
	run("a change keeps the end", n.testKeptEnd)
	run("the last entry stays open until its budget is revoked", n.testLastEntry)
	run("terms that cannot hold are not signed", n.testBadBudgets)
	run("a change waits for the one before", n.testQuickChanges)
	run("a budget keeps its nonce at a lying node", n.testKeptBudget)
	run("a change follows an opening whose answer was lost", n.testUnansweredBudget)
	run("a payment above the limit settles once after the renewal", n.testRenewedBudget)
}

// sets returns the command that sets the key's daily budget for the owner of the fees.
func (k sessionKey) sets(limit string, more ...string) []string {
	to := k.payingNetwork.file.FeeOwner.String()

	return append([]string{"budget", "set", k.address, limit, "TUSD", "--per=day", "--to", to, "-y"}, more...)
}

// budget returns the key's standing session, or the zero value.
func (k sessionKey) budget() client.StandingSession {
	var listed struct {
		Sessions []client.StandingSession `json:"standing_sessions"`
	}

	k.good(json.Unmarshal([]byte(k.must("session", "list", k.treasury.String(), "--json")), &listed))

	for _, s := range listed.Sessions {
		if s.Key.String() == k.address {
			return s
		}
	}

	return client.StandingSession{}
}

func (n *payingNetwork) testBudget(t *testing.T) {
	agent := n.sessionKey("agent")
	stranger := n.sessionKey("stranger")
	n.must("wallet", "open", stranger.address, "TUSD", "-y")

	n.says(t, 0, []string{"5 TUSD each day", "at most  1830 TUSD", "is settled"}, agent.sets("5", "--wait=settled")...)
	n.says(t, 0, []string{"is settled"}, agent.pays("4", "--wait=settled")...)
	n.says(t, 0, []string{"0.996 TUSD left of 5 TUSD each day, renews "}, "session", "list")
	n.says(t, 1, []string{"over_budget", "with the same key"}, agent.pays("2", "--reference=more")...)
	n.says(t, 1, []string{"action_not_allowed"},
		"pay", "0.1", "TUSD", stranger.address, "--key", agent.file, "--from", n.treasury.String(), "--wait=settled", "-y")

	n.says(t, 0, []string{"old      5 TUSD each day", "spent    4.004 TUSD", "new      7 TUSD each day"},
		agent.sets("7", "--wait=settled")...)
	n.says(t, 0, []string{"is settled"}, agent.pays("2", "--reference=more", "--wait=settled")...)

	n.must(agent.sets("1", "--life=90d", "--wait=settled")...)
	n.says(t, 0, []string{"0 TUSD left of 1 TUSD each day"}, "budget", "list")

	if got := agent.budget(); got.Used != 6_006_000 || got.Expires > time.Now().AddDate(0, 0, 91).Unix() {
		t.Errorf("got %+v, want both payments spent once, and an end in 90 days", got)
	}

	// A budget with nothing left is not used up, so no ordinary session takes its place.
	n.says(t, 1, []string{"session_exists"}, agent.opens("5")...)
	n.says(t, 1, []string{"the period of the key's budget is day"}, agent.sets("1", "--per=week")...)

	refusal := []string{"would let it pay anyone", "session revoke " + agent.address}
	n.says(t, 1, refusal, "wallet", "delegate", agent.address, "5", "TUSD", "-y")
	n.says(t, 1, refusal, "wallet", "delegate", agent.address, "5", "TUSD", "--for", n.treasury.String())
	n.says(t, 0, []string{"nothing was sent"},
		"wallet", "delegate", agent.address, "0", "TUSD", "--for", n.treasury.String())

	n.must("budget", "revoke", agent.address, "--wait=settled", "-y")
	n.says(t, 0, []string{"actions: cancel"}, agent.opens("5", "--wait=settled")...)
	n.says(t, 1, []string{"has an ordinary session", "paradox session revoke"}, agent.sets("1")...)
}

func (n *payingNetwork) testKeptEnd(t *testing.T) {
	key, owner := n.payer("brief")
	n.must("contacts", "add", "Acme, Inc.", n.treasury.String())

	n.must(key.sets("5", owner, "--life=48h", "--wait=settled")...)
	first := key.budget()

	lower := key.sets("2", owner, "--to=Acme, Inc.", "--wait=settled")
	liar := n.keeper(refusal)
	n.says(t, 1, []string{"as before", "refused"}, append(slices.Clone(lower), "--node", liar.address)...)
	n.release(liar)
	n.says(t, 0, []string{"as before", "continues an earlier call"}, lower...)

	if got := key.budget(); got.Expires != first.Expires || !slices.Contains(got.Payees, n.treasury) {
		t.Errorf("got %+v, want the contact as a payee and the end %d", got, first.Expires)
	}

	n.says(t, 0, []string{"extends the budget"}, lower...)

	if got := key.budget(); got.Expires <= first.Expires {
		t.Errorf("the same terms after a success: got the end %d, want one after %d", got.Expires, first.Expires)
	}

	buyer, owner := n.payer("buyer")
	buys := []string{"budget", "set", buyer.address, "5", "TUSD", "--to=anyone", owner, "--wait=settled", "-y"}
	n.says(t, 0, []string{"can only buy"}, append(buys, "--action=buy", "--life=48h")...)
	n.says(t, 2, []string{"must specify its actions"}, buys...)
	n.says(t, 0, []string{"extends the budget"}, append(buys, "--action=buy")...)
}

func (n *payingNetwork) testLastEntry(t *testing.T) {
	owner, shop := n.sessionKey("subscriber"), n.sessionKey("subscription")
	own := "--key=" + owner.file

	n.must("wallet", "fund", own)
	n.must("deposit", "5", "TUSD", own, "-y")

	address, err := intent.ParseKey(owner.address)
	n.good(err)
	n.await("the deposit is counted", func() bool { return n.balance(address) > 0 })
	n.must(shop.sets("5", own, "--wait=settled")...)

	refusal := []string{"could not revoke", "session revoke " + shop.address}
	n.says(t, 1, refusal, "wallet", "close", "TUSD", own, "-y")
	n.says(t, 1, refusal, "wallet", "close", "TUSD", "--for", owner.address)

	n.must("session", "revoke", shop.address, own, "--wait=settled", "-y")
	n.says(t, 0, []string{"closed entry"}, "wallet", "close", "TUSD", own, "--wait", "-y")
}

func (n *payingNetwork) testBadBudgets(t *testing.T) {
	key := n.sessionKey("unset")

	var nine []string
	for k := range 8 {
		nine = append(nine, intent.Key(keyOfName(strconv.Itoa(k))[32:]).String())
	}

	n.says(t, 2, []string{"--to"}, "budget", "set", key.address, "5", "TUSD", "--per=day", "-y")
	n.says(t, 2, []string{"--to"}, "budget", "set", key.address, "5", "TUSD", "--per=day", "--to=", "-y")
	n.says(t, 2, []string{"either payees or"}, key.sets("5", "--to=anyone")...)
	n.says(t, 2, []string{"1 to 8"}, key.sets("5", "--to", strings.Join(nine, ","))...)
	n.says(t, 2, []string{"can only pay"}, key.sets("5", "--action=buy")...)
	n.says(t, 2, []string{"366 days"}, key.sets("5", "--life=367d")...)

	if got := key.budget(); got.Nonce != 0 {
		t.Errorf("got %+v, want no budget", got)
	}
}

func (n *payingNetwork) testQuickChanges(t *testing.T) {
	key, owner := n.payer("hasty")

	signed, _ := n.outputs(key.sets("1", owner, "--offline", "--nonce=1")...)
	file := filepath.Join(n.dir, "budget.json")
	n.good(os.WriteFile(file, []byte(signed), 0o600))

	n.must("intent", "send", file, "-y")
	n.must(key.sets("2", owner)...)
	n.must(key.sets("3", owner, "--wait=settled")...)

	if got := key.budget(); got.MaxVolume != 3e6 {
		t.Errorf("got %+v, want the last limit", got)
	}
}

func (n *payingNetwork) testKeptBudget(t *testing.T) {
	key, owner := n.payer("deceived")
	liar := n.keeper(refusal)

	n.says(t, 1, []string{"refused"}, key.sets("5", owner, "--node", liar.address)...)
	n.says(t, 1, []string{"refused"}, key.sets("5", owner, "--node", liar.address, "--life=30d")...)
	liar.wantOneNonce(t)
	n.must(key.sets("2", owner, "--wait=settled")...)

	if got := key.budget(); got.Nonce != liar.intents()[0].Nonce || got.MaxVolume != 2e6 {
		t.Errorf("got %+v, want the last limit under the nonce of the kept approvals", got)
	}
}

func (n *payingNetwork) testUnansweredBudget(t *testing.T) {
	key, owner := n.payer("unanswered")
	liar := n.keeper(refusal)

	n.says(t, 1, []string{"refused"}, key.sets("5", owner, "--node", liar.address)...)
	n.release(liar)
	n.must(key.sets("2", owner, "--wait=settled")...)

	if got := key.budget(); got.MaxVolume != 2e6 {
		t.Errorf("got %+v, want the last limit", got)
	}
}

func (n *payingNetwork) testRenewedBudget(t *testing.T) {
	key, owner := n.payer("renewing")
	other := key.sessionKey("other")
	n.must(other.opens("10", owner, "--wait=settled")...)

	address, err := intent.ParseKey(key.address)
	n.good(err)

	// The first period is nearly over.
	terms := client.Budget{
		Wallet: key.treasury, Key: address, Mint: n.file.Mints[0].Mint, Limit: 1_500_000,
		Period: intent.Minute, AnyPayee: true,
	}
	opening, err := terms.Draft(n.file, time.Now().Add(-50*time.Second), nil)
	n.good(err)

	opening.Nonce = 2
	signed, err := intent.Sign(keyOfName("company renewing"), n.file.Intents(), *opening)
	n.good(err)
	n.release(&keeper{kept: []*intent.Signed{signed}})

	// Each period has room for one payment, so the second is refused unless a period has ended in between.
	var reference string

	paid := uint64(0)
	for ; paid < 10; paid++ {
		reference = "--reference=" + strconv.FormatUint(paid, 10)
		if _, said := n.outputs(key.pays("1", reference, "--wait=settled")...); strings.Contains(said, "over_budget") {
			break
		}
	}

	n.says(t, 2, []string{"a second key could pay it twice"}, other.pays("1", reference)...)

	key.await("the renewal", func() bool { return key.budget().Used == 0 })
	n.says(t, 0, []string{"is settled"}, key.pays("1", reference, "--wait=settled")...)
	n.says(t, 0, []string{"is settled"}, key.pays("1", reference, "--wait=settled")...)
	n.wantBalance(key.treasury, 20e6-(paid+1)*1_001_000)
}
