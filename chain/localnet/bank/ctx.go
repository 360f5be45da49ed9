package bank

import (
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/testwallet"
	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/intent"
)

// A Ctx is the environment of a running program. It is the vault model's Runtime.
type Ctx struct {
	exec    *exec
	program solana.PublicKey
	acc     []model.Meta
	height  int // 1 at the top
}

// a program of the model.
type program func(c *Ctx, data []byte) error

// program is the model's program at a key, nil if there is none.
func (b *Bank) program(k solana.PublicKey) program {
	switch k {
	case solana.SystemProgramID:
		return system
	case solana.TokenProgramID, solana.Token2022ProgramID:
		return token
	case solana.SPLAssociatedTokenAccountProgramID:
		return associated
	case solana.MemoProgramID:
		return memo
	case solana.ComputeBudget:
		return computeBudget
	case testwallet.Program():
		return derivedWallet
	}

	if b.vaults[k] {
		return func(c *Ctx, data []byte) error { return model.ExecuteRevision(b.revision, c, c.program, c.acc, data) }
	}

	return nil
}

// Clock is the Clock sysvar.
func (c *Ctx) Clock() model.Clock { return c.exec.clock }

// Rent is the Rent sysvar.
func (c *Ctx) Rent() (uint64, float64) { return rentPerByteYear, rentYears }

// Returned returns the return data of the program that was called last.
func (c *Ctx) Returned() []byte { return c.exec.returned }

// Verify checks a signature by Solana's rule.
func (c *Ctx) Verify(key intent.Key, message []byte, signature intent.Signature) bool {
	return intent.VerifySignature(key, message, signature)
}

// Invoke runs another program, signed for the addresses of these seeds.
func (c *Ctx) Invoke(program solana.PublicKey, metas []*solana.AccountMeta, data []byte, seeds ...[][]byte) error {
	if c.height >= maxCallDepth {
		return CallDepth
	}

	var signers []solana.PublicKey
	for _, s := range seeds {
		k, err := solana.CreateProgramAddress(s, c.program)
		if err != nil {
			return InvalidSeeds
		}
		signers = append(signers, k)
	}
	in := Inner{Data: slices.Clone(data), StackHeight: c.height + 1}

	at := c.exec.find(program)
	if at < 0 {
		return MissingAccount
	}
	in.Program = uint16(at)

	callee := &Ctx{exec: c.exec, program: program, height: c.height + 1}
	for _, m := range metas {
		i := c.exec.find(m.PublicKey)

		mine := c.own(m.PublicKey)
		if i < 0 || mine == nil {
			return MissingAccount
		}

		if m.IsSigner && !mine.Signer && !slices.Contains(signers, m.PublicKey) || m.IsWritable && !mine.Writable {
			return PrivilegeEscalation
		}
		in.Accounts = append(in.Accounts, uint16(i))
		callee.acc = append(callee.acc, c.exec.meta(i, m.IsSigner, m.IsWritable))
	}
	c.exec.inner[c.exec.current] = append(c.exec.inner[c.exec.current], in)

	return c.exec.invoke(callee, data)
}

// own is an account of the running instruction.
func (c *Ctx) own(k solana.PublicKey) *model.Meta {
	for i := range c.acc {
		if c.acc[i].Key == k {
			return &c.acc[i]
		}
	}
	return nil
}

// find is the place of a key in the transaction, -1 if it is not in it.
func (e *exec) find(k solana.PublicKey) int { return slices.Index(e.keys, k) }

// need checks that there are at least n accounts.
func (c *Ctx) need(n int) error {
	if len(c.acc) < n {
		return NotEnoughAccountKeys
	}
	return nil
}
