package ledger

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/geometry"
	"github.com/phantom-paradox/paradox/network"
)

// Bounds of a chunk, so that it fits into one Solana transaction of 4,096 bytes with its accounts (docs/spec/settlement.md).
const (
	// ChunkRoom bounds a chunk's bytes plus PageCost for each page that it touches.
	ChunkRoom = 3800
	// FirstChunkRoom bounds the first chunk of a settlement likewise, so that it fits beside the signatures of 21 members.
	FirstChunkRoom = 2300
	// PageCost is the part of ChunkRoom that one more account takes, in bytes.
	PageCost = 33
	// MaxPages is the largest number of pages that a chunk touches.
	MaxPages = 16
	// PageEntries is the number of entries of a page.
	PageEntries = 1024
	// MaxItems is the largest number of items that a chunk moves. With their accounts they also fit beside the signatures of 21 members.
	MaxItems = 16
)

// MaxChunks is the largest number of chunks that the vault applies for one height.
const MaxChunks = 1024

// The kinds of a chunk: its first byte.
const (
	ChunkDebits  uint8 = 0x00
	ChunkCredits uint8 = 0x01
	ChunkItems   uint8 = 0x02
	ChunkMembers uint8 = 0xff
)

const (
	chunkHead       = 1 + 32
	chunkMemberSize = 32 + 2
	itemMoveSize    = 32 + 32 + 32
	chunkDomain     = "paradox/chunk/1"
)

// ErrEncoding means that bytes are not in their only valid form.
var ErrEncoding = errors.New("the bytes are not canonical")

// A Chunk is one step of a settlement: debits or credits of entries of one purse, new owners of items, or a change of members.
type Chunk struct {
	Kind    uint8
	Mint    intent.Key    // of debits and credits
	Pairs   []Pair        // of debits and credits, entries ascending
	Items   []ItemMove    // of items, mints ascending
	Members []ChunkMember // of a change of members
}

// An ItemMove gives an item whose token lies in the vault to another owner.
type ItemMove struct {
	Mint, Before, After intent.Key
}

// A Pair is the change of one entry: by how much it is debited or credited.
type Pair struct {
	Entry  uint32
	Amount uint64
}

// A ChunkMember is a member as the vault knows it: a voting key and its weight.
type ChunkMember struct {
	Key    intent.Key
	Weight uint16
}

// Encode returns the bytes that the vault applies.
func (c *Chunk) Encode() []byte {
	b := []byte{c.Kind}
	if c.Kind == ChunkItems {
		for _, m := range c.Items {
			b = append(append(append(b, m.Mint[:]...), m.Before[:]...), m.After[:]...)
		}
		return b
	}
	if c.Kind == ChunkMembers {
		b = append(b, byte(len(c.Members)))
		for _, m := range c.Members {
			b = append(b, m.Key[:]...)
			b = binary.LittleEndian.AppendUint16(b, m.Weight)
		}
		return b
	}

	b = append(b, c.Mint[:]...)
	var last uint32
	for _, p := range c.Pairs {
		b = binary.AppendUvarint(b, uint64(p.Entry-last))
		b = binary.AppendUvarint(b, p.Amount)
		last = p.Entry
	}
	return b
}

// Pages returns the pages that the chunk touches, ascending.
func (c *Chunk) Pages() []uint32 {
	var out []uint32
	for _, p := range c.Pairs {
		if page := p.Entry / PageEntries; len(out) == 0 || out[len(out)-1] != page {
			out = append(out, page)
		}
	}
	return out
}

// ParseChunk reads one chunk. It refuses chunks that a settlement never contains.
func ParseChunk(b []byte) (*Chunk, error) {
	if len(b) == 0 {
		return nil, fmt.Errorf("%w: an empty chunk", ErrEncoding)
	}
	if b[0] == ChunkMembers {
		return parseMemberChunk(b[1:])
	}
	if b[0] == ChunkItems {
		return parseItemChunk(b[1:])
	}
	if b[0] > ChunkCredits || len(b) <= chunkHead {
		return nil, fmt.Errorf("%w: a chunk with tag %d of %d bytes", ErrEncoding, b[0], len(b))
	}

	c := &Chunk{Kind: b[0], Mint: intent.Key(b[1:chunkHead])}
	rest := b[chunkHead:]
	var at uint64
	for first := true; len(rest) > 0; first = false {
		gap, n := Uvarint(rest)
		amount, m := Uvarint(rest[n:])
		if n == 0 || m == 0 || amount == 0 || gap == 0 && !first {
			return nil, fmt.Errorf("%w: entry %d of a chunk", ErrEncoding, len(c.Pairs))
		}

		if at += gap; gap > 1<<32-1 || at > 1<<32-1 {
			return nil, fmt.Errorf("%w: a chunk's entry numbers do not fit 32 bits", ErrEncoding)
		}
		c.Pairs = append(c.Pairs, Pair{Entry: uint32(at), Amount: amount})
		rest = rest[n+m:]
	}
	if pages := len(c.Pages()); pages > MaxPages || len(b) > ChunkRoom-PageCost*pages {
		return nil, fmt.Errorf("%w: a chunk of %d bytes on %d pages fits no transaction", ErrEncoding, len(b), pages)
	}
	return c, nil
}

func parseMemberChunk(b []byte) (*Chunk, error) {
	if len(b) == 0 || b[0] == 0 || b[0] > network.MaxMembers || len(b) != 1+chunkMemberSize*int(b[0]) {
		return nil, fmt.Errorf("%w: a change of members", ErrEncoding)
	}
	c := &Chunk{Kind: ChunkMembers}
	for b = b[1:]; len(b) > 0; b = b[chunkMemberSize:] {
		c.Members = append(c.Members, ChunkMember{Key: intent.Key(b[:32]), Weight: binary.LittleEndian.Uint16(b[32:])})
	}
	return c, nil
}

func parseItemChunk(b []byte) (*Chunk, error) {
	if len(b) == 0 || len(b)%itemMoveSize != 0 || len(b) > MaxItems*itemMoveSize {
		return nil, fmt.Errorf("%w: a chunk of items", ErrEncoding)
	}
	c := &Chunk{Kind: ChunkItems}
	for ; len(b) > 0; b = b[itemMoveSize:] {
		m := ItemMove{Mint: intent.Key(b[:32]), Before: intent.Key(b[32:64]), After: intent.Key(b[64:itemMoveSize])}
		if n := len(c.Items); n > 0 && bytes.Compare(c.Items[n-1].Mint[:], m.Mint[:]) >= 0 {
			return nil, fmt.Errorf("%w: a chunk's items do not ascend", ErrEncoding)
		}
		c.Items = append(c.Items, m)
	}
	return c, nil
}

// Uvarint reads a minimal LEB128 of at most 64 bits; n is 0 if there is none.
func Uvarint(b []byte) (v uint64, n int) {
	v, n = binary.Uvarint(b)
	if n <= 0 || n > 1 && b[n-1] == 0 {
		return 0, 0
	}
	return v, n
}

// chunks divides an outcome into the settlement chunks that the vault applies. debits and credits are absolute amounts.
func chunks(g geometry.Vault, debits, credits []purseChange, items []ItemMove, members []network.Member) [][]byte {
	var out [][]byte
	for k, list := range [][]purseChange{debits, credits} {
		slices.SortFunc(list, func(a, b purseChange) int {
			if c := bytes.Compare(a.mint[:], b.mint[:]); c != 0 {
				return c
			}
			return int(int64(a.Entry) - int64(b.Entry))
		})

		for len(list) > 0 {
			room := ChunkRoom
			if len(out) == 0 {
				room = FirstChunkRoom
			}

			c, n := fillChunk(g, list, []uint8{ChunkDebits, ChunkCredits}[k], room)
			out = append(out, c.Encode())
			list = list[n:]
		}
	}

	slices.SortFunc(items, func(a, b ItemMove) int { return bytes.Compare(a.Mint[:], b.Mint[:]) })
	for list := range slices.Chunk(items, MaxItems) {
		out = append(out, (&Chunk{Kind: ChunkItems, Items: list}).Encode())
	}
	if members != nil {
		c := &Chunk{Kind: ChunkMembers}
		for _, m := range members {
			c.Members = append(c.Members, ChunkMember{m.Key, m.Weight})
		}
		out = append(out, c.Encode())
	}
	return out
}

// purseChange is a change of one entry of a purse.
type purseChange struct {
	mint intent.Key
	Pair
}

// fillChunk puts as many changes of one purse as fit into one chunk, from the first on, and returns their number. room bounds the chunk's
// bytes plus PageCost for each page.
func fillChunk(g geometry.Vault, list []purseChange, kind uint8, room int) (c *Chunk, n int) {
	c = &Chunk{Kind: kind, Mint: list[0].mint}
	size, pages := chunkHead, 0
	var last uint32
	for n < len(list) && list[n].mint == c.Mint {
		p := list[n].Pair
		if n == 0 || p.Entry/g.PageEntries != last/g.PageEntries {
			pages++
		}

		size += uvarintLen(uint64(p.Entry-last)) + uvarintLen(p.Amount)
		if pages > g.ChunkPages || size > room-PageCost*pages {
			break
		}
		c.Pairs = append(c.Pairs, p)
		last = p.Entry
		n++
	}
	return c, n
}

func uvarintLen(v uint64) int {
	n := 1
	for ; v >= 0x80; v >>= 7 {
		n++
	}
	return n
}

// SettlementHead returns what the vault expects before a chunk, given what it expects after it.
func SettlementHead(chunk []byte, next intent.Hash) intent.Hash {
	h := sha256.New()
	h.Write([]byte(chunkDomain))
	h.Write(chunk)
	h.Write(next[:])
	return intent.Hash(h.Sum(nil))
}

// SettlementHeads returns the heads of a settlement's hash chain: heads[i] is what the vault expects before chunk i, and the
// last one is zero. heads[0] is the header's settlement head.
func SettlementHeads(chunks [][]byte) []intent.Hash {
	heads := make([]intent.Hash, len(chunks)+1)
	for i := len(chunks) - 1; i >= 0; i-- {
		heads[i] = SettlementHead(chunks[i], heads[i+1])
	}
	return heads
}
