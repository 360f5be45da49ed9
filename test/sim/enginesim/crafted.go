package enginesim

import (
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/test/crafted"
)

// craftEvery is the number of intents of which one has a crafted signature, on a network that accepts those.
const craftEvery = 5

// craft replaces an intent's signature with one that holds by the cofactored rule alone.
func (u *wallets) craft(key keyPair, s *intent.Signed) {
	number := len(u.orders)
	r := crafted.Multiple(uint64(number)+1, 1+number%(crafted.Torsions-1))
	s.Sig, _ = crafted.Sign(crafted.KeyOf(key.private), r, sure(s.AppendText(nil, u.w.net)))
}
