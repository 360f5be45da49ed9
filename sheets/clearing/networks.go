package clearing

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/sheets/paid"
)

// otherNetworkDoubts returns a doubt for each open debt that a round of another network has put on a sheet, unless the
// home knows that row as settled. This network's nodes do not show whether the debtor has paid it.
func (r *Round) otherNetworkDoubts() (doubts []string) {
	byName := map[invoice][]string{}

	for serial, p := range r.records {
		if p.Network == "" || p.Pays == 0 {
			continue
		}

		for _, name := range uniqueNames(p.Debtor, p.Creditor, p.Invoice, p.Number) {
			byName[name] = append(byName[name], serial)
		}
	}

	for _, d := range r.Debts {
		serials := []string{d.serial()}
		for _, name := range uniqueNames(d.Debtor, d.Creditor, d.Invoice, d.Number) {
			serials = append(serials, byName[name]...)
		}

		if network := r.unseenIn(d, serials); network != "" && d.Rest > 0 {
			doubts = append(doubts, fmt.Sprintf("%s stays on the plan, and may be paid in %s; check it with clearing status "+
				"in that network, and list only what is still owed", d.Place(), network))
		}
	}

	return doubts
}

// unseenIn returns the name of another network that may have paid a debt unseen, or "". serials has those under which
// it may have been planned.
func (r *Round) unseenIn(d *Debt, serials []string) (network string) {
	if own := d.Verdict.Own; own != nil && own.IsUncertain {
		network = own.Network
	}

	counted := slices.Concat(d.Payments(), d.Verdict.Booked)

	for _, serial := range slices.Sorted(slices.Values(serials)) {
		isCounted := func(p paid.Payment) bool { return p.Alias() == serial && !p.IsUncertain }

		if planned := r.records[serial]; planned.Pays > 0 && !slices.ContainsFunc(counted, isCounted) {
			network = cmp.Or(network, planned.Network)
		}
	}

	return network
}
