package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain/vault"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// A mover takes a wallet from one vault to another. It keeps no notes: what is left to do follows from the two vaults.
type mover struct {
	from, to *vaultClient
	parts    []movingPart
	sessions []movingSession
	entries  map[intent.Key]uint32 // the wallet's in the successor's vault, by mint
	missing  []intent.Mint         // mints for which the wallet needs an entry there
	rent     uint64                // lamports that come back with the old entries

	view moveView
}

// A movingPart is an entry or an item of the old vault.
type movingPart interface {
	fmt.Stringer
	// advance does the next step. It returns what the part waits for, and "" if it can go on at once.
	advance(ctx context.Context, m *mover) (wait string, arrived bool, err error)
}

// A movingSession is the remaining allowance of a session key.
type movingSession struct {
	mint intent.Mint
	from uint32 // the old entry
	may  ledger.Delegation
}

// moveView is the answer of wallet move.
type moveView struct {
	Wallet       intent.Key        `json:"wallet"`
	From         movedNetwork      `json:"from"`
	To           movedNetwork      `json:"to"`
	Money        []movedMoney      `json:"money"`
	Items        []intent.Key      `json:"items"`    // their mints
	Sessions     []intent.Key      `json:"sessions"` // keys that go on
	Stays        []remainder       `json:"stays"`
	Transactions []transactionView `json:"transactions"`
}

type movedMoney struct {
	Mint   intent.Key `json:"mint"`
	Symbol string     `json:"symbol"`
	Amount string     `json:"amount"` // base units
	Entry  uint32     `json:"entry"`  // of the successor's vault
}

type movedNetwork struct {
	Name string      `json:"name"`
	Hash intent.Hash `json:"hash"`
}

// A remainder describes something that a move leaves in the old network.
type remainder struct {
	What string `json:"what"`
	Why  string `json:"why"`
}

func (m *mover) stays(what, why string, args ...any) {
	m.view.Stays = append(m.view.Stays, remainder{what, fmt.Sprintf(why, args...)})
}

// plan finds what the wallet has in the old vault, and where it goes.
func (m *mover) plan(ctx context.Context) error {
	m.view = moveView{
		Wallet: m.from.address(), From: movedNetwork{m.from.net.Name, m.from.file.Hash()}, To: movedNetwork{m.to.net.Name, m.to.file.Hash()},
		Money: []movedMoney{}, Items: []intent.Key{}, Sessions: []intent.Key{}, Stays: []remainder{}, Transactions: []transactionView{},
	}

	for _, mint := range m.from.net.Mints {
		acc, err := m.from.wallet.Account(ctx, m.from.address(), mint.Mint)
		if err != nil {
			return fmt.Errorf("%s: %w", mint.Symbol, err)
		}
		if !acc.Open {
			continue
		}
		if err := m.planMint(ctx, mint, append([]vault.Entry{acc.Entry}, acc.Others...)); err != nil {
			return err
		}
	}

	items, err := m.from.wallet.VaultItems(ctx, m.from.address())
	if refused, ok := errors.AsType[*jsonrpc.RPCError](err); ok {
		m.stays("items in the vault", "the RPC endpoint does not list them (%s); --rpc URL names another, and the command can be repeated", refused.Message)
		return nil
	}
	for _, i := range items {
		m.parts = append(m.parts, &movingItem{i})
	}
	return err
}

// planMint plans the way of a wallet's entries of one mint.
func (m *mover) planMint(ctx context.Context, mint intent.Mint, entries []vault.Entry) error {
	if _, accepted := m.to.net.MintOf(mint.Mint); !accepted {
		for _, e := range entries {
			m.stays(formatAmount(e.Available, mint), "%s does not accept %s; paradox wallet close %s --entry %d --wait takes it out",
				m.to.net.Name, mint.Symbol, mint.Symbol, e.Number)
		}
		return nil
	}

	there, err := m.to.wallet.Account(ctx, m.from.address(), mint.Mint)
	switch {
	case err != nil:
		return fmt.Errorf("%s in %s: %w", mint.Symbol, m.to.net.Name, err)
	case !there.Open:
		m.missing = append(m.missing, mint)
	case there.Entry.Requested == vault.Everything:
		return fmt.Errorf("%w: the wallet is closing its entry of %s in %s, which can take nothing; paradox wallet cancel %s, with that network's file, ends it",
			errInsufficient, mint.Symbol, m.to.net.Name, mint.Symbol)
	default:
		m.entries[mint.Mint] = there.Number
	}

	for _, e := range entries {
		if e.Number == feeEntry && e.Available == 0 {
			continue
		}
		m.parts = append(m.parts, &movingEntry{mint: mint, is: e})
		m.rent += e.Rent
	}
	return nil
}

// sessionWait bounds a node's answer about sessions: a move does not need it.
const sessionWait = 10 * time.Second

// planSessions finds the sessions of the wallet. Those that the user names go on.
func (c walletMoveCmd) planSessions(ctx context.Context, m *mover) error {
	named := map[intent.Key]bool{} // false until the node lists a session of the key
	for _, text := range c.Session {
		key, err := c.address(ctx, m.from.a, m.from.config, text)
		if err != nil {
			return fmt.Errorf("--session: %w", err)
		}
		named[key] = false
	}

	has, err := c.askNode(ctx, m)
	switch {
	case err != nil && len(named) > 0:
		return fmt.Errorf("--session: %w; without it the money moves, and paradox wallet delegate permits the key anew", err)
	case err != nil:
		m.stays("sessions, and items that exist without a token", "no node lists them (%s); --node URL names one, and paradox wallet delegate permits a key anew",
			errorText(err.Error()))
		return nil
	}

	for _, name := range has.Items {
		if _, inVault := ledger.DepositedMint(name); !inVault {
			m.stays("item "+name, "it exists in %s only; its issuer can issue it anew", m.from.net.Name)
		}
	}
	for i := range has.Sessions {
		m.planSession(&has.Sessions[i], named)
	}
	for key, found := range named {
		if found {
			continue
		}
		return fmt.Errorf("%w: --session %s: the node lists no session of this key that moves; paradox session list shows them", errInput, key)
	}
	return nil
}

// askNode returns what a node of the old network knows of the wallet.
func (c walletMoveCmd) askNode(ctx context.Context, m *mover) (*client.Wallet, error) {
	node, err := nodeAddress{Home: c.Home, Node: c.Node}.connect(m.from.a)
	if err != nil {
		return nil, err
	}
	defer node.Close()

	node = node.WithTimeout(sessionWait)
	is, err := node.Network(ctx)
	if err != nil {
		return nil, err
	}
	if is.Hash != m.view.From.Hash {
		return nil, fmt.Errorf("the node at %s is of %s, and not of %s", node.Address(), is.Name, m.from.net.Name)
	}
	return node.Wallet(ctx, m.from.address())
}

// planSession takes a session along if it is named, and if the money that it spends moves.
func (m *mover) planSession(s *client.Session, named map[intent.Key]bool) {
	for _, p := range m.parts {
		e, ok := p.(*movingEntry)
		if !ok || e.mint.Mint != s.Mint || s.Used >= s.MaxVolume {
			continue
		}

		x := movingSession{mint: e.mint, from: e.is.Number, may: ledger.Delegation{
			Key: s.Key, Actions: ledger.ActionBits(s.Actions), Volume: s.MaxVolume - s.Used, End: uint64(max(s.Expires, 0)),
		}}
		if _, ok := named[s.Key]; ok {
			m.sessions, named[s.Key] = append(m.sessions, x), true
			return
		}
		m.stays("session "+s.Key.String(), "it could spend up to %s until %s; --session %s lets it go on",
			formatAmount(x.may.Volume, x.mint), formatMoment(s.Expires), s.Key)
		return
	}
}

// cost returns the most that the move costs its payer, in lamports.
func (m *mover) cost(ctx context.Context) (uint64, error) {
	fees := m.to.wallet.Fees(ctx)
	sum := uint64(len(m.sessions)) * fees
	for range m.missing {
		open, err := m.to.wallet.OpenCost(ctx)
		if err != nil {
			return 0, err
		}
		sum += open
	}

	for _, p := range m.parts {
		var mint intent.Key
		switch p := p.(type) {
		case *movingEntry:
			mint = p.mint.Mint
		case *movingItem:
			mint = p.Mint
		}

		take, err := m.from.wallet.WithdrawCost(ctx, solana.PublicKey(m.from.address()), mint)
		if err != nil {
			return 0, err
		}
		sum += take + 2*fees // the request and the closing
	}
	return sum, nil
}

// show describes what the wallet is about to sign.
func (m *mover) show(w io.Writer, cost uint64) {
	fmt.Fprintf(w, "move     from %s to %s, %s\n", m.view.From.Name, m.view.To.Name, m.view.To.Hash)
	for _, p := range m.parts {
		fmt.Fprintf(w, "takes    %s\n", p)
	}
	for _, s := range m.sessions {
		fmt.Fprintf(w, "session  %s may go on to spend up to %s until %s\n", s.may.Key, formatAmount(s.may.Volume, s.mint), formatMoment(int64(s.may.End)))
	}
	m.showStays(w)
	fmt.Fprintf(w, "costs    at most %s, paid by %s; the rent of the old entries, %s, goes back to who paid it\n",
		formatSOL(cost), publicOf(m.from.payer), formatSOL(m.rent))
}

func (m *mover) showStays(w io.Writer) {
	for _, s := range m.view.Stays {
		fmt.Fprintf(w, "stays    %s: %s\n", s.What, s.Why)
	}
}
