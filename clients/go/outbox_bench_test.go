//go:build unix

package client

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/clients/go/internal/outboxstate"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// The flags are those of .ci/bench-references.mjs, which also names the payees.
var (
	runningHome = flag.String("running", "", "the home of a running testnet, with funded keys")
	runningNode = flag.String("node", "", "the URL of its member")
	command     = flag.String("paradox", "", "the binary")
)

// A veteran is a wallet that has paid many references, all to the first payee.
type veteran struct {
	*testing.B

	references int
	net        *intent.Network
	keyFile    string
	key        ed25519.PrivateKey
	wallet     intent.Key
	outbox     string
}

func newVeteran(b *testing.B, name string, references int) *veteran {
	b.Helper()

	if *runningHome == "" {
		b.Skip("make bench ROWS=references-" + name + " runs it")
	}

	v := &veteran{B: b, references: references, keyFile: fmt.Sprintf("%s/%s-%d.json", *runningHome, name, references)}
	text, err := os.ReadFile(v.keyFile)
	v.must(err, json.Unmarshal(text, &v.key))

	text, err = os.ReadFile(filepath.Join(*runningHome, "network.json"))
	file, invalid := network.ParseAny(text)
	v.must(err, invalid)

	v.net = file.Intents()
	v.wallet = intent.Key(v.key[ed25519.SeedSize:])
	v.outbox = filepath.Join(*runningHome, "you", "outbox", v.net.Hash.String(), v.wallet.String())

	return v
}

func (v *veteran) must(errs ...error) {
	v.Helper()

	if err := errors.Join(errs...); err != nil {
		v.Fatal(err)
	}
}

func (v *veteran) sign(nonce uint64) (*intent.Signed, error) {
	builder := draft.Builder{From: v.wallet, Signer: v.wallet, Nonce: nonce, Now: time.Now()}
	i, err := builder.Pay(v.net, "0.01", "TUSD", flag.Arg(0))
	v.must(err)

	return intent.Sign(v.key, v.net, *i)
}

// fill writes yesterday's records into some folders of the outbox in turn. Each has a memo and a nonce of its own, and
// nothing reads its signature. A tenth of them is refused, and a restart has seen the others settled.
func (v *veteran) fill(folders ...string) {
	s, err := v.sign(1)
	v.must(err, os.MkdirAll(filepath.Join(v.outbox, settledDir), 0o700))

	yesterday := time.Now().AddDate(0, 0, -1)
	s.Created = yesterday.Unix()
	s.Expires = s.Created + 1

	for ; s.Nonce <= uint64(v.references); s.Nonce++ {
		s.Memo = fmt.Sprint("OLD-", s.Nonce)
		name := nameOf(s.Memo)
		folder := folders[s.Nonce%uint64(len(folders))]
		end := mark{Stage: outboxstate.Taken, Sig: s.Sig[:], End: Settled}

		if s.Nonce%10 == 0 {
			folder = "."
			end = mark{Stage: outboxstate.Refused, Sig: s.Sig[:]}

			v.must(os.WriteFile(filepath.Join(v.outbox, name+refusedSuffix), nil, 0o600))
		}

		path := filepath.Join(v.outbox, folder, name+keptSuffix)
		text, err := json.Marshal(end)

		v.must(err, writeUnflushed(filepath.Join(v.outbox, markFile(name)), text))
		v.must(os.WriteFile(path, s.Encode(), 0o600), os.Chtimes(path, yesterday, yesterday))
	}
}

// comparePayments reports the processor time of two payers, who take turns. The first turn is reported apart.
func comparePayments(b *testing.B, name string, who int, pay func(side, turn int)) {
	b.Helper()

	used := func() float64 {
		var u syscall.Rusage
		if err := syscall.Getrusage(who, &u); err != nil {
			b.Fatal(err)
		}

		return float64(u.Utime.Nano()+u.Stime.Nano()) / 1e6
	}
	metrics := map[string]float64{}

	for turn := range flag.NArg() {
		for side, size := range []string{"few", "many"} {
			before := used()

			if pay(side, turn); turn == 0 {
				metrics[name+"-first-"+size+"-ms"] = used() - before
			} else {
				metrics[name+"-"+size+"-ms"] += (used() - before) / float64(flag.NArg()-1)
			}
		}
	}

	for unit, value := range metrics {
		b.ReportMetric(value, unit)
	}
}

// BenchmarkReferencesOfAClient pays with Submit, which leaves settled references among the others. Each restart
// calls Resume.
func BenchmarkReferencesOfAClient(b *testing.B) {
	payers := []*veteran{newVeteran(b, "go", 100), newVeteran(b, "go", 100_000)}
	boxes := make([]*Outbox, len(payers))

	restart := func(side int) {
		v := payers[side]
		if old := boxes[side]; old != nil {
			v.must(old.Close())
			old.node.Close()
		}

		c, err := New(*runningNode)
		v.must(err)

		boxes[side], err = c.OpenOutbox(v.outbox)
		v.must(err)
	}

	for side, v := range payers {
		v.fill(".")
		restart(side)
		b.Cleanup(func() { boxes[side].node.Close() })
	}

	invoice := 0
	pay := func(side, _ int) {
		invoice++
		v := payers[side]
		sent, err := boxes[side].Submit(b.Context(), fmt.Sprint("NEW-", invoice), v.wallet, v.wallet, v.sign)
		v.must(err)

		if got, err := boxes[side].node.Await(b.Context(), *sent.ID, Settled); err != nil || got.State != Settled {
			b.Fatalf("got %+v, %v, want it settled", got, err)
		}
	}

	comparePayments(b, "same", syscall.RUSAGE_SELF, pay)
	comparePayments(b, "restart", syscall.RUSAGE_SELF, func(side, turn int) {
		restart(side)

		if open, err := boxes[side].Resume(b.Context()); len(open) > 0 || err != nil {
			b.Fatalf("got %d open references, %v, want none", len(open), err)
		}

		pay(side, turn)
	})
}

// BenchmarkReferencesOfTheCommand pays the payee of all stored references, and then a new payee in each turn.
// Half of the references are in the directory of the settled ones.
func BenchmarkReferencesOfTheCommand(b *testing.B) {
	payers := []*veteran{newVeteran(b, "pay", 100), newVeteran(b, "pay", 100_000)}
	for _, v := range payers {
		v.fill(".", settledDir)
	}

	invoice := 0
	pay := func(v *veteran, payee string) {
		invoice++
		name := fmt.Sprint("NEW-", invoice)

		out, err := exec.CommandContext(b.Context(), *command, "pay", "0.01", "TUSD", payee, "--reference", name,
			"--memo", name, "--wait", "settled", "--yes", "--key", v.keyFile, "--home", *runningHome+"/you").CombinedOutput()
		if err != nil {
			b.Fatalf("%v: %s", err, out)
		}
	}

	comparePayments(b, "same", syscall.RUSAGE_CHILDREN, func(side, _ int) { pay(payers[side], flag.Arg(0)) })
	comparePayments(b, "new", syscall.RUSAGE_CHILDREN, func(side, turn int) { pay(payers[side], flag.Arg(turn)) })
}
