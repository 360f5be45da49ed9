package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strconv"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

type intentListCmd struct {
	Address   string `arg:"" optional:"" help:"The wallet's address; default: your own."`
	nodeFlags `embed:""`
	keyFlags  `embed:""`

	networkFlags `embed:""`
}

// pendingIntent is an intent that waits, and why.
type pendingIntent struct {
	ID     intent.ID     `json:"id"`
	Kind   string        `json:"kind,omitempty"`
	Amount string        `json:"amount,omitempty"` // base units
	Mint   string        `json:"mint,omitempty"`
	Shares []listedShare `json:"shares,omitempty"`
	Code   intent.Code   `json:"code,omitempty"`
	Detail string        `json:"detail,omitempty"`

	Confirmed bool `json:"confirmed,omitempty"`
}

func (l intentListCmd) Run(ctx context.Context, a *app) error {
	k, err := submitFlags{nodeAddress: l.nodeAddress}.open(ctx, a, false)
	if err != nil {
		return err
	}
	defer k.close()
	who, err := l.address(ctx, a, k.config, l.Address)
	if err != nil {
		return err
	}

	w, err := k.node.Wallet(ctx, who)
	if err != nil {
		return k.explainUnreachable(err)
	}

	list := []pendingIntent{}
	for _, id := range w.Pending {
		s, err := k.node.Intent(ctx, id)
		if err != nil {
			return k.explainUnreachable(err)
		}
		if s.State == client.Pending { // it may have been decided since the list was made
			p := newPendingIntent(s)
			p.Confirmed = k.confirmedUntil(ctx, s) > 0
			list = append(list, p)
		}
	}

	return a.print(map[string]any{"wallet": who, "pending": list}, func(out io.Writer) {
		if len(list) == 0 {
			fmt.Fprintf(out, "%s has no pending intents at this node\n", who)
			return
		}

		if a.outTTY {
			var offers foldedOffers
			list, offers = foldOffers(list, func(p pendingIntent) bool { return p.Kind == string(intent.Ask) && !p.Confirmed })
			offers.print(out, who)
			if len(list) == 0 {
				return
			}
		}

		rows := make([]row, len(list))
		for i, p := range list {
			details := [][2]string{{"intent", p.ID.String()}, {"waits", p.reason()}}
			details = append(details, shareDetails(p.Shares, "", p.Mint, k.net.Mints, contacts{})...)
			rows[i] = row{[]string{p.Kind, p.formatAmount(k.net)}, details}
		}
		printRows(out, []string{"kind", "amount"}, rows)
	})
}

func newPendingIntent(s *client.IntentStatus) pendingIntent {
	p := pendingIntent{ID: s.ID}
	var fields struct {
		Kind, Amount, Mint string
		Shares             []listedShare
	}
	if json.Unmarshal(s.Intent, &fields) == nil { // without its fields, an intent still has its id and its reason
		p.Kind, p.Amount, p.Mint = fields.Kind, fields.Amount, fields.Mint
		p.Shares = fields.Shares
	}
	if s.Pending != nil {
		p.Code, p.Detail = s.Pending.Code, s.Pending.Detail
	}
	return p
}

// formatAmount returns the amount in the mint's own unit; "" if the intent has none.
func (p *pendingIntent) formatAmount(n *intent.Network) string {
	units, err := strconv.ParseUint(p.Amount, 10, 64)
	if err != nil {
		return ""
	}
	m, err := draft.Mint(n, p.Mint)
	if err != nil {
		return ""
	}
	return formatAmount(units, m)
}

func (p *pendingIntent) reason() string {
	switch {
	case p.Confirmed:
		return "it is confirmed, and settles with its height"
	case p.Code == "":
		return "the next height has not been decided"
	case p.Detail == "":
		return string(p.Code)
	}
	return string(p.Code) + ": " + p.Detail
}
