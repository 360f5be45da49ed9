package view

import (
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/wire"
)

// Certificate returns the wire form of a certificate.
func Certificate(c *ledger.Certificate) wire.Certificate {
	out := wire.Certificate{View: c.View, Signatures: make([]wire.Signature, len(c.Signatures))}
	for i, s := range c.Signatures {
		out.Signatures[i] = wire.Signature{Member: s.Member, Sig: s.Sig}
	}
	return out
}

// Members returns the wire form of members.
func Members(list []network.Member) []wire.Member {
	if list == nil {
		return nil
	}
	out := make([]wire.Member, len(list))
	for i, m := range list {
		out[i] = wire.Member{Name: m.Name, Key: m.Key, VRF: m.VRF, Weight: m.Weight}
	}
	return out
}

// Gaps returns the wire form of gaps.
func Gaps(gaps records.Gaps) []wire.Gap {
	var out []wire.Gap
	for _, g := range gaps {
		out = append(out, wire.Gap(g))
	}
	return out
}

// Pool returns the wire form of the pool's numbers.
func Pool(s mempool.Stats) wire.PoolStats {
	return wire.PoolStats{Intents: s.Intents, Free: s.Free, Asks: s.Asks, Bytes: s.Bytes, Oldest: s.Oldest / 1000}
}

// Window returns the wire form of a union, or nil for none.
func Window(u *ledger.Union) *wire.Window {
	if u == nil {
		return nil
	}

	next := u.Next()
	out := &wire.Window{Height: next.Height, Generation: next.Generation, Intents: len(u.Intents()), Due: u.Time(),
		Closed: u.Closed()}
	if s := u.Newest(); s != nil {
		out.Slices = s.Slice
	}
	return out
}

// Void returns the wire form of a void, or nil for none.
func Void(v *records.Void) *wire.Void {
	if v == nil {
		return nil
	}
	return &wire.Void{Height: v.Height, Generation: v.Generation, Cause: wire.VoidCause(v.Cause), Time: v.At / 1000,
		Intents: v.Intents}
}
