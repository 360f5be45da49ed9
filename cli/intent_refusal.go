package cli

import (
	"fmt"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/advice"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/config"
)

// refusalError returns an error with the reason of a refusal and its ways on.
func (k *intentSubmitter) refusalError(r client.Result, i *intent.Intent) error {
	return usererr.Advise(fmt.Errorf("%w: %s", errRefused, k.refusalText(r)), k.hintsFor(r, i)...)
}

// refusalText returns the node's reason in one line, so that no node can pass its words off as a hint.
func (k *intentSubmitter) refusalText(r client.Result) string {
	text := string(r.Code)
	if r.Field != "" {
		text += " (" + r.Field + ")"
	}

	if r.Detail != "" {
		text += ": " + r.Detail
	}

	return sanitize.Line(k.inSymbols(text))
}

// hintsFor returns the ways on after a refusal.
func (k *intentSubmitter) hintsFor(r client.Result, i *intent.Intent) []usererr.Hint {
	if r.Foreign {
		return inProse("pay in addition only if you made an equal payment elsewhere, " +
			"and give each home a session key of its own")
	}

	if r.Code == intent.NonceUsed || r.Code == intent.Equivocation {
		if hints := k.adviceIfUnpaid(); hints != nil {
			return hints
		}
	}

	switch {
	case i.Kind == intent.Session && (r.Code == intent.UnknownSession || r.Code == intent.SessionVolume):
		return nil // No honest node says that of an opening, and the usual remedy is a further one.
	case concernsSharesOfAsk(r, i):
		return inProse("the ask's shares cannot be paid as they were signed, so its seller must sign a new ask")
	case r.Code == intent.AskMismatch && r.Field == sharesField:
		return inProse("sign the ask again with the royalty that is due, which paradox intent ask adds unless it is offline")
	case r.Closing, r.Code == intent.NoEntry:
		return k.hintsForEntry(r, i)
	case r.Code == intent.Expired:
		return inProse(fmt.Sprintf("if it was sent before it may still settle, so sign it only with --nonce %d", i.Nonce))
	case r.Code == intent.NonceUsed && i.Kind == intent.Cancel:
		return inProse("what was signed with it is confirmed, is accepted or has ended, and nothing is left to withdraw")
	case r.Code == intent.FeeRaised && config.IsURL(k.config.Network):
		return inProse("repeat the command with a newer network file, and with the same reference or --nonce")
	case r.Code == intent.FeeRaised:
		return []usererr.Hint{
			usererr.Command("update the network file", "network", "update"),
			usererr.Repeat("then repeat the command, also with its --nonce if it has one"),
		}
	case r.Code == intent.OverBudget, r.Code == intent.RateLimited, r.Code == intent.PoolFull:
		return []usererr.Hint{usererr.Repeat(remedyFor(r.Code))}
	}

	return inProse(remedyFor(r.Code))
}

// hintsForEntry returns the ways on if an entry is missing or is being closed.
func (k *intentSubmitter) hintsForEntry(r client.Result, i *intent.Intent) []usererr.Hint {
	mint := intent.Mint{Symbol: "MINT"}
	if i.Mint != nil {
		mint, _ = k.net.MintOf(*i.Mint) // The intent's text has named it.
	}

	later := usererr.Repeat("then repeat the command some seconds later, when the network has counted that")

	switch {
	case r.Closing && r.Field == "from":
		return []usererr.Hint{ownersStep(k.isOwner(i), "keep the entry", "wallet", "cancel", mint.Symbol), later}
	case r.Closing:
		return []usererr.Hint{usererr.Repeat("repeat the command once the payee has done one of the two")}
	case k.entries[lackingEntry(r, i)]:
		return []usererr.Hint{
			usererr.Repeat("the vault has the entry, and the node has not counted it yet; repeat the command later"),
		}
	case lackingEntry(r, i) != i.From:
		payee := lackingEntry(r, i).String()

		return []usererr.Hint{
			usererr.Prose(advice.StaysInVault),
			usererr.Command("let the payee deposit, or open the entry yourself", "wallet", "open", payee, mint.Symbol),
			usererr.Repeat("then repeat the command"),
		}
	}

	text := "deposit first"
	if k.successor != "" {
		text = "otherwise deposit first"
	}

	deposit := usererr.Prose("%s: paradox deposit AMOUNT %s", text, mint.Symbol)
	if i.Kind == intent.Pay || i.Kind == intent.Buy {
		deposit = ownersStep(k.isOwner(i), text, strings.Fields("deposit "+formatAmount(i.Total()+i.Fee, mint))...)
	}

	return append(inProse(k.successor), deposit, later)
}

// inProse returns a text as the only hint, or nil if it is empty.
func inProse(text string) []usererr.Hint {
	if text == "" {
		return nil
	}

	return []usererr.Hint{usererr.Prose("%s", text)}
}
