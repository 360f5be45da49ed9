package network

import (
	"errors"
	"fmt"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/canonical"
)

// wireAmendment is the canonical map of an amendment. Its mint has the form that the network hash covers.
type wireAmendment struct {
	Version int       `cbor:"version,omitempty"`
	Mint    *restMint `cbor:"mint,omitempty"`

	MaxIntents    int   `cbor:"max_intents,omitempty"`
	MaxBatchBytes int   `cbor:"max_batch_bytes,omitempty"`
	MaxWallets    int   `cbor:"max_wallets,omitempty"`
	MaxItems      int   `cbor:"max_items,omitempty"`
	SettlerBps    int64 `cbor:"settler_bps,omitempty"`

	FeeBps *uint64 `cbor:"fee_bps,omitempty"`
	Notice int64   `cbor:"notice,omitempty"`
}

// Encode returns the canonical dag-cbor of the amendment, without a height or a time.
func (a *Amendment) Encode() []byte {
	w := wireAmendment{
		Version: a.Version, MaxIntents: a.MaxIntents, MaxBatchBytes: a.MaxBatchBytes, MaxWallets: a.MaxWallets,
		MaxItems: a.MaxItems, SettlerBps: a.SettlerBps, FeeBps: a.FeeBps, Notice: a.Notice,
	}
	if a.Mint != nil {
		w.Mint = new(newRestMint(a.Mint))
	}

	b, err := canonical.Encode(w)
	if err != nil {
		panic("network: the fields of an amendment encode: " + err.Error())
	}

	return b
}

// ParseAmendment reads what [Amendment.Encode] writes. It does not check that the amendment fits a network. The error
// is [ErrLaterRules] if the amendment has an unknown field or version.
func ParseAmendment(b []byte) (*Amendment, error) {
	var w wireAmendment

	err := canonical.Decode(b, &w, canonical.Limits{Nested: 4})
	if _, isUnknown := errors.AsType[*cbor.UnknownFieldError](err); isUnknown || (err == nil && w.Version > Version) {
		return nil, fmt.Errorf("%w; upgrade Paradox", ErrLaterRules)
	}

	if err != nil {
		return nil, fmt.Errorf("reading an amendment: %w", err)
	}

	a := &Amendment{
		Version: w.Version, MaxIntents: w.MaxIntents, MaxBatchBytes: w.MaxBatchBytes, MaxWallets: w.MaxWallets,
		MaxItems: w.MaxItems, SettlerBps: w.SettlerBps, FeeBps: w.FeeBps, Notice: w.Notice,
	}

	if m := w.Mint; m != nil {
		if len(m.Mint) != len(intent.Key{}) || m.Token2022 > 1 {
			return nil, errors.New("reading an amendment: its mint has a field that is out of range")
		}

		a.Mint = &intent.Mint{
			Mint: intent.Key(m.Mint), Symbol: m.Symbol, Decimals: m.Decimals,
			Token2022: m.Token2022 == 1, Accepts: m.Accepts,
		}
	}

	return a, nil
}
