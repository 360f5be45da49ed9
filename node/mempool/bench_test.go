package mempool

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// BenchmarkPooled measures what a node asks of its pool many times a second, with so many intents pooled.
func BenchmarkPooled(b *testing.B) {
	for _, size := range []int{1_000, 100_000} {
		p := open(b, newDisk(), openGate{})
		for n := range size {
			from := keyOf("w", n%250)
			s := &intent.Signed{Intent: intent.Intent{Kind: intent.Pay, From: from, To: &from, Mint: &testNet.Mints[0].Mint, Amount: 1, Nonce: uint64(n), Expires: 2000}}
			p.insert(&Entry{ID: intent.ID(sha256.Sum256(binary.BigEndian.AppendUint64(nil, uint64(n)))), Signed: s, Size: 200, Received: int64(n),
				Bundles: []Ref{{Bundle: "x"}}})
		}

		for _, ask := range []struct {
			name string
			do   func()
		}{
			{"stats", func() { p.Stats() }},
			{"unbundled", func() { p.Unbundled() }},
			{"expired", func() { p.Expiring(0, 1000) }},
			{"free", func() { p.Release(7) }},
		} {
			b.Run(fmt.Sprintf("%s/intents=%d", ask.name, size), func(b *testing.B) {
				for b.Loop() {
					ask.do()
				}
			})
		}
	}
}
