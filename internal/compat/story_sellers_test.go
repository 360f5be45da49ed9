//go:build compat

package compat

import (
	"fmt"
	"hash/crc32"
)

// A key has 1,024 nonces. These are the fewest and the most that a story uses before it goes on. The releases up to
// 0.6.0 have no upkeep, so the rest must suffice for any story.
const (
	fewestRewards = 897
	mostRewards   = 960
)

// nearEndOfNonces has the firm pay rewards until few of its nonces are free, if an ask holds the oldest.
// Their number follows from the firm's address, so the story's other draws stay the same.
func (s *story) nearEndOfNonces() {
	address := s.toAddresses.Replace("Firm")
	count := fewestRewards + int(crc32.ChecksumIEEE([]byte(address))%(mostRewards-fewestRewards))

	rows := []string{"address,amount,reference"}
	for k := range count {
		rows = append(rows, fmt.Sprintf("Fans,0.00%d,R-%d", 1000+k, k))
	}

	log := s.log.String()

	s.write("rewards.csv", rows...)
	s.log.Reset()
	fmt.Fprintf(&s.log, "%srewards.csv has %d rows\n", log, count)
	s.do("payout rewards.csv --mint TUSD --yes --key Firm.json")
}

// age gives the firm an unsold ask, and brings it near the end of its nonces.
func (s *story) age() {
	s.join("Firm", 2)
	s.do("intent issue sign --wait settled --yes --key Firm.json")
	s.do("intent ask Firm/sign 1 TUSD --yes --key Firm.json")
	s.nearEndOfNonces()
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
