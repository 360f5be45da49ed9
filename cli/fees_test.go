package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

const feeRaised = `"code":"fee_raised","detail":"no"`

// Each command begins with the founders' file, at 0.1%, and is repeated with the amended one, at 0.3%. The notice runs,
// so a node that calls the old rate ended can still use what it has refused.
func TestCommandsAcrossARaisedFee(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	f := raisedFee{payingNetwork: n, amended: filepath.Join(n.dir, "amended.json")}
	n.good(os.WriteFile(f.amended, n.file.JSON(), 0o600))

	n.must("network", "amend", "--home", filepath.Join(filepath.Dir(n.home), "nodes", "member1"),
		"--fee-bps=30", "--notice=7d")
	n.await("the adoption", func() bool {
		net, err := n.node.Network(t.Context())
		return err == nil && len(net.Amendments) == 1
	})
	n.must("network", "update", "--network", f.amended, "--yes")

	for name, test := range map[string]func(*testing.T){
		"pay without a reference finds its unfinished twin": f.testUnnamedPayment,
		"a reference is signed again under its nonce":       f.testReference,
		"a payout continues":                                f.testPayout,
		"a round continues on the deposits of its plan":     f.testRound,
		"a bid at the old rate is accepted":                 f.testBid,
		"balance names the end of the old rate":             f.testBalance,
	} {
		t.Run(name, func(t *testing.T) {
			n.t = t
			test(t)
		})
	}
}

// The home keeps the founders' file, at 0.1%, while the network cuts its fee to 0.05%.
func TestCommandsAfterACutFee(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	n.must("network", "amend", "--home", filepath.Join(filepath.Dir(n.home), "nodes", "member1"), "--fee-bps=5")
	n.await("the adoption", func() bool {
		net, err := n.node.Network(t.Context())
		return err == nil && len(net.Amendments) == 1
	})

	payer, key := n.payer("thrifty")
	to := n.file.FeeOwner.String()
	pay := []string{"pay", "1", "TUSD", to, key, "-y"}

	n.must(append(pay, "--wait=settled")...)
	n.must("payout", n.sheet("pay.csv", to+",2,first", to+",4,second"), key, "-y")
	n.wantBalance(payer.treasury, 20e6-7_003_500)

	n.says(t, 0, []string{"lowered its fee to 0.05%", "paradox network update"}, "balance", key)
	n.says(t, 0, []string{`"fee":"1000"`}, append(pay, "--offline", "--nonce=9")...)

	liar := n.keeper(feeRaised)
	n.says(t, 1, []string{"0.0005 TUSD", "refused the lower fee", "0.001 TUSD"},
		"pay", "1", "TUSD", to, key, "-y", "--memo=rent", "--reference=rent", "--node", liar.address)
	liar.wantOneNonce(t)
}

// raisedFee is a network that has raised its fee. Its home has the founders' file.
type raisedFee struct {
	*payingNetwork

	// amended is the path of the file with the raise.
	amended string
}

// updated adds the amended file to a command.
func (f raisedFee) updated(args ...string) []string {
	return append(args[:len(args):len(args)], "--network", f.amended)
}

func (f raisedFee) testUnnamedPayment(t *testing.T) {
	payer, key := f.payer("unnamed")
	pay := []string{"pay", "1", "TUSD", f.file.FeeOwner.String(), key, "-y"}

	_, said := f.outputs(append(pay, "--node", f.withFault("answer 502"))...)
	reference := regexp.MustCompile(`auto-\w+`).FindString(said)

	f.says(t, 2, []string{"an equal command", reference}, f.updated(pay...)...)
	f.says(t, 0, []string{"continues an earlier call"},
		f.updated(append(pay, "--reference", reference, "--wait=settled")...)...)
	f.wantBalance(payer.treasury, 20e6-1_001_000)
}

func (f raisedFee) testReference(t *testing.T) {
	for name, c := range map[string]struct {
		isReleased bool
		wantCost   uint64
	}{"renewed": {wantCost: 1_003_000}, "kept": {isReleased: true, wantCost: 1_001_000}} {
		payer, key := f.payer(name)
		liar := f.keeper(feeRaised)
		pay := []string{"pay", "1", "TUSD", f.file.FeeOwner.String(), key, "--reference=rent", "--wait=settled", "-y"}
		atLiar := append(pay[:len(pay):len(pay)], "--node", liar.address)

		f.says(t, 1, []string{"fee_raised", "paradox network update"}, atLiar...)
		f.says(t, 1, []string{"fee_raised"}, f.updated(atLiar...)...)
		liar.wantOneNonce(t)

		if c.isReleased {
			f.release(liar)
		}

		f.says(t, 0, []string{"is settled"}, f.updated(pay...)...)
		f.says(t, 0, []string{"is settled"}, pay...)
		f.wantBalance(payer.treasury, 20e6-c.wantCost)
	}
}

func (f raisedFee) testPayout(t *testing.T) {
	payer, key := f.payer("payroll")
	to := f.file.FeeOwner.String()
	f.must("payout", f.sheet("pay.csv", to+",1,first"), key, "-y")

	liar := f.keeper(feeRaised)
	payout := []string{"payout", f.sheet("pay.csv", to+",1,first", to+",2,second", to+",4,third"), key, "-y"}
	atLiar := append(payout[:len(payout):len(payout)], "--node", liar.address)

	f.says(t, 1, []string{"fee_raised", "paradox network update"}, atLiar...)
	f.says(t, 1, []string{"fee_raised"}, f.updated(atLiar...)...)
	f.release(liar)

	f.says(t, 0, []string{"3 paid"}, f.updated(payout...)...)
	f.wantBalance(payer.treasury, 20e6-1_001_000-2_002_000-4_012_000)
}

func (f raisedFee) testRound(t *testing.T) {
	a := f.company("a")
	b := f.company("b")
	f.fund("entries", map[intent.Key]uint64{a.address: 1, b.address: 1})
	f.write("debts.csv", "debtor,creditor,amount,reference\n%s,%s,10,A-1\n%[2]s,%[1]s,6,B-1\n", a.address, b.address)
	f.planAndFund("round")

	// The first debtor has just what the old rate needs.
	waiting := f.sign(a, "round", "--deadline=20m")
	waiting.until("paid: ")
	f.await("the first debt is pending", func() bool {
		w, err := f.node.Wallet(t.Context(), a.address)
		return err == nil && len(w.Pending) == 1
	})

	_ = waiting.cmd.Process.Kill() // It waits for the other party.
	<-waiting.done

	sheet := filepath.Join(f.dir, "round", a.address.String()+".csv")
	f.says(t, 0, []string{"0.01 TUSD"},
		f.updated("payout", sheet, "--key", a.key, "--dry-run", "--wait-for-funds", "--deadline=20m")...)

	for _, p := range f.round(f.updated("status")...).Parties {
		if p.Deposit != 0 {
			t.Errorf("got %+v, want no further deposit", p)
		}
	}

	for _, p := range f.endAll([]company{b, a}, "round", f.updated("--deadline=20m")...) {
		if p.err != nil {
			t.Errorf("got %v, want every row paid\n%s", p.err, p.said)
		}
	}

	f.wantPaidOnce([]company{a, b}, f.round(f.updated("status")...).Debts)
}

func (f raisedFee) testBid(t *testing.T) {
	bidder, key := f.payer("bidder")
	f.must("intent", "issue", "sword", "--wait=settled", "-y")

	words := strings.Fields(f.must("bid", "place", f.treasury.String()+"/sword", "10", "TUSD", key, "-y"))

	f.says(t, 0, []string{"for 10 TUSD"}, f.updated("bid", "accept", words[len(words)-1], "-y")...)
	f.await("the sale has settled", func() bool { return f.balance(bidder.treasury) == 20e6-10_010_000 })
}

func (f raisedFee) testBalance(t *testing.T) {
	f.says(t, 0, []string{"fee to 0.3%", "rate of 0.1% ends", "paradox network update"}, "balance")

	if said := f.must(f.updated("balance")...); !strings.Contains(said, "0.1% ends") || strings.Contains(said, "update") {
		t.Errorf("with the amended file: got\n%s\nwant the end of the old rate, and no advice", said)
	}
}
