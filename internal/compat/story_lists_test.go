//go:build compat

package compat

import (
	"fmt"
	"maps"
	"slices"
)

// lotSize is how many GEM each ask offers.
const lotSize = 10

// A market has the asks of the firm, which may offer more than it holds.
type market struct {
	*story

	// ids has the id of each ask by its label, and open has the labels of those that can still sell.
	ids  map[string]string
	open amounts
	lots int
}

// trade draws offers, sales, cancels and deposits, and reads all lists after each.
func trade(s *story) {
	m := &market{story: s, ids: map[string]string{}, open: amounts{}}

	s.join("Firm", 10)
	s.join("Acme", 900)
	s.deposit("Acme", 1, "GEM")

	for range 8 {
		switch {
		case m.lots == 0:
			s.deposit("Firm", lotSize, "GEM")

			m.lots++
		case len(m.open) == 0 || s.oneIn(2):
			m.offer()
		case s.oneIn(3):
			m.end("cancel", "Firm")
		default:
			m.end("buy", "Acme")

			m.lots--
		}

		m.readAsks()
	}

	for _, query := range []string{"", "?direction=in", "?kind=deposit", "?direction=in&limit=2"} {
		s.record(step{topic: "history", list: s.history(query)})
	}
}

func (m *market) offer() {
	price := 10*m.random.IntN(5) + len(m.ids) + 1 // No two prices are equal.
	label := fmt.Sprint("ask for ", price)

	m.ids[label] = m.do(fmt.Sprintf("intent ask GEM %d TUSD --quantity %d --yes --key Firm.json", price, lotSize))
	m.open[label] = 1
}

func (m *market) end(verb, party string) {
	label := pick(m.story, slices.Sorted(maps.Keys(m.open))...)

	m.do(fmt.Sprintf("intent %s %s --wait settled --yes --key %s.json", verb, m.ids[label], party))
	delete(m.open, label)
}

// A listedAsk is a member of a list of asks.
type listedAsk struct{ ID string }

// labels returns the labels of this story's asks in a list. Other stories use the same network.
func (m *market) labels(asks []listedAsk) (labels []string) {
	for _, ask := range asks {
		for label, id := range m.ids {
			if id == ask.ID {
				labels = append(labels, label)
			}
		}
	}

	return labels
}

func (m *market) labelsAt(route string) []string {
	var page struct{ Asks []listedAsk }

	m.get(&page, route)

	return m.labels(page.Asks)
}

// readAsks reads the lists from which a seller cancels, which must be complete, and the list for buyers.
// Ids differ between networks, so the order is compared only in the list by price.
func (m *market) readAsks() {
	var listed []listedAsk

	truth := maps.Clone(m.open)
	exit := m.try(&listed, "asks")

	m.record(step{topic: "asks of the command", exit: exit, got: tally(m.labels(listed)), truth: truth})
	m.record(step{topic: "asks of one seller", got: tally(m.labelsAt("/api/asks?from=Firm")), truth: truth})

	var network struct {
		Mints []struct{ Symbol, Mint string }
	}

	m.decode(&network, m.networkFile())

	mints := map[string]string{}
	for _, mint := range network.Mints {
		mints[mint.Symbol] = mint.Mint
	}

	route := fmt.Sprintf("/api/asks?limit=200&order=price&item=%s&mint=%s", mints["GEM"], mints["TUSD"])
	m.record(step{topic: "asks for buyers", list: m.labelsAt(route)})
}

func tally(members []string) amounts {
	counts := amounts{}
	for _, member := range members {
		counts[member]++
	}

	return counts
}

// history returns the rows of the firm's history, the newest first.
func (s *story) history(query string) (rows []string) {
	var page struct {
		History []struct{ Kind, Event, Amount string }
	}

	s.get(&page, "/api/wallets/Firm/history"+query)

	for _, row := range page.History {
		if row.Kind != "ask" { // Its id decides whether it precedes its buy.
			rows = append(rows, row.Kind+row.Event+" "+row.Amount)
		}
	}

	return rows
}

// pollHistory keeps a shop's books, which read its history down to the newest row that they have. The order of the
// rows depends on when windows end, so only the members are compared.
func pollHistory(s *story) {
	s.join("Firm", 100)
	s.join("Acme", 100)

	books := s.history("")
	truth := tally(books)
	pollUntil := func(row string) {
		s.net.until(s.t, row+" in the history", func() bool {
			rows := s.history("")
			books = slices.Concat(rows[:slices.Index(rows, books[0])], books)

			return slices.Contains(rows, row)
		})
	}

	for amount := 1; amount <= 6; amount++ {
		kind := pick(s, "pay", "deposit")
		row := fmt.Sprint(kind, " ", amount*baseUnits)
		truth[row] = 1

		if kind == "deposit" {
			s.do(fmt.Sprintf("wallet deposit %d TUSD --yes --key Firm.json", amount))
			pollUntil(row)
		} else {
			parties := pick(s, "Firm --key Acme.json", "Acme --key Firm.json")
			s.do(fmt.Sprintf("intent pay %d TUSD %s --wait confirmed --yes", amount, parties))
		}
	}

	for row := range truth {
		pollUntil(row)
	}

	s.record(step{topic: "polled history", got: tally(books), truth: truth})
}
