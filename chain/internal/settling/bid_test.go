package settling

import (
	"testing"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

func TestThePriceCapRisesAsAVoidNears(t *testing.T) {
	const began = 1_000_000 // when the height's first slice was proposed
	pending := &vault.Pending{Since: began + 30}

	for name, c := range map[string]struct {
		Config
		slice   int64
		pending *vault.Pending
		after   int64
		want    uint64
	}{
		"a fresh height":                       {slice: 100, after: 30, want: DefaultMaxPrice},
		"a quarter of the way to a withdrawal": {slice: 100, after: 450, want: DefaultMaxPrice},
		"half of the way to a withdrawal":      {slice: 100, after: 900, want: 10 * DefaultMaxPrice},
		"half of the way to a drop":            {slice: 100, pending: pending, after: 330, want: 10 * DefaultMaxPrice},
		"three quarters of the way to a drop":  {slice: 100, pending: pending, after: 480, want: DefaultRescuePrice},
		"long after that":                      {slice: 100, after: 1 << 40, want: DefaultRescuePrice},
		"a height that is being undone":        {slice: 100, pending: &vault.Pending{Reversing: true}, want: DefaultMaxPrice},
		"a certificate older than its height":  {slice: 100, pending: &vault.Pending{Since: 1}, after: 30, want: maxPrice},
		"no window":                            {after: 9000, want: DefaultMaxPrice},
		"a higher setting":                     {Config: Config{MaxPrice: 7_000_000}, want: 7_000_000},
		"no rise":                              {Config: Config{RescuePrice: 1}, slice: 100, after: 9000, want: maxPrice},
	} {
		c.File = &network.File{WithdrawDelay: 3600, DropTime: 600, Params: network.Params{MaxWait: 30_000, Slice: c.slice}}

		j := &Job{header: &ledger.Header{Time: began + 30}}
		now := vault.Clock{Time: began + c.after}
		if got := c.priceCap(j, &vault.Vault{Pending: c.pending}, now, now.Time); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
