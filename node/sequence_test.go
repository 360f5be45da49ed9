package node

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/outcome"
)

// Users draw steps and take them through real clients at two members. Nothing may settle that the model has not agreed
// to, and every wait must end. A new kind of step needs a line in sequenceSteps, its meaning in consent, and an order
// in both devices.

var sequenceModes = []string{"plain", "window", "prompt"}

const (
	sequenceUsers  = 3
	sequenceLength = 50
)

func TestOnlyWhatUsersAgreeToSettles(t *testing.T) {
	t.Parallel()

	for m, mode := range sequenceModes {
		for language, newDevice := range map[string]deviceMaker{"go": newGoDevice, "js": newJSDevice} {
			t.Run(mode+"-"+language, func(t *testing.T) {
				newSequence(t, mode, newDevice).run(rand.NewPCG(testseed.One(t, 1), uint64(m)))
			})
		}
	}
}

// A sequence is one run.
type sequence struct {
	// orders counts the references that call has made.
	orders int

	*cluster
	*rand.Rand
	model   consent
	devices [sequenceUsers][]device
	shop    intent.Key
	item    string
	// royalty is the item's rate. If there is one, payments and offers also have shares.
	royalty uint64
	// readers has a client of each node for the test's own queries.
	readers []*client.Client

	// apis has the current addresses of the nodes.
	apis [2]atomic.Pointer[url.URL]
	// losing is set if the next submission loses its answer.
	losing atomic.Bool
	// submitted has every *intent.Signed that a client has sent.
	submitted sync.Map
	// lies has, by path, the JSON that clients get in place of a node's answer.
	lies sync.Map
	// hidesAsks makes the nodes list no ask of a wallet for an item, until the next submission.
	hidesAsks atomic.Bool
	// meddle runs before a submitted intent reaches its node.
	meddle atomic.Pointer[func(*intent.Signed)]
	// interruption is set until a request of the current call has been held back.
	interruption atomic.Pointer[interruption]
	// claimed has the nonces that lots and bids have named.
	claimed map[keyNonce]bool
	// prunes is set if the node deletes its history when hours pass. hasSettled outlasts that.
	prunes     bool
	hasSettled map[intent.ID]bool
}

func newSequence(t *testing.T, mode string, newDevice deviceMaker) *sequence {
	t.Helper()

	return sequenceOn(t, newClusterWith(t, 2, paramsOf(mode, 2)), newDevice)
}

func paramsOf(mode string, members int) func(*network.File) {
	mode, hasTokens := strings.CutSuffix(mode, withTokens)

	return func(f *network.File) {
		if hasTokens {
			addTokens(f)
		}

		if mode != "plain" {
			f.Params.SetWindow(2*time.Second, members)
		}

		if mode == "prompt" {
			f.Params.PromptSessions = 1
		}
	}
}

func sequenceOn(t *testing.T, c *cluster, newDevice deviceMaker) *sequence {
	t.Helper()

	return sequenceWithRoyalty(t, c, newDevice, 0)
}

func sequenceWithRoyalty(t *testing.T, c *cluster, newDevice deviceMaker, royalty uint64) *sequence {
	t.Helper()

	s := &sequence{cluster: c, Rand: rand.New(rand.NewPCG(0, 0)), model: consent{former: 1, moves: map[intent.ID]bool{}}}
	s.model.lost = map[intent.ID]bool{}
	s.hasSettled = map[intent.ID]bool{}
	s.claimed = map[keyNonce]bool{}
	s.royalty = royalty

	for node := range s.nodes {
		s.startNode(node)

		reader, err := client.New(s.line(node))
		s.check(err)
		t.Cleanup(reader.Close)

		s.readers = append(s.readers, reader)
	}

	shop := s.wallet(sequenceUsers, 0)
	s.shop = shop.Public
	s.item = shop.Public.String() + "/axe"

	for user, nodes := range [sequenceUsers][]int{{0, 1}, {1, 0}, {1}} {
		wallet := s.wallet(user, 1_000_000)

		for _, node := range nodes {
			s.devices[user] = append(s.devices[user], s.withSeveralPrices(newDevice(t, deviceConfig{
				File: s.file, Node: s.line(node % len(s.nodes)), Shop: s.shop, Item: s.item, memory: s.memory,
				Wallet: wallet.Key, Key: seedKey("session", user),
			})))
		}
	}

	now := time.Now().Unix()

	s.seen()
	s.settled(s.take(0, s.signAs(shop.Key, intent.Intent{
		Kind: intent.Issue, From: shop.Public, To: &consensustest.NewWallet(0).Public, Item: s.item,
		Royalty: royalty, Nonce: 1, Created: now, Expires: now + 1200,
	})))

	return s
}

func (s *sequence) lastNode() *running { return s.nodes[len(s.nodes)-1] }

func (s *sequence) startNode(node int) {
	s.start(node)
	s.apis[node].Store(&url.URL{Scheme: "http", Host: s.nodes[node].api.Addr().String()})
}

// line returns the address of a proxy to a node. It notes what is submitted, and can lose an answer.
func (s *sequence) line(node int) string {
	transport := &http.Transport{DialContext: s.memory.Dialer(0)}
	s.t.Cleanup(transport.CloseIdleConnections)

	forward := &httputil.ReverseProxy{
		Transport:    transport,
		Rewrite:      func(r *httputil.ProxyRequest) { r.SetURL(s.apis[node].Load()) },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}

	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)      // The node refuses a part of one.
		list, _ := intent.DecodeList(body) // Only a submission has a list.
		r.Body = io.NopCloser(bytes.NewReader(body))

		if lie, ok := s.lies.Load(r.URL.Path); ok && lie == nil { // The node is asked about an unknown intent.
			r.URL.Path = "/api/intents/" + intent.ID{1}.String()
		} else if ok {
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, lie)

			return
		}

		if s.hideAsks(w, r, list) {
			return
		}

		s.holdIfDue(list)

		for _, signed := range list {
			s.submitted.Store(signed, true)
			s.t.Logf("    sent: %s", describe(signed))

			if meddle := s.meddle.Load(); meddle != nil {
				(*meddle)(signed)
			}
		}

		if len(list) > 0 && s.losing.Swap(false) {
			forward.ServeHTTP(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler)
		}

		forward.ServeHTTP(w, r)
	})

	listener, err := s.memory.Listen(s.t.Context(), "127.0.0.1:0")
	s.check(err)

	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: handler}}
	server.Start()
	s.t.Cleanup(server.Close)

	return server.URL
}

func (s *sequence) run(seed rand.Source) {
	s.Rand = rand.New(seed)

	steps := sequenceSteps()
	length := sequenceLength

	if s.isVirtual() {
		steps = append(steps, virtualSteps()...)
		length = virtualLength

		for user := range sequenceUsers {
			s.model.hasLastingSessions[user] = s.IntN(2) == 0
		}
	}

	var deck []sequenceStep
	for _, step := range steps {
		deck = append(deck, slices.Repeat([]sequenceStep{step}, step.weight)...)
	}

	if !s.isVirtual() || s.IntN(4) == 0 {
		s.crowd()
	}

	for n := range length {
		step := deck[s.IntN(len(deck))]
		s.t.Logf("step %d: %s", n, step.name)
		step.do(s)
		s.checkMarket()

		if s.isVirtual() {
			s.checkSessions()
		}
	}

	s.checkEnds()
}

// checkEnds checks that just those payments and buys have settled that the model has agreed to.
func (s *sequence) checkEnds() {
	s.settle()

	for key := range s.submitted.Range {
		signed, _ := key.(*intent.Signed)
		id, err := signed.ID(s.net)
		s.check(err)

		end, _, err := s.nodes[0].records.Outcome(id)
		s.check(err)

		s.hasSettled[id] = s.hasSettled[id] || end.State == outcome.Settled
		s.check(s.model.ended(id, signed, s.hasSettled[id]))
	}
}

func (s *sequence) check(err error) {
	s.t.Helper()

	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *sequence) must(r reply) reply {
	s.t.Helper()

	if !r.ok() {
		s.t.Fatalf("got %v, want success", r)
	}

	return r
}

// call gives an order to one of a user's devices, and repeats it if its answer is lost. The session key has one device.
func (s *sequence) call(user int, o order) reply {
	number := s.IntN(len(s.devices[user]))
	if o.Do == "pay" || o.ByKey {
		number = 0
	}

	if o.Reference == "" && slices.Contains([]string{"pay", "spend", "ask"}, o.Do) {
		s.orders++
		o.Reference = fmt.Sprint("order ", s.orders)
		o.Share = s.shareOf(o)
	}

	d := s.devices[user][number]
	loses := s.losing.Load()

	r := d(o)
	if loses && r.Error != "" {
		r = d(o)
		r.isRepeat = true
		s.model.lost[r.ID] = true
	}

	// An equal wish first reports the end of an earlier one whose answer was lost. Only the next one is new.
	if o.Do == "open" && (r.Code == intent.NonceUsed || (loses && r.State == client.Dropped)) {
		r = d(o)
	}

	r.device = d
	r.deviceNumber = number
	s.note(fmt.Sprintf("user %d, %s %d", user, o.Do, o.Amount), r)
	s.followDisplaced(r)

	if r.ok() && (o.Do == "ask" || o.Do == "reprice") {
		s.spread(r.ID)
	}

	return r
}

// await waits at the device that has sent an intent, and then until both nodes show its effect.
func (s *sequence) await(sent reply, state string) reply {
	if !sent.ok() {
		return sent
	}

	if state == "confirmed" && s.file.Params.Slice == 0 {
		state = "settled"
	}

	r := sent.device(order{Do: state, ID: sent.ID})
	r.device = sent.device

	s.note("the wait until it is "+state, r)
	s.align()

	return r
}

// note logs a reply, and fails the test for one that is neither a success nor a reason.
func (s *sequence) note(what string, r reply) {
	if r.Error != "" {
		s.t.Fatalf("%s: got %s, want a result or a reason", what, r.Error)
	}

	s.t.Logf("  %s: %v", what, r)
}

// describe returns what decides the order of an intent, for the log of a failed seed.
func describe(i *intent.Signed) string {
	return fmt.Sprintf("user %d, %s with nonce %d, created %s", userOf(i.From), i.Kind, i.Nonce,
		time.Unix(i.Created, 0).UTC().Format(time.TimeOnly))
}

// align waits until both nodes have the same heights and slices.
func (s *sequence) align() {
	s.wait("the nodes agree", func() bool {
		a := s.nodes[0].status.Status()
		b := s.lastNode().status.Status()
		same := a.Union == b.Union || (a.Union != nil && b.Union != nil && a.Union.Next() == b.Union.Next())

		return a.Synced && b.Synced && a.Opening != nil && b.Opening != nil && a.Height == b.Height && same
	})
}

// settle waits until all that is confirmed has settled.
func (s *sequence) settle() {
	s.wait("no height is under way", func() bool {
		all := append(s.nodes[0].pool.All(), s.lastNode().pool.All()...)
		return !slices.ContainsFunc(all, func(e mempool.Entry) bool { return e.ReservedBy != 0 })
	})
	s.align()
}

// checkMarket checks that a node lists just the offers that can be bought.
func (s *sequence) checkMarket() {
	if s.file.Params.Slice == 0 {
		s.settle()
	}

	s.align()

	page, err := s.readers[s.IntN(len(s.nodes))].Asks(s.context(), nil, "")
	s.check(err)

	var got, want []string
	for _, a := range page.Asks {
		got = append(got, a.ID.String())
	}

	for _, o := range s.model.market() {
		want = append(want, o.id.String())
	}

	slices.Sort(got)
	slices.Sort(want)

	if !slices.Equal(got, want) {
		s.t.Fatalf("the market: got %v, want %v", got, want)
	}
}
