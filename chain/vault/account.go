package vault

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Sizes and bounds of the program's accounts.
const (
	VaultSize      = 1058
	PurseSize      = 120
	PageHeaderSize = 48
	EntrySize      = 108
	MaxMembers     = 21                 // all of them can sign one transaction of version 1
	PageEntries    = ledger.PageEntries // a page grows to 110,640 bytes
	MaxPages       = ledger.MaxPages
	MaxChunks      = ledger.MaxChunks // chunks of a height: what is certified can be undone in as many transactions

	// Everything is the amount of a request that stays until its owner closes the entry.
	Everything = ledger.Everything
	// ReceiveOnly is the amount of a standing request, which forbids every debit of an entry.
	ReceiveOnly = ledger.ReceiveOnly

	vaultVersion = 2
	membersAt    = 344 // offset of the members in a Vault
	memberSize   = 34
)

// ErrLayout is returned for bytes that are not the account asked for.
var ErrLayout = errors.New("not an account of this kind")

// Discriminator is the first 8 bytes of an account of that name. It hashes only names that the program does not have.
func Discriminator(name string) [8]byte {
	switch name {
	case "Vault":
		return [8]byte{0xd3, 0x08, 0xe8, 0x2b, 0x02, 0x98, 0x75, 0x77}
	case "Purse":
		return [8]byte{0xe3, 0x7d, 0x9d, 0xe0, 0x02, 0x48, 0x74, 0x5b}
	case "Page":
		return [8]byte{0x85, 0x7f, 0xc0, 0x57, 0xce, 0x95, 0xc3, 0x0e}
	case "Item":
		return [8]byte{0x5c, 0x9d, 0xa3, 0x82, 0x48, 0xfe, 0x56, 0xd8}
	}
	h := sha256.Sum256([]byte("account:" + name))
	return [8]byte(h[:8])
}

// A Clock is a moment of the cluster.
type Clock struct {
	Slot uint64
	Time int64 // unix seconds
}

// Pending is the certified height that is being applied, or undone.
type Pending struct {
	CreditsBegun bool
	Reversing    bool   // it is being undone: no chunk is applied any more
	Chunks       uint16 // applied, at most MaxChunks
	Height       uint64
	Digest       intent.Hash
	Cut          uint64
	NextHead     intent.Hash
	Accumulator  intent.Hash
	SinceSlot    uint64
	Since        uint64 // unix seconds
}

// A Vault is the account of a network.
type Vault struct {
	Bump          uint8
	Members       []Member
	Network       intent.Hash
	FeeOwner      intent.Key
	Threshold     uint32
	Epoch         uint32
	Generation    uint32
	PursesFlying  uint32 // purses with funds in flight
	WithdrawDelay uint64 // seconds
	DropTime      uint64 // seconds
	Gap           uint32 // slots that the vault stays free after a height, at least
	Height        uint64
	LastDigest    intent.Hash
	EventNumber   uint64
	EventHash     intent.Hash
	Floor         uint64
	NextSlot      uint64   // the first in which a height may be certified
	Pending       *Pending // nil: none
}

// Threshold is floor(2*total/3): a quorum weighs more.
func Threshold(members []Member) uint32 {
	var total uint32
	for _, m := range members {
		total += uint32(m.Weight)
	}
	return 2 * total / 3
}

// MemberIndex is the place of a key among the members, -1 if it is none.
func (v *Vault) MemberIndex(key intent.Key) int {
	for i, m := range v.Members {
		if m.Key == key {
			return i
		}
	}
	return -1
}

// Encode is the account's data. It needs at most MaxMembers members.
func (v *Vault) Encode() []byte {
	d := make([]byte, VaultSize)
	disc := Discriminator("Vault")
	copy(d, disc[:])
	d[8], d[9], d[10] = vaultVersion, v.Bump, byte(len(v.Members))
	copy(d[16:], v.Network[:])
	copy(d[48:], v.FeeOwner[:])
	le := binary.LittleEndian
	le.PutUint32(d[80:], v.Threshold)
	le.PutUint32(d[84:], v.Epoch)

	le.PutUint32(d[88:], v.Generation)
	le.PutUint32(d[92:], v.PursesFlying)
	le.PutUint64(d[96:], v.WithdrawDelay)
	le.PutUint64(d[104:], v.DropTime)
	le.PutUint64(d[112:], v.Height)
	copy(d[120:], v.LastDigest[:])
	le.PutUint64(d[152:], v.EventNumber)
	copy(d[160:], v.EventHash[:])
	le.PutUint64(d[192:], v.Floor)
	le.PutUint64(d[200:], v.NextSlot)
	le.PutUint32(d[336:], v.Gap)

	if p := v.Pending; p != nil {
		p.encode(d)
	}

	for i, m := range v.Members {
		copy(d[membersAt+memberSize*i:], m.Key[:])
		le.PutUint16(d[membersAt+memberSize*i+32:], m.Weight)
	}

	return d
}

func (p *Pending) encode(d []byte) {
	le := binary.LittleEndian
	d[11], d[12], d[13] = 1, bit(p.CreditsBegun), bit(p.Reversing)
	le.PutUint16(d[14:], p.Chunks)
	le.PutUint64(d[208:], p.Height)
	copy(d[216:], p.Digest[:])
	le.PutUint64(d[248:], p.Cut)
	copy(d[256:], p.NextHead[:])
	copy(d[288:], p.Accumulator[:])
	le.PutUint64(d[320:], p.SinceSlot)
	le.PutUint64(d[328:], p.Since)
}

// DecodeVault reads a Vault account's data.
func DecodeVault(d []byte) (*Vault, error) {
	if err := checkLayout(d, "Vault", VaultSize); err != nil {
		return nil, err
	}

	n := int(d[10])
	if d[8] != vaultVersion || n < 1 || n > MaxMembers {
		return nil, fmt.Errorf("%w: Vault of version %d with %d members", ErrLayout, d[8], n)
	}
	le := binary.LittleEndian

	v := &Vault{
		Bump: d[9], Network: intent.Hash(d[16:48]), FeeOwner: intent.Key(d[48:80]),
		Threshold: le.Uint32(d[80:]), Epoch: le.Uint32(d[84:]), Generation: le.Uint32(d[88:]), PursesFlying: le.Uint32(d[92:]),
		WithdrawDelay: le.Uint64(d[96:]), DropTime: le.Uint64(d[104:]), Height: le.Uint64(d[112:]),
		LastDigest: intent.Hash(d[120:152]), EventNumber: le.Uint64(d[152:]), EventHash: intent.Hash(d[160:192]),
		Floor: le.Uint64(d[192:]), NextSlot: le.Uint64(d[200:]), Gap: le.Uint32(d[336:]),
	}
	if d[11] != 0 {
		v.Pending = &Pending{
			CreditsBegun: d[12] != 0, Reversing: d[13] != 0, Chunks: le.Uint16(d[14:]), Height: le.Uint64(d[208:]), Digest: intent.Hash(d[216:248]),
			Cut: le.Uint64(d[248:]), NextHead: intent.Hash(d[256:288]), Accumulator: intent.Hash(d[288:320]),
			SinceSlot: le.Uint64(d[320:]), Since: le.Uint64(d[328:]),
		}
	}

	v.Members = parseMembers(d[membersAt:], n)

	return v, nil
}

// A Purse counts the funds of one mint.
type Purse struct {
	Vault    solana.PublicKey
	Mint     intent.Key
	Tokens   solana.PublicKey
	InFlight uint64
	Entries  uint32
	Bump     uint8
}

// Encode is the account's data.
func (p *Purse) Encode() []byte {
	d := make([]byte, PurseSize)
	disc := Discriminator("Purse")
	copy(d, disc[:])
	copy(d[8:], p.Vault[:])
	copy(d[40:], p.Mint[:])
	copy(d[72:], p.Tokens[:])
	binary.LittleEndian.PutUint64(d[104:], p.InFlight)
	binary.LittleEndian.PutUint32(d[112:], p.Entries)
	d[116] = p.Bump
	return d
}

// DecodePurse reads a Purse account's data.
func DecodePurse(d []byte) (*Purse, error) {
	if err := checkLayout(d, "Purse", PurseSize); err != nil {
		return nil, err
	}
	return &Purse{
		Vault: solana.PublicKey(d[8:40]), Mint: intent.Key(d[40:72]), Tokens: solana.PublicKey(d[72:104]),
		InFlight: binary.LittleEndian.Uint64(d[104:]), Entries: binary.LittleEndian.Uint32(d[112:]), Bump: d[116],
	}, nil
}

// An Entry is an owner's balance in a purse.
type Entry struct {
	Owner     intent.Key
	Available uint64
	Requested uint64 // Everything: the owner wants to close it
	Request   uint64 // event number of the request
	Unlock    uint64 // unix seconds
	Payer     intent.Key
	Rent      uint64 // lamports, which go back to the payer when the entry is closed
	Number    uint32
}

// Put writes the entry over EntrySize bytes.
func (e *Entry) Put(d []byte) {
	copy(d[:32], e.Owner[:])
	le := binary.LittleEndian
	le.PutUint64(d[32:], e.Available)
	le.PutUint64(d[40:], e.Requested)
	le.PutUint64(d[48:], e.Request)
	le.PutUint64(d[56:], e.Unlock)
	copy(d[64:], e.Payer[:])
	le.PutUint64(d[96:], e.Rent)
	le.PutUint32(d[104:], e.Number)
}

// ReadEntry reads EntrySize bytes.
func ReadEntry(d []byte) Entry {
	le := binary.LittleEndian
	return Entry{
		Owner: intent.Key(d[:32]), Available: le.Uint64(d[32:]), Requested: le.Uint64(d[40:]), Request: le.Uint64(d[48:]), Unlock: le.Uint64(d[56:]),
		Payer: intent.Key(d[64:96]), Rent: le.Uint64(d[96:]), Number: le.Uint32(d[104:]),
	}
}

// FindEntry returns the entry with this number, nil if it was closed or never opened. The numbers ascend.
func FindEntry(entries []Entry, number uint32) *Entry {
	i, ok := slices.BinarySearchFunc(entries, number, func(e Entry, n uint32) int { return cmp.Compare(e.Number, n) })
	if !ok {
		return nil
	}
	return &entries[i]
}

// A Page holds the entries of a purse with the numbers from Index * PageEntries on, but for those that were closed.
type Page struct {
	Purse   solana.PublicKey
	Index   uint32
	Entries []Entry
}

// Encode is the account's data.
func (p *Page) Encode() []byte {
	d := make([]byte, PageHeaderSize+EntrySize*len(p.Entries))
	disc := Discriminator("Page")
	copy(d, disc[:])
	copy(d[8:], p.Purse[:])
	binary.LittleEndian.PutUint32(d[40:], p.Index)
	binary.LittleEndian.PutUint32(d[44:], uint32(len(p.Entries)))
	for i := range p.Entries {
		p.Entries[i].Put(d[PageHeaderSize+EntrySize*i:])
	}
	return d
}

// DecodePage reads a Page account's data.
func DecodePage(d []byte) (*Page, error) {
	disc := Discriminator("Page")
	if len(d) < PageHeaderSize || [8]byte(d[:8]) != disc {
		return nil, fmt.Errorf("%w: Page", ErrLayout)
	}
	n := int(binary.LittleEndian.Uint32(d[44:]))
	if n > PageEntries || len(d) != PageHeaderSize+EntrySize*n {
		return nil, fmt.Errorf("%w: Page of %d entries in %d bytes", ErrLayout, n, len(d))
	}
	p := &Page{Purse: solana.PublicKey(d[8:40]), Index: binary.LittleEndian.Uint32(d[40:]), Entries: make([]Entry, n)}
	for i := range p.Entries {
		p.Entries[i] = ReadEntry(d[PageHeaderSize+EntrySize*i:])
	}
	return p, nil
}

func checkLayout(d []byte, name string, size int) error {
	if disc := Discriminator(name); len(d) != size || [8]byte(d[:8]) != disc {
		return fmt.Errorf("%w: %s", ErrLayout, name)
	}
	return nil
}

func bit(b bool) byte {
	if b {
		return 1
	}
	return 0
}
