package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/budgets"
	"github.com/phantom-paradox/paradox/cli/internal/holder"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/succession"
)

type walletMoveCmd struct {
	To               string   `help:"The successor's network file, or an address that serves it; default: the one that the committee has announced." placeholder:"FILE-OR-URL"`
	Hash             string   `setting:"-" help:"The successor's hash, from a trusted source." placeholder:"HASH"`
	Session          []string `sep:"none" help:"A key or contact whose session continues; repeat for several." placeholder:"KEY"` //nolint:lll // A tag cannot be wrapped.
	Node             string   `help:"A node of the network that you leave, which lists sessions; default: that of the home." placeholder:"URL"`
	transactionFlags `embed:""`
}

func (walletMoveCmd) Help() string {
	return `A vault cannot be changed, so another network succeeds it. This command shows what moves and what stays, and
asks once. It then requests everything in the old vault, and moves each mint and item once the old network has settled
a height that knows the request, or after the withdraw delay at the latest. One transaction withdraws and deposits, so
the money is in one of the two vaults. The command can be stopped and repeated at any time. Only while it races for a
free slot does the money pass through the wallet's token account, where a stop can leave it.

With --to it needs an RPC endpoint and the two network files, but no node. Only nodes know sessions. Because a node
could name a stranger's key, no session continues without --session. No budget does: the command lists each one, with
the paradox budget set that makes it anew, and ends it in the old network before it closes the entry of its mint.

The home records the move, also if nothing is left to move. Its commands then stop before they deposit or pay in the old
network, and paradox init takes it to the successor.

Here --hash is the successor's. If --network is an address, PARADOX_HASH gives the hash of that network.`
}

// moveView is the answer of wallet move.
type moveView struct {
	holder.MoveReport
	Transactions []transactionView `json:"transactions"`
}

// nodeTimeout bounds the answer of a node, which a move can do without.
const nodeTimeout = 10 * time.Second

func (c walletMoveCmd) Run(ctx context.Context, a *app) error {
	return c.withKeys(ctx, a, func(ctx context.Context, t *vaultClient) error {
		to, err := c.successor(ctx, t)
		if err != nil {
			return err
		}
		m, err := holder.PlanMove(ctx, t.holder(), to)
		if err != nil {
			return err
		}
		m.Report.Stays = append(m.Report.Stays, t.findUnlisted(ctx, t.address(), to.Network.Mints...)...)
		if err := c.planSessions(ctx, t, m); err != nil {
			return err
		}
		if len(m.Parts) == 0 {
			return c.confirmLink(ctx, t, m, to)
		}

		cost, err := m.Cost(ctx)
		if err != nil {
			return err
		}

		delegations := len(m.Sessions) + len(m.Budgets)
		t.expectCost(cost, delegations+len(m.Parts)*(usualTransactions+2)) // It also opens and deposits.
		if err := t.approve(ctx, c.Yes, cost, func(w io.Writer) { t.showMove(w, m, cost) }); err != nil {
			return err
		}

		t.recordMove(to) // Before the first transaction, since the command can be killed after any.
		if err := m.Run(ctx, a.note); err != nil {
			return withTransaction(err)
		}
		return t.printMove(m)
	})
}

// confirmLink records the move of a wallet that has nothing left to move.
func (c walletMoveCmd) confirmLink(ctx context.Context, t *vaultClient, m *holder.Move, to *holder.Holder) error {
	show := func(w io.Writer) {
		fmt.Fprintf(w, "record   that the wallet has moved from %s to %s, %s\n",
			m.Report.From.Name, m.Report.To.Name, m.Report.To.Hash)
	}

	// Nothing is signed, so only a downloaded file without a hash needs the user's check.
	if err := t.a.confirm(ctx, c.Hash != "" || !isHTTP(c.To), show); err != nil {
		return err
	}

	t.recordMove(to)

	return t.printMove(m)
}

// successor returns the wallet in the successor's vault, after checking its file and program.
func (c *walletMoveCmd) successor(ctx context.Context, t *vaultClient) (*holder.Holder, error) {
	if c.To == "" {
		if err := c.findSuccessor(ctx, t); err != nil {
			return nil, err
		}
	}
	f, err := c.readSuccessor(ctx)
	switch {
	case err != nil:
		return nil, err
	case c.Hash != "" && c.Hash != f.Hash().String():
		return nil, fmt.Errorf("%w: %s has the hash %s, not %s: it founds another network",
			errMismatch, shownSource(c.To), f.Hash(), c.Hash)
	case c.Hash == "" && c.Yes && isHTTP(c.To):
		return nil, badInput("--yes skips the check of the network file at %s; pass --hash too, or give a file",
			shownSource(c.To))
	}

	to := t.holder()
	to.Vault, to.Network = t.client(f), f
	return to, t.holder().CheckSuccessor(ctx, t.pool, to)
}

// findSuccessor takes --to and --hash from the committee's announcement.
func (c *walletMoveCmd) findSuccessor(ctx context.Context, t *vaultClient) error {
	node, err := nodeFlags{nodeAddress{c.Home, c.Node}, nodeTimeout}.connect(ctx, t.a)
	if err != nil {
		return err
	}
	defer node.Close()
	is, err := node.Network(ctx)
	if err != nil {
		return fmt.Errorf("asking for the successor: %w; --to names its network file, --node another node", err)
	}
	if is.Successor == nil {
		return badInput("%w; --to names a network file", holder.ErrNotAnnounced)
	}

	s, err := t.announced(ctx, node, is.Successor.Statements)
	if err != nil {
		return fmt.Errorf("the successor that %s names: %w", node.Address(), err)
	}
	c.To, c.Hash = s.URL, cmp.Or(c.Hash, s.Hash.String())
	return nil
}

// announced verifies a node's statements of a successor.
func (t *vaultClient) announced(
	ctx context.Context, node *client.Client, statements []string,
) (*succession.Successor, error) {
	proven, _ := node.Committee(ctx, t.file) // Without a proof, the founders take its place.
	return t.holder().Announced(ctx, statements, proven.Members...)
}

// readSuccessor reads the network file that --to names.
func (c walletMoveCmd) readSuccessor(ctx context.Context) (*network.File, error) {
	b, err := readFileOrURL(ctx, c.To, network.MaxFileBytes)
	if err != nil {
		return nil, fmt.Errorf("--to: %w", err)
	}
	f, err := network.Parse(b)
	if err == nil {
		err = f.CheckFounders()
	}
	if err != nil {
		return nil, badInput("--to %s: %w", shownSource(c.To), err)
	}
	return f, nil
}

// planSessions asks a node for the wallet's sessions. Only --session makes its answer necessary.
func (c walletMoveCmd) planSessions(ctx context.Context, t *vaultClient, m *holder.Move) error {
	texts, err := splitContacts(t.config.Home, c.Session)
	if err != nil {
		return err
	}

	var named []intent.Key
	for _, text := range texts {
		key, err := c.address(ctx, t.a, t.config, text)
		if err != nil {
			return fmt.Errorf("--session: %w", err)
		}
		named = append(named, key)
	}

	has, err := t.askNode(ctx, nodeAddress{Home: c.Home, Node: c.Node}, t.address())
	switch {
	case err == nil:
		if err := m.PlanSessions(has.Wallet, named); err != nil || len(m.Parts) == 0 {
			return err
		}

		return t.checkClosing(ctx, has, slices.DeleteFunc(budgets.Live(has.Wallet, t.a.now()), m.Ends), m.Closes)
	case len(named) > 0:
		return usererr.Remedy(fmt.Errorf("--session: %w", err),
			"without that flag the money moves, and paradox wallet delegate permits the key again")
	}
	m.Leave("sessions, and items that exist without a token",
		"no node lists them (%s); --node URL names one, and paradox wallet delegate permits a key again", errorText(err))
	return nil
}

// showMove describes what the wallet is about to sign.
func (t *vaultClient) showMove(w io.Writer, m *holder.Move, cost uint64) {
	fmt.Fprintf(w, "move     from %s to %s, %s\n", m.Report.From.Name, m.Report.To.Name, m.Report.To.Hash)
	for _, p := range m.Parts {
		fmt.Fprintf(w, "takes    %s\n", p)
	}
	for _, s := range m.Sessions {
		fmt.Fprintf(w, "session  %s may continue to spend up to %s until %s\n",
			s.Key, formatAmount(s.Volume, s.Mint), formatMoment(int64(s.End)))
	}

	for _, s := range m.Budgets {
		fmt.Fprintf(w, "ends     the budget of %s in %s\n", s.Key, m.Report.From.Name)
	}

	showStays(w, m)
	fmt.Fprintf(w, "costs    at most %s, paid by %s; the rent of the old entries, %s, goes back to its payer\n",
		formatSOL(cost), signerAddress(t.payer), formatSOL(m.Rent))
}

func showStays(w io.Writer, m *holder.Move) {
	for _, s := range m.Report.Stays {
		fmt.Fprintf(w, "stays    %s: %s\n", s.What, s.Why)
	}
}

// printMove prints what has moved and what stays.
func (t *vaultClient) printMove(m *holder.Move) error {
	r := m.Report
	return t.a.print(moveView{r, append([]transactionView{}, t.landed...)}, func(w io.Writer) {
		if len(t.landed) == 0 {
			fmt.Fprintf(w, "%s has nothing in the vault of %s that can move to %s\n", r.Wallet, r.From.Name, r.To.Name)
		} else {
			fmt.Fprintf(w, "%s has moved from %s to %s\n", r.Wallet, r.From.Name, r.To.Name)
		}
		showStays(w, m)
		t.printTransactions(w)

		if left, _ := departureOf(t.config, t.file, r.Wallet); left != nil {
			fmt.Fprintf(w, "Keep this home, which knows what it has paid; %s\n", left.wayThere())
		}
	})
}
