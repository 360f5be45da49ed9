package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/budgets"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/wire"
)

type sessionOpenCmd struct {
	Whose     string   `arg:"" name:"session-key" help:"The address of the key that may spend."`
	Volume    string   `arg:"" help:"The spending limit, fees included, in the mint's own unit."`
	Mint      string   `arg:"" help:"The mint's symbol or key."`
	Action    []string `required:"" help:"Allow pay or buy; repeat for both. Cancel is implied." placeholder:"ACTION"`
	signFlags `embed:""`
}

func (sessionOpenCmd) Help() string {
	return `The key signs for the wallet: paradox pay … --from WALLET --key FILE. It can never withdraw, offer,
issue or open sessions, and spends no more than the volume until the session expires (--life) or is revoked.
paradox budget set gives a limit that renews, and names the payees.

The key can sign once the session is settled. On a network with prompt_sessions, --wait confirmed is enough: it ends
at the confirmation, or at the settlement if the session replaces one of the same key and mint.

After a failure, repeat the command. Until it has succeeded, each opening of this home for the key and the mint takes
the same nonce, so only one of them can count.`
}

func (s sessionOpenCmd) Run(ctx context.Context, a *app) error {
	return s.signAndSubmit(ctx, a, "", func(ctx context.Context, k *intentSubmitter) (*intent.Intent, error) {
		key, err := k.payee(s.Whose)
		if err != nil {
			return nil, fmt.Errorf("the session key: %w", err)
		}
		return k.frame.Session(k.net, key, s.Volume, s.Mint, s.Action)
	})
}

// usable is the state of a session whose key can sign.
const usable client.State = "usable"

// awaitSubmitted waits until a submitted intent reaches a state. A confirmed session is waited for until its key can
// sign, if the network has prompt_sessions.
func (k *intentSubmitter) awaitSubmitted(
	ctx context.Context, h *submitResult, kind intent.Kind, state client.State,
) error {
	if kind != intent.Session || state != confirmed {
		return k.await(ctx, h, state)
	}
	if k.file.Params.PromptSessions != 0 {
		return k.await(ctx, h, usable)
	}

	err := k.await(ctx, h, state)
	if err == nil && h.State != client.Settled {
		k.a.note("The key can sign once the session is settled: paradox intent show %s --wait settled\n", h.ID)
	}
	return err
}

// asOpening returns an intent if it opens a session, and otherwise nil.
func asOpening(s *intent.Signed) *intent.Intent {
	if s == nil || s.Kind != intent.Session {
		return nil
	}

	return &s.Intent
}

// adviceForOpening returns the safe way on after a node has called an opening dropped or stalled, or "" for another
// intent. The node can still use it, and the home may have forgotten its nonce.
func (h *submitResult) adviceForOpening() string {
	const doubt = "it may count all the same, so open the session again only "

	switch {
	case h.opening == nil:
		return ""
	case h.State == client.Dropped:
		return fmt.Sprintf(doubt+"with --nonce %d", h.opening.Nonce)
	}

	return fmt.Sprintf(doubt+"once paradox intent cancel %s --wait settled has succeeded", h.ID)
}

type sessionRevokeCmd struct {
	Whose     string `arg:"" name:"session-key" help:"The session key's address."`
	signFlags `embed:""`
}

func (sessionRevokeCmd) Help() string {
	return `It also cancels the key's pending sessions, unless --nonce is given. If the key has only those, the command
can wait for their end.`
}

func (s sessionRevokeCmd) Run(ctx context.Context, a *app) error {
	return s.signAndSubmit(ctx, a, "", func(ctx context.Context, k *intentSubmitter) (*intent.Intent, error) {
		key, err := k.named(s.Whose)
		if err != nil {
			return nil, fmt.Errorf("the session key: %w", err)
		}
		return k.frame.Revoke(k.net, key.String())
	})
}

type sessionListCmd struct {
	Address   string `arg:"" optional:"" help:"The wallet's address; default: your own."`
	nodeFlags `embed:""`
	keyFlags  `embed:""`

	networkFlags `embed:""`
}

func (s sessionListCmd) Run(ctx context.Context, a *app) error {
	k, err := submitFlags{nodeAddress: s.nodeAddress}.open(ctx, a, false)
	if err != nil {
		return err
	}
	defer k.close()
	who, err := s.address(ctx, a, k.config, s.Address)
	if err != nil {
		return err
	}

	w, err := k.node.Wallet(ctx, who)
	if err != nil {
		return k.explainUnreachable(err)
	}

	list := append([]client.Session{}, w.Sessions...)
	pending := append([]client.PendingSession{}, w.PendingSessions...)
	pending = slices.DeleteFunc(pending, func(p client.PendingSession) bool { return p.Signs })

	standing := append([]client.StandingSession{}, w.StandingSessions...)
	changes := append([]client.PendingStandingSession{}, w.PendingStandingSessions...)
	changes = slices.DeleteFunc(changes, func(p client.PendingStandingSession) bool { return p.Signs })

	shown := map[string]any{
		"wallet": who, "sessions": list, "pending_sessions": pending, "standing_sessions": standing,
		"pending_standing_sessions": changes, "height": w.Height,
	}
	return a.print(shown, func(out io.Writer) {
		defer printBudgets(out, k.net, standing, changes)
		defer printPendingSessions(out, k.net, pending)

		if len(list)+len(standing) == 0 {
			fmt.Fprintf(out, "%s has no sessions that can sign\n", who)
		}

		if len(list) == 0 {
			return
		}

		tw := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
		fmt.Fprintln(tw, "key\tused\tof\tmay\tuntil")
		for _, x := range list {
			m, err := draft.Mint(k.net, x.Mint.String())
			if err != nil {
				m = intent.Mint{Symbol: x.Symbol}
			}

			var may []string
			for _, action := range x.Actions {
				may = append(may, string(action))
			}

			until := time.Unix(x.Expires, 0).UTC().Format("2006-01-02 15:04:05")
			used := formatAmount(*cmp.Or(x.ConfirmedUsed, &x.Used), m)
			fmt.Fprintf(tw, "%s\t%s\t%s\t%s\t%s%s\n",
				x.Key, used, formatAmount(x.MaxVolume, m), strings.Join(may, " "), until, sessionRemark(x.Revoke, x.Confirmed))
		}

		tw.Flush()
	})
}

func printPendingSessions(out io.Writer, n *intent.Network, list []client.PendingSession) {
	for _, p := range list {
		m, _ := n.MintOf(p.Mint) // a mint that the network lacks is shown in base units
		fmt.Fprintf(out, "%s  %s  pending as %s\n", p.Key, formatAmount(p.MaxVolume, m), p.ID)
	}
}

// printBudgets prints standing sessions, and the changes that have not settled.
func printBudgets(
	out io.Writer, n *intent.Network, list []client.StandingSession, changes []client.PendingStandingSession,
) {
	for k := range list {
		s := &list[k]
		m, _ := n.MintOf(s.Mint) // A mint that the file lacks is shown in base units.

		fmt.Fprintf(out, "budget of %s%s\n  %s\n", s.Key, sessionRemark(s.Revoke, s.Confirmed), budgets.Describe(s, m))
		fmt.Fprintf(out, "  may %s, until %s\n  payees: %s\n",
			sanitize.Line(joinActions(s.Actions)), formatMoment(s.Expires), budgets.Payees(s.Payees, ", "))
	}

	for _, p := range changes {
		m, _ := n.MintOf(p.Mint)
		fmt.Fprintf(out, "%s  %s  pending as %s\n", p.Key, budgets.Limit(p.MaxVolume, m, p.Period), p.ID)
	}
}

// sessionRemark returns what is not settled about a session, as the end of its line.
func sessionRemark(revoke wire.RevokeState, isConfirmed bool) string {
	switch {
	case revoke == wire.RevokeConfirmed:
		return "  revoked, not settled yet"
	case revoke != "":
		return "  its revoke is pending"
	case isConfirmed:
		return "  confirmed, not settled yet"
	}
	return ""
}
