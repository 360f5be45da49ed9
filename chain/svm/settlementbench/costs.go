package settlementbench

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// Rates are a cluster's prices and a network's settlement parameters.
type Rates struct {
	Signature   uint64  `json:"lamports_a_signature" default:"5000" help:"Lamports of one signature of a transaction; those of the members cost none."`
	Price       uint64  `json:"micro_lamports_a_unit" default:"1000" help:"Priority fee, micro-lamports a compute unit: what the settler begins with; it doubles with each expiry."`
	Units       uint64  `json:"units_a_transaction" default:"500000" help:"Compute limit of a settlement transaction, for which the priority fee is paid."`
	RentPerByte uint64  `json:"rent_lamports_a_byte" default:"6960" help:"Rent per byte, in lamports."`
	Members     int     `json:"members" default:"7" help:"Members of the committee, of one weight."`
	Interval    float64 `json:"seconds_a_height" default:"30" help:"Seconds between heights, for a day's costs."`
	SOL         float64 `json:"price_of_sol" help:"Price of a SOL, to show a day's costs in its currency too." placeholder:"PRICE"`
	Wallets     []int   `json:"wallets" default:"10,100,1000,3000" help:"Wallets that a height moves, for each of which a line is printed."`
}

// Read sets the fee of a signature and the rent of a byte to those that a cluster has now.
func (r *Rates) Read(ctx context.Context, c chain.Client) error {
	fee, err := chain.SignatureFee(ctx, c)
	if err != nil {
		return err
	}

	const size = 1_000
	empty, err := c.GetMinimumBalanceForRentExemption(ctx, 0, rpc.CommitmentFinalized)
	if err != nil {
		return fmt.Errorf("asking for the rent of an account: %w", err)
	}
	full, err := c.GetMinimumBalanceForRentExemption(ctx, size, rpc.CommitmentFinalized)
	if err != nil {
		return fmt.Errorf("asking for the rent of an account: %w", err)
	}
	if full < empty {
		return fmt.Errorf("the endpoint names %d lamports as the rent of an empty account, and %d for %d bytes; take another --rpc", empty, full, size)
	}

	r.Signature, r.RentPerByte = fee, (full-empty)/size
	return nil
}

// A Cost is the price of a height with a given number of wallets.
type Cost struct {
	Wallets      int     `json:"wallets"`
	Transactions int     `json:"transactions"`
	Height       uint64  `json:"lamports_a_height"` // with the priority fees
	Priority     uint64  `json:"lamports_priority_fees"`
	PerWallet    float64 `json:"lamports_a_wallet"`
	Day          float64 `json:"sol_a_day"`
	OneTransfer  uint64  `json:"lamports_one_transfer_a_wallet"`
	Replaced     uint64  `json:"lamports_replaced_program"`
	TimesCheaper float64 `json:"times_cheaper_than_transfers"`
}

// Costs are computed, not measured: the chunks are those that the format makes of so many neighbours on full pages.
type Costs struct {
	Rates Rates  `json:"rates"`
	Lines []Cost `json:"heights"`
	Rents struct {
		Vault uint64 `json:"vault"`
		Purse uint64 `json:"purse"`
		Entry uint64 `json:"entry"`
	} `json:"rents"`
}

// Overheads of accounts: every one pays rent for 128 bytes more than its data, a token account has 165.
const (
	accountBytes = 128
	tokenBytes   = 165
	daySeconds   = 86_400
)

// Compute does the arithmetic.
func (r Rates) Compute() (*Costs, error) {
	if r.Members < 1 || r.Members > vault.MaxMembers || r.Interval <= 0 {
		return nil, fmt.Errorf("a committee has 1 to %d members, and an interval is longer than nothing", vault.MaxMembers)
	}
	c := &Costs{Rates: r}
	c.Rents.Vault = (vault.VaultSize + accountBytes) * r.RentPerByte
	c.Rents.Purse = (vault.PurseSize + tokenBytes + vault.PageHeaderSize + 3*accountBytes) * r.RentPerByte
	c.Rents.Entry = vault.EntrySize * r.RentPerByte

	for _, n := range r.Wallets {
		if n < 2 || n > network.MaxWalletsLimit {
			return nil, fmt.Errorf("a height moves 2 to %d wallets, not %d", network.MaxWalletsLimit, n)
		}
		line, err := r.height(n)
		if err != nil {
			return nil, err
		}
		c.Lines = append(c.Lines, line)
	}
	return c, nil
}

// priority is the priority fee of a transaction.
func (r Rates) priority() uint64 { return r.Units * r.Price / 1_000_000 }

func (r Rates) height(wallets int) (Cost, error) {
	n, err := transactions(r.Members, wallets)
	if err != nil {
		return Cost{}, err
	}
	c := Cost{Wallets: wallets, Transactions: n, Priority: uint64(n) * r.priority()}
	c.Height = uint64(n)*r.Signature + c.Priority
	c.PerWallet = float64(c.Height) / float64(wallets)
	c.Day = float64(c.Height) * daySeconds / r.Interval / lamportsPerSOL
	c.OneTransfer = uint64(wallets) * (r.Signature + r.priority())
	c.Replaced = uint64((wallets+replacedMost-1)/replacedMost) * (r.Signature + r.priority())
	c.TimesCheaper = float64(c.OneTransfer) / float64(c.Height)
	return c, nil
}

// transactions is how many a height takes. The addresses in them are made up: their bytes are as many.
func transactions(members, wallets int) (int, error) {
	mint := intent.Key{1}
	at := vault.NewAddresses(intent.Key{2}, intent.Hash{})
	ixs := []solana.Instruction{at.Certify(&vault.Certificate{Signed: make([]vault.MemberSignature, quorum(members))})}
	for _, c := range settlement(mint, wallets) {
		ix, err := at.Apply(c, intent.Hash{})
		if err != nil {
			return 0, fmt.Errorf("a chunk of %d wallets: %w", wallets, err)
		}
		ixs = append(ixs, ix)
	}
	return len(vault.Pack(newKey("payer").PublicKey(), ixs)), nil
}

// Text writes the costs with their arithmetic.
func (c *Costs) Text(out io.Writer) {
	r := c.Rates
	fmt.Fprintf(out, "Settling a height: %d members, of whom %d certify it; the certificate and the chunks in as few transactions as hold them.\n",
		r.Members, quorum(r.Members))
	fmt.Fprintf(out, "A transaction: %d lamports for its signature + %d units x %d / 1,000,000 = %d of priority fee.\n\n", r.Signature, r.Units, r.Price, r.priority())
	fmt.Fprint(out, c.Table())
	if len(c.Lines) > 0 {
		x := c.Lines[len(c.Lines)-1]
		fmt.Fprintf(out, "\n%d wallets: %d transactions x (%d + %d) = %d lamports; / %d wallets = %.1f; x %d s / %g s a height = %.4f SOL a day",
			x.Wallets, x.Transactions, r.Signature, r.priority(), x.Height, x.Wallets, x.PerWallet, daySeconds, r.Interval, x.Day)

		if r.SOL > 0 {
			fmt.Fprintf(out, " = %.2f at %g a SOL", x.Day*r.SOL, r.SOL)
		}
		fmt.Fprintln(out, ".")
	}
	fmt.Fprintf(out, "\nRent, locked up while an account stands, at %d lamports a byte and %d bytes more an account:\n", r.RentPerByte, accountBytes)
	fmt.Fprintf(out, "  vault  (%d + %d) bytes = %d lamports, once\n", vault.VaultSize, accountBytes, c.Rents.Vault)
	fmt.Fprintf(out, "  purse  (%d + %d + %d + 3 x %d) bytes = %d, a mint: purse, token account, first page\n", vault.PurseSize, tokenBytes, vault.PageHeaderSize, accountBytes, c.Rents.Purse)
	fmt.Fprintf(out, "  entry  %d bytes = %d, a wallet and mint\n", vault.EntrySize, c.Rents.Entry)
}

// Table is the comparison that the README shows, in Markdown.
func (c *Costs) Table() string {
	var b strings.Builder
	b.WriteString("| wallets | transactions | lamports a height | a wallet | one transfer a wallet | " +
		"22 wallets a transaction | SOL a day |\n")
	b.WriteString("|---:|---:|---:|---:|---:|---:|---:|\n")
	for _, x := range c.Lines {
		fmt.Fprintf(&b, "| %d | %d | %d | %.1f | %d | %d | %.3f |\n", x.Wallets, x.Transactions, x.Height, x.PerWallet, x.OneTransfer, x.Replaced, x.Day)
	}
	return b.String()
}
