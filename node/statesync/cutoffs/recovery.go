package cutoffs

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/p2p"
)

const (
	// askEvery is the pause between two passes. After memberWait it is askRarely.
	askEvery  = time.Second
	askRarely = time.Minute
	// reportTime bounds the download of one member's report, and that of all observers' reports together.
	reportTime = 2 * time.Minute
	// maxObservers and maxObserverPages bound what strangers can make a node store to 96 MiB.
	maxObservers     = 4
	maxObserverPages = 64
)

func protocol() p2p.Protocol {
	return p2p.Protocol{Name: "cutoffs/1", MaxRequest: len(row{}.Subject), MaxResponse: maxPageBytes}
}

// Config has the parts that a Recovery needs. All fields are required.
type Config struct {
	Home

	Host *p2p.Host
	Self intent.Key
	// Committee returns the current members. ok is false before the node has read the vault.
	Committee func() (c membership.Committee, ok bool)
	Logger    *slog.Logger
}

// A Recovery asks peers for the cutoffs that the node is missing, and answers them in turn.
type Recovery struct {
	Config

	// missing is what it has been asking for since began.
	missing records.MissingCutoffs
	began   time.Time
	// reports has the members whose cutoffs are stored, and whether those were complete.
	reports map[intent.Key]bool
}

// NewRecovery returns a recovery, and serves its protocol.
func NewRecovery(cfg Config) *Recovery {
	cfg.Host.Handle(protocol(), func(_ context.Context, _ peer.ID, from []byte) ([]byte, error) {
		p, err := cfg.read(from)
		if err != nil {
			return nil, err
		}

		return canonical.Encode(p)
	})

	return &Recovery{Config: cfg}
}

// Run recovers the cutoffs after each snapshot, until ctx ends.
func (r *Recovery) Run(ctx context.Context) error {
	for pause := askEvery; backoff.Sleep(ctx, pause) == nil; {
		err := r.Store.Jobs().Report("recovering cutoffs", r.pass(ctx))
		if err != nil && ctx.Err() == nil {
			r.Logger.Warn("the cutoffs could not be recovered; this is tried again", "err", err)
		}

		pause = askEvery
		if err != nil || (r.missing.Height != 0 && time.Since(r.began) > memberWait) {
			pause = askRarely
		}
	}

	return nil
}

func (r *Recovery) pass(ctx context.Context) error {
	committee, ok := r.Committee()

	missing, err := r.Records.MissingCutoffs()
	if err != nil || !ok {
		return err
	}

	if missing != r.missing {
		r.missing = missing
		r.began = time.Now()
		r.reports = map[intent.Key]bool{}
	}

	if missing.Height == 0 {
		return nil
	}

	observers := r.askMembers(ctx, committee.Members)

	t := count(committee.Members, r.Self, r.reports)
	if !t.isFinal(time.Since(r.began)) {
		return nil
	}

	isMember := network.IndexOf(committee.Members, r.Self) >= 0
	if t.complete == 0 && isMember && !r.askObservers(ctx, observers) {
		r.Logger.Warn("no peer knows the sales and revokes before the snapshot; this node goes by the cutoffs that it has",
			"height", missing.Height)
	}

	if err := ctx.Err(); err != nil {
		return err
	}

	return r.Records.SetCutoffsRecovered(missing)
}

// askMembers gets the reports of connected members until there are enough. It returns the other peers.
func (r *Recovery) askMembers(ctx context.Context, members []network.Member) (observers []peer.ID) {
	for _, p := range r.Host.Peers() {
		key := membership.PeerKey(p.ID)
		if network.IndexOf(members, key) < 0 {
			if p.Version != 0 { // Wallets and IPFS clients agree on no version.
				observers = append(observers, p.ID)
			}

			continue
		}

		if _, has := r.reports[key]; has || count(members, r.Self, r.reports).isFinal(0) {
			continue
		}

		if isComplete, err := r.download(ctx, p.ID, maxPages); err != nil {
			r.Logger.Debug("a member has not reported its cutoffs", "member", key, "err", err)
		} else {
			r.reports[key] = isComplete
		}
	}

	return observers
}

// askObservers gets the reports of the first few observers, and reports whether one was complete.
func (r *Recovery) askObservers(ctx context.Context, observers []peer.ID) (hasComplete bool) {
	for _, id := range observers[:min(len(observers), maxObservers)] {
		limited, cancel := context.WithTimeout(ctx, reportTime/maxObservers)
		isComplete, err := r.download(limited, id, maxObserverPages)

		cancel()

		if err != nil {
			r.Logger.Debug("an observer has not reported its cutoffs", "peer", id, "err", err)
		}

		hasComplete = hasComplete || isComplete
	}

	return hasComplete
}

// download stores a peer's cutoffs, up to a number of pages.
func (r *Recovery) download(ctx context.Context, id peer.ID, pages int) (isComplete bool, _ error) {
	ctx, cancel := context.WithTimeout(ctx, reportTime)
	defer cancel()

	var from []byte

	isComplete = true

	for range pages {
		answer, err := r.Host.Request(ctx, id, protocol(), from)
		if err != nil {
			return false, err
		}

		p, err := parsePage(answer)
		if err != nil {
			return false, err
		}

		if p.Height < r.missing.Height {
			return false, fmt.Errorf("it is still at height %d", p.Height)
		}

		if err := r.add(p, r.missing); err != nil {
			return false, err
		}

		isComplete = isComplete && p.Complete

		if from = p.Next; from == nil {
			return isComplete, nil
		}
	}

	return false, nil
}
