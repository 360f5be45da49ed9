package client

import (
	"encoding/json"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
)

// A mintUse is what the text of an intent needs of a network file. A key is zero if the intent has no such mint.
type mintUse struct {
	network intent.Hash
	mint    intent.Key
	// goods is the mint that an ask offers.
	goods intent.Key
}

func mintUseOf(i *intent.Intent) mintUse {
	use := mintUse{network: i.Network}
	if i.Mint != nil {
		use.mint = *i.Mint
	}

	if goods, ok := intent.ItemMint(i.Item); ok {
		use.goods = goods
	}

	return use
}

// missingIn returns a mint that a list lacks.
func (u mintUse) missingIn(mints []intent.Mint) (intent.Key, bool) {
	n := intent.Network{Mints: mints}

	for _, key := range [...]intent.Key{u.mint, u.goods} {
		if _, ok := n.MintOf(key); !ok && key != (intent.Key{}) {
			return key, true
		}
	}

	return intent.Key{}, false
}

// CheckReadableBy is [IntentStatus.CheckReadable], and also returns [ErrUnreadable] for an intent in a mint that n
// lacks. An amendment may have added that mint.
func (s *IntentStatus) CheckReadableBy(n *intent.Network) error {
	if err := s.CheckReadable(); err != nil {
		return err
	}

	var shown struct {
		Network, Item string
		Mint          *intent.Key
	}

	isOwn := json.Unmarshal(s.Intent, &shown) == nil && shown.Network == n.Name+" "+n.Hash.String()

	mint, isMissing := mintUseOf(&intent.Intent{Mint: shown.Mint, Item: shown.Item}).missingIn(n.Mints)
	if !isOwn || !isMissing {
		return nil
	}

	return usererr.Mark(ErrUnreadable, usererr.Remedy(
		fmt.Errorf("%s has the mint %s, which is not in the network file", s.ID, mint),
		"if the network has added it, run `paradox network update`"))
}

// cofactored returns a network that verifies intents by the cofactored rule. A client uses that rule on every network,
// since an amendment may have adopted it, and only a receipt decides.
func cofactored(n *intent.Network) *intent.Network {
	out := *n
	out.Cofactored = true

	return &out
}

// VerifySignature checks an intent's signature as a reader does, whose network file may lack the latest amendments.
func VerifySignature(n *intent.Network, s *intent.Signed) error { return s.Verify(cofactored(n)) }

// givesText reports whether a file is proven to give an intent its true text. The hash covers the founders' mints, and
// the intent's signature the symbol and the decimals of an added one.
func givesText(f *network.File, s *intent.Signed) bool {
	if f.Hash() != s.Network {
		return false
	}

	_, isAdded := mintUseOf(&s.Intent).missingIn(f.Founding().Mints)

	return !isAdded || s.Verify(cofactored(f.Intents())) == nil
}
