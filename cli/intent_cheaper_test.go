package cli

import (
	"encoding/json"
	"testing"
)

func TestAnAskStopsAtACheaperOne(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	friend := "--to=" + payeeOf("friend").String()
	stranger := "--to=" + payeeOf("stranger").String()

	ask := func(price string, flags ...string) []string {
		return append([]string{"intent", "ask", "axe", price, "TUSD", "-y"}, flags...)
	}
	idOf := func(args ...string) string {
		var made struct{ ID string }

		n.good(json.Unmarshal([]byte(n.must(append(args, "--json")...)), &made))

		return made.ID
	}
	offline := func(args ...string) string {
		signed, _ := n.outputs(append(args, "--offline")...)

		return signed
	}
	stops := func(at string, args ...string) {
		n.says(t, 2, []string{"cheaper ask " + at, "paradox intent reprice " + at}, args...)
	}

	n.must("intent", "issue", "axe", "--wait=settled", "-y")

	// An offer to one buyer concerns only that buyer.
	gift := idOf(ask("1", friend)...)
	stops(gift, ask("2", friend)...)
	n.must(ask("30", stranger)...)
	dear := idOf(ask("20", "--reference=dear")...)

	cheap := idOf(ask("9")...)
	stops(cheap, ask("15")...)
	stops(cheap, ask("15", stranger)...)
	stops(cheap, ask("15", "--nonce=50")...)
	stops(cheap, "intent", "send", "-y", n.write("dearer.json", "%s", offline(ask("15", "--nonce=50")...)))
	n.says(t, 0, []string{"is not a second ask"}, ask("20", "--reference=dear")...)

	// A change of price stops before it cancels.
	stops(cheap, "intent", "reprice", dear, "25", "-y")
	n.says(t, 0, []string{"is pending"}, "intent", "show", dear)
	n.must("intent", "reprice", cheap, "12", "-y")

	// A file can be sent again, and can cancel the cheaper ask itself.
	first := n.write("first.json", "%s", offline(ask("8", "--nonce=51")...))
	n.must("intent", "send", "-y", first)
	n.must(ask("7", "--nonce=52")...)
	n.must("intent", "send", "-y", first)

	cancel := offline("intent", "cancel", "--nonce=52", "-y")
	n.must("intent", "send", "-y", n.write("both.json", "%s%s", cancel, offline(ask("7.5", "--nonce=53")...)))
}

func TestAReferenceStopsAtASimilarMemo(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	pay := func(amount, order string, flags ...string) []string {
		args := []string{"pay", amount, "TUSD", n.file.FeeOwner.String(), "--reference", order, "--memo", order}

		return append(append(args, "-y", "--wait=settled"), flags...)
	}

	n.must(pay("5", "aB3x")...)
	n.says(t, 2, []string{"resembles", "--pay-again"}, pay("6", "Ab3X")...)
	n.says(t, 0, []string{"is settled"}, pay("6", "Ab3X", "--pay-again")...)
}
