package sim

import (
	"crypto/sha256"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// A settler stands in for a node's settler. Its jobs are on the node's disk.
type settler struct {
	node *node
	jobs []job
}

// A job is a decided height, and the time from which the node brings it on chain.
type job struct {
	settle.Job
	from time.Duration
}

// Submit implements consensus.Settler.
func (s *settler) Submit(j settle.Job) error {
	if !s.node.survives() {
		return errCrashed
	}

	s.jobs = append(s.jobs, job{j, s.node.w.now + j.Delay})
	return nil
}

// PruneThrough implements consensus.Settler.
func (s *settler) PruneThrough(height uint64) error {
	if !s.node.survives() {
		return errCrashed
	}

	s.jobs = slices.DeleteFunc(s.jobs, func(j job) bool { return j.Header.Height <= height })
	return nil
}

// A settlement is a certified height on its way through the vault.
type settlement struct {
	settle.Job
	// applied is the number of chunks that the vault has taken.
	applied int
}

// settle lets a running node bring the vault's next height on, and a stranger drop one whose time is over.
func (c *cluster) settle() {
	v := c.vault
	if v.Pending != nil && uint64(c.clock.Time) > v.Pending.Since+v.DropTime {
		c.drop()
		return
	}
	if c.has(Unpaid) || c.clock.Slot < v.NextSlot {
		return
	}

	for _, n := range c.w.nodes {
		for _, j := range n.settler.jobs {
			h := j.Header
			if n.process != nil && j.from <= c.w.now && h.Height == v.Height+1 && h.Generation == v.Generation {
				c.bringOn(j.Job)
				return
			}
		}
	}
}

// bringOn certifies a height and applies its chunks. A crowd keeps the last one out.
func (c *cluster) bringOn(j settle.Job) {
	if c.vault.Pending == nil {
		c.pending = &settlement{Job: j}
		if err := c.execute(c.addr.Certify(c.certificateOf(j))); err != nil {
			c.w.fail("the vault refuses the certificate of height %d: %v", j.Header.Height, err)
			return
		}
	}

	s, heads := c.pending, vault.Heads(c.pending.Chunks)
	for ; s.applied < len(s.Chunks) && (s.applied+1 < len(s.Chunks) || !c.has(Crowd)); s.applied++ {
		before := c.entries()
		if err := c.execute(sure(c.addr.Apply(s.Chunks[s.applied], heads[s.applied+1]))); err != nil {
			c.w.fail("the vault refuses chunk %d of height %d: %v", s.applied, s.Header.Height, err)
			return
		}
		c.w.oracle.checkDebits(s.Header, before, c.entries())
	}
}

func (c *cluster) certificateOf(j settle.Job) *vault.Certificate {
	h := j.Header
	out := &vault.Certificate{
		Instance: h.Instance, View: j.Certificate.View, Body: sha256.Sum256(j.Certificate.Body),
		Cut: h.Cut.Number, Head: h.SettlementHead,
	}
	for _, s := range j.Certificate.Signatures {
		member := uint8(c.vault.MemberIndex(s.Member))
		out.Signed = append(out.Signed, vault.MemberSignature{Member: member, Signature: s.Sig})
	}
	return out
}

// drop gives the pending height up, and takes its chunks back.
func (c *cluster) drop() {
	chunks := c.pending.Chunks[:c.pending.applied]
	accumulators := []intent.Hash{{}}

	for i, chunk := range chunks {
		accumulators = append(accumulators, vault.Accumulate(accumulators[i], chunk))
	}

	must(c.execute(c.addr.Drop()))

	for i, chunk := range slices.Backward(chunks) {
		must(c.execute(sure(c.addr.Unapply(chunk, accumulators[i]))))
	}
}
