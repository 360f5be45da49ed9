package settlementbench

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

const (
	lamportsPerSOL = 1_000_000_000
	gap            = 3  // slots between heights of the vault that is measured
	delay          = 10 // seconds: its withdraw delay and drop time
	decimals       = 6
)

// lab is a machine with a vault in it. Its first failure stays: what follows does nothing, and Measure reports it.
type lab struct {
	vault.Addresses
	ctx      context.Context
	s        *svm.Server
	program  solana.PublicKey
	payer    solana.PrivateKey
	members  []solana.PrivateKey
	founding *vault.Founding
	mint     intent.Key
	slot     uint64 // a second each
	nonce    uint64
	err      error
}

func newKey(parts ...any) solana.PrivateKey {
	seed := sha256.Sum256([]byte(fmt.Sprint(parts...)))
	return solana.PrivateKey(ed25519.NewKeyFromSeed(seed[:]))
}

// newLab prepares a vault of its own for what is measured.
func newLab(ctx context.Context, s *svm.Server, program solana.PublicKey, what string, members int) *lab {
	l := &lab{ctx: ctx, s: s, program: program, payer: newKey("payer"), slot: 1000}
	l.founding = &vault.Founding{WithdrawDelay: delay, DropTime: delay, Gap: gap, FeeOwner: intent.Key(newKey("fees").PublicKey()), Rest: sha256.Sum256([]byte(what))}
	for i := range members {
		m := newKey("member", members, i)
		l.members = append(l.members, m)
		l.founding.Members = append(l.founding.Members, vault.Member{Key: intent.Key(m.PublicKey()), Weight: 1})
	}

	l.founding.Threshold = vault.Threshold(l.founding.Members)
	l.Addresses = vault.NewAddresses(intent.Key(program), l.founding.Hash(program))
	l.put(l.payer.PublicKey(), solana.SystemProgramID, nil, 1000*lamportsPerSOL)
	mint := make([]byte, 82)
	mint[44], mint[45] = decimals, 1
	l.mint = intent.Key(newKey("mint").PublicKey())
	l.put(solana.PublicKey(l.mint), solana.TokenProgramID, mint, lamportsPerSOL)
	l.pass(0)
	return l
}

func (l *lab) put(k, owner solana.PublicKey, data []byte, lamports uint64) {
	if l.err == nil {
		l.err = l.s.SetAccounts(l.ctx, svm.Account{Key: k, Owner: owner, Data: data, Lamports: lamports})
	}
}

// tokens is a new token account of the payer with that balance.
func (l *lab) tokens(amount uint64) solana.PublicKey {
	l.nonce++
	k := newKey("tokens", l.nonce).PublicKey()
	d := make([]byte, 165)
	copy(d, l.mint[:])
	copy(d[32:], l.payer.PublicKey().Bytes())
	binary.LittleEndian.PutUint64(d[64:], amount)
	d[108] = 1
	l.put(k, solana.TokenProgramID, d, lamportsPerSOL)
	return k
}

// pass lets slots pass, a second each.
func (l *lab) pass(slots uint64) {
	l.slot += slots
	if l.err == nil {
		l.err = l.s.SetClock(l.ctx, l.slot, int64(l.slot))
	}
}

// A sample is the measured cost of one transaction.
type sample struct {
	units uint64
	fee   uint64
	bytes int
}

// do runs instructions in one transaction, as the settler sends it.
func (l *lab) do(ixs ...solana.Instruction) sample {
	if l.err != nil {
		return sample{}
	}
	l.nonce++
	var hash solana.Hash
	binary.LittleEndian.PutUint64(hash[:], l.nonce)
	tx, err := vault.NewTransaction(l.payer.PublicKey(), hash, 0, ixs...)
	if err == nil {
		_, err = tx.Sign(func(solana.PublicKey) *solana.PrivateKey { return &l.payer })
	}
	if err != nil {
		l.err = fmt.Errorf("building a transaction: %w", err)
		return sample{}
	}

	raw, err := tx.MarshalBinary()
	if err != nil {
		l.err = fmt.Errorf("encoding a transaction: %w", err)
		return sample{}
	}

	out, err := l.s.Execute(l.ctx, [][]byte{raw})
	if err != nil {
		l.err = err
		return sample{}
	}
	r := out.Results[0]
	if r.Failed() {
		l.err = fmt.Errorf("transaction of %d bytes failed: %s: %v", len(raw), r.Err, r.Logs)
	}
	return sample{units: r.Units, fee: r.Fee, bytes: len(raw)}
}

func (l *lab) vaultNow() *vault.Vault {
	if l.err != nil {
		return &vault.Vault{}
	}
	out, err := l.s.Execute(l.ctx, nil, l.Vault)
	if err == nil && out.Accounts[0] == nil {
		err = fmt.Errorf("there is no vault at %s", l.Vault)
	}

	if err != nil {
		l.err = err
		return &vault.Vault{}
	}
	v, err := vault.DecodeVault(out.Accounts[0].Data)
	if err != nil {
		l.err = err
		return &vault.Vault{}
	}
	return v
}

// A height is a header of chunks that the members sign.
type height struct {
	vault.Certificate
	chunks [][]byte
	heads  []intent.Hash
}

func (l *lab) next(chunks ...[]byte) *height {
	v := l.vaultNow()
	if v.NextSlot > l.slot {
		l.pass(v.NextSlot - l.slot)
	}
	h := &height{chunks: chunks, heads: vault.Heads(chunks)}
	h.Instance = ledger.Instance{Epoch: v.Epoch, Height: v.Height + 1, Generation: v.Generation}
	h.Cut, h.Head = v.EventNumber, h.heads[0]
	return h
}

// certify is the instruction with the signatures of the first members.
func (l *lab) certify(h *height, signatures int) solana.Instruction {
	c := h.Certificate
	message := c.Message(l.founding.Hash(l.program))
	for i, m := range l.members[:signatures] {
		c.Signed = append(c.Signed, vault.MemberSignature{Member: uint8(i), Signature: intent.Signature(ed25519.Sign(ed25519.PrivateKey(m), message))})
	}
	return l.Certify(&c)
}

// quorum is how many of so many members of one weight certify.
func quorum(members int) int { return 2*members/3 + 1 }

// decide makes a header pending with the signatures of a quorum.
func (l *lab) decide(h *height) sample { return l.do(l.certify(h, quorum(len(l.members)))) }

func (l *lab) chunk(build func(chunk []byte, hash intent.Hash) (solana.Instruction, error), chunk []byte, hash intent.Hash) solana.Instruction {
	ix, err := build(chunk, hash)
	if err != nil && l.err == nil {
		l.err = err
	}
	return ix
}

// settle brings a height on chain in as few transactions as hold it.
func (l *lab) settle(h *height) (all []sample) {
	ixs := []solana.Instruction{l.certify(h, quorum(len(l.members)))}
	for i, c := range h.chunks {
		ixs = append(ixs, l.chunk(l.Apply, c, h.heads[i+1]))
	}
	if l.err != nil {
		return nil
	}

	for _, ixs := range vault.Pack(l.payer.PublicKey(), ixs) {
		all = append(all, l.do(ixs...))
	}
	return all
}
