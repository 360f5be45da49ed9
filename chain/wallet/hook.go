package wallet

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// A transfer hook lists the accounts that it needs in an account of its own. The list's address and
// the hook's instruction are those of github.com/solana-program/transfer-hook (interface/src, at
// 020c735). Its format is that of github.com/solana-program/libraries (tlv-account-resolution/src:
// state.rs, account.rs, seeds.rs and pubkey_data.rs, at 9850ca1).

// ErrHook means that the transfer hook of a mint asks for accounts that a withdrawal cannot pass.
var ErrHook = errors.New("the mint's transfer hook cannot be served, which only its issuer can change")

const (
	transferHookExtension = 14 // of a mint: the authority, then the hook's program
	maxHookAccounts       = 12 // as many as the vault passes on

	// hookExecute begins the hook's instruction, and is the type of the list among its records.
	hookExecute = "\x69\x25\x65\xc5\x4b\xfb\x66\x1a"
	// hookRuleSize is the size of a rule: its kind, 32 bytes of arguments, signer and writable.
	hookRuleSize = 35
)

// A hookCall is the instruction with which Token-2022 will call a hook, as far as it is resolved.
type hookCall struct {
	program  solana.PublicKey
	data     []byte
	accounts []*solana.AccountMeta // source, mint, destination, authority, the list, then its accounts
	read     func(solana.PublicKey) ([]byte, error)
}

// hookAccounts returns the accounts that a withdrawal must add for the mint's transfer hook, or nil
// if the mint has none. The vault lends them no signature, so an endpoint that lies about them can
// only make the withdrawal fail.
func (c *Client) hookAccounts(ctx context.Context, m Move) ([]*solana.AccountMeta, error) {
	mint, err := c.data(ctx, solana.PublicKey(m.Mint))
	hook := vault.Extension(mint, transferHookExtension)
	if err != nil || len(hook) != 64 || solana.PublicKey(hook[32:]).IsZero() {
		return nil, err
	}
	e, err := c.EntryAt(ctx, m.Mint, m.Entry)
	if err != nil {
		return nil, err
	}

	at, owner := c.cfg.Addresses, solana.PublicKey(m.Wallet)
	destination := at.Associated(owner, m.Mint)
	call := newHookCall(at, solana.PublicKey(hook[32:]), m.Mint, destination, min(e.Requested, e.Available))
	call.read = func(k solana.PublicKey) ([]byte, error) {
		d, err := c.data(ctx, k)
		if len(d) == 0 && k == destination { // the same transaction creates it
			d = slices.Concat(m.Mint[:], owner[:], make([]byte, tokenAccountSize-64))
		}
		return d, err
	}

	if err := call.resolve(); err != nil {
		return nil, err
	}
	return call.further(at.Withdraw(owner, destination, m.Mint, m.Entry).Accounts())
}

func newHookCall(at vault.Addresses, hook solana.PublicKey, mint intent.Key, to solana.PublicKey, n uint64) *hookCall {
	purse, _ := at.Purse(mint)
	tokens, _ := at.Tokens(purse)
	list, _, _ := solana.FindProgramAddress([][]byte{[]byte("extra-account-metas"), mint[:]}, hook) // two short seeds

	h := &hookCall{program: hook, data: binary.LittleEndian.AppendUint64([]byte(hookExecute), n)}
	for _, k := range []solana.PublicKey{tokens, solana.PublicKey(mint), to, purse, list} {
		h.accounts = append(h.accounts, solana.Meta(k))
	}
	return h
}

// hookListAt is the index of the list among the accounts of a hookCall.
const hookListAt = 4

// resolve appends the accounts that the hook's list names. A hook without a list needs none.
func (h *hookCall) resolve() error {
	list, err := h.read(h.accounts[hookListAt].PublicKey)
	if err != nil {
		return err
	}
	if len(list) == 0 {
		h.accounts = h.accounts[:hookListAt]
		return nil
	}

	rules, err := hookRules(list)
	if err != nil {
		return err
	}
	for rule := range slices.Chunk(rules, hookRuleSize) {
		k, err := h.address(rule[0], rule[1:33])
		if err != nil {
			return err
		}
		h.accounts = append(h.accounts, solana.NewAccountMeta(k, rule[34] != 0, false))
	}
	return nil
}

// hookRules finds the rules for transfers among the records {type 8, length u32, value} of a list.
func hookRules(list []byte) ([]byte, error) {
	const most = vault.WithdrawAccounts + maxHookAccounts // each may name an account that is there anyway

	for c := (cursor{rest: list}); len(c.rest) > 0; {
		kind, value := c.take(8), cursor{rest: c.take(c.uint32())}
		if !bytes.Equal(kind, []byte(hookExecute)) {
			continue
		}

		count := value.uint32()
		if count > most {
			return nil, fmt.Errorf("%w: it asks for %d accounts", ErrHook, count)
		}
		if rules := value.take(count * hookRuleSize); !value.short {
			return rules, nil
		}
	}
	return nil, fmt.Errorf("%w: its list of accounts is malformed", ErrHook)
}

// address resolves one rule.
func (h *hookCall) address(kind byte, args []byte) (solana.PublicKey, error) {
	const fixed, ownAddress, stored, foreignAddress = 0, 1, 2, 128
	const inInstruction, inAccount = 1, 2

	var key []byte
	var err error
	switch {
	case kind == fixed:
		key = args
	case kind == ownAddress:
		return h.derive(h.program, args)
	case kind >= foreignAddress && int(kind-foreignAddress) < len(h.accounts):
		return h.derive(h.accounts[kind-foreignAddress].PublicKey, args)

	case kind == stored && args[0] == inInstruction:
		key, err = hookBytes(h.data, args[1], 32)
	case kind == stored && args[0] == inAccount:
		key, err = h.accountBytes(args[1], args[2], 32)
	default:
		err = fmt.Errorf("%w: it names an account by the unknown rule %d", ErrHook, kind)
	}

	if err != nil {
		return solana.PublicKey{}, err
	}
	return solana.PublicKey(key), nil
}

// derive resolves the seeds of a program-derived address.
func (h *hookCall) derive(program solana.PublicKey, args []byte) (solana.PublicKey, error) {
	var seeds [][]byte
	for c := (cursor{rest: args}); len(c.rest) > 0 && c.rest[0] != 0; {
		seed, err := h.seed(&c)
		if err != nil {
			return solana.PublicKey{}, err
		}
		if c.short || len(seed) > solana.MaxSeedLength {
			return solana.PublicKey{}, fmt.Errorf("%w: a seed in its list is malformed", ErrHook)
		}
		seeds = append(seeds, seed)
	}

	k, _, err := solana.FindProgramAddress(seeds, program)
	if err != nil {
		return k, fmt.Errorf("%w: %w", ErrHook, err)
	}
	return k, nil
}

func (h *hookCall) seed(c *cursor) ([]byte, error) {
	const literal, inInstruction, accountKey, inAccount = 1, 2, 3, 4

	switch c.byte() {
	case literal:
		return c.take(uint32(c.byte())), nil
	case inInstruction:
		return hookBytes(h.data, c.byte(), c.byte())
	case accountKey:
		if i := int(c.byte()); i < len(h.accounts) {
			return h.accounts[i].PublicKey[:], nil
		}
	case inAccount:
		return h.accountBytes(c.byte(), c.byte(), c.byte())
	}
	return nil, fmt.Errorf("%w: a seed in its list is malformed", ErrHook)
}

func (h *hookCall) accountBytes(account, at, n byte) ([]byte, error) {
	if int(account) >= len(h.accounts) {
		return nil, fmt.Errorf("%w: it reads account %d of %d", ErrHook, account, len(h.accounts))
	}
	d, err := h.read(h.accounts[account].PublicKey)
	if err != nil {
		return nil, err
	}
	return hookBytes(d, at, n)
}

func hookBytes(d []byte, at, n byte) ([]byte, error) {
	if int(at)+int(n) > len(d) {
		return nil, fmt.Errorf("%w: it reads %d bytes at offset %d of %d bytes", ErrHook, n, at, len(d))
	}
	return d[at:][:n], nil
}

// further returns the hook's program, its list and the list's accounts, without those that the
// withdrawal has already: the vault refuses an account that stands twice.
func (h *hookCall) further(own []*solana.AccountMeta) ([]*solana.AccountMeta, error) {
	var out []*solana.AccountMeta
	for _, a := range append([]*solana.AccountMeta{solana.Meta(h.program)}, h.accounts[hookListAt:]...) {
		same := func(b *solana.AccountMeta) bool { return b.PublicKey == a.PublicKey }
		if i := slices.IndexFunc(out, same); i >= 0 {
			out[i].IsWritable = out[i].IsWritable || a.IsWritable
		} else if !slices.ContainsFunc(own, same) {
			out = append(out, a)
		}
	}

	if len(out) > maxHookAccounts {
		return nil, fmt.Errorf("%w: it needs %d accounts, and the vault passes on %d", ErrHook, len(out), maxHookAccounts)
	}
	return out, nil
}
