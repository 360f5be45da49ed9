package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

type walletMoveCmd struct {
	To               string   `help:"The successor's network file, or an address that serves it; default: the one that the committee has announced." placeholder:"FILE-OR-URL"`
	Hash             string   `help:"The hash that the successor must have, as others told you." placeholder:"HASH"`
	Session          []string `help:"A key, or a contact, that may go on to spend what is left of its session; once for each." placeholder:"KEY"`
	Node             string   `help:"A node of the network that you leave, which lists sessions; default: that of the home." placeholder:"URL"`
	transactionFlags `embed:""`
}

// Help returns the text that --help adds.
func (walletMoveCmd) Help() string {
	return `A vault cannot be changed, so another network follows it. This command shows what it takes there and what stays, and asks once. It then requests
everything in the old vault, and takes each mint and item over as soon as the vault gives it: once the old network has settled a height that knows the request,
and after its withdraw delay at the latest. One transaction withdraws and deposits, so that money is always in one of the two vaults. The command can be stopped
and repeated at any time.

With --to it needs an RPC endpoint and the two network files, and no node. Only sessions are known to nodes alone. Since a node could name a stranger's key,
none goes on without --session.`
}

func (c walletMoveCmd) Run(ctx context.Context, a *app) error {
	return c.withKeys(ctx, a, func(ctx context.Context, t *vaultClient) error {
		to, err := c.successor(ctx, t)
		if err != nil {
			return err
		}
		m := &mover{from: t, to: to, entries: map[intent.Key]uint32{}}
		if err := m.plan(ctx); err != nil {
			return err
		}
		if err := c.planSessions(ctx, m); err != nil {
			return err
		}
		if len(m.parts) == 0 {
			return m.answer()
		}

		cost, err := m.cost(ctx)
		if err != nil {
			return err
		}
		if err := t.canPay(ctx, cost); err != nil {
			return err
		}
		if err := a.confirm(ctx, c.Yes, func(w io.Writer) { m.show(w, cost) }); err != nil {
			return err
		}
		if err := m.run(ctx); err != nil {
			return withTransaction(err)
		}
		return m.answer()
	})
}

// successor returns a client of the successor's vault, after checks of its file and program.
func (c *walletMoveCmd) successor(ctx context.Context, t *vaultClient) (*vaultClient, error) {
	if c.To == "" {
		if err := c.findSuccessor(ctx, t); err != nil {
			return nil, err
		}
	}
	f, err := c.readSuccessor(ctx)
	if err != nil {
		return nil, err
	}

	hash := f.Hash()
	switch {
	case c.Hash != "" && c.Hash != hash.String():
		return nil, fmt.Errorf("%w: %s has the hash %s, not %s: it founds another network", errMismatch, c.To, hash, c.Hash)
	case c.Hash == "" && c.Yes && isHTTP(c.To):
		return nil, fmt.Errorf("%w: with --yes no person compares what %s serves: say --hash too, or give a file", errInput, c.To)
	case hash == t.file.Hash():
		return nil, fmt.Errorf("%w: --to: this is the file of %s itself, and a move needs that of its successor", errInput, f.Name)
	case f.Cluster != t.file.Cluster:
		return nil, fmt.Errorf("%w: --to: %s is on another cluster of Solana than %s: withdraw, and bring the tokens there yourself", errInput, f.Name, t.file.Name)
	}

	p, err := inspect.ReadProgram(ctx, t.pool, solana.PublicKey(f.ProgramID), f.CodeHash)
	if err == nil {
		err = p.Check(f)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.Name, err)
	}
	to := &vaultClient{a: t.a, file: f, net: f.Intents(), wallet: t.client(f)}
	if _, _, err := to.wallet.Vault(ctx); errors.Is(err, wallet.ErrNoVault) {
		return nil, fmt.Errorf("%w: --to: %s has no vault yet; anyone founds it: paradox vault init --network %s", errInput, f.Name, c.To)
	} else if err != nil {
		return nil, err
	}
	return to, nil
}

// findSuccessor takes --to and --hash from the committee's announcement. Members and weights come from the vault, since the node may lie.
func (c *walletMoveCmd) findSuccessor(ctx context.Context, t *vaultClient) error {
	node, err := nodeAddress{Home: c.Home, Node: c.Node}.connect(t.a)
	if err != nil {
		return err
	}
	defer node.Close()
	is, err := node.WithTimeout(sessionWait).Network(ctx)
	if err != nil {
		return fmt.Errorf("asking for the successor: %w; --to names its network file, --node another node", err)
	}
	if is.Successor == nil {
		return fmt.Errorf("%w: %w; --to names a network file", errInput, errNotAnnounced)
	}

	members, err := t.members(ctx)
	if err != nil {
		return err
	}

	s, err := announced(is.Successor.Statements, t.file.Hash(), members)
	if err != nil {
		return fmt.Errorf("%w: the successor that %s names: %w", errMismatch, node.Address(), err)
	}
	if c.Hash == "" {
		c.Hash = s.Hash.String()
	}
	c.To = s.URL
	return nil
}

// members returns the keys and weights that the vault has.
func (t *vaultClient) members(ctx context.Context) ([]network.Member, error) {
	v, _, err := t.wallet.Vault(ctx)
	if err != nil {
		return nil, err
	}
	members := make([]network.Member, len(v.Members))
	for i, m := range v.Members {
		members[i] = network.Member{Key: m.Key, Weight: m.Weight}
	}

	return members, nil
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
		return nil, fmt.Errorf("%w: --to %s: %w", errInput, c.To, err)
	}
	return f, nil
}

// fetchTime bounds how long a file from an address may take.
const fetchTime = 20 * time.Second

// readFileOrURL reads a file of at most so many bytes, from the disk or by HTTP.
func readFileOrURL(ctx context.Context, name string, most int64) ([]byte, error) {
	if !isHTTP(name) {
		file, err := os.Open(name)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", errInput, err)
		}
		defer file.Close()
		return readAtMost(file, name, most)
	}

	ctx, cancel := context.WithTimeout(ctx, fetchTime)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, name, nil)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errInput, err)
	}
	request.Close = true // there is one request, and no connection to keep

	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s answers %s, and no file", name, strings.ToLower(answer.Status))
	}
	return readAtMost(answer.Body, name, most)
}

func readAtMost(r io.Reader, name string, most int64) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(r, most+1))
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", name, err)
	}
	if int64(len(b)) > most {
		return nil, fmt.Errorf("%w: %s has more than %d bytes: is this the right file?", errInput, name, most)
	}
	return b, nil
}
