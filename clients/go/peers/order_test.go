package peers

import (
	"net/http"
	"slices"
	"sync/atomic"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// A committee is four members that take every payment. Only the first to get one answers with trouble, if that is set.
type committee struct {
	addresses []string
	first     atomic.Int32
}

func startCommittee(t *testing.T, trouble http.HandlerFunc) *committee {
	c := new(committee)

	for seed := int32(1); seed <= 4; seed++ {
		c.addresses = append(c.addresses, startNode(t, byte(seed), func(w http.ResponseWriter, r *http.Request) {
			if r.Method != http.MethodPost {
				answering(200, `{"next":"1"}`)(w, r)

				return
			}

			if c.first.CompareAndSwap(0, seed); c.first.Load() == seed && trouble != nil {
				trouble(w, r)
			} else {
				answering(202, `{"results":[{"state":"pending"}]}`)(w, r)
			}
		}).address)
	}

	return c
}

// pay makes a payment from a new device that is connected to all members.
func (c *committee) pay(t *testing.T) {
	t.Helper()

	p := connectTo(t, c.addresses...)
	for _, n := range p.nodes {
		check(t, p.probe(testContext(t), n))
	}

	box, err := p.Client().OpenOutbox(t.TempDir())
	check(t, err)

	defer box.Close()

	sign := func(nonce uint64) (*intent.Signed, error) { return payment(t, max(nonce, 1)), nil }

	got, err := box.Submit(testContext(t), "order 7", public(7), public(7), sign)
	if err != nil || got.State != client.Pending {
		t.Errorf("got %+v, %v, want the payment pending", got, err)
	}
}

func TestWalletsSpreadOverTheMembers(t *testing.T) {
	const wallets = 100 // By chance, so many miss a member once in 10^12 runs.

	addresses := slices.Insert(startCommittee(t, nil).addresses, 0, startNode(t, stranger, answering(200, `{}`)).address)
	readAt := map[intent.Key]bool{}
	submitAt := map[intent.Key]bool{}

	for k := byte(0); k < wallets && (len(readAt) < 4 || len(submitAt) < 4); k++ {
		p := connectTo(t, addresses...)
		readAt[p.Key(p.Client().Address())] = true
		submitAt[p.Key(p.MemberOf(testContext(t), public(k)))] = true

		delete(readAt, public(stranger)) // It can win on a machine on which a dial takes seconds.
	}

	if len(readAt) != 4 || len(submitAt) != 4 || submitAt[public(stranger)] {
		t.Errorf("got reads at %v and submissions at %v, want both at the four members", readAt, submitAt)
	}
}

func TestTheDevicesOfAWalletMeetAtOneMember(t *testing.T) {
	c := startCommittee(t, nil)

	var got []int32

	for range 6 {
		c.pay(t)
		got = append(got, c.first.Swap(0))
	}

	if slices.Min(got) != slices.Max(got) {
		t.Errorf("got the first submissions at the members %v, want all at one", got)
	}
}

func TestOneMembersTroubleStopsNoPayment(t *testing.T) {
	for name, trouble := range map[string]http.HandlerFunc{
		"not ready":   answering(503, `{"code":"not_ready"}`),
		"full pool":   answering(429, `{"results":[{"code":"pool_full"}]}`),
		"inner error": answering(500, `{"code":"internal"}`),
		"rate limit": func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Retry-After", "60")
			answering(429, `{"code":"rate_limited"}`)(w, r)
		},
	} {
		t.Run(name, func(t *testing.T) { startCommittee(t, trouble).pay(t) })
	}
}
