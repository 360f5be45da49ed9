package totals

import (
	"fmt"
	"math/big"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// Income is what the network has paid a wallet in one mint, in base units. It is not part of any [Sums].
type Income struct {
	Mint intent.Key
	// FeesEarned are all fees that the fee owner has received. It has passed PaidToSettlers of them on.
	FeesEarned, PaidToSettlers big.Int
	// Rewards are for landing settlements.
	Rewards big.Int
}

// Income returns the income of each mint that has any, in the order of their bytes.
func (t *Totals) Income() (list []*Income) {
	for _, mint := range sortedKeys(t.income) {
		list = append(list, t.income[mint])
	}

	return list
}

// addIncome counts an entry of the event fees or landing.
func (t *Totals) addIncome(x *client.Happening) error {
	if x.Mint == nil || x.Amount == nil {
		return fmt.Errorf("%w: it lacks details of the income in height %d", ErrNotWhole, x.Height)
	}

	in := t.income[*x.Mint]
	if in == nil {
		in = &Income{Mint: *x.Mint}
		t.income[*x.Mint] = in
	}

	sum := &in.Rewards
	if x.Event == wire.FeesEvent {
		sum = &in.FeesEarned
	}

	sum.Add(sum, new(big.Int).SetUint64(*x.Amount))

	if x.Fee != nil {
		in.PaidToSettlers.Add(&in.PaidToSettlers, new(big.Int).SetUint64(*x.Fee))
	}

	return nil
}
