// Package audit follows a node that re-executes a network's history, until it has executed the batch that a person asked about.
//
// What the auditor reports, and when it gives up, belongs here. The package imports the node's records, its status and its directory of archives;
// it starts no node.
package audit

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/archive"
	"github.com/phantom-paradox/paradox/node/consensus"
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
}

// MarshalJSON writes digests as lower-case hex and the CID as text, as the API does.
func (r *Report) MarshalJSON() ([]byte, error) {
	return json.Marshal(map[string]any{"batch": r.Batch.String(), "height": r.Height, "header": r.HeaderDigest.Hex(),
		"outcome_root": r.OutcomeRoot.Hex(), "state_digest": r.StateDigest.Hex(), "intents": r.Intents, "changes": r.Changes, "signers": r.Signers})
}

var (
	// ErrNoSuchBatch means that no settled height has the batch.
	ErrNoSuchBatch = errors.New("no settled height has this batch")
	// ErrNoProgress means that an audit had to give up: no peer and no RPC endpoint helped it to go on.
	ErrNoProgress = usererr.Unreachable.Errorf("no peer helped to go on")
)

// poll is how often an auditor looks how far re-execution is.
const poll = 100 * time.Millisecond

// An Auditor looks for a batch among the heights that a node re-executes. All fields are required but for Patience.
type Auditor struct {
	Batch    ledger.CID
	Patience time.Duration       // after which an audit that reaches no further height ends with ErrNoProgress; 0: never
	Progress func(height uint64) // called for every height reached

	// The node that re-executes.
	File     *network.File
	Status   *consensus.LatestStatus
	Records  *records.Store
	Archives *archive.Finder
	Host     *p2p.Host
	Dials    func() string // describes the result of dialling each bootstrap address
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
	for seen := uint64(0); ; {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-stuck:
			return nil, a.noProgress()
		case <-stopped:
			return nil, errors.New("the auditing node stopped")
		case <-ticker.C:
		}

		s := a.Status.Status()
		for seen < s.Height {
			seen++
			if a.Patience > 0 {
				patience.Reset(a.Patience)
			}
			a.Progress(seen)
			if report, err := a.report(seen); report != nil || err != nil {
				return report, err
			}
		}
		if s.Synced && s.Height == seen && s.Opening.Cut().Number == s.Events {
			return nil, fmt.Errorf("%w: %s is not among the %d that the vault shows", ErrNoSuchBatch, a.Batch, seen)
		}
	}
}

// noProgress returns the error of an audit that got no further, with what an operator can check.
func (a *Auditor) noProgress() error {
	height := a.Status.Status().Height
	if first := a.Archives.Lowest(); first > height+1 {
		return fmt.Errorf("%w: height %d has to be re-executed next, and the peers keep heights from %d on; an archive has the older ones: name its address with --bootstrap, or the IPFS gateway of a pinning service with --gateway",
			ErrNoProgress, height+1, first)
	}
	return fmt.Errorf("%w: in %s this audit got no further than height %d, with %d peers; %s; is this the network's own file (%s, hash %s)? --bootstrap, --gateway and --rpc name other helpers",
		ErrNoProgress, a.Patience, height, len(a.Host.Peers()), a.Dials(), a.File.Name, a.File.Hash())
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
	r := &Report{Batch: a.Batch, Height: height, HeaderDigest: h.Digest(), OutcomeRoot: h.OutcomeRoot, StateDigest: h.StateDigest,
		Intents: h.Count, Changes: len(rec.Outcome.Deltas)}
	for _, s := range rec.Certificate.Signatures {
		r.Signers = append(r.Signers, s.Member)
	}
	return r, nil
}
