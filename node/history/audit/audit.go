// Package audit re-executes a network's history up to the batch that a person asked about. An Auditor follows a node
// that takes the heights from peers, and a Replay takes them from a folder of exports.
//
// What the auditor reports, and when it gives up, belongs here. The package imports the node's records, its status and its directory of archives;
// it starts no node.
package audit

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/history/archive"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/p2p"
)

// A Report is the result of re-executing a batch.
type Report struct {
	Batch        ledger.CID
	Height       uint64
	HeaderDigest intent.Hash
	OutcomeRoot  intent.Hash
	StateDigest  intent.Hash // after the height, as computed here
	Intents      uint64
	Changes      int // of balances
	Signers      []intent.Key

	// Beyond is the number of settled heights after Height. Only the audit of a folder sets it.
	Beyond *uint64
}

// MarshalJSON writes digests as lower-case hex and the CID as text, as the API does.
func (r *Report) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"batch": r.Batch.String(), "height": r.Height, "header": r.HeaderDigest.Hex(),
		"outcome_root": r.OutcomeRoot.Hex(), "state_digest": r.StateDigest.Hex(), "intents": r.Intents,
		"changes": r.Changes, "signers": r.Signers}
	if r.Beyond != nil {
		fields["beyond"] = *r.Beyond
	}
	return json.Marshal(fields)
}

var (
	// ErrNoSuchBatch means that no settled height has the batch.
	ErrNoSuchBatch = errors.New("no settled height has this batch")
	// ErrNoProgress means that an audit had to give up: no peer and no RPC endpoint helped it to go on.
	ErrNoProgress = usererr.Unreachable.Errorf("no peer helped to go on")
	// ErrStopped means that the auditor's node has stopped before the audit was done.
	ErrStopped = errors.New("the auditing node stopped")
)

// poll is how often an auditor looks how far re-execution is.
const poll = 100 * time.Millisecond

// An Auditor looks for a batch among the heights that a node re-executes. Only Patience, Seen and Gateways are optional.
type Auditor struct {
	Batch    ledger.CID
	Patience time.Duration       // after which an audit that reaches no further height ends with ErrNoProgress; 0: never
	Progress func(height uint64) // called for every height reached
	Seen     uint64              // the last height that was looked at; Run begins after it, and raises it

	// The node that re-executes.
	File     *network.File
	Status   *consensus.LatestStatus
	Records  *records.Store
	Archives *archive.Finder
	Host     *p2p.Host
	Dials    func() string // describes the result of dialling each bootstrap address

	// Gateways returns why no gateway has delivered a block that the node still lacks, or nil.
	Gateways func(context.Context) error
}

// Run returns the report on the batch once the node has executed it. It returns an error when the node has stopped or ctx ends.
func (a *Auditor) Run(ctx context.Context, stopped <-chan struct{}) (*Report, error) {
	patience := time.NewTimer(a.Patience)
	defer patience.Stop()
	stuck := patience.C
	if a.Patience <= 0 {
		stuck = nil
	}

	ticker := time.NewTicker(poll)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-stuck:
			return nil, a.noProgress(ctx)
		case <-stopped:
			return nil, ErrStopped
		case <-ticker.C:
		}

		s := a.Status.Status()
		for a.Seen < s.Height {
			a.Seen++
			if a.Patience > 0 {
				patience.Reset(a.Patience)
			}
			a.Progress(a.Seen)
			if report, err := a.report(a.Seen); report != nil || err != nil {
				return report, err
			}
		}
		if s.LaterRules {
			return nil, laterRulesError(s.Height + 1)
		}
		if s.Synced && s.Height == a.Seen && s.Opening.Cut().Number == s.Events {
			return nil, fmt.Errorf("%w: %s is not among the %d that the vault shows", ErrNoSuchBatch, a.Batch, a.Seen)
		}
	}
}

// laterRulesError is the error of an audit that cannot read the amendment of a settled height. That is no finding.
func laterRulesError(height uint64) error {
	return fmt.Errorf("%w at height %d; audit it with that release", network.ErrLaterRules, height)
}

// noProgress returns the error of an audit that got no further, with what an operator can check.
func (a *Auditor) noProgress(ctx context.Context) error {
	s := a.Status.Status()
	if s.Stranded {
		return usererr.Mark(ErrNoProgress, usererr.Check.Errorf("%s; %s", s.Halted, s.Why))
	}

	peers := a.describePeers(s)
	if a.Gateways != nil {
		if miss := a.Gateways(ctx); miss != nil {
			return usererr.Mark(ErrNoProgress, fmt.Errorf("%s; no source has delivered %w", peers, miss))
		}
	}

	return fmt.Errorf("%w: %s; name an archive with --bootstrap, a folder of exports with --from, "+
		"or other sources with --gateway and --rpc", ErrNoProgress, peers)
}

func (a *Auditor) describePeers(s *consensus.Status) string {
	if first := a.Archives.Lowest(); first > s.Height+1 {
		return fmt.Sprintf("height %d has to be re-executed next, and the peers keep heights from %d on", s.Height+1, first)
	}

	return fmt.Sprintf("in %s this audit of %s (hash %s) got no further than height %d (%s), with %d peers; %s",
		a.Patience, a.File.Name, a.File.Hash(), s.Height, cmp.Or(s.Why, "in step with the vault"), len(a.Host.Peers()),
		a.Dials())
}

// report returns the report on a height if it has the batch, and nil if it has another.
func (a *Auditor) report(height uint64) (*Report, error) {
	rec, err := a.Records.Round(height)
	if err != nil {
		return nil, err
	}
	if rec == nil {
		return nil, fmt.Errorf("height %d was executed but is not recorded", height)
	}
	h, err := ledger.ParseHeader(rec.Certificate.Body)
	if err != nil {
		return nil, fmt.Errorf("the header of height %d: %w", height, err)
	}

	if h.Batch != a.Batch {
		return nil, nil
	}
	return newReport(h, &rec.Certificate, len(rec.Outcome.Deltas)), nil
}

func newReport(h *ledger.Header, certificate *ledger.Certificate, changes int) *Report {
	r := &Report{Batch: h.Batch, Height: h.Height, HeaderDigest: h.Digest(), OutcomeRoot: h.OutcomeRoot,
		StateDigest: h.StateDigest, Intents: h.Count, Changes: changes}
	for _, s := range certificate.Signatures {
		r.Signers = append(r.Signers, s.Member)
	}
	return r
}
