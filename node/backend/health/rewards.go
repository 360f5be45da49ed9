package health

import (
	"errors"
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/earnings"
	"github.com/phantom-paradox/paradox/wire"
)

// rewardsChecks warns while the network cannot pay this member's share of the fees in some mint.
func (hm *Monitor) rewardsChecks() []wire.Check {
	if hm.Opener == nil {
		return nil
	}

	return missingEntryChecks(hm.feePayer(), hm.Opener.Missing())
}

// missingEntryChecks returns a warning that names each mint with its reason, and the remedy for the first.
func missingEntryChecks(payer intent.Key, missing []earnings.Missing) []wire.Check {
	if len(missing) == 0 {
		return nil
	}

	words := make([]string, len(missing))

	for k, m := range missing {
		reason, _ := explainMissing(payer, m)
		words[k] = fmt.Sprintf("%s (%s)", m.Mint.Symbol, reason)
	}

	_, remedy := explainMissing(payer, missing[0])
	detail := "this member gets no share of the fees in " + strings.Join(words, ", ")

	return []wire.Check{check("rewards", wire.Degraded, detail, remedy)}
}

// explainMissing returns why an entry is missing, and the remedy. It quotes no error that could name an endpoint.
func explainMissing(payer intent.Key, m earnings.Missing) (reason, remedy string) {
	command := fmt.Sprintf("paradox wallet open %s %s", payer, m.Mint.Symbol)

	switch {
	case errors.Is(m.Reason, earnings.ErrClosed):
		return m.Reason.Error(), "The node does not reopen an entry. To earn in that mint again, run " + command
	case errors.Is(m.Reason, earnings.ErrLowSOL):
		return m.Reason.Error(), fmt.Sprintf(
			"Send SOL to %s, the fee payer. The node opens the entry as soon as %s would remain.",
			payer, chain.FormatSOL(earnings.Reserve))
	case errors.Is(m.Reason, earnings.ErrOpening):
		return m.Reason.Error(), "Wait until Solana has finalised the opening."
	default:
		return "the node could not open an entry yet",
			"The node tries again. If this lasts, look at the checks chain and events and at the log, or run " + command
	}
}
