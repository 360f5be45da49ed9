package liars

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/phantom-paradox/paradox/cli" //nolint:depguard // The test binary is also the program.
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/keys"
)

var clients = flag.String("clients", "go,cli", "some of go, cli, js and python")

const (
	// lanes is how many stories run at once in a world. They mostly wait.
	lanes = 8
	// storiesPerWorld keeps the bank within its funds and its window of nonces.
	storiesPerWorld = 150
	// maxNotes bounds the transcript of a story.
	maxNotes = 200
)

func TestMain(m *testing.M) {
	if os.Getenv(asParadox) != "" {
		cli.Main("0.0.0-test")
	}

	os.Exit(m.Run())
}

func TestSeeds(t *testing.T) {
	needs.Time(t)
	needs.Unix(t)

	byWindow := map[bool][]plot{}

	for seed := range testseed.Range(t, 1, 6) {
		for name := range strings.SplitSeq(*clients, ",") {
			if !slices.Contains([]string{"go", "cli", "js", "python"}, name) {
				t.Fatalf("-clients: got %q, want go, cli, js or python", name)
			}

			p := drawPlot(seed, name)
			byWindow[p.hasWindow] = append(byWindow[p.hasWindow], p)
		}
	}

	for hasWindow, all := range byWindow {
		for plots := range slices.Chunk(all, storiesPerWorld) {
			t.Run(fmt.Sprintf("window=%t", hasWindow), func(t *testing.T) {
				t.Parallel()
				newWorld(t, hasWindow).tell(t, plots)
			})
		}
	}
}

// The first cancel has used the nonce, so the honest nodes refuse the second one, and only the liar reports on it.
func TestARepeatedNewPriceAtALiarThatTakesEveryCancel(t *testing.T) {
	needs.Time(t)
	needs.Unix(t)

	var plots []plot

	for name := range strings.SplitSeq(*clients, ",") {
		for k, status := range []string{"stalled", "pending"} {
			told := lies{results: []string{"pending"}, status: status, nonce: truth, history: truth, submits: "at once"}
			plots = append(plots, plot{seed: uint64(k), client: name, wish: "reprice", missesAnswer: true, lies: told})
		}
	}

	newWorld(t, false).tell(t, plots)
}

func (w *world) tell(t *testing.T, plots []plot) {
	wallets := w.newWallets(t, plots)

	var running errgroup.Group

	running.SetLimit(lanes)

	for k, p := range plots {
		running.Go(func() error {
			t.Run(fmt.Sprintf("%s-%d-%s", p.client, p.seed, p.wish), func(t *testing.T) {
				newStory(t, w, p, wallets[k]).run()
			})

			return nil
		})
	}

	running.Wait()
}

// A story is a plot that runs.
type story struct {
	*world
	*wallet
	plot

	t            *testing.T
	began        time.Time
	liar         *liar
	fronts       []string
	fileOfWallet *network.File  // fileOfWallet names no peers but the fronts.
	oldAsk       *intent.Signed // oldAsk is the one that a story reprices.

	noting sync.Mutex
	notes  []string
}

func newStory(t *testing.T, w *world, p plot, payer *wallet) *story {
	s := &story{world: w, wallet: payer, plot: p, t: t, began: time.Now(), fileOfWallet: new(*w.file)}
	s.liar = &liar{
		world: w, lies: p.lies, decoys: payer.decoys, note: s.note, bestBidder: publicOf(p.bidders()[0]),
		random: rand.New(rand.NewPCG(p.seed, 0)), frozen: map[string][]byte{},
		letsFirstPaymentPass: p.client != "cli" && p.wish != "refund" && (p.isAlone || p.takesOneNode()),
	}

	s.fronts = s.openFronts()
	if p.overPeers {
		s.fileOfWallet.Bootstrap = s.fronts
	}

	t.Cleanup(func() {
		s.noting.Lock()
		defer s.noting.Unlock()

		t.Logf("replay: %s\n%+v\n%s", p.replay(), p, strings.Join(s.notes, "\n"))
	})

	return s
}

func (s *story) note(format string, args ...any) {
	s.noting.Lock()
	defer s.noting.Unlock()

	if len(s.notes) < maxNotes {
		s.notes = append(s.notes, fmt.Sprintf("%5.1f s  ", time.Since(s.began).Seconds())+fmt.Sprintf(format, args...))
	}
}

func (s *story) run() {
	last := s.act(s.firstCall())
	if s.wish == "lot" {
		s.checkSale(last)

		return
	}

	if s.liesOnlyOfRate {
		s.checkFallback()
	} else if kind, isUnnamed := unnamedKinds()[s.wish]; isUnnamed {
		s.checkOneNonce(kind)

		return
	}

	isTold := last.End == paid || last.End == offered || strings.Contains(last.Text, "sold")

	switch unaided := s.moved(); {
	case unaided == 0 && last.End == paid:
		s.t.Error("called paid: got no money moved, want it moved once")
	case !s.mustSucceed():
	case unaided == 0:
		s.t.Error("stopped: got no money moved, want it moved once, since three members are honest")
	case !isTold:
		s.t.Errorf("not told: got %q from the last call, want success, since three members are honest", last.End)
	}

	// The cancels stay back, since they could only save the wallet.
	isCancel := func(i *intent.Signed) bool { return i.Kind == intent.Cancel }
	s.liar.submit(slices.DeleteFunc(s.liar.signatures(), isCancel)...)

	if got := s.moved(); got > 1 {
		s.t.Errorf("paid twice: got the money moved %d times, want at most once", got)
	}
}

// mustSucceed reports whether the third promise applies. docs/simulation.md gives the reasons for the exceptions.
func (s *story) mustSucceed() bool {
	if (s.isAlone && !s.liesOnlyOfRate) || s.liar.claimedTwin.Load() {
		return false
	}

	hasFalseNonce := func(i *intent.Signed) bool {
		isNewPrice := i.Kind == intent.Ask && i != s.oldAsk

		return i.Nonce > nonceWindow || (isNewPrice && i.Nonce <= s.oldAsk.Nonce)
	}
	isStranded := slices.ContainsFunc(s.liar.signatures(), hasFalseNonce)

	return !s.takesOneNode() || !isStranded
}

// firstCall prepares the user's home, and the ask that a new price needs.
func (s *story) firstCall() call {
	c := call{Wish: s.wish, Home: s.t.TempDir(), To: publicOf(s.bank).String(), Amount: amount}

	check(s.t, errors.Join(
		os.WriteFile(filepath.Join(c.Home, "network.json"), s.fileOfWallet.JSON(), 0o600),
		keys.WriteSolana(filepath.Join(c.Home, "wallet.json"), s.key),
		os.Mkdir(filepath.Join(c.Home, "peers.json"), 0o700), // A command then learns no way around the fronts.
	))

	if s.isCrowded {
		c.Crowd = s.crowd
	}

	if s.hasShare {
		c.Shares = map[string]string{s.file.FeeOwner.String(): "10%"}
	}

	switch s.wish {
	case "pay", "open-session", "issue":
	case "buy":
		c.ID = s.offerGem()
	case "lot":
		c.Lot, c.Bids = s.openLot(c.Home)
	case "refund":
		c.ID = s.idOf(s.order).String()
	case "reprice":
		s.oldAsk = s.sign(s.t, s.address, s.key, 2, func(b *draft.Builder) (*intent.Intent, error) {
			return b.Ask(s.net, "TUSD", amount, "1", "GEM", "")
		})

		s.bring(s.t, client.Pending, s.oldAsk)
		s.liar.hear([]*intent.Signed{s.oldAsk})
		c.ID = s.idOf(s.oldAsk).String()
	default:
		c.Reference = "wages"
	}

	return c
}

func (s *story) buyAsks() {
	for _, signed := range s.liar.signatures() {
		if signed.Kind == intent.Ask {
			s.awaitQuiet(s.t, s.address)
			s.buy(s.t, signed)
		}
	}
}

// moved lets the bank buy the wallet's open asks, waits for the network, and returns how often the amount has left.
func (s *story) moved() uint64 {
	s.buyAsks()
	s.awaitQuiet(s.t, s.address)

	left := uint64(fundsUnits)
	for _, m := range s.members {
		left = min(left, m.balance(s.t, s.address))
	}

	return (fundsUnits - left) / amountUnits // Fees and dust add up to less than the amount.
}
