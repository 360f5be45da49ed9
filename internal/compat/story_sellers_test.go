//go:build compat

package compat

import "fmt"

// A key has 1,024 nonces. These are the fewest and the most that a story uses before it goes on.
const (
	fewestRewards = 897
	mostRewards   = 1000
)

// nearEndOfNonces has the firm pay rewards to Acme until few of its nonces are free, if an ask holds the oldest.
func (s *story) nearEndOfNonces() {
	rows := []string{"address,amount,reference"}
	for k := range fewestRewards + s.random.IntN(mostRewards-fewestRewards) {
		rows = append(rows, fmt.Sprintf("Acme,0.00%d,R-%d", 1000+k, k))
	}

	log := s.log.String()

	s.write("rewards.csv", rows...)
	s.log.Reset()
	fmt.Fprintf(&s.log, "%srewards.csv has %d rows\n", log, len(rows)-1)
	s.do("payout rewards.csv --mint TUSD --yes --key Firm.json")
}

// keepOffers is a seller who links to one ask by its id, and renews another if it is dropped.
func keepOffers(s *story) {
	s.join("Firm", 10)
	s.join("Acme", 100)
	s.deposit("Firm", 5*lotSize, "GEM")
	s.deposit("Acme", 1, "GEM")

	ask := fmt.Sprintf("intent ask GEM %d TUSD --quantity %d --yes --key Firm.json", 1+s.random.IntN(9), lotSize)
	linked := s.do(ask)
	renewed := s.do(ask)

	s.nearEndOfNonces()

	stock := s.balance("Firm", "GEM")
	sold := func() amounts { return amounts{"GEM": stock - s.balance("Firm", "GEM")} }
	buy := func(id string) int { return s.try(nil, "intent buy --wait settled --yes --key Acme.json", id) }

	exit := buy(linked)
	s.record(step{topic: "buy by a kept id", exit: exit, got: sold(), truth: amounts{"GEM": lotSize}})

	var shown struct{ State string }

	if s.try(&shown, "intent show", renewed); shown.State == "dropped" {
		s.do(ask)
	}

	var page struct{ Asks []listedAsk }

	s.get(&page, "/api/asks?from=Firm")

	for _, listed := range page.Asks {
		buy(listed.ID)
	}

	s.record(step{topic: "renewal of a dropped ask", got: sold(), truth: amounts{"GEM": 2 * lotSize}})
}
