package settling

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/lifecycle"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// A planner chooses the instructions that the chain lacks, and packs them. Its methods take the node's time as local,
// and the cluster's as now.
type planner struct {
	file  *network.File
	addr  vault.Addresses
	payer solana.PublicKey
}

// A call is an instruction that the chain lacks, with its step.
type call struct {
	what step
	ix   solana.Instruction
}

// A draft is a transaction that is not signed yet.
type draft struct {
	what   step // of its first instruction
	ixs    []solana.Instruction
	behind bool   // another that is sent with it must come first
	units  uint32 // units is its compute limit.
	fee    uint64 // fee is its priority fee, in lamports.
}

// pack puts calls, in order, into as few transactions as possible. It returns only one while a sent transaction has not
// landed. After any refusal it packs each call alone, so that neither a limit of the cluster nor a failing instruction
// can block the calls before it. While the vault rejects a step, only that step is sent.
func (pl *planner) pack(j *Job, calls []call) []draft {
	waits := slices.ContainsFunc(j.sent, func(t sent) bool { return !t.landed })
	if waits && len(calls) > 0 && j.sends(calls[0].what) { // The only one would be under way already.
		return nil
	}

	if j.refused > 0 && len(calls) > 1 {
		calls = calls[:1]
	}

	ixs := make([]solana.Instruction, len(calls))
	for i := range calls {
		ixs[i] = calls[i].ix
	}

	groups := slices.Collect(slices.Chunk(ixs, 1))
	if !j.alone {
		groups = vault.Pack(pl.payer, ixs)
	}

	most := transactionsAtOnce
	if waits {
		most = 1
	}

	groups = groups[:min(len(groups), most)]

	var out []draft
	at := 0
	for i, g := range groups {
		out = append(out, draft{what: calls[at].what, ixs: g, behind: i > 0})
		at += len(g)
	}

	return out
}

// plan returns the instructions that the chain lacks now, and notes how far it is.
func (pl *planner) plan(local time.Time, j *Job, v *vault.Vault, now vault.Clock) ([]call, error) {
	p := v.Pending
	switch {
	case v.Height+1 < j.header.Height:
		j.progress(local, lifecycle.StageWaiting, 0, mark{})
		return nil, nil
	case v.Height+1 != j.header.Height || v.Epoch != j.header.Epoch || v.Generation != j.header.Generation:
		return nil, nil // it is over, and outcome reports it once that is final
	case p == nil:
		return pl.planCertify(local, j, v, now)
	case p.Digest != j.digest:
		j.progress(local, lifecycle.StageWaiting, 0, mark{})
		return nil, nil
	case p.Reversing:
		return pl.planUndo(local, j, p)
	}

	for i, head := range j.heads[:len(j.chunks)] {
		if head != p.NextHead {
			continue
		}
		j.progress(local, lifecycle.StageApplying, i, mark{lifecycle.StageApplying, uint64(i)})

		if j.refused >= refusalsToUndo && now.Time > int64(p.Since+pl.file.DropTime) {
			// It cannot be completed, or not as the vault is now: any node that holds its chunks takes it back.
			return pl.planUndo(local, j, p)
		}

		return pl.planApply(j, i)
	}

	return nil, fmt.Errorf("%w: height %d is pending at a head that is not the job's", ErrJob, j.header.Height)
}

// planApply returns the calls of the chunks from next on. It builds them once, since deriving their addresses is slow.
func (pl *planner) planApply(j *Job, next int) ([]call, error) {
	for i := len(j.applies); i < len(j.chunks); i++ {
		ix, err := pl.applyOne(j.chunks[i], j.heads[i+1])
		if err != nil {
			return nil, err
		}

		j.applies = append(j.applies, call{step{kind: stepApply, chunk: i}, ix})
	}

	return j.applies[next:], nil
}

// applyOne applies a chunk. Where the network pays for it, the fee payer is named as the settler.
func (pl *planner) applyOne(chunk []byte, next intent.Hash) (solana.Instruction, error) {
	if pl.file.Params.SettlerBps > 0 {
		return pl.addr.Land(pl.payer, chunk, next)
	}
	return pl.addr.Apply(chunk, next)
}

// progress notes how far the chain is. When another node moved it, the job is left to that node for another delay.
func (j *Job) progress(local time.Time, stage lifecycle.Stage, applied int, at mark) {
	j.status.Stage = stage
	j.status.Applied = applied

	if at == j.seen {
		return
	}
	if j.seen != (mark{}) && len(j.sent) == 0 && local.Before(j.from) {
		j.from = local.Add(j.delay)
	}

	j.seen = at
	j.refused = 0
}

// planCertify returns the certificate and all chunks behind it, once the vault's gap is over.
func (pl *planner) planCertify(local time.Time, j *Job, v *vault.Vault, now vault.Clock) ([]call, error) {
	if now.Slot < v.NextSlot || j.header.Cut.Number > v.EventNumber {
		j.progress(local, lifecycle.StageWaiting, 0, mark{})
		return nil, nil
	}
	j.progress(local, lifecycle.StageCertifying, 0, mark{stage: lifecycle.StageCertifying})

	h := j.header
	c := &vault.Certificate{
		Instance: h.Instance, View: j.cert.View, Body: sha256.Sum256(j.cert.Body),
		Cut: h.Cut.Number, Head: h.SettlementHead, Signed: quorum(v, j.cert.Signatures),
	}

	chunks, err := pl.planApply(j, 0)
	if err != nil {
		return nil, err
	}

	return append([]call{{step{kind: stepCertify}, pl.addr.Certify(c)}}, chunks...), nil
}

// quorum picks the fewest signatures that weigh more than the vault's threshold, in its members' order; all of them
// where they do not.
func quorum(v *vault.Vault, signatures []ledger.MemberSignature) []vault.MemberSignature {
	var all []vault.MemberSignature
	for _, m := range signatures {
		if i := v.MemberIndex(m.Member); i >= 0 {
			all = append(all, vault.MemberSignature{Member: uint8(i), Signature: m.Sig})
		}
	}
	slices.SortStableFunc(all, func(a, b vault.MemberSignature) int {
		return int(v.Members[b.Member].Weight) - int(v.Members[a.Member].Weight)
	})

	n := 0
	weight := uint32(0)

	for n < len(all) && weight <= v.Threshold {
		weight += uint32(v.Members[all[n].Member].Weight)
		n++
	}
	slices.SortFunc(all[:n], func(a, b vault.MemberSignature) int { return int(a.Member) - int(b.Member) })

	return all[:n]
}

// planUndo gives the height up: drop, unless that was done, and then all applied chunks, the newest first.
func (pl *planner) planUndo(local time.Time, j *Job, p *vault.Pending) ([]call, error) {
	applied := slices.Index(j.accs, p.Accumulator)
	if applied < 0 {
		return nil, fmt.Errorf("%w: height %d is being undone from chunks that are not the job's", ErrJob, j.header.Height)
	}

	var out []call
	if p.Reversing {
		j.progress(local, lifecycle.StageUndoing, applied, mark{lifecycle.StageUndoing, uint64(applied)})
	} else {
		out = append(out, call{step{kind: stepDrop}, pl.addr.Drop()})
	}

	for i := applied; i > 0; i-- {
		ix, err := pl.addr.Unapply(j.chunks[i-1], j.accs[i-1])
		if err != nil {
			return nil, err
		}

		out = append(out, call{step{kind: stepUnapply, chunk: i}, ix})
	}

	return out, nil
}
