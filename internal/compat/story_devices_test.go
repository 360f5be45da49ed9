//go:build compat

package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// These are the first and the last lifetime, in seconds, that a payment gets which is meant to expire.
const (
	shortestLifetime = 4
	longestLifetime  = 64
)

// laptopLifetime is not the default, so that two devices never sign the same bytes. It is in seconds.
const laptopLifetime = 1200

// These are what the laptop pays under the nonce of the desktop's rent.
const (
	sameDebt  = "the same debt"
	equalDebt = "an equal debt"
	otherDebt = "another debt"
)

var (
	advisesRenewal = regexp.MustCompile(`(?i)\brenew`)
	hasCondition   = regexp.MustCompile(`\bboth\b`)
)

// A payer is the commands, or a program with one of the clients.
type payer struct {
	// topic ends the topics of its steps.
	topic string
	pay   func(*story, call) outcome
	// strand leaves a payment signed and unpaid on a new device, which it returns.
	strand func(*story, call) string
}

func commandPayer() payer { return payer{topic: "by a command", pay: payByCommand, strand: letExpire} }

func programPayer(language, program string) payer {
	pay := func(s *story, c call) outcome { return s.runProgram(program, c)[0] }
	lose := func(s *story, rent call) string {
		rent.Device = fmt.Sprint("desktop-", rent.Amount)
		rent.IsLost = true
		pay(s, rent)

		return rent.Device
	}

	return payer{topic: "in " + language, pay: pay, strand: lose}
}

func payByCommand(s *story, c call) (r outcome) {
	config, err := os.ReadFile(filepath.Join(s.net.home, "you", "config.toml"))
	must(s.t, err)
	must(s.t, os.MkdirAll(filepath.Join(s.dir, c.Device), 0o700))
	must(s.t, os.WriteFile(filepath.Join(s.dir, c.Device, "config.toml"), config, 0o600))

	line := fmt.Sprintf("intent pay %d TUSD Acme --yes --key Firm.json --home %s", c.Amount, c.Device)
	if c.Lifetime != 0 {
		line += fmt.Sprintf(" --life %ds", c.Lifetime)
	}

	if !c.IsLost {
		line += " --wait settled"
	}

	if c.Renews {
		line += " --renew"
	}

	var answer struct{ ID string }

	before := s.log.Len()
	if s.try(&answer, line, "--memo", c.Memo, "--reference", c.Memo) != 0 {
		_, r.Error, _ = strings.Cut(s.log.String()[before:], "\n")
	}

	r.ID = answer.ID

	return r
}

// payFromTwoDevices returns a story in which rents stay unpaid at a desktop, and a laptop pays under their nonces.
func payFromTwoDevices(p payer) func(*story) {
	return func(s *story) {
		s.join("Firm", 1)
		s.join("Acme", 1)

		// Each rent exceeds all earlier deposits, whatever a version has paid from them.
		deposited := 1

		for _, debt := range shuffled(s, sameDebt, equalDebt, otherDebt) {
			s.log.Reset()

			rent := drawPayments(s, "renewal after "+debt+" "+p.topic, 1)
			rent.Count = 1
			rent.Amount += deposited
			rent.Device = p.strand(s, rent)

			deposited += 3 * rent.Amount

			s.deposit("Firm", 3*rent.Amount, "TUSD")
			s.record(repeatAfterLaptop(s, p, rent, debt))
		}
	}
}

// letExpire returns a device whose uncovered payment the node has taken and dropped. If a loaded machine lets the
// payment expire on its way to the node, it starts again with a new device and a longer lifetime.
func letExpire(s *story, rent call) string {
	rent.IsLost = true

	for rent.Lifetime = shortestLifetime; rent.Lifetime <= longestLifetime; rent.Lifetime *= 2 {
		rent.Device = fmt.Sprintf("desktop-%d-%d", rent.Amount, rent.Lifetime)

		if sent := payByCommand(s, rent); sent.Error == "" {
			s.net.await(s.t, "/api/intents/"+sent.ID, `"state":"dropped"`)

			return rent.Device
		}
	}

	s.t.Fatalf("got only errors, want a payment that the node takes:\n%s", &s.log)

	return ""
}

// repeatAfterLaptop lets a laptop pay a debt. The desktop then repeats its rent, and does what the error advises.
func repeatAfterLaptop(s *story, p payer, rent call, debt string) step {
	onLaptop := rent
	onLaptop.Device = fmt.Sprint("laptop-", rent.Amount)
	onLaptop.Lifetime = laptopLifetime

	if debt == otherDebt {
		onLaptop.Memo = "fee"
		onLaptop.Amount = 1
	}

	twin := p.pay(s, onLaptop)
	if twin.Error != "" {
		s.t.Fatalf("got an error, want the laptop's payment:\n%s", &s.log)
	}

	repeat := p.pay(s, rent)

	// The user can only tell whether both are owed if the error names the other payment.
	owesBoth := debt != sameDebt && strings.Contains(repeat.Error, twin.ID)
	if advisesRenewal.MatchString(repeat.Error) && (owesBoth || !hasCondition.MatchString(repeat.Error)) {
		rent.Renews = true
		repeat = p.pay(s, rent)
	}

	if debt == equalDebt {
		rent.Count++
	}

	return stepOf(rent, repeat, s.paidByMemo())
}
