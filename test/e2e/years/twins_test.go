//go:build upgrade && linux

package years

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/node/keys"
)

// A story is what anna and the shop have done.
type story struct {
	*net

	paid, payouts []string
}

func TestTwinsAnswerAlike(t *testing.T) {
	testseed.Each(t, 0, 3, func(t *testing.T, seed uint64) {
		s := &story{net: found(t, *release)}
		s.makeTwins(rand.New(rand.NewPCG(seed, 1)), seed%2 == 0)

		for _, binary := range []string{*current, *release} {
			want := s.ask(binary, "whole")

			for i, got := range s.ask(binary, "thinned") {
				if t.Logf("%.400q", got); got != want[i] {
					t.Errorf("%s:\ngot  %s\nwant %s", binary, got, want[i])
				}
			}
		}
	})
}

// makeTwins leaves two copies of a net with pruned heights: "whole" and "thinned". A gap stops all refunds unless it is
// old.
func (s *story) makeTwins(random *rand.Rand, isGapOld bool) {
	s.replace("elsewhere", "net/you")
	s.up(*release, "")

	for range 4 {
		s.paid = append(s.paid, s.pay())

		for _, kind := range random.Perm(5)[:4] {
			s.act(kind, random)
		}
	}

	s.pay()
	s.down()
	s.must(os.Rename(s.path("elsewhere"), s.path("net/elsewhere")))
	s.inHome(func(h *home) {
		last := h.height() - 6 - random.Uint64N(4)
		if h.prune(last); isGapOld {
			h.dateBack(last)
		}
	})
	s.replace("whole", "net")
	s.inHome(func(h *home) {
		h.thin()

		for height := uint64(1); h.header(height).Height == height; height++ {
			if height == h.height() {
				s.tb.Fatal("got all certificates, want some thinned")
			}
		}
	})
	s.replace("thinned", "net")
}

func (s *story) act(kind int, random *rand.Rand) {
	switch kind {
	case 0:
		s.run(*current, "wallet deposit 3 TUSD --yes --key anna.json")
	case 1:
		number := len(s.payouts)
		name := fmt.Sprintf("net/list%d.csv", number)
		s.write(name, fmt.Sprintf("address,amount,reference\n%s,%d,invoice-%d\n", s.shop, 2+number, 100+number))

		s.payouts = append(s.payouts, "payout "+name+" --mint TUSD --key anna.json --yes")
		s.run(*current, s.payouts[number])
	case 2:
		s.must(s.refund("net/you", s.paid[random.IntN(len(s.paid))]).Err)
	default:
		s.paid = append(s.paid, s.pay())
	}
}

// refund lets the shop pay a payment back, and waits until that has settled.
func (s *story) refund(home, payment string) client.Sent {
	node, err := client.New(s.api)
	s.must(err)

	defer node.Close()

	outbox, err := node.OpenOutbox(s.path(home, "refunds"))
	s.must(err)

	key, err := keys.LoadSolana(s.path("shop.json"), nil)
	s.must(err)

	id, err := intent.ParseID(payment)
	s.must(err)

	sent := outbox.Refund(s.tb.Context(), s.file, key, id, 0)
	s.must(outbox.Close())

	if sent.Err == nil && !sent.Resumed {
		s.awaitAnswer(s.member, fmt.Sprint(s.api, "/api/intents/", sent.ID), `"state":"settled"`)
	}

	return sent
}

// ask runs a twin under a binary. It reads, and repeats all payouts and refunds in their own home and in another.
func (s *story) ask(binary, twin string) (answers []string) {
	s.replace("net", twin)
	s.up(binary, "")

	defer s.down()

	if binary == *current {
		s.awaitAnswer(s.member, s.api+"/api/network", `"roll":`) // It appears a moment after the start.
	}

	try := func(line string) {
		out, err := s.command(*current, line).CombinedOutput()
		answers = append(answers, fmt.Sprintf("%s: %v: %s", line, err, out))
	}

	for _, line := range []string{"history", "history --kind deposit", "statement"} {
		try(line + " --json --key anna.json")
	}

	s.run(binary, "snapshot export net/state --home "+memberHome)
	answers = append(answers, s.get(s.api+"/api/network"), fmt.Sprintf("%x", s.read("net/state")))

	for i, id := range s.paid {
		answers = append(answers, s.get(s.api+"/api/intents/"+id))

		try(s.payLine(i + 2))
	}

	for _, home := range []string{"net/elsewhere", "net/you"} {
		for _, line := range s.payouts {
			try(line + " --home " + home + " --result " + home + "/result.csv")
			s.must(os.RemoveAll(s.path(home, "result.csv")))
		}

		for _, id := range s.paid {
			sent := s.refund(home, id)
			answers = append(answers, fmt.Sprint("refund of ", id, " in ", home, ": ", sent.Resumed, sent.Err))
		}
	}

	_, balances, _ := strings.Cut(s.run(*current, "wallet balance --key anna.json"), "\n") // The first line has the time.

	return append(answers, balances)
}

func TestNodesJoinFromAThinnedHome(t *testing.T) {
	n := found(t, *current, "--network-version 2") // The release runs no other.
	n.age(10_000, longAgo)
	n.inHome((*home).thin)
	n.up(*current, "")
	n.pay()

	for name, binary := range map[string]string{"released": *release, "current": *current} {
		n.run(binary, "init --network net/network.json --home "+name)

		api := n.newHome(name)
		joiner := n.start(binary, "run --home "+name)
		n.awaitAnswer(joiner, api+"/api/status", `"synced":true`)
		n.awaitAnswer(joiner, api+"/api/intents/"+n.pay(), `"state":"settled"`)
		n.awaitAnswer(joiner, api+"/api/wallets/"+n.shop+"/history?kind=deposit", `"event":"deposit"`)
		joiner.stop(os.Interrupt)
	}
}
