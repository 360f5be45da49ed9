package ceremony

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/timetext"
	"github.com/phantom-paradox/paradox/network"
)

// largeDropTime is the least drop time in seconds with more than network.MaxWallets balances. Such a height takes
// up to 84 transactions, and anyone can roll it back if a congested cluster has not executed them by then.
const largeDropTime = 600

func (o *Options) applySessions(f *network.File) error {
	if !o.PromptSessions {
		return nil
	}
	if f.Params.Slice == 0 {
		return errors.New("--prompt-sessions needs a window; add one, such as --window 30s")
	}

	f.Params.PromptSessions = 1
	return nil
}

func (o *Options) applyMaxWallets(f *network.File) error {
	if o.MaxWallets < 0 || o.MaxWallets == 1 || o.MaxWallets > network.MaxWalletsLimit {
		return fmt.Errorf("--max-wallets is %d; it must be 2 to %d", o.MaxWallets, network.MaxWalletsLimit)
	}

	f.Params.MaxWallets = cmp.Or(o.MaxWallets, f.Params.MaxWallets)

	return CheckDropTime(f, "give")
}

// CheckDropTime returns an error if a file's largest height may not settle within its drop time. remedy begins the
// advice to choose a longer one.
func CheckDropTime(f *network.File, remedy string) error {
	onModel := f.CodeHash == intent.Hash(model.CodeHash())
	if f.Params.MaxWallets <= network.MaxWallets || f.DropTime >= largeDropTime || onModel {
		return nil
	}
	return fmt.Errorf("a height of %d balances may not settle within the drop time of %s; "+
		"%s a --drop-time of at least %s, or --max-wallets %d",
		f.Params.MaxWallets, timetext.Seconds(f.DropTime), remedy, timetext.Seconds(largeDropTime), network.MaxWallets)
}

// paymentBytes is about the size of a payment without a memo, in a batch.
const paymentBytes = 320

// CapacityWarning names the limits that keep a larger height below its max_wallets, or returns "". A payment changes
// at most two balances.
func CapacityWarning(p network.Params) string {
	payments := p.MaxWallets / 2

	var limits, flags []string

	if p.MaxIntents < payments {
		limits = append(limits, fmt.Sprintf("max_intents allows %d", 2*p.MaxIntents))
		flags = append(flags, fmt.Sprint("--max-intents ", payments))
	}
	if p.MaxBatchBytes < payments*paymentBytes {
		limits = append(limits, fmt.Sprintf("max_batch_bytes allows about %d", 2*p.MaxBatchBytes/paymentBytes))
		flags = append(flags, fmt.Sprint("--max-batch-bytes ", payments*paymentBytes))
	}

	if len(limits) == 0 || p.MaxWallets <= network.MaxWallets {
		return ""
	}
	return fmt.Sprintf("payments cannot change %d balances in one height: %s; that takes at least %s",
		p.MaxWallets, strings.Join(limits, ", and "), strings.Join(flags, " "))
}
