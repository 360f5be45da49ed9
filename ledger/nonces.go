package ledger

import (
	"encoding/binary"
	"math/bits"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// NonceWindow is how many nonces above the floor can be used (docs/spec/intent.md). It bounds what a window stores.
const NonceWindow = 1024

// Nonces is the nonce window of one (wallet, signing key). Every nonce up to Floor is used, and a bitmap holds which of the
// 1,024 nonces above it are. The zero Nonces belongs to a key that has used none.
type Nonces struct {
	Floor    uint64
	ForgetAt int64 // unix seconds from which a session key's window is forgotten; 0: never
	used     [NonceWindow / 64]uint64
}

// ForgottenBy reports whether the window counts as absent at a time, in unix seconds. It stays stored until the next height.
func (w *Nonces) ForgottenBy(now int64) bool { return w.ForgetAt != 0 && w.ForgetAt <= now }

// Used reports whether nonce n is used.
func (w *Nonces) Used(n uint64) bool {
	if n <= w.Floor {
		return true
	}
	i := n - w.Floor - 1
	return i < NonceWindow && w.used[i/64]&(1<<(i%64)) != 0
}

// Check returns the reason why nonce n cannot be used now, or nil.
func (w *Nonces) Check(n uint64) *intent.Error {
	switch {
	case w.Used(n):
		return refuse(intent.NonceUsed, "nonce", "nonce %d is used; the next free one is %d", n, w.Next(nil))
	case n-w.Floor > NonceWindow:
		return refuse(intent.NonceOutOfWindow, "nonce", "nonce %d is beyond the window %d to %d", n, w.Floor+1, w.Floor+NonceWindow)
	}
	return nil
}

// Next returns the lowest free nonce for which taken is false, or 0 if the window is full. A nil taken claims none.
func (w *Nonces) Next(taken func(uint64) bool) uint64 {
	for i := range uint64(NonceWindow) {
		n := w.Floor + 1 + i
		if w.used[i/64]&(1<<(i%64)) == 0 && (taken == nil || !taken(n)) {
			return n
		}
	}
	return 0
}

// nearlyFull reports whether a nonce in the window's last eighth is used.
func (w *Nonces) nearlyFull() bool {
	return slices.ContainsFunc(w.used[len(w.used)*7/8:], func(word uint64) bool { return word != 0 })
}

// use marks a nonce that Check has passed. The floor stays until advanceFloor, so that the order within a batch does not
// matter.
func (w *Nonces) use(n uint64) {
	i := n - w.Floor - 1
	w.used[i/64] |= 1 << (i % 64)
}

// advanceFloor moves the floor over the used nonces directly above it.
func (w *Nonces) advanceFloor() {
	run := 0
	for run < NonceWindow {
		ones := bits.TrailingZeros64(^w.used[run/64])
		run += ones
		if ones < 64 {
			break
		}
	}
	if run == 0 {
		return
	}

	w.Floor += uint64(run)
	words, shift := run/64, run%64
	for i := range w.used {
		var lo, hi uint64
		if i+words < len(w.used) {
			lo = w.used[i+words]
		}
		if i+words+1 < len(w.used) {
			hi = w.used[i+words+1]
		}
		w.used[i] = lo>>shift | hi<<(64-shift) // shift 0: hi<<64 is 0
	}
}

// encode returns floor u64, until i64, and the bitmap (bit 0 of byte 0 is floor+1) without its trailing zero bytes.
func (w *Nonces) encode() []byte {
	b := make([]byte, 16, 16+NonceWindow/8)
	binary.LittleEndian.PutUint64(b, w.Floor)
	binary.LittleEndian.PutUint64(b[8:], uint64(w.ForgetAt))
	for _, word := range w.used {
		b = binary.LittleEndian.AppendUint64(b, word)
	}
	for len(b) > 16 && b[len(b)-1] == 0 {
		b = b[:len(b)-1]
	}
	return b
}

func parseWindow(v []byte) (w Nonces, err error) {
	if len(v) < 16 || len(v) > 16+NonceWindow/8 || len(v) > 16 && (v[len(v)-1] == 0 || v[16]&1 != 0) {
		return w, corruptError("a nonce window", v)
	}
	w.Floor = binary.LittleEndian.Uint64(v)
	w.ForgetAt = int64(binary.LittleEndian.Uint64(v[8:]))
	if w.ForgetAt < 0 {
		return w, corruptError("a nonce window", v)
	}
	for i, x := range v[16:] {
		w.used[i/8] |= uint64(x) << (8 * (i % 8))
	}
	return w, nil
}
