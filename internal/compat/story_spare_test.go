//go:build compat

package compat

import "strings"

// These are the limits of a server's calls, in seconds. A client gives a node 10 s for an answer, so a payment cannot
// wait for a frozen one. A refund may wait once until that node counts as down, which takes about 35 s.
const (
	paymentLimit = 8
	refundLimit  = 55
)

// drawSpareCalls draws a server's day. Its spare node freezes after the first payments, and stays frozen.
func drawSpareCalls(s *story, order string) []call {
	pay := func(topic string, least int) call {
		c := drawPayments(s, topic, least)
		c.Action = "pay"
		c.Limit = paymentLimit + s.random.IntN(2)
		c.IsFrozen = true

		return c
	}

	first := pay("payment beside a healthy spare", 1)
	first.IsFrozen = false
	first.Restarts = true

	unnamed := pay("equal payments beside a frozen spare", 2)
	unnamed.IsNamed = false

	overtaking := pay("payment beside a frozen node's client", 1)
	overtaking.Action = "overtake"

	restarted := pay("payment after a restart beside a frozen spare", 1)
	restarted.Restarts = true

	read := call{topic: "read beside a frozen spare", Action: "read", ID: order, Limit: paymentLimit, IsFrozen: true}
	read.Method = pick(s, "status", "waitFor")

	refund := call{topic: "refund beside a frozen spare", Action: "refund", ID: order, Limit: refundLimit, IsFrozen: true}
	refund.Count = 1
	refund.Amount = 1
	refund.Memo = "refund " + strings.TrimPrefix(order, "bafkrei")

	calls := append([]call{first, pay("payment beside a frozen spare", 1)}, shuffled(s, unnamed, overtaking, read)...)

	return append(calls, refund, restarted)
}

// serveBesideSpare is a server in JavaScript that lists a spare node after its own, and gives each call a time limit.
func serveBesideSpare(s *story) {
	s.join("Firm", 100)
	s.join("Acme", 2)

	order := s.do("intent pay 1 TUSD Firm --wait settled --yes --key Acme.json")
	calls := drawSpareCalls(s, order)
	results := s.runProgram("spare.mjs", calls...)
	paid := s.paidByMemo()

	for k, c := range calls {
		s.record(stepOf(c, results[k], paid))
	}
}
