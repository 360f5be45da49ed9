package liars

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
)

// A false rate below the true one must neither stop a payment nor double it. Each call is a new process or client, so
// the call after a lost answer has only its outbox.
func TestAFalseRateOfTheFee(t *testing.T) {
	needs.Time(t)
	needs.Unix(t)

	wishes := map[string][]string{
		"go": {"reference", "buy", "refund"}, "js": {"reference", "buy", "charge"},
		"python": {"reference", "buy", "refund"}, "cli": {"reference", "payout"},
	}

	var plots []plot

	add := func(name, wish string, isAlone bool, results ...string) {
		told := lies{rate: "3", results: results, status: truth, nonce: truth, history: truth, submits: "at once"}
		plots = append(plots, plot{
			seed: uint64(len(plots)), client: name, wish: wish, isAlone: isAlone, liesOnlyOfRate: isAlone, lies: told,
		})
	}

	for name := range strings.SplitSeq(*clients, ",") {
		for _, wish := range wishes[name] {
			add(name, wish, true, truth)
		}

		add(name, "reference", true, "silence", truth)
		add(name, "reference", true, truth, "silence", truth)
		add(name, "reference", false, "pending")
	}

	newWorld(t, false).tell(t, plots)
}

// misreportRate falsifies the rate in an answer to /api/network.
func (l *liar) misreportRate(a answer) answer {
	if l.lies.rate != "" {
		a.body["fee_bps"] = json.Number(l.lies.rate)
	}

	return a
}

// passOn answers a submission with the results of an honest member.
func (l *liar) passOn(list []*intent.Signed) answer {
	results, err := l.members[0].Submit(context.Background(), list)
	if err != nil {
		return problem(http.StatusBadGateway, "internal")
	}

	return answer{status: http.StatusAccepted, body: object{"results": results}}
}

// checkFallback checks that the wallet has tried the false rate, and has signed the true one under the same nonce.
func (s *story) checkFallback() {
	signed := s.liar.signatures()
	hasFalseRate := func(i *intent.Signed) bool { return i.CheckFee(s.net) != nil }

	if !slices.ContainsFunc(signed, hasFalseRate) {
		s.t.Error("not tried: got no signature at the node's rate, want one")

		return
	}

	s.checkOneNonce(signed[0].Kind)
}
