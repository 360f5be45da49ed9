package ledger

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func benchKey(kind string, n int) (ed25519.PrivateKey, intent.Key) {
	seed := keyOf(kind, n)
	private := ed25519.NewKeyFromSeed(seed[:])

	return private, intent.Key(private[ed25519.SeedSize:])
}

// signedPayments returns a world and full bundles of payments, of which each wallet makes so many. They are signed by
// its own key, or under an ordinary or a standing session with all payees.
func signedPayments(b *testing.B, signer string, each int) (w *world, bundles [][]byte) {
	const count = 2 * intent.MaxListLen

	f := testFile()
	f.Version = network.StandingVersion
	f.Params.MaxWallets = 2 * count
	w = newWorld(b, f)

	payees := make([]intent.Key, intent.MaxPayees)
	for k := range payees {
		payees[k] = keyOf("payee", k)
		w.fund(payees[k], 0, 0)
	}

	sessions := []BatchIntent{w.cancel(payees[0], 1)}

	var payments []*intent.Signed

	for n := range count / each {
		private, wallet := benchKey("wallet", n)
		w.fund(wallet, 0, 1<<40)

		var key *intent.Key

		if signer != "wallet" {
			key = new(intent.Key)
			private, *key = benchKey("session", n)
		}

		switch signer {
		case "session":
			sessions = append(sessions, w.session(wallet, *key, 1<<40, "pay"))
		case "standing":
			sessions = append(sessions, w.budget(wallet, *key, 1<<40, intent.Month, 0, payees...))
		}

		for k := range each {
			payment := w.intent(intent.Intent{
				Kind: intent.Pay, From: wallet, Signer: key, To: &payees[(n+k)%len(payees)], Mint: &f.Mints[0].Mint, Amount: 1000,
			})

			signed, err := intent.Sign(private, w.net, payment.Signed.Intent)
			w.must(err)

			payments = append(payments, signed)
		}
	}

	w.run(sessions...)

	for list := range slices.Chunk(payments, intent.MaxListLen) {
		bundles = append(bundles, intent.EncodeList(list))
	}

	return w, bundles
}

// processAsMember decodes, verifies, admits and executes the intents of bundles, and returns their number.
func (w *world) processAsMember(o *Opening, bundles [][]byte) int {
	var all BundleRef
	for k := range intent.MaxListLen {
		all.Add(k)
	}

	decoder := BundleDecoder{
		Network: w.net, Verify: intent.NewVerifier(w.net, intent.MaxListLen).Verify,
		Known: func([]byte) (BatchIntent, bool) { return BatchIntent{}, false },
	}
	in := w.input()

	for _, block := range bundles {
		list, err := decoder.Decode(all, block)
		w.must(err)

		for _, x := range list {
			w.must(errors.Join(o.AdmitCheap(&x.Signed.Intent), o.Admit(&x.Signed.Intent, in.Time, nil)))
			in.Intents = append(in.Intents, x.BatchIntent)
		}
	}

	_, err := o.Execute(in)
	w.must(err)

	return len(in.Intents)
}

// BenchmarkPaymentBySigner measures a member's work for a payment, without the disk and the network. The signers take
// turns, and the fastest turn of each counts, so that a busy machine does not distort their ratios.
func BenchmarkPaymentBySigner(b *testing.B) {
	signers := []string{"wallet", "session", "standing"}

	for _, each := range []int{1, 16} {
		b.Run(fmt.Sprint(each, " per wallet"), func(b *testing.B) {
			var turns []func() int

			for _, signer := range signers {
				w, bundles := signedPayments(b, signer, each)
				o := w.opening()

				turns = append(turns, func() int { return w.processAsMember(o, bundles) })
			}

			fastest := slices.Repeat([]float64{math.Inf(1)}, len(signers))

			for b.Loop() {
				for k, turn := range turns {
					began := time.Now()
					count := turn()
					fastest[k] = min(fastest[k], float64(time.Since(began))/float64(count))
				}
			}

			for k, signer := range signers {
				b.ReportMetric(fastest[k], "ns/"+signer)
			}
		})
	}
}
