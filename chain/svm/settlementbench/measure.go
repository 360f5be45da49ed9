// Package settlementbench measures what the vault program costs on a real Solana virtual machine: compute units of every
// instruction, wallets a settlement transaction moves, rent and fees. The numbers are the machine's; nothing is estimated
// but where a field says so.
package settlementbench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sort"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Units is the cost of an instruction in compute units.
type Units struct {
	Name  string `json:"name"`
	Units uint64 `json:"units"`
}

// A Packing is the longest chunk over so many pages, in a transaction of its own: amounts of 4 and 5 bytes.
type Packing struct {
	Pages   int    `json:"pages"`
	Wallets int    `json:"wallets"`
	Bytes   int    `json:"bytes"`
	Units   uint64 `json:"units"`
}

// Rent has the deposits that accounts lock up, in lamports.
type Rent struct {
	Vault uint64 `json:"vault"`
	Purse uint64 `json:"purse"` // with its token account and the header of its first page
	Entry uint64 `json:"entry"`
}

// A Height is the cost of settling one height, without priority fees.
type Height struct {
	Members      int     `json:"members"`
	Wallets      int     `json:"wallets"`
	Transactions int     `json:"transactions"`
	Units        uint64  `json:"units"` // of all of them
	Lamports     uint64  `json:"lamports"`
	PerWallet    float64 `json:"lamports_per_wallet"`
	OneByOne     uint64  `json:"lamports_one_transfer_a_wallet"` // for comparison: 5,000 each
}

// A Report has the results of a measurement.
type Report struct {
	Units   []Units   `json:"units"`
	Packing []Packing `json:"packing"`
	Rent    Rent      `json:"rent"`
	Heights []Height  `json:"heights"`
}

// Measure runs all measurements. The server must serve its control methods and run the vault at program.
func Measure(ctx context.Context, s *svm.Server, program solana.PublicKey) (*Report, error) {
	f := &Report{}
	for _, step := range []struct {
		what string
		run  func(*lab)
		size int
	}{
		{"the life of a vault", f.life, 4},
		{"certificates of 21 members", f.certificates, vault.MaxMembers},
		{"packing", f.pack, 5},
		{"heights of 7 members", f.heights, 7},
		{"heights of 21 members", f.heights, vault.MaxMembers},
	} {
		l := newLab(ctx, s, program, step.what, step.size)

		step.run(l)
		if l.err != nil {
			return nil, fmt.Errorf("measuring %s: %w", step.what, l.err)
		}
	}
	return f, nil
}

func (f *Report) add(name string, s sample) { f.Units = append(f.Units, Units{name, s.units}) }

// life goes through every instruction once.
func (f *Report) life(l *lab) {
	payer := l.payer.PublicKey()
	me := intent.Key(payer)
	before := l.lamports()
	f.add("create vault, 4 members", l.do(l.CreateVault(payer, l.founding)))
	f.Rent.Vault = before - l.lamports() - fee
	before = l.lamports()
	f.add("add purse", l.do(l.AddPurse(payer, l.mint)))
	after := l.lamports()
	f.add("open entry", l.do(l.OpenEntry(payer, l.mint, me, 1)))
	f.Rent.Entry = after - l.lamports() - fee
	f.Rent.Purse = before - after - fee - f.Rent.Entry
	f.add("deposit", l.do(l.Deposit(payer, l.tokens(1000), l.mint, 1, 1000)))
	f.add("request withdrawal", l.do(l.Request(payer, l.mint, 1, 10)))
	f.add("cancel request", l.do(l.Cancel(payer, l.mint, 1)))

	l.do(l.Request(payer, l.mint, 1, 10))
	f.add("certify, 3 signatures, settles an empty height", l.decide(l.next()))
	f.add("withdraw, acknowledged", l.do(l.Withdraw(payer, l.tokens(0), l.mint, 1)))
	l.do(l.Request(payer, l.mint, 1, 10))
	l.pass(delay)
	f.add("withdraw, after the delay", l.do(l.Withdraw(payer, l.tokens(0), l.mint, 1)))

	debit := &vault.Chunk{Kind: vault.ChunkDebits, Mint: l.mint, Pairs: []vault.Pair{{Entry: 1, Amount: 5}}}
	h := l.next(debit.Encode(), debit.Encode())
	l.decide(h)
	l.do(l.chunk(l.Apply, h.chunks[0], h.heads[1]))
	l.pass(2 * delay)
	f.add("drop", l.do(l.Drop()))
	f.add("unapply, 1 wallet, the last", l.do(l.chunk(l.Unapply, h.chunks[0], intent.Hash{})))

	members := &vault.Chunk{Kind: vault.ChunkMembers}
	for i := range vault.MaxMembers {
		members.Members = append(members.Members, vault.Member{Key: intent.Key(newKey("new", i).PublicKey()), Weight: 1})
	}
	h = l.next(members.Encode())
	l.decide(h)
	f.add("apply, 21 new members", l.do(l.chunk(l.Apply, h.chunks[0], h.heads[1])))
}

// certificates measures certify by the number of signatures.
func (f *Report) certificates(l *lab) {
	f.add("create vault, 21 members", l.do(l.CreateVault(l.payer.PublicKey(), l.founding)))
	for _, n := range []int{15, 21} {
		f.add(fmt.Sprintf("certify, %d signatures", n), l.do(l.certify(l.next(), n)))
	}
}

// fee is one signature's.
const fee = 5000

func (l *lab) lamports() uint64 {
	if l.err != nil {
		return 0
	}
	out, err := l.s.Execute(l.ctx, nil, l.payer.PublicKey())
	if err != nil {
		l.err = err
		return 0
	}
	return out.Accounts[0].Lamports
}

// pageCounts are those that the settlement format was designed against.
func pageCounts() []int { return []int{1, 2, 4, 8, 15, 16} }

// pack measures full chunks over dense pages.
func (f *Report) pack(l *lab) {
	l.fill(16)
	for _, pages := range pageCounts() {
		debits := dense(l.mint, vault.ChunkDebits, pages, 0)
		h := l.next(debits.Encode(), []byte{0xff}) // the second is never applied
		l.decide(h)
		s := l.do(l.chunk(l.Apply, h.chunks[0], h.heads[1]))
		f.Packing = append(f.Packing, Packing{Pages: pages, Wallets: len(debits.Pairs), Bytes: s.bytes, Units: s.units})
		f.add(fmt.Sprintf("apply, %d wallets on %d pages", len(debits.Pairs), pages), s)
		l.pass(2 * delay)
		l.do(l.Drop())
		undo := l.do(l.chunk(l.Unapply, h.chunks[0], intent.Hash{}))
		f.add(fmt.Sprintf("unapply, %d wallets on %d pages", len(debits.Pairs), pages), undo)
	}
}

// fill founds the vault and puts full pages in place, every entry with funds.
func (l *lab) fill(pages int) {
	payer := l.payer.PublicKey()
	l.do(l.CreateVault(payer, l.founding))
	l.do(l.AddPurse(payer, l.mint))
	purse, _ := l.Purse(l.mint)
	for i := range pages {
		p := &vault.Page{Purse: purse, Index: uint32(i), Entries: make([]vault.Entry, vault.PageEntries)}
		for j := range p.Entries {
			p.Entries[j] = vault.Entry{Owner: intent.Key(payer), Available: 1 << 50, Number: uint32(i*vault.PageEntries + j)}
		}
		k, _ := l.Page(purse, uint32(i))
		l.put(k, l.program, p.Encode(), lamportsPerSOL)
	}
}

// maxChunk is the settlement format's bound on a chunk's bytes; the first of a height is shorter.
func maxChunk(pages int, first bool) int {
	if first {
		return ledger.FirstChunkRoom - 33*pages
	}
	return ledger.ChunkRoom - 33*pages
}

// dense is the fullest chunk over so many pages that fits: entries one or two apart, as on pages where most settle, and
// amounts of 4 and 5 bytes in equal parts.
func dense(mint intent.Key, kind uint8, pages int, skip uint32) *vault.Chunk {
	best := &vault.Chunk{}
	for share := 1; ; share++ {
		r := rand.New(rand.NewPCG(uint64(pages), 7))
		c := &vault.Chunk{Kind: kind, Mint: mint}
		for p := range pages {
			entry := uint32(p)*vault.PageEntries + skip
			for range share {
				amount := uint64(1)<<21 + r.Uint64N(1<<27)
				if r.IntN(2) == 0 {
					amount = 1<<28 + r.Uint64N(1<<34)
				}

				c.Pairs = append(c.Pairs, vault.Pair{Entry: entry, Amount: amount})
				if len(c.Encode()) > maxChunk(pages, false) { // the last page holds what is left
					if full := c.Pairs[:len(c.Pairs)-1]; len(full) > len(best.Pairs) {
						best = &vault.Chunk{Kind: kind, Mint: mint, Pairs: full}
					}
					if p == pages-1 {
						return best
					}
				}
				entry += 1 + uint32(r.IntN(4)/3) // a full chunk on one page stays on it
			}
		}

		if len(c.Encode()) <= maxChunk(pages, false) {
			best = c
		}
	}
}

// heights measures whole heights on one dense page after another.
func (f *Report) heights(l *lab) {
	l.fill(4)
	for _, wallets := range []int{20, 350, 1000, 3000} {
		all := l.settle(l.next(settlement(l.mint, wallets)...))
		out := Height{Members: len(l.members), Wallets: wallets, Transactions: len(all), OneByOne: uint64(wallets) * fee}
		for _, s := range all {
			out.Lamports += s.fee
			out.Units += s.units
		}
		out.PerWallet = float64(out.Lamports) / float64(wallets)
		f.Heights = append(f.Heights, out)
	}
}

// settlement moves funds from the first half of so many wallets to the second, the same amount each.
func settlement(mint intent.Key, wallets int) (chunks [][]byte) {
	const amount = 1 << 30 // 5 bytes
	pairs := make([]vault.Pair, wallets)
	for i := range pairs {
		pairs[i] = vault.Pair{Entry: uint32(i), Amount: amount}
	}

	chunks = appendChunks(chunks, vault.ChunkDebits, mint, pairs[:wallets/2])
	return appendChunks(chunks, vault.ChunkCredits, mint, pairs[wallets/2:])
}

// appendChunks adds the chunks of ascending pairs to a settlement, each as full as the format allows.
func appendChunks(chunks [][]byte, kind uint8, mint intent.Key, pairs []vault.Pair) [][]byte {
	for len(pairs) > 0 {
		first := func(n int) *vault.Chunk { return &vault.Chunk{Kind: kind, Mint: mint, Pairs: pairs[:n]} }
		n := sort.Search(min(len(pairs), ledger.ChunkRoom), func(last int) bool {
			c := first(last + 1)
			pages := len(c.Pages())
			return pages > ledger.MaxPages || len(c.Encode()) > maxChunk(pages, len(chunks) == 0)
		})

		chunks = append(chunks, first(n).Encode())
		pairs = pairs[n:]
	}
	return chunks
}
