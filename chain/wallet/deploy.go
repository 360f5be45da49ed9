package wallet

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/programs/system"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/internal/backoff"
)

// Instructions and accounts of the upgradeable loader (Agave, solana-loader-v3-interface 6: instruction.rs, state.rs).
const (
	loaderInitializeBuffer = 0
	loaderWrite            = 1
	loaderDeploy           = 2
	loaderSetAuthority     = 4

	bufferHeader  = 4 + 1 + 32     // state, and the authority, before the code
	dataHeader    = 4 + 8 + 1 + 32 // the same with the slot of the deployment
	programLength = 4 + 32

	// codePart is the code that a transaction writes. The loader reads 1,232 bytes of an instruction at most, however long the transaction may be.
	codePart = 1_200
)

// ErrNotFinal means that there is a program at the deployment's address that its deployer can still replace.
var ErrNotFinal = errors.New("the program can still be replaced")

// A Deployment is a program that a payer deploys, with the keys of its accounts. They follow from the payer's key and the code: a deployment that was
// interrupted is continued by the next one, and one that is complete is found again.
type Deployment struct {
	Code []byte

	payer, program, buffer solana.PrivateKey
}

// NewDeployment returns the deployment of a program by a payer.
func NewDeployment(payer solana.PrivateKey, code []byte) (*Deployment, error) {
	d := &Deployment{Code: code, payer: payer}
	hash := sha256.Sum256(code)

	for name, key := range map[string]*solana.PrivateKey{"program": &d.program, "buffer": &d.buffer} {
		seed, err := hkdf.Key(sha256.New, payer[:ed25519.SeedSize], hash[:], "paradox deployment: "+name, ed25519.SeedSize)
		if err != nil {
			return nil, fmt.Errorf("deriving the key of the %s: %w", name, err)
		}
		*key = solana.PrivateKey(ed25519.NewKeyFromSeed(seed))
	}

	return d, nil
}

// Program returns the address that the program has or will have.
func (d *Deployment) Program() solana.PublicKey { return d.program.PublicKey() }

// DeployCost returns the lamports that the payer still needs for a deployment: rent and fees, without what is on chain already. It is 0 for a program that
// has been deployed.
func (c *Client) DeployCost(ctx context.Context, d *Deployment) (uint64, error) {
	if there, err := c.deployed(ctx, d); err != nil || there {
		return 0, err
	}

	fee := c.Fees(ctx)
	if c.bid(ctx, c.MaxPriorityFee(), []solana.Instruction{d.write(0, nil)}).price > 0 {
		fee += c.MaxPriorityFee()
	}

	sum := fee * uint64(len(d.Code)/codePart+3)
	for _, size := range []int{dataHeader + len(d.Code), programLength} {
		rent, err := c.rent(ctx, size)
		if err != nil {
			return 0, err
		}
		sum += rent
	}

	for _, k := range []solana.PrivateKey{d.buffer, d.program} {
		has, err := c.Lamports(ctx, k.PublicKey())
		if err != nil {
			return 0, err
		}
		sum -= min(has, sum)
	}
	return sum, nil
}

// Deploy deploys the program in such a way that it can never be replaced, and returns when that is final. It returns nil if it has been done already. It calls written with the number
// of bytes of the code that are on chain, of those that the chain lacked at the beginning.
func (c *Client) Deploy(ctx context.Context, d *Deployment, written func(bytes int)) error {
	ctx, err := c.Current(ctx, d.payer.PublicKey())
	if err != nil {
		return err
	}

	if there, err := c.deployed(ctx, d); err != nil {
		return err
	} else if there {
		return c.untilFinal(ctx, d.Program())
	}

	if err := c.writeBuffer(ctx, d, written); err != nil {
		return fmt.Errorf("writing the program to %s: %w", d.buffer.PublicKey(), err)
	}

	// One transaction deploys the program and gives up the authority, so there is no moment at which the payer could replace it.
	open, err := c.openAccount(ctx, d.payer.PublicKey(), d.Program(), programLength)
	if err != nil {
		return err
	}
	last := unit{payer: d.payer, signers: []Signer{d.program}, instructions: append(open, d.deploy(), d.finalize())}
	if err := c.send(ctx, []unit{last}); err != nil {
		return fmt.Errorf("deploying the program %s: %w", d.Program(), err)
	}

	if err := c.untilFinal(ctx, d.Program()); err != nil {
		return fmt.Errorf("the program is deployed: %w", err)
	}

	return nil
}

// untilFinal waits until an account that exists is final: nodes and founders look at nothing else.
func (c *Client) untilFinal(ctx context.Context, account solana.PublicKey) error {
	for pause := (backoff.Pause{First: firstPause, Longest: longPause}); ; {
		if data, _, err := chain.ReadAccount(ctx, c.cfg.RPC, account, rpc.CommitmentFinalized); err == nil && data != nil {
			return nil
		}
		if err := pause.Wait(ctx); err != nil {
			return fmt.Errorf("waiting until %s is final: %w", account, err)
		}
	}
}

// deployed reports whether the program is on chain.
func (c *Client) deployed(ctx context.Context, d *Deployment) (bool, error) {
	there, err := c.data(ctx, d.Program())
	if err != nil || len(there) == 0 { // an account with lamports alone is no program
		return false, err
	}
	data, err := c.data(ctx, d.programData())
	if err != nil {
		return false, err
	}

	const authority = 12 // whether there is one
	if len(data) < dataHeader || data[authority] != 0 {
		return false, fmt.Errorf("%w: %s", ErrNotFinal, d.Program())
	}
	return true, nil
}

// writeBuffer writes those parts of the code that the buffer does not have yet.
func (c *Client) writeBuffer(ctx context.Context, d *Deployment, written func(int)) error {
	payer, buffer := d.payer.PublicKey(), d.buffer.PublicKey()
	has, err := c.data(ctx, buffer)
	if err != nil {
		return err
	}

	if len(has) == 0 {
		ixs, err := c.openAccount(ctx, payer, buffer, bufferHeader+len(d.Code))
		if err != nil {
			return err
		}
		ixs = append(ixs, d.load(u32s(loaderInitializeBuffer), solana.Meta(buffer).WRITE(), solana.Meta(payer)))
		if err := c.send(ctx, []unit{{payer: d.payer, signers: []Signer{d.buffer}, instructions: ixs}}); err != nil {
			return err
		}
		has = make([]byte, bufferHeader+len(d.Code))
	}
	if len(has) != bufferHeader+len(d.Code) {
		return fmt.Errorf("the buffer has %d bytes, want %d", len(has), bufferHeader+len(d.Code))
	}

	var parts []unit
	for at := 0; at < len(d.Code); at += codePart {
		part := d.Code[at:min(at+codePart, len(d.Code))]
		if !bytes.Equal(part, has[bufferHeader+at:][:len(part)]) {
			parts = append(parts, unit{payer: d.payer, instructions: []solana.Instruction{d.write(at, part)}})
		}
	}

	done := 0
	for len(parts) > 0 { // a few at a time, for the progress
		n := min(len(parts), senders)
		if err := c.send(ctx, parts[:n]); err != nil {
			return err
		}
		parts, done = parts[n:], done+n
		written(done * codePart)
	}
	return nil
}

// openAccount returns the instructions that make an account of the loader. They work on an address that has lamports already; System's "create account"
// does not, so that a stranger who sends one lamport there could stop the deployment.
func (c *Client) openAccount(ctx context.Context, payer, account solana.PublicKey, size int) ([]solana.Instruction, error) {
	rent, err := c.rent(ctx, size)
	if err != nil {
		return nil, err
	}
	has, err := c.Lamports(ctx, account)
	if err != nil {
		return nil, err
	}

	ixs := []solana.Instruction{
		system.NewAllocateInstruction(uint64(size), account).Build(),
		system.NewAssignInstruction(solana.BPFLoaderUpgradeableProgramID, account).Build(),
	}
	if has < rent {
		ixs = append([]solana.Instruction{transfer(payer, account, rent-has)}, ixs...)
	}
	return ixs, nil
}

func (c *Client) rent(ctx context.Context, size int) (uint64, error) {
	rent, err := c.cfg.RPC.GetMinimumBalanceForRentExemption(ctx, uint64(size), rpc.CommitmentFinalized)
	if err != nil {
		return 0, fmt.Errorf("asking for the rent of %d bytes: %w", size, err)
	}
	return rent, nil
}

// programData returns the address at which the loader keeps the code.
func (d *Deployment) programData() solana.PublicKey { return programData(d.Program()) }

// programData returns the address at which the loader keeps the code of a program.
func programData(program solana.PublicKey) solana.PublicKey {
	at, _, _ := solana.FindProgramAddress([][]byte{program[:]}, solana.BPFLoaderUpgradeableProgramID) // there is one for any address
	return at
}

func (d *Deployment) write(at int, part []byte) solana.Instruction {
	data := binary.LittleEndian.AppendUint64(u32s(loaderWrite, uint32(at)), uint64(len(part)))
	return d.load(append(data, part...), solana.Meta(d.buffer.PublicKey()).WRITE(), solana.Meta(d.payer.PublicKey()).SIGNER())
}

func (d *Deployment) deploy() solana.Instruction {
	payer := d.payer.PublicKey()
	return d.load(binary.LittleEndian.AppendUint64(u32s(loaderDeploy), uint64(len(d.Code))),
		solana.Meta(payer).WRITE().SIGNER(), solana.Meta(d.programData()).WRITE(), solana.Meta(d.Program()).WRITE(), solana.Meta(d.buffer.PublicKey()).WRITE(),
		solana.Meta(solana.SysVarRentPubkey), solana.Meta(solana.SysVarClockPubkey), solana.Meta(solana.SystemProgramID), solana.Meta(payer).SIGNER())
}

// finalize takes the authority away: without a new one there is none.
func (d *Deployment) finalize() solana.Instruction {
	return d.load(u32s(loaderSetAuthority), solana.Meta(d.programData()).WRITE(), solana.Meta(d.payer.PublicKey()).SIGNER())
}

func (d *Deployment) load(data []byte, accounts ...*solana.AccountMeta) solana.Instruction {
	return solana.NewInstruction(solana.BPFLoaderUpgradeableProgramID, accounts, data)
}

func u32s(numbers ...uint32) (out []byte) {
	for _, n := range numbers {
		out = binary.LittleEndian.AppendUint32(out, n)
	}
	return out
}
