package cli

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// A payingNetwork is a network of one member, with a treasury whose key is that of the home.
type payingNetwork struct {
	t         *testing.T
	dir, home string
	file      *network.File
	node      *client.Client
	treasury  intent.Key
	process   *process
	peers     http.RoundTripper // peers is the proxies' way to the node, or nil for HTTP.
}

func newPayingNetwork(t *testing.T, flags ...string) *payingNetwork {
	t.Helper()
	n := &payingNetwork{t: t, dir: t.TempDir()}
	net := filepath.Join(n.dir, "net")
	n.home = filepath.Join(net, "you")
	up := paradox(t, "testnet", "up", "--home", net, "--members=1", "--observers=0", "--intents=0")
	up.Args = append(up.Args, flags...)
	n.process = begin(t, up)
	n.process.until("ready")

	config, err := os.ReadFile(filepath.Join(n.home, "config.toml"))
	n.good(err)
	n.node, err = client.New(string(regexp.MustCompile(`listen = "(.*)"`).FindSubmatch(config)[1]))
	n.good(err)
	t.Cleanup(n.node.Close)
	n.file, err = readNetwork(filepath.Join(net, "network.json"))
	n.good(err)

	var made struct{ Wallet intent.Key }
	n.good(json.Unmarshal([]byte(n.must("wallet", "new", "--json")), &made))
	n.treasury = made.Wallet
	n.must("testnet", "fund", n.treasury.String(), "--home", net)
	n.must("wallet", "deposit", "1000", "TUSD", "--yes")
	n.await("the deposit is counted", func() bool { return n.balance(n.treasury) == 1000e6 })
	return n
}

func (n *payingNetwork) good(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *payingNetwork) command(args ...string) *exec.Cmd {
	if args[0] == "payout" && !slices.Contains(args, noNewEntries) { // Nearly every test pays new wallets.
		args = append(slices.Clone(args), "--open-entries")
	}

	cmd := paradox(n.t, args...)
	cmd.Env = append(cmd.Env, "PARADOX_HOME="+n.home)
	return cmd
}

// must runs a command that must succeed, and returns what it says.
func (n *payingNetwork) must(args ...string) string {
	n.t.Helper()
	out, err := n.command(args...).CombinedOutput()
	if err != nil {
		n.t.Fatalf("paradox %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// await polls until a condition holds, and fails the test if it never does.
func (n *payingNetwork) await(what string, holds func() bool) {
	n.t.Helper()
	poll := time.NewTicker(50 * time.Millisecond)
	defer poll.Stop()
	for late := time.Now().Add(patience); !holds(); <-poll.C {
		if time.Now().After(late) {
			n.t.Errorf("waited in vain until %s", what)
			return
		}
	}
}

// balance returns a wallet's TUSD in base units.
func (n *payingNetwork) balance(wallet intent.Key) uint64 {
	w, err := n.node.Wallet(n.t.Context(), wallet)
	if err != nil {
		n.t.Error(err)
		return 0
	}
	for _, e := range w.Entries {
		if e.Symbol == "TUSD" {
			return e.Balance
		}
	}
	return 0
}

// awaitQuiet waits until a wallet has no intent that could still move money.
func (n *payingNetwork) awaitQuiet(wallet intent.Key) {
	n.await("the wallet's intents have ended", func() bool {
		h, err := n.node.History(n.t.Context(), wallet, nil, 1, "")
		return err == nil && len(h.Unsettled) == 0
	})
}

// sheet writes a file for payout.
func (n *payingNetwork) sheet(name string, rows ...string) string {
	path := filepath.Join(n.dir, name)
	n.good(os.WriteFile(path, []byte("address,amount,reference\n"+strings.Join(rows, "\n")), 0o600))
	return path
}

// proxy returns the address of a proxy in front of the node. It passes submissions to submit, with the
// handler that forwards them.
func (n *payingNetwork) proxy(submit func(w http.ResponseWriter, r *http.Request, forward http.Handler)) string {
	return n.proxyOf(func(r *http.Request) bool { return r.Method == http.MethodPost }, submit)
}

// proxyOf is proxy for the requests that are chosen.
func (n *payingNetwork) proxyOf(
	chosen func(*http.Request) bool, submit func(w http.ResponseWriter, r *http.Request, forward http.Handler),
) string {
	target, _ := url.Parse(n.node.Address()) // the client has parsed it
	forward := httputil.NewSingleHostReverseProxy(target)
	forward.Transport = n.peers
	forward.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if chosen(r) {
			submit(w, r, forward)
		} else {
			forward.ServeHTTP(w, r)
		}
	}))
	n.t.Cleanup(s.Close)
	return s.URL
}

// withFault returns the address of a proxy that has a fault of the table.
func (n *payingNetwork) withFault(fault string) string {
	var limited, failed atomic.Bool
	chosen := func(r *http.Request) bool {
		switch {
		case strings.HasPrefix(fault, "answer the wait"):
			return strings.HasPrefix(r.URL.Path, "/api/intents/") && !failed.Swap(true)
		case fault == "lack heights":
			return strings.HasSuffix(r.URL.Path, "/history")
		case fault == "refuse as pruned":
			return strings.HasPrefix(r.URL.Path, "/api/intents")
		case fault == "refuse urllib":
			return strings.HasPrefix(r.UserAgent(), "Python-urllib")
		}
		return r.Method == http.MethodPost || fault == "be down"
	}

	return n.proxyOf(chosen, func(w http.ResponseWriter, r *http.Request, forward http.Handler) {
		switch code, refuses := strings.CutPrefix(fault, "refuse as "); {
		case fault == "be down", fault == "answer the wait with 502":
			http.Error(w, "<html>Bad Gateway</html>", http.StatusBadGateway)
		case fault == "answer the wait with a page":
			io.WriteString(w, "<html>Back soon</html>")
		case fault == "lack heights":
			io.WriteString(w, `{"history":[],"first":9,"missing":[{"first":1,"last":8}]}`)
		case fault == "refuse urllib":
			http.Error(w, "error code: 1010", http.StatusForbidden)

		case fault == "let a twin come first":
			body, _ := io.ReadAll(r.Body)
			twin := r.Clone(r.Context())
			kind, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";")
			twin.Header.Set("Content-Type", kind+"; wishes=twin")
			twin.Body, r.Body = io.NopCloser(bytes.NewReader(body)), io.NopCloser(bytes.NewReader(body))
			forward.ServeHTTP(httptest.NewRecorder(), twin)
			forward.ServeHTTP(w, r)

		case code == "pruned" && r.Method == http.MethodGet: // Such a node has no receipt either.
			r.URL.Path = "/api/intents/" + intent.ID{1}.String()
			forward.ServeHTTP(w, r)
		case refuses:
			body, _ := io.ReadAll(r.Body)
			list, _ := intent.SplitList(body)
			count := max(len(list), bytes.Count(body, []byte(`"sig"`))) // as dag-cbor, or as JSON
			w.WriteHeader(http.StatusUnprocessableEntity)
			json.NewEncoder(w).Encode(map[string]any{"results": slices.Repeat([]any{map[string]any{"code": code}}, count)})

		case fault == "lose the answer":
			forward.ServeHTTP(httptest.NewRecorder(), r)
			fallthrough
		case fault == "lose the request":
			panic(http.ErrAbortHandler)
		case fault == "answer 502":
			forward.ServeHTTP(httptest.NewRecorder(), r)
			http.Error(w, "<html>Bad Gateway</html>", http.StatusBadGateway)

		case fault == "limit once" && !limited.Swap(true):
			w.Header().Set("Retry-After", "1")
			http.Error(w, `{"status":429,"code":"rate_limited"}`, http.StatusTooManyRequests)
		default:
			forward.ServeHTTP(w, r)
		}
	})
}

func keyOfName(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))
	return ed25519.NewKeyFromSeed(seed[:])
}

type scenarioPayment struct {
	Amount    int     `json:"amount"`
	Memo      string  `json:"memo,omitempty"`
	Reference *string `json:"reference,omitempty"`

	// Share is the platform's part. The trial replaces it by Shares, which is what the drivers' calls take.
	Share  string            `json:"share,omitempty"`
	Shares map[string]string `json:"shares,omitempty"`
	// Wallet is the wallet that refunds its share. The trial sets it.
	Wallet *intent.Key `json:"wallet,omitempty"`

	Refund bool       `json:"refund,omitempty"`
	Order  *intent.ID `json:"order,omitempty"` // of a refund; the trial sets it
	// Lifetime is in seconds. With Refund, the payment stands for an earlier call that has signed the refund.
	Lifetime int `json:"lifetime,omitempty"`
}

func (p scenarioPayment) reference() string { return *cmp.Or(p.Reference, new("")) }

// A scenario is a row of clients/testdata/scenarios.json.
type scenario struct {
	Name     string
	Only     []string
	Used     []uint64
	Order    int
	AsShare  bool `json:"as_share"`
	Received uint64
	Shared   uint64
	Steps    []struct {
		Fault     string
		Elsewhere bool
		Fund      int
		Unordered bool
		Other     bool
		Pay       []scenarioPayment
		Want      []string
	}
}

// A trial is one scenario for one client, with wallets and an outbox of its own.
type trial struct {
	*payingNetwork
	scenario
	client, name string
	key          ed25519.PrivateKey
	payee        intent.Key
	own          string // a directory
}

// TestOneCallIsOnePayment runs the table against the clients that SCENARIO_CLIENTS names. make js-quick
// and make python name theirs, which they have built. A name with /peers runs over libp2p.
func TestOneCallIsOnePayment(t *testing.T) {
	t.Parallel()

	var table struct{ Scenarios []scenario }
	n := newPayingNetwork(t)
	b, err := os.ReadFile("../clients/testdata/scenarios.json")
	n.good(errors.Join(err, json.Unmarshal(b, &table)))

	var trials []*trial
	var rows []string
	for label := range strings.SplitSeq(cmp.Or(os.Getenv("SCENARIO_CLIENTS"), "go,cli,go/peers,cli/peers"), ",") {
		way := n
		name, overPeers := strings.CutSuffix(label, "/peers")
		if overPeers {
			way = n.throughPeers()
		}

		for _, s := range table.Scenarios {
			if name == "cli" && s.Order > 0 || s.Only != nil && !slices.Contains(s.Only, name) {
				continue
			}

			r := &trial{payingNetwork: way, scenario: s, client: name, name: label + ": " + s.Name, own: t.TempDir()}
			r.key, r.payee = keyOfName(r.name), publicOf(keyOfName("payee of "+r.name))
			trials = append(trials, r)
			rows = append(rows, fmt.Sprintf("%s,7,payer %d", publicOf(r.key), len(trials)),
				fmt.Sprintf("%s,%d,payee %d", r.payee, 1+s.Order, len(trials)))

			if s.Shared > 0 {
				rows = append(rows, fmt.Sprintf("%s,1,platform %d", r.platform(), len(trials)))
			}
		}
	}

	n.must("testnet", "fund", n.treasury.String(), "--home", filepath.Dir(n.home))
	n.must("wallet", "deposit", "1000", "TUSD", "--yes")
	n.await("the second deposit is counted", func() bool { return n.balance(n.treasury) == 2000e6 })
	n.must("payout", n.sheet("wallets.csv", rows...), "--yes")

	// The trials mostly wait for heights, so several run at once, whatever the number of processors.
	var all errgroup.Group
	all.SetLimit(7)
	for _, r := range trials {
		all.Go(func() error { r.run(); return nil })
	}
	all.Wait()
}

func (r *trial) run() {
	numbers, _ := json.Marshal([64]byte(r.key)) // an array of bytes is a list of numbers
	if err := os.WriteFile(filepath.Join(r.own, "key.json"), numbers, 0o600); err != nil {
		r.t.Error(err)
		return
	}
	for _, used := range r.Used { // They are issues, since a new outbox stops if its key has paid.
		nonce := strconv.FormatUint(used, 10)
		issue := r.command("intent", "issue", "item-"+nonce, "--nonce", nonce, "--key", filepath.Join(r.own, "key.json"),
			"--wait=settled", "--yes")

		if out, err := issue.CombinedOutput(); err != nil {
			r.t.Errorf("%s: using nonce %s: got %v, want a settled issue\n%s", r.name, nonce, err, out)
		}
	}

	order, before := r.order(), r.balance(r.payee)
	conflict := regexp.MustCompile(`(?s).*a payment of (\S+ TUSD) to ` + r.payee.String() + `.*(which [a-z ]+).*`)

	for k, step := range r.Steps {
		if step.Elsewhere {
			os.RemoveAll(filepath.Join(r.own, "outbox"))
		}
		step.Pay = slices.Clone(step.Pay)
		for i := range step.Pay {
			if p := &step.Pay[i]; p.Refund && p.Lifetime > 0 && order != nil {
				memo := client.RefundPartMemo(*order, p.reference())
				p.Refund, p.Memo, p.Reference = false, memo, &memo
			} else if p.Refund {
				p.Order = order
			}

			r.addShares(&step.Pay[i])
		}

		if step.Fund > 0 {
			r.fundFromTreasury(step.Fund)
		}

		node := r.withFault(step.Fault)
		if step.Fault == "refund elsewhere" {
			node = r.withRefundElsewhere(order)
		}

		machine := *r
		if step.Other {
			machine.client = "go"
			machine.own = filepath.Join(r.own, "other")
		}

		pay := machine.step
		if r.peers != nil {
			pay = machine.stepThroughPeers
		}

		got := pay(node, step.Pay)
		if step.Unordered {
			slices.Sort(got)
		}

		for i := range got {
			got[i] = conflict.ReplaceAllString(got[i], "conflict with $1, $2")
		}
		if !slices.Equal(got, step.Want) {
			r.t.Errorf("%s: step %d: got %q, want %q", r.name, k+1, got, step.Want)
		}
	}
	r.awaitQuiet(publicOf(r.key))
	if got := r.balance(r.payee) - before; got != r.Received*1e6 {
		r.t.Errorf("%s: the payee got %d base units, want %d TUSD", r.name, got, r.Received)
	}
	if r.Shared > 0 && r.balance(r.platform()) != (1+r.Shared)*1e6 { // Its entry was opened with 1.
		r.t.Errorf("%s: the platform has %d base units, want %d TUSD", r.name, r.balance(r.platform()), 1+r.Shared)
	}
}

func (r *trial) platform() intent.Key { return publicOf(keyOfName("platform of " + r.name)) }

// addShares puts the trial's wallets into a payment with a share, or into the refund of one.
func (r *trial) addShares(p *scenarioPayment) {
	if p.Share != "" {
		p.Shares, p.Share = map[string]string{r.platform().String(): p.Share}, ""
	}

	if p.Refund && r.AsShare {
		p.Wallet = new(publicOf(r.key))
	}
}

// fundFromTreasury pays whole TUSD to the trial's wallet.
func (r *trial) fundFromTreasury(amount int) {
	args := []string{"intent", "pay", strconv.Itoa(amount), "TUSD", publicOf(r.key).String(), "--wait=settled", "--yes"}
	if out, err := r.command(args...).CombinedOutput(); err != nil {
		r.t.Errorf("%s: funding the wallet: %v\n%s", r.name, err, out)
	}
}

// withRefundElsewhere returns the address of a proxy that holds the first request for a nonce until
// another outbox has refunded the order.
func (r *trial) withRefundElsewhere(order *intent.ID) string {
	var asked atomic.Bool
	first := func(q *http.Request) bool { return strings.HasSuffix(q.URL.Path, "/nonce") && !asked.Swap(true) }

	return r.proxyOf(first, func(w http.ResponseWriter, q *http.Request, forward http.Handler) {
		box, err := r.node.OpenOutbox(filepath.Join(r.own, "elsewhere"))
		if err == nil {
			err = errors.Join(box.Refund(q.Context(), r.file, r.key, *order, 0).Err, box.Close())
		}
		if err != nil {
			r.t.Errorf("%s: the other machine's refund: %v", r.name, err)
		}
		forward.ServeHTTP(w, q)
	})
}

// order lets the payee pay the scenario's order, and checks that the shop finds it with a clock that is ahead.
func (r *trial) order() *intent.ID {
	if r.Order == 0 {
		return nil
	}

	ctx, cancel := context.WithTimeout(r.t.Context(), patience)
	defer cancel()
	net, amount := r.file.Intents(), strconv.Itoa(r.Order)
	request, _ := client.NewRequest(net, publicOf(r.key), amount, "TUSD", "order") // these are valid
	request.Since = time.Now().Add(time.Minute)
	b := draft.Builder{From: r.payee, Signer: r.payee, Nonce: 1, Now: time.Now()}

	if r.AsShare { // The treasury is the payee, and gets half a unit.
		request.To, request.Amount = r.treasury, request.Amount+5e5
		request.SetShares(net, draft.Part{To: publicOf(r.key), Size: amount})
	}

	i, _ := request.Payment(net, b)
	signed, _ := intent.Sign(keyOfName("payee of "+r.name), net, *i)

	_, err := r.node.Submit(ctx, []*intent.Signed{signed})
	_, unconfirmed := r.node.AwaitConfirmedPayment(ctx, r.file, request)
	p, unpaid := r.node.AwaitPayment(ctx, r.file, request)
	if err := errors.Join(err, unconfirmed, unpaid); err != nil {
		r.t.Errorf("%s: paying the order: %v", r.name, err)
		return nil
	}
	return &p.ID
}

// step makes payments at once, and returns how each has ended.
func (r *trial) step(node string, payments []scenarioPayment) []string {
	pay := func(p scenarioPayment) string { return r.cli(node, r.payee, p) }
	switch r.client {
	case "js":
		return r.drive("node", "../clients/js/test/scenario-driver.js", node, payments)
	case "python":
		return r.drive("python3", "../clients/python/tests/scenario_driver.py", node, payments)

	case "go":
		c, err := clientOf(r.t.Context(), node)
		if err != nil {
			return []string{err.Error()}
		}
		defer c.Close()
		box, err := c.WithTimeout(patience).OpenOutbox(filepath.Join(r.own, "outbox"))
		if err != nil {
			return []string{err.Error()}
		}
		defer box.Close()
		pay = func(p scenarioPayment) string { return r.goClient(c, box, p) }
	}

	ends := make([]string, len(payments))
	var all sync.WaitGroup
	for k, p := range payments {
		all.Go(func() { ends[k] = pay(p) })
	}
	all.Wait()
	return ends
}

func (r *trial) drive(program, script, node string, payments []scenarioPayment) (ends []string) {
	list, _ := json.Marshal(payments) // they are texts and numbers
	cmd := exec.CommandContext(r.t.Context(), program, script, node, filepath.Join(r.dir, "net", "network.json"),
		filepath.Join(r.own, "key.json"), filepath.Join(r.own, "outbox"), r.payee.String(), string(list))
	var said strings.Builder
	cmd.Stderr = &said
	if out, err := cmd.Output(); err != nil || json.Unmarshal(out, &ends) != nil {
		return []string{fmt.Sprintf("%v: %s%s", err, out, &said)}
	}
	return ends
}

func (r *trial) goClient(c *client.Client, box *client.Outbox, p scenarioPayment) string {
	ctx, cancel := context.WithTimeout(r.t.Context(), patience)
	defer cancel()
	if p.Order != nil {
		sent := box.RefundPart(ctx, r.file, r.key, *p.Order, uint64(p.Amount)*1e6, p.reference())
		return goEnd(ctx, c, &sent.Result, sent.Err)
	}

	wallet, net := publicOf(r.key), r.file.Intents()
	result, err := box.Submit(ctx, p.reference(), wallet, wallet, func(nonce uint64) (*intent.Signed, error) {
		b := draft.Builder{From: wallet, Signer: wallet, Nonce: nonce, Now: time.Now(), Memo: p.Memo}
		b.Lifetime = time.Duration(p.Lifetime) * time.Second
		i, err := b.Pay(net, strconv.Itoa(p.Amount), "TUSD", r.payee.String())
		if err == nil && p.Shares != nil {
			i, err = draft.WithShares(net, i, draft.Part{To: r.platform(), Size: p.Shares[r.platform().String()]})
		}
		if err != nil {
			return nil, err
		}
		return intent.Sign(r.key, net, *i)
	})
	return goEnd(ctx, c, result, err)
}

// goEnd waits for a payment of the Go client, and returns how it has ended.
func goEnd(ctx context.Context, c *client.Client, result *client.Result, err error) string {
	switch {
	case errors.Is(err, client.ErrUncertain):
		return "uncertain"
	case errors.Is(err, client.ErrNoReference):
		return "no reference"
	case errors.Is(err, client.ErrRefund):
		return "not refundable"
	case is[*client.IncompleteError](err):
		return "incomplete"
	case err != nil:
		return err.Error()
	case result.Code != "":
		return "refused"
	}

	s, err := c.WithTimeout(patience).Await(ctx, *result.ID, client.Settled)
	if s != nil && s.State == client.Dropped {
		return "dropped"
	}
	if err != nil || s.State != client.Settled {
		return fmt.Sprint(s, err)
	}
	return "paid"
}

func (r *trial) cli(node string, to intent.Key, p scenarioPayment, more ...string) string {
	args := []string{
		"intent", "pay", strconv.Itoa(p.Amount), "TUSD", to.String(), "--memo=" + p.Memo, "--reference=" + p.reference(),
		"--key", filepath.Join(r.own, "key.json"), "--wait=settled", "--yes",
	}
	for wallet, size := range p.Shares {
		args = append(args, "--share", wallet+"="+size)
	}

	out, err := r.command(slices.Concat(args, nodeArgs(node), more)...).CombinedOutput()

	switch said := string(out); {
	case err == nil:
		return "paid"
	case strings.Contains(said, client.ErrUncertain.Error()):
		return "uncertain"
	case strings.Contains(said, "an equal command of"):
		return "unfinished"
	case strings.Contains(said, "refused: "):
		return "refused"
	default:
		return said
	}
}
