package model

import (
	"crypto/sha256"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// Version is the text whose hash a network file on the model of revision 1 pins as its code hash.
// [vault.Revision.ModelText] returns the text of each revision.
const Version = "paradox vault model 2"

// CodeHash returns the code hash of a network file on the model of the latest revision.
func CodeHash() [32]byte { return CodeHashOf(vault.LatestRevision) }

// CodeHashOf returns the code hash of a network file on the model of a revision.
func CodeHashOf(r vault.Revision) [32]byte { return sha256.Sum256([]byte(r.ModelText())) }

// An Account is an account of the cluster.
type Account struct {
	Lamports   uint64
	Owner      solana.PublicKey
	Data       []byte
	Executable bool
}

// A Meta is an account as an instruction sees it. The account is shared: what a called program does to it shows here.
type Meta struct {
	Key      solana.PublicKey
	Signer   bool
	Writable bool
	*Account
}

// A Clock is the Clock sysvar.
type Clock = vault.Clock

// A Runtime runs the program.
type Runtime interface {
	Clock() Clock
	// Rent is the Rent sysvar: lamports per byte and year, and the threshold in years.
	Rent() (perByteYear uint64, threshold float64)
	// Verify reports whether a signature is valid, by the rule of intent.VerifySignature.
	Verify(key intent.Key, message []byte, signature intent.Signature) bool
	// Invoke runs another program's instruction, signed by the running program for the addresses of these seeds (bump
	// included). Its error is passed on as it is.
	Invoke(program solana.PublicKey, metas []*solana.AccountMeta, data []byte, seeds ...[][]byte) error
	// Returned returns the return data of the program that was called last.
	Returned() []byte
}

// maxAccounts is the number of accounts of the largest withdraw instruction.
const maxAccounts = 20

// ExecuteRevision runs one instruction of the vault program at address program, by the rules of a revision. On an error
// the host discards every change. Errors of the program are vault.Code.
func ExecuteRevision(r vault.Revision, h Runtime, program solana.PublicKey, accounts []Meta, data []byte) error {
	if err := checkFirst(r, accounts, data); err != nil {
		return err
	}

	c := &call{Runtime: h, program: program, acc: accounts, args: data[1:], addr: vault.Addresses{Program: program}}
	c.addr.Revision = r
	if vault.Tag(data[0]) == vault.TagCreateVault {
		return c.createVault()
	}

	at := vault.Tag(data[0]).VaultPlace()
	if err := c.loadVault(at); err != nil {
		return err
	}

	if err := c.handler(vault.Tag(data[0]))(); err != nil {
		return err
	}

	if accounts[at].Writable {
		copy(accounts[at].Data, c.v.Encode())
	}

	return nil
}

// first reports whether the rules are those of revision 1.
func (c *call) first() bool { return c.addr.Revision == vault.Revision1 }

// now is the clock's time in unix seconds; 0 before 1970.
func (c *call) now() uint64 { return uint64(max(c.Clock().Time, 0)) }

// call is one running instruction. The vault is decoded at the start and written back at the end.
type call struct {
	Runtime
	program solana.PublicKey
	acc     []Meta
	args    []byte
	addr    vault.Addresses
	v       *vault.Vault
}

func (c *call) handler(t vault.Tag) func() error {
	return map[vault.Tag]func() error{
		vault.TagAddPurse: c.addPurse, vault.TagOpenEntry: c.openEntry, vault.TagDeposit: c.deposit, vault.TagRequest: c.request,
		vault.TagCancel: c.cancel, vault.TagWithdraw: c.withdraw, vault.TagCertify: c.certify, vault.TagApply: c.apply,
		vault.TagUnapply: c.unapply, vault.TagDrop: c.drop, vault.TagDelegate: c.delegate, vault.TagLand: c.land,
		vault.TagDepositItem: c.depositItem, vault.TagRequestItem: c.requestItem, vault.TagCancelItem: c.cancelItem, vault.TagWithdrawItem: c.withdrawItem,
		vault.TagCloseEntry: c.closeEntry,
	}[t]
}

// shape is the form of an instruction: flags of its accounts and the length of its data.
type shape struct {
	flags string // one letter an account: s signer, w writable, b both, r neither
	data  int
	rest  byte // the letter of further accounts; 0: there are none
	most  int  // accounts; 0: no bound of its own
}

func shapes(t vault.Tag) (shape, bool) {
	all := [...]shape{
		vault.TagCreateVault: {"bwr", 0, 0, 0}, vault.TagAddPurse: {"bwrwwwrr", 1, 0, 0}, vault.TagOpenEntry: {"bwwwr", 33, 0, 0},
		vault.TagDeposit: {"swrwwwrr", 13, 0, 0}, vault.TagRequest: {"swrw", 13, 0, 0}, vault.TagCancel: {"swrw", 5, 0, 0},
		vault.TagWithdraw: {"swrwwwrr", 5, 'r', 0}, vault.TagCertify: {"w", 0, 0, 0}, vault.TagApply: {"w", 0, 'w', 0}, vault.TagLand: {"sw", 0, 'w', 0},
		vault.TagUnapply: {"w", 0, 'w', 0}, vault.TagDrop: {"w", 1, 0, 0}, vault.TagDelegate: {"swrr", 54, 0, 0},
		vault.TagDepositItem: {"bwrwwwrr", 33, 0, 0}, vault.TagRequestItem: {"sww", 1, 0, 0}, vault.TagCancelItem: {"sww", 1, 0, 0},
		vault.TagWithdrawItem: {"bwwwwrr", 1, 0, 0}, vault.TagCloseEntry: {"bwrw", 5, 'w', 5},
	}
	if int(t) >= len(all) {
		return shape{}, false
	}
	return all[t], true
}

// checkFirst is "Checks that come first".
func checkFirst(r vault.Revision, accounts []Meta, data []byte) error {
	if len(accounts) > maxAccounts {
		return vault.BadAccounts
	}

	for i := range accounts {
		for j := range i {
			if accounts[i].Key == accounts[j].Key {
				return vault.DuplicateAccount
			}
		}
	}

	if len(data) == 0 {
		return vault.BadInstruction
	}
	t := vault.Tag(data[0])

	s, ok := shapes(t)
	if !ok {
		return vault.BadInstruction
	}

	namesOwner := r != vault.Revision1 && t == vault.TagDeposit && len(data) == s.data+len(intent.Key{})
	if !namesOwner && !lengthOK(t, s, data) {
		return vault.BadData
	}

	if len(accounts) < len(s.flags) || len(accounts) > len(s.flags) && s.rest == 0 || s.most != 0 && len(accounts) > s.most {
		return vault.BadAccounts
	}

	return s.checkFlags(accounts)
}

func lengthOK(t vault.Tag, s shape, data []byte) bool {
	switch t {
	case vault.TagCreateVault:
		_, err := vault.ParseFounding(data[1:])
		return err == nil
	case vault.TagCertify:
		_, err := vault.ParseCertificate(data[1:])
		return err == nil
	case vault.TagApply, vault.TagLand, vault.TagUnapply:
		return len(data) >= 34
	}
	return len(data) == s.data
}

func (s *shape) checkFlags(accounts []Meta) error {
	for i, a := range accounts {
		f := s.rest
		if i < len(s.flags) {
			f = s.flags[i]
		}

		if (f == 's' || f == 'b') && !a.Signer {
			return vault.MissingSigner
		}
		if (f == 'w' || f == 'b') && !a.Writable {
			return vault.NotWritable
		}
	}
	return nil
}
