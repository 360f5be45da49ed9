package query

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

func TestASieveSkipsNoKindOfWhichAnEntryMatches(t *testing.T) {
	from, to, mint := intent.Key{1}, intent.Key{2}, intent.Key{3}

	// Only these kinds name a second wallet.
	names := map[intent.Kind]bool{
		intent.Pay: true, intent.Ask: false, intent.Buy: true, intent.Cancel: false,
		intent.Session: true, intent.Revoke: true, intent.Issue: true,
	}

	for kind, namesOther := range names {
		for _, wallet := range []intent.Key{from, to} {
			if wallet == to && !namesOther {
				continue
			}

			i := &intent.Intent{Kind: kind, From: from, To: &to, Mint: &mint}
			if kind == intent.Buy { // Its entries are those of a payment that has goods, and it would need its ask.
				i = &intent.Intent{Kind: intent.Pay, From: from, To: &to, Mint: &mint, Item: to.String(), Quantity: 1}
			}

			for _, x := range (&history{key: wallet}).describe(t.Context(), wire.Happening{}, i) {
				filter := wire.HistoryFilter{Direction: x.Direction, Kind: string(kind), Mint: x.Mint}

				if sieveOf(filter).Skips(kind, wallet == from) {
					t.Errorf("%+v, as the signer %t: got the kind skipped, want it read", filter, wallet == from)
				}
			}
		}
	}
}
