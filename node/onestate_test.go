package node

import (
	"sync"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/wire"
)

// answersAbout returns how many payments a node's answers show as settled and as unsettled. The payer has had
// funds, and pays 100 each time.
func (c *cluster) answersAbout(payer *testWallet, funds uint64, id intent.ID) map[string][2]int {
	c.t.Helper()

	ctx := c.t.Context()
	b := c.nodes[0].backend
	page := wire.Page{Limit: 50}

	wallet, err := b.Wallet(ctx, payer.Public, page)
	if err != nil {
		c.t.Fatal(err)
	}

	history, err := b.History(ctx, payer.Public, wire.HistoryFilter{Kind: string(intent.Pay)}, page)
	if err != nil {
		c.t.Fatal(err)
	}

	status, err := b.Intent(ctx, id)
	if err != nil {
		c.t.Fatal(err)
	}

	ofIntent := [2]int{0, 1}
	if status.State == wire.Settled {
		ofIntent = [2]int{1, 0}
	}

	return map[string][2]int{
		"wallet":  {int(funds-wallet.Entries[0].Balance) / 100, len(wallet.Pending)},
		"history": {len(history.History), len(history.Unsettled)},
		"intent":  ofIntent,
	}
}

func TestAnswersDuringAMergeAreOfOneHeight(t *testing.T) {
	const funds = 1000

	c := newCluster(t, 1)
	written := make(chan struct{})
	resume := make(chan struct{})
	c.engine = func(cfg *consensus.Config) {
		cfg.PinRemotely = func(uint64, ledger.CID) { // it comes between the write of a height and its status
			close(written)
			<-resume
		}
	}

	goOn := sync.OnceFunc(func() { close(resume) })
	defer goOn()

	payer := c.wallet(0, funds)
	payee := c.wallet(1, 0)
	c.start(0)
	c.seen()

	ids := c.take(0, c.pay(payer, payee, 100))
	want := func(when string, counts [2]int) {
		for answer, got := range c.answersAbout(payer, funds, ids[0]) {
			if got != counts {
				t.Errorf("%s, the %s: got %v payments settled and unsettled, want %v", when, answer, got, counts)
			}
		}
	}

	<-written
	want("during the merge", [2]int{0, 1})

	goOn()
	c.wait("the payment has left the pool", func() bool { return !c.nodes[0].pool.Known(ids[0]) })
	want("after it", [2]int{1, 0})
}
