package settling

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/lifecycle"
	"github.com/phantom-paradox/paradox/ledger"
)

// A Status is the progress of a job, as settle.Status describes it.
type Status struct {
	Stage        lifecycle.Stage
	Height       uint64
	Generation   uint32
	Chunks       int
	Applied      int
	Transactions int
	Confirmed    int
	Signatures   []solana.Signature
	LastError    string
}

// A Key names the job of a height in one generation.
type Key struct {
	Height     uint64
	Generation uint32
}

// precedes reports whether a job comes before another: a lower height, or the same one in a newer generation.
func (k Key) precedes(other Key) bool {
	return k.Height < other.Height || (k.Height == other.Height && k.Generation > other.Generation)
}

// A Job is a decided height on its way to the chain. Once a machine has it, other goroutines can call only Key, Digest
// and Deletions.
type Job struct {
	cert    *ledger.Certificate
	header  *ledger.Header
	digest  intent.Hash
	chunks  [][]byte
	heads   []intent.Hash // before each chunk, zeros last
	accs    []intent.Hash // accumulator after 0, 1, … chunks
	applies []call        // applies has the call of each chunk, once they are needed.

	delay     time.Duration
	from      time.Time // not before: others may do it
	seen      mark      // how far the chain was when last looked at, whichever node moved it
	readAfter time.Time // readAfter is when the vault is read again at the earliest.
	status    Status
	sent      []sent // under way
	price     uint64 // micro-lamports a unit, risen with each expiry; 0 before the first transaction

	// expired is set once a transaction of the job has expired.
	expired bool

	// stuck has the steps whose transactions were late at the end of a turn, since the last expiry (handover.go).
	stuck []step

	// turnEnds is when the next endpoint gets its turn, and overdue is set once one turn has passed.
	turnEnds time.Time
	overdue  bool

	unconfirmed bool // unconfirmed is Job.Unconfirmed.
	allowance   allowance
	quota       quota

	// alone is set once the cluster has refused a transaction of the job for a reason that others'
	// work does not explain. From then on each call has a transaction of its own.
	alone bool

	refused int // how often the vault refused the step of seen, for a reason that others' work does not explain
}

// sent is a transaction that was journalled and then sent.
type sent struct {
	What  step   `cbor:"what"`
	Raw   []byte `cbor:"raw"`
	Sig   []byte `cbor:"sig"`
	Valid uint64 `cbor:"valid"` // last block height of its blockhash

	Behind bool `cbor:"behind,omitempty"` // another that was sent with it must come first

	again  time.Time // when the same bytes are sent once more
	landed bool      // when last asked for, it was in a block

	signed    time.Time // signed is when it was built, and is zero after a restart.
	inherited bool      // inherited is set once the turn in which it was built has ended.
}

// sends reports whether a step is under way.
func (j *Job) sends(what step) bool {
	return slices.ContainsFunc(j.sent, func(t sent) bool { return t.What == what })
}

func (t *sent) signature() solana.Signature { return solana.Signature(t.Sig) }

// ErrJob is returned for a job whose parts do not fit together.
var ErrJob = errors.New("certificate and chunks do not fit")

// NewJob checks that a certificate and chunks fit together.
func NewJob(c *ledger.Certificate, chunks [][]byte) (*Job, error) {
	h, err := ledger.ParseHeader(c.Body)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrJob, err)
	}

	j := &Job{
		cert: c, header: h, digest: h.Digest(), chunks: chunks, heads: vault.Heads(chunks), accs: []intent.Hash{{}},
	}
	if j.heads[0] != h.SettlementHead {
		return nil, fmt.Errorf("%w: the chunks hash to another settlement head than the header's", ErrJob)
	}

	for i, b := range chunks {
		if _, err := vault.ParseChunk(b); err != nil {
			return nil, fmt.Errorf("%w: chunk %d: %w", ErrJob, i, err)
		}

		j.accs = append(j.accs, vault.Accumulate(j.accs[i], b))
	}

	j.status = Status{Stage: lifecycle.StageWaiting, Height: h.Height, Generation: h.Generation, Chunks: len(chunks)}

	return j, nil
}

// Schedule leaves the job to others for a delay from now on. unconfirmed is set if its height has no confirmations.
func (j *Job) Schedule(now time.Time, delay time.Duration, unconfirmed bool) {
	j.from = now.Add(delay)
	j.quota.began = now
	j.delay = delay
	j.unconfirmed = unconfirmed
}

// Key returns the job's height and generation.
func (j *Job) Key() Key { return Key{j.header.Height, j.header.Generation} }

// Digest returns that of the job's header.
func (j *Job) Digest() intent.Hash { return j.digest }

// Status returns the job's progress. Later steps do not change the result.
func (j *Job) Status() Status { return j.status }

// Over reports whether nothing is left to do.
func (j *Job) Over() bool {
	stage := j.status.Stage

	return stage == lifecycle.StageSettled || stage == lifecycle.StageDropped || stage == lifecycle.StagePassed
}
