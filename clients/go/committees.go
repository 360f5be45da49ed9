package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/internal/epochs"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// surveyEvery bounds how long a client can miss a change of members that one of its nodes knows.
	surveyEvery = time.Minute
	// surveyWait bounds how long a node that hangs delays a proof.
	surveyWait = 3 * time.Second
	// createdAhead is how far an intent's time may be after that of its height, in seconds.
	createdAhead = 30
)

// committees is what a client has verified about the changes of a network's members
// (docs/spec/answers.md).
type committees struct {
	verifier     epochs.Verifier
	certificates epochs.Certificates
	// known has changes for readers that must not wait for a survey.
	known atomic.Pointer[epochs.Known]
	// isServed reports whether a node has said that it is of this network.
	isServed atomic.Bool
	// rate comes with the same answers as the committees.
	rate reportedRate

	mu       sync.Mutex // mu guards the fields below.
	surveyed time.Time
	// changes is the longest verified chain. It only grows.
	changes ledger.Epochs
	// fork is set for good once a node's chain contradicts changes, because either may be the true one.
	fork error
}

// WithLeast returns a copy of the client that refuses every proof of a committee before least, old
// receipts included. Take least from the vault, or from a proof that you trust.
func (c *Client) WithLeast(least ledger.Committee) *Client {
	other := c.withOwnLists()
	other.least, other.committees = least, new(sync.Map)
	return other
}

// Committee returns the newest committee that the client has verified, in a proof or in the answers of
// its nodes. It asks all of them at most once a minute, and passes over those that do not answer. The
// error is ErrDisagree if they prove different members for one epoch.
func (c *Client) Committee(ctx context.Context, f *network.File) (ledger.Committee, error) {
	var newest ledger.Committee
	err := c.withCommittees(ctx, f, func(k *committees) (err error) {
		newest, err = k.verifier.Verify(f, k.changes)
		return err
	})
	if err == nil && newest.Epoch < c.least.Epoch {
		return c.least, nil
	}
	return newest, err
}

// committeesOf returns what the client knows of a network's committees, without asking a node.
func (c *Client) committeesOf(f *network.File) *committees {
	hash := f.Hash()
	c.files.LoadOrStore(hash, f)
	kept, _ := c.committees.LoadOrStore(hash, new(committees))
	return kept.(*committees)
}

// withCommittees calls fn with the up-to-date committees of a network, under their lock.
func (c *Client) withCommittees(ctx context.Context, f *network.File, fn func(*committees) error) error {
	k := c.committeesOf(f)
	k.mu.Lock()
	defer k.mu.Unlock()

	if time.Since(k.surveyed) >= surveyEvery {
		answers := c.survey(ctx)
		for n, told := range answers {
			k.hear(f, c.least, c.nodes[n], told)
		}
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("asking for the committee: %w", err)
		}
		k.surveyed = time.Now()
		k.rate.hear(f.Hash(), answers)
	}

	if k.fork != nil {
		return k.fork
	}
	return fn(k)
}

// toldCommittee is the part of GET /api/network that names the committee, and the rate of the fee.
type toldCommittee struct {
	Hash   intent.Hash     `json:"hash"`
	Epochs json.RawMessage `json:"epochs"`
	FeeBps *uint64         `json:"fee_bps"`
}

// survey asks all nodes at once. The result has nil for a node that does not answer.
func (c *Client) survey(ctx context.Context) []*toldCommittee {
	ctx, cancel := context.WithTimeout(ctx, surveyWait)
	defer cancel()

	told := make([]*toldCommittee, len(c.nodes))
	var asking sync.WaitGroup
	for n := range c.nodes {
		asking.Go(func() { told[n], _ = get[toldCommittee](ctx, c.only(n), "/api/network") })
	}
	asking.Wait()
	return told
}

// hear takes in a node's answer. A chain that does not verify is ignored.
func (k *committees) hear(f *network.File, least ledger.Committee, node string, told *toldCommittee) {
	if told == nil || told.Hash != f.Hash() || told.Epochs == nil {
		return
	}
	k.isServed.Store(true)

	chain, err := ledger.ParseEpochs(told.Epochs)
	if err == nil {
		_, err = k.verifier.Verify(f, chain)
	}
	if cmp.Or(err, chain.Reach(f, least)) != nil {
		return
	}
	if err := k.learn(chain); err != nil {
		k.fork = usererr.Remedy(fmt.Errorf("%w about the committee: %s: %w", ErrDisagree, originOf(node), err),
			"keep only nodes whose members are those of paradox vault status")
		k.known.Store(nil)
	}
}

// learn keeps a verified chain if it continues the known one, and returns an error if it departs from it.
func (k *committees) learn(chain ledger.Epochs) error {
	for n := range min(len(chain), len(k.changes)) {
		if !bytes.Equal(chain[n].Body, k.changes[n].Body) {
			return fmt.Errorf("%w: its change to epoch %d is not the one that was verified before",
				ledger.ErrPastCommittee, n+1)
		}
	}

	if len(chain) <= len(k.changes) || k.fork != nil {
		return nil //nolint:nilerr // withCommittees reports the fork
	}

	known, err := epochs.NewKnown(chain)
	k.known.Store(known)
	k.changes = chain
	return err
}

// admit takes in the changes of a verified proof of a height. If their last epoch has ended, it returns
// the header that ended it, and an error if the height is a later one.
func (k *committees) admit(chain ledger.Epochs, height uint64) (end *ledger.Header, err error) {
	if err := k.learn(chain); err != nil || len(chain) == len(k.changes) {
		return nil, err
	}

	if end, err = ledger.ParseHeader(k.changes[len(chain)].Body); err == nil && height > end.Height {
		return nil, fmt.Errorf("%w: it is of height %d, and epoch %d ended with height %d",
			ledger.ErrPastCommittee, height, end.Epoch, end.Height)
	}
	return end, err
}

// VerifyReceipt is [IntentStatus.Verify] by what the client knows of the committee: a receipt of a past
// epoch holds only for a height and a time within that epoch, and not for an intent that the status
// shows to be newer.
func (c *Client) VerifyReceipt(ctx context.Context, f *network.File, s *IntentStatus) (*ledger.Header, error) {
	h, _, err := c.verifyReceipt(ctx, f, s)
	return h, err
}

// verifyReceipt also reports whether the receipt's epoch has ended.
func (c *Client) verifyReceipt(
	ctx context.Context, f *network.File, s *IntentStatus,
) (h *ledger.Header, past bool, err error) {
	r, h, err := s.receipt(f, c.committeesOf(f), c.least)
	if err != nil {
		return nil, false, err
	}

	err = c.withCommittees(ctx, f, func(k *committees) error {
		end, err := k.admit(r.Epochs, h.Height)
		if past = end != nil; past && h.Time > end.Time {
			err = fmt.Errorf("%w: its time is after the end of epoch %d", ledger.ErrPastCommittee, h.Epoch)
		} else if past && len(s.Intent) > 0 {
			err = s.Latest().checkExisted(f.Intents(), h)
		}
		return s.unproven(err)
	})
	if err != nil {
		return nil, false, err
	}
	return h, past, nil
}

// checkExisted returns an error unless a status has its own intent, made by the time of a header.
func (s *IntentStatus) checkExisted(n *intent.Network, h *ledger.Header) error {
	signed, err := intent.ParseJSON(s.Intent, n)
	if err != nil {
		return err
	}
	if id, err := signed.ID(n); err != nil || id != s.ID {
		return errors.New("the node shows another intent")
	}
	if signed.Created > h.Time+createdAhead {
		return fmt.Errorf("%w: the intent is newer than its receipt", ledger.ErrPastCommittee)
	}
	return nil
}

// VerifyConfirmed is [IntentStatus.VerifyConfirmed] by what the client knows of the committee: only
// the newest one confirms. A confirmation from a node that is still in the epoch before is ErrLapsed.
func (c *Client) VerifyConfirmed(
	ctx context.Context, f *network.File, s *IntentStatus, now time.Time,
) (*ledger.Slice, error) {
	proof, slice, err := s.confirmedSlice(f, c.committeesOf(f), c.least, now)
	if err != nil {
		return nil, err
	}

	err = c.withCommittees(ctx, f, func(k *committees) error {
		end, err := k.admit(proof.Epochs, slice.Height)
		if err != nil {
			return s.unproven(err)
		}
		if end != nil {
			return fmt.Errorf("%s: %w: epoch %d has ended", s.ID, ErrLapsed, slice.Epoch)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return slice, nil
}
