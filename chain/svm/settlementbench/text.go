package settlementbench

import (
	"fmt"
	"io"
	"text/tabwriter"
)

// replacedMost is the most wallets that a transaction of the program in docs/replaced.md moves.
const replacedMost = 22

// Text writes the report as tables for people.
func (f *Report) Text(out io.Writer) {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	line := func(format string, args ...any) { fmt.Fprintf(w, format+"\t\n", args...) }
	fmt.Fprintln(w, "The longest chunk by its pages, in a transaction of its own")
	line("pages\twallets\tbytes\tcompute units")
	for _, p := range f.Packing {
		line("%d\t%d\t%d\t%d", p.Pages, p.Wallets, p.Bytes, p.Units)
	}
	fmt.Fprintln(w)
	fmt.Fprintln(w, "Settling a height, lamports, priority fees aside; beside it one transfer a wallet")
	line("members\twallets\ttransactions\tcompute units\tlamports\ta wallet\tone by one")
	for _, h := range f.Heights {
		line("%d\t%d\t%d\t%d\t%d\t%.0f\t%d", h.Members, h.Wallets, h.Transactions, h.Units, h.Lamports, h.PerWallet, h.OneByOne)
	}

	fmt.Fprintln(w, "\nRent, lamports")
	line("vault\tpurse\tentry")
	line("%d\t%d\t%d", f.Rent.Vault, f.Rent.Purse, f.Rent.Entry)
	w.Flush()
	fmt.Fprintln(out, "\nCompute units")
	w = tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for _, u := range f.Units {
		fmt.Fprintf(w, "%s\t%d\n", u.Name, u.Units)
	}
	w.Flush()
}
