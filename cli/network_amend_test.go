package cli

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/committee/rulechange"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/wire"
)

// An amendingNode is the API of the member "mine", whose one fellow member is "other".
type amendingNode struct {
	home, url string
	founded   *network.File

	mu        sync.Mutex
	net       client.Network
	served    []byte // served is its network file.
	peers     []wire.Peer
	approvals []*membership.Approval
}

func newAmendingNode(t *testing.T, s *shell) *amendingNode {
	t.Helper()

	n := &amendingNode{home: filepath.Join(s.home, "home")}
	file := s.networkFile()
	s.expect(0, "", "init", "--home", n.home, "--network", file)

	k, err := keys.Load(filepath.Join(n.home, "keys"), nil)
	must(t, err)

	n.founded, err = readNetwork(file)
	must(t, err)

	n.served = n.founded.JSON()
	n.peers = []wire.Peer{{Member: "other", Agent: "paradox/" + testVersion}}
	n.net = client.Network{Name: n.founded.Name, Hash: n.founded.Hash(), Threshold: 1, Members: []client.Member{
		{Name: "mine", Key: publicOf(k.Member), Weight: 1}, {Name: "other", Key: n.founded.Members[0].Key, Weight: 1},
	}}

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		n.change(func() { n.answer(t, w, r) })
	}))
	t.Cleanup(server.Close)
	n.url = server.URL

	return n
}

func (n *amendingNode) change(do func()) {
	n.mu.Lock()
	defer n.mu.Unlock()

	do()
}

func (n *amendingNode) answer(t *testing.T, w http.ResponseWriter, r *http.Request) {
	var answer any = n.net

	switch r.URL.Path {
	case "/network.json":
		answer = json.RawMessage(n.served)
	case "/api/status":
		answer = wire.Status{Version: testVersion, Network: n.net.Name, Member: "mine"}
	case "/api/peers":
		answer = wire.Peers{ID: "mine", Peers: n.peers}
	case "/api/members/approvals":
		body, _ := io.ReadAll(r.Body) // The parser reports a part.

		approval, err := membership.Parse(body)
		if err != nil {
			t.Error(err)

			return
		}

		n.approvals = append(n.approvals, approval)
		n.net.PendingAmendments = []client.PendingAmendment{{
			ID: wire.Digest(approval.Change.ID()), Amendment: *approval.Change.Amend, Approved: []string{"mine"},
			Weight: 1, Threshold: 1, Own: true, Expires: approval.Expires,
		}}
		answer = client.Approved{PendingAmendments: n.net.PendingAmendments}

		w.WriteHeader(http.StatusAccepted)
	}

	if err := json.NewEncoder(w).Encode(answer); err != nil {
		t.Error(err)
	}
}

// adopt makes the node serve the founders' file with some amendments, and returns that file.
func (n *amendingNode) adopt(t *testing.T, list ...network.Amendment) *network.File {
	t.Helper()

	f := n.founded

	for i, a := range list {
		var err error

		f, err = f.Amended(network.Adoption{Height: uint64(i+1) * 10, Time: f.Time, Amendment: a})
		must(t, err)
	}

	n.change(func() {
		n.served = f.JSON()
		n.net.Amendments = f.Amendments
		n.net.FeeBps = f.FeeBps
	})

	return f
}

func (n *amendingNode) received() (list []*membership.Approval) {
	n.change(func() { list = slices.Clone(n.approvals) })

	return list
}

// line returns a command line for the node's home.
func (n *amendingNode) line(words string) []string {
	return append(strings.Fields(words), "--home", n.home, "--node", n.url)
}

func TestOperatorsApproveAndWithdrawAnAmendment(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	s.env = []string{"MAX_INTENTS_PER_BATCH=10000"}
	n := newAmendingNode(t, s)
	n.adopt(t, network.Amendment{MaxItems: 2000}) // The home's file lacks this.

	const amend = "network amend --max-items 4096 --settler-share 2500"

	s.expect(0, "Nothing was signed", n.line(amend+" --dry-run")...)
	s.expect(2, "has not approved this change", n.line(amend+" --undo")...)

	out := s.expect(0, "max_items from 2000 to 4096\n  settler_bps from 0 to 2500", n.line(amend)...)
	for _, want := range []string{
		"Every node and auditor must have upgraded", "paradox network amend --max-items=4096 --settler-share=2500\n",
	} {
		if !strings.Contains(out, want) || strings.Contains(out, "Programs that receive payments") {
			t.Errorf("got\n%s\nwant %q, and no word of programs", out, want)
		}
	}

	s.expect(0, "amend max_items 4096; settler_bps 2500: approved by mine", n.line("network members")...)
	s.expect(0, "amended       in height 10", n.line("network members")...)

	n.change(func() { n.peers = nil }) // An absent member must not keep an operator from withdrawing.
	s.expect(0, "taken back", n.line(amend+" --undo")...)

	got := n.received()
	want := network.Amendment{MaxItems: 4096, SettlerBps: 2500}

	if len(got) != 2 || *got[0].Change.Amend != want || got[0].Verify(n.net.Hash) != nil || got[1].Expires != got[1].Made {
		t.Errorf("got the approvals %+v, want one of %+v and its withdrawal", got, want)
	}
}

func TestAFeeCanReturnToARateAndARaiseGetsANotice(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	n := newAmendingNode(t, s)
	raise := network.Amendment{FeeBps: new(uint64(20)), Notice: 604_800}
	n.adopt(t, raise, network.Amendment{FeeBps: new(uint64(0))}, raise)

	s.expect(2, "only members approve", "network", "amend", "--fee-bps", "5", "--home", t.TempDir(), "--node", n.url)
	s.expect(0, "fee_bps from 20 to 0\n", n.line("network amend --fee-bps 0 --dry-run")...)
	s.expect(0, "subscriptions keep the rate of their network file", n.line("network amend --fee-bps 0 --dry-run")...)
	s.expect(0, "fee_bps from 20 to 30\n  notice 7 days", n.line("network amend --fee-bps 30 --dry-run")...)
	s.expect(0, "amend --fee-bps=30 --notice=172800s\n", n.line("network amend --fee-bps 30 --notice 48h")...)

	for flags, want := range map[string]string{
		"--fee-bps 20":             "adopted this amendment already, in height 30",
		"--fee-bps 101":            "sets at most 100",
		"--fee-bps 30 --notice 1m": "a higher fee needs",
		"--fee-bps 5 --notice 48h": "the fee does not rise",
	} {
		s.expect(2, want, n.line("network amend "+flags)...)
	}
}

func TestAnAmendmentToVersion5SaysWhoMustUpgradeAndNamesBothGaps(t *testing.T) {
	for _, c := range []struct {
		from, to  int
		hasSplits bool
	}{{3, 4, false}, {4, 5, true}, {2, 5, true}} {
		var out strings.Builder

		printUpgrades(&out, rulechange.Rows(&network.File{Version: c.from}, &network.Amendment{Version: c.to}))

		for phrase, want := range map[string]bool{
			"observers and auditors need release 0.13.0": c.hasSplits, "without a memo leaves out": c.hasSplits,
			"one memo ends with an error": c.hasSplits,
		} {
			if strings.Contains(out.String(), phrase) != want {
				t.Errorf("from %d to %d: got %q, want %q in it: %t", c.from, c.to, &out, phrase, want)
			}
		}
	}
}

func TestAnAmendmentThatDoesNotFitIsNotSigned(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	n := newAmendingNode(t, s)
	n.founded.DropTime = 300
	n.adopt(t, network.Amendment{MaxItems: 2000}, network.Amendment{MaxItems: 3000})

	mint := n.founded.Mints[0].Mint.String()

	for flags, want := range map[string]string{
		"":                                  "the amendment changes nothing",
		"--max-items 2500":                  "max_items is 2500, and the network has 3000",
		"--max-items 2000":                  "adopted this amendment already, in height 10",
		"--max-wallets=-1":                  "can only raise it",
		"--network-version 6":               "version is 6",
		"--max-wallets 3001":                "may not settle within the drop time",
		"--mint EUR":                        "is not SYMBOL:MINT:DECIMALS",
		"--mint EUR:" + mint + ":6":         "the amendment's mint.",
		"--mint A:" + mint + ":6 --mint B":  "adds one mint",
		"--max-items 4096 --without nobody": `"nobody" is not a member`,
	} {
		s.expect(2, want, n.line("network amend "+flags)...)
	}

	if got := n.received(); len(got) != 0 {
		t.Errorf("got the approvals %+v, want none", got)
	}
}

func TestAnAmendmentWaitsForEveryMembersUpgrade(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	n := newAmendingNode(t, s)

	for _, c := range []struct {
		peer    wire.Peer
		refusal string
	}{
		{peer: wire.Peer{Agent: "paradox/" + testVersion}, refusal: "not connected to other"},
		{peer: wire.Peer{Member: "other", Agent: "paradox/0.0.9"}, refusal: "other runs release 0.0.9"},
		{peer: wire.Peer{Member: "other", Agent: "something"}, refusal: "other runs release something"},
		{peer: wire.Peer{Member: "other", Agent: "paradox/0.1.0-dev"}},
		{peer: wire.Peer{Member: "other", Agent: "paradox/0.10.0"}},
	} {
		n.change(func() {
			n.peers = []wire.Peer{c.peer}
			n.approvals = nil
		})

		amend := "network amend --max-items 4096"
		if c.refusal != "" {
			s.expect(exitUnhealthy, c.refusal, n.line(amend)...)
			amend += " --without other"
		}

		s.expect(0, "the approval is on the node's disk", n.line(amend)...)

		if got := len(n.received()); got != 1 {
			t.Errorf("%+v: got %d approvals, want 1", c.peer, got)
		}
	}
}
