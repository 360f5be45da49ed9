package consensus

import (
	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
)

// ParseHeader returns what agreement needs of a header body.
func ParseHeader(body []byte) (agreement.HeaderView, error) {
	h, err := ledger.ParseHeader(body)
	if err != nil {
		return agreement.HeaderView{}, err
	}
	return agreement.HeaderView{Digest: h.Digest(), Network: h.Network, Instance: h.Instance, View: h.View, Leader: h.Leader, Bytes: h.Bytes}, nil
}

// parseSlice returns what agreement needs of the body of a slice.
func parseSlice(body []byte) (agreement.HeaderView, error) {
	s, err := ledger.ParseSlice(body)
	if err != nil {
		return agreement.HeaderView{}, err
	}
	return agreement.HeaderView{
		Digest: s.Digest(), Network: s.Network, Instance: s.Instance, View: s.View, Leader: s.Leader, Bytes: s.Bytes,
	}, nil
}

// ParserOf returns the function that reads the bodies of an instance's proposals.
func ParserOf(inst ledger.Instance) func(body []byte) (agreement.HeaderView, error) {
	if inst.Slice != 0 {
		return parseSlice
	}
	return ParseHeader
}
