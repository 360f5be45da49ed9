package overview

import (
	"encoding/hex"

	"github.com/phantom-paradox/paradox/wire"
)

// successor returns the network that the committee has announced as the next one, nil if there is none.
func (rp *Reporter) successor() *wire.Successor {
	a := rp.SuccessionSyncer.Announced()
	if a == nil {
		return nil
	}
	out := &wire.Successor{Name: a.Successor.Name, Hash: a.Successor.Hash, URL: a.Successor.URL, Since: a.Successor.Since,
		Weight: a.Weight}
	for _, s := range a.Statements {
		out.Statements = append(out.Statements, hex.EncodeToString(s.Encode()))
	}
	return out
}
