package node

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/mempool"
)

// refusalDrivers are the commands that submit intents with the other clients. Each reads a node's address, its network
// file and encoded intents as JSON, and prints the code of each refusal, or "" for an intent that is taken.
var refusalDrivers = map[string][]string{
	"js":     {"node", "../clients/js/test/refusal-driver.js"},
	"python": {"python", "../clients/python/tests/refusal_driver.py"},
}

// A provocation is a node whose state can refuse an intent for each reason, and the intents that it refuses.
type provocation struct {
	*cluster
	ann, ben, poor *testWallet
	mint           intent.Key

	intents []*intent.Signed
	want    []intent.Code
}

// TestEveryRefusalLeavesTheNodeInUse uses the Go client, or the one that REFUSAL_CLIENT names.
func TestEveryRefusalLeavesTheNodeInUse(t *testing.T) {
	c := newClusterWith(t, 1, func(f *network.File) { f.Params.MaxItems = 2 })
	c.start(0)
	p := &provocation{
		cluster: c, ann: c.wallet(0, 1e6), ben: c.wallet(1, 1e6), poor: c.wallet(2, 0), mint: c.file.Mints[0].Mint,
	}
	c.seen()

	p.provokeByARaisedFee()
	p.provokeByItems()
	p.provokeBySessions()
	p.provokeByPayments()
	p.provokeByBytes()
	p.expect("", c.pay(p.ann, p.ben, 10))
	p.checkComplete()
	p.checkCodesAt(c.dial(0).Address())
}

func TestEveryRefusalLeavesABusyAndPrunedNodeInUse(t *testing.T) {
	c := newCluster(t, 1)
	ann := c.wallet(0, 1e6)
	ben := c.wallet(1, 0)
	old := c.pay(ann, ben, 10)
	h := c.past(0, ann, ben)
	h.grow(old)

	for range prunedHistory - 1 {
		h.grow(c.pay(ann, ben, 10))
	}

	h.archive(0, true, h.honest)
	c.exits()

	cfg := c.config(0, true)
	cfg.Settings.API.Rate = 1
	h.must(c.startConfig(0, cfg))
	c.agreed(prunedHistory)
	c.pruneMember()

	// One list takes most of the burst, since single requests for all of it can outlast the client's timeout.
	list := slices.Repeat([]*intent.Signed{old}, intent.MaxListLen-1)
	_, err := c.dial(0).WithTimeout(time.Minute).Submit(t.Context(), list)
	h.must(err)

	limiter := &rateExhauster{}
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: c.nodes[0].api.Addr().String()})
	proxy.Transport = limiter
	front := httptest.NewServer(proxy)
	t.Cleanup(front.Close)

	p := &provocation{cluster: c}
	p.expect(intent.Pruned, old)
	p.expect("", c.pay(ann, ben, 10))
	p.checkCodesAt(front.URL)

	if !limiter.reached.Load() {
		t.Errorf("got no answer %s, want one", intent.RateLimited)
	}
}

// A rateExhauster repeats the first submission until the node's rate limit refuses it, and returns that answer.
type rateExhauster struct {
	reached atomic.Bool
}

func (e *rateExhauster) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method != http.MethodPost || e.reached.Load() {
		return http.DefaultTransport.RoundTrip(r)
	}

	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}

	for range 10 * intent.MaxListLen {
		again := r.Clone(r.Context())
		again.Body = io.NopCloser(bytes.NewReader(body))

		answer, err := http.DefaultTransport.RoundTrip(again)
		if err != nil {
			return nil, err
		}

		if answer.StatusCode == http.StatusTooManyRequests {
			e.reached.Store(true)

			return answer, nil
		}

		answer.Body.Close()
	}

	return nil, errors.New("the node has no rate limit")
}

// checkCodesAt submits the intents to a node, and compares the codes.
func (p *provocation) checkCodesAt(node string) {
	if got := p.submitWith(os.Getenv("REFUSAL_CLIENT"), node); !slices.Equal(got, p.want) {
		p.t.Errorf("got  %q,\nwant %q", got, p.want)
	}
}

func (p *provocation) expect(code intent.Code, s *intent.Signed) {
	p.intents = append(p.intents, s)
	p.want = append(p.want, code)
}

func (p *provocation) settle(list ...*intent.Signed) {
	p.settled(p.take(0, list...))
	p.seen()
}

// provokeByARaisedFee leaves the test and its client with the founders' rate, which lasts for the notice.
func (p *provocation) provokeByARaisedFee() {
	const notice = 24 * 3600 // It outlasts the other intents that are dated ahead.

	p.adopt(network.Amendment{FeeBps: new(uint64(network.MaxAmendedFeeBps)), Notice: notice})

	// Only a node knows which rates the network has had.
	p.net = p.file.Intents()
	p.net.FeeBps *= 2
	p.expect(intent.BadFee, p.pay(p.ann, p.ben, 1000))
	p.ann.Nonce--
	p.net = p.file.Intents()

	late := p.pay(p.ann, p.ben, 1000).Intent
	late.Created += notice
	late.Expires += notice
	p.ann.Nonce--

	p.expect(intent.FeeRaised, p.signAs(p.ann.Key, late))
}

func (p *provocation) provokeByItems() {
	prefix := p.ann.Public.String() + "/"
	issue := func(name string) *intent.Signed {
		return p.sign(p.ann, intent.Intent{Kind: intent.Issue, To: &p.ann.Public, Item: prefix + name})
	}
	ask := func(seller *testWallet, name string) *intent.Signed {
		return p.sign(seller, intent.Intent{Kind: intent.Ask, Mint: &p.mint, Amount: 1000, Item: prefix + name})
	}
	buy := func(buyer *testWallet, id intent.ID, amount uint64) *intent.Signed {
		fee := intent.Fee(amount, p.file.FeeBps)
		return p.sign(buyer, intent.Intent{Kind: intent.Buy, Mint: &p.mint, Amount: amount, Fee: fee, Ask: &id})
	}

	p.settle(issue("axe"), issue("bow"))
	axes := p.take(0, ask(p.ann, "axe"), ask(p.ann, "axe"))
	bow := p.take(0, ask(p.ann, "bow"))[0]
	p.settle(buy(p.ben, axes[1], 1000))

	p.ann.Nonce--
	p.expect(intent.Equivocation, p.pay(p.ann, p.ben, 10))
	p.expect(intent.TooLarge, issue("cup"))
	p.expect(intent.ItemExists, issue("axe"))
	p.expect(intent.UnknownItem, ask(p.ann, "cup"))
	p.expect(intent.UnknownAsk, buy(p.ben, intent.ID{1}, 1000))
	p.expect(intent.AskTaken, buy(p.ben, axes[0], 1000))
	p.expect(intent.AskMismatch, buy(p.ben, bow, 2000))
	p.expect(intent.SelfTrade, buy(p.ann, bow, 1000))

	foreign := issue("cup")
	foreign.Item = p.ben.Public.String() + "/cup"
	p.expect(intent.NotTheOwner, foreign)

	for range mempool.MaxPerWalletEmpty {
		p.take(0, ask(p.poor, "bow"))
	}

	p.expect(intent.PoolFull, ask(p.poor, "bow"))
}

func (p *provocation) provokeBySessions() {
	key := func(n int) *testWallet { return consensustest.NewWallet(100 + n) }
	open := func(n int, action intent.Action) *intent.Signed {
		return p.sign(p.ben, intent.Intent{
			Kind: intent.Session, To: &key(n).Public, Mint: &p.mint, MaxVolume: 100, Actions: []intent.Action{action},
		})
	}
	payBy := func(n int, wallet *testWallet) *intent.Signed {
		i := p.pay(wallet, p.poor, 1000).Intent
		i.Signer = &key(n).Public

		return p.signAs(key(n).Key, i)
	}

	sessions := []*intent.Signed{open(0, "buy")}
	for n := 1; n < ledger.MaxSessions; n++ {
		sessions = append(sessions, open(n, "pay"))
	}

	budget := intent.Intent{
		Kind: intent.Session, To: &key(2).Public, Mint: &p.mint, MaxVolume: 100, Actions: []intent.Action{"pay"},
		Ends: time.Now().Unix() + 86_400, Period: "day",
	}

	p.settle(append(sessions, p.sign(p.ann, budget))...)

	end := time.Now().Unix() + 2
	p.vault.Delegate(p.mint, 1, ledger.Delegation{Key: key(0).Public, Actions: 7, Volume: 5000, End: uint64(end)})
	p.seen()
	p.wait("the delegation has ended", func() bool { return time.Now().Unix() > end })

	p.expect(intent.SessionExists, open(1, "pay"))
	p.expect(intent.TooManySessions, open(ledger.MaxSessions, "pay"))
	p.expect(intent.ActionNotAllowed, payBy(0, p.ben))
	p.expect(intent.SessionVolume, payBy(1, p.ben))
	p.expect(intent.OverBudget, payBy(2, p.ann))
	p.expect(intent.SessionExpired, payBy(0, p.ann))
	p.expect(intent.UnknownSession, payBy(1, p.ann))
}

func (p *provocation) provokeByPayments() {
	refuse := func(code intent.Code, change func(*intent.Intent)) {
		i := p.pay(p.ann, p.ben, 1000).Intent
		change(&i)
		p.expect(code, p.signAs(p.ann.Key, i))
	}
	shift := func(seconds int64) func(*intent.Intent) {
		return func(i *intent.Intent) {
			i.Created += seconds
			i.Expires += seconds
		}
	}

	refuse(intent.Expired, shift(-7200))
	refuse(intent.NotYetValid, shift(7200))
	refuse(intent.NonceUsed, func(i *intent.Intent) { i.Nonce = 1 })
	refuse(intent.NonceOutOfWindow, func(i *intent.Intent) { i.Nonce += ledger.NonceWindow })
	refuse(intent.NoEntry, func(i *intent.Intent) { i.To = &consensustest.NewWallet(9).Public })
}

// provokeByBytes adds the faults that need no state. JavaScript and Python find them before they send anything.
func (p *provocation) provokeByBytes() {
	refuse := func(code intent.Code, change func(*intent.Signed)) {
		s := p.pay(p.ann, p.ben, 1000)
		change(s)
		p.expect(code, s)
	}

	refuse(intent.BadEncoding, func(s *intent.Signed) { s.Memo = "\n" })
	refuse(intent.BadSignature, func(s *intent.Signed) { s.Sig[0] ^= 1 })
	refuse(intent.WrongNetwork, func(s *intent.Signed) { s.Network[0] ^= 1 })
	refuse(intent.UnknownMint, func(s *intent.Signed) { s.Mint = &p.ann.Public })
	refuse(intent.TooLongLived, func(s *intent.Signed) { s.Expires += p.file.MaxAge.Default })
	refuse(intent.BadAmount, func(s *intent.Signed) { s.Amount = 1 << 63 })
}

// checkComplete fails the test if the API has a refusal that is not provoked.
func (p *provocation) checkComplete() {
	var api struct {
		Intents struct {
			Codes []struct {
				Code   intent.Code
				Status int
			}
		}
	}

	text, err := os.ReadFile("api/codes.yaml")
	if err != nil {
		p.t.Fatal(err)
	}

	if err := yaml.Unmarshal(text, &api); err != nil || len(api.Intents.Codes) == 0 {
		p.t.Fatalf("api/codes.yaml: got %+v, %v, want its codes", api, err)
	}

	// TestEveryRefusalLeavesABusyAndPrunedNodeInUse provokes these two.
	covered := append([]intent.Code{intent.RateLimited, intent.Pruned}, p.want...)
	for _, c := range api.Intents.Codes {
		if c.Status != 0 && !slices.Contains(covered, c.Code) {
			p.t.Errorf("got no intent that is refused as %s, want one", c.Code)
		}
	}
}

// submitWith submits the intents one by one with a single client, and returns their codes.
func (p *provocation) submitWith(name, node string) (codes []intent.Code) {
	if name != "" {
		return p.runDriver(refusalDrivers[name], node)
	}

	cl, err := client.New(node)
	if err != nil {
		p.t.Fatal(err)
	}
	defer cl.Close()

	for n := range p.intents {
		results, err := cl.Submit(p.t.Context(), p.intents[n:n+1])
		if err != nil {
			p.t.Fatalf("got %v, want the result %q", err, p.want[n])
		}

		codes = append(codes, results[0].Code)
	}

	return codes
}

func (p *provocation) runDriver(command []string, node string) (codes []intent.Code) {
	if command == nil {
		p.t.Fatal("REFUSAL_CLIENT: got another name, want js or python")
	}

	var wires [][]byte
	for _, s := range p.intents {
		wires = append(wires, s.Encode())
	}

	input, err := json.Marshal(map[string]any{"node": node, "network": string(p.file.JSON()), "intents": wires})
	if err != nil {
		p.t.Fatal(err)
	}

	driver := exec.CommandContext(p.t.Context(), command[0], command[1:]...)
	driver.Stdin = bytes.NewReader(input)
	driver.Stderr = p.t.Output()

	out, err := driver.Output()
	if err != nil || json.Unmarshal(out, &codes) != nil {
		p.t.Fatalf("%s: got %s, %v, want a list of codes", command, out, err)
	}

	return codes
}
