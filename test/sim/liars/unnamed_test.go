package liars

import (
	"maps"
	"slices"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
)

// unnamedKinds has the wishes for which a program gives no reference, with the kinds of their intents.
func unnamedKinds() map[string]intent.Kind {
	return map[string]intent.Kind{"open-session": intent.Session, "buy": intent.Buy, "issue": intent.Issue}
}

// A sole node keeps each signature, denies it, and offers a fresh nonce. Under that, the repeat could count too.
func TestALibraryKeepsTheNonceOfAnOpeningABuyAndAnIssue(t *testing.T) {
	needs.Time(t)
	needs.Unix(t)

	var plots []plot

	for name := range strings.SplitSeq(*clients, ",") {
		for _, wish := range slices.Sorted(maps.Keys(unnamedKinds())) {
			for _, told := range []lies{
				{results: []string{"pool_full"}, status: "unknown"},
				{results: []string{"dropped"}, status: "dropped"},
				{results: []string{"pending"}, status: "dropped"},
			} {
				told.nonce = "fresh"
				told.history = "hidden"

				if name != "cli" {
					seed := uint64(len(plots))
					plots = append(plots, plot{seed: seed, client: name, wish: wish, isAlone: true, lies: told})
				}
			}
		}
	}

	if len(plots) > 0 {
		newWorld(t, false).tell(t, plots)
	}
}

// checkOneNonce checks that all signatures of a kind have one nonce, so that the network takes at most one.
func (s *story) checkOneNonce(kind intent.Kind) {
	var nonces []uint64

	for _, signed := range s.liar.signatures() {
		if signed.Kind == kind && !slices.Contains(nonces, signed.Nonce) {
			nonces = append(nonces, signed.Nonce)
		}
	}

	if len(nonces) != 1 {
		s.t.Errorf("signed twice: got the nonces %v, want one", nonces)
	}
}

// offerGem lets the bank offer a GEM to the wallet, and returns the id of that ask.
func (s *story) offerGem() string {
	ask := s.sign(s.t, publicOf(s.bank), s.bank, s.bankNonce.Add(1), func(b *draft.Builder) (*intent.Intent, error) {
		return b.Ask(s.net, "GEM", "1", amount, "TUSD", s.address.String())
	})

	s.bring(s.t, client.Pending, ask)

	return s.idOf(ask).String()
}

// draftUnnamed returns the draft of a wish without a reference. The bank's key gets the session.
func (s *story) draftUnnamed(b *draft.Builder, c call) (*intent.Intent, error) {
	switch c.Wish {
	case "buy":
		ask, _ := intent.ParseID(c.ID) // The story has made it.
		return b.Buy(s.net, ask, *s.order.Mint, amountUnits)
	case "issue":
		return b.Issue(s.net, "cup", "")
	default:
		return b.Session(s.net, c.To, c.Amount, "TUSD", []string{"pay"})
	}
}
