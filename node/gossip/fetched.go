package gossip

import (
	"errors"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/admission"
)

// Nodes bundle resting intents again, each in its own way, so peers keep naming bundles that this node has no use for.

const (
	// maxUnused bounds the bundles that are remembered, at about 250 bytes each: a full answer of 32 peers.
	maxUnused = 32 * maxPoolBundles
	// maxRefetchPause bounds how long an intent that this node once refused or evicted can stay unknown to it.
	maxRefetchPause = 10 * time.Minute
)

// unusedBundles remembers the bundles that were fetched and not kept. It is safe for concurrent use.
type unusedBundles struct {
	fetches *lru.Cache[ledger.CID, lastFetch]
}

// A lastFetch is the last time that a bundle was fetched in vain.
type lastFetch struct {
	at time.Time
	// allKnown is true if the node knew every intent. That stays true while the pool's evictions are the same.
	allKnown  bool
	evictions uint64
	// pause is the least time until the next fetch. It doubles, since strangers can cause refusals and evictions.
	pause time.Duration
}

func newUnusedBundles() unusedBundles {
	fetches, _ := lru.New[ledger.CID, lastFetch](maxUnused) // It fails only for sizes below one.
	return unusedBundles{fetches: fetches}
}

// isDue reports whether a bundle is worth fetching.
func (u unusedBundles) isDue(c ledger.CID, now time.Time, evictions uint64) bool {
	last, ok := u.fetches.Get(c)
	if last.allKnown && last.evictions == evictions {
		return false
	}

	return !ok || now.Sub(last.at).Abs() >= last.pause // The clock can be set back.
}

// addRefused remembers a fetch whose bundle CheckBundle has refused, unless the peer is at fault or this node was not
// ready.
func (u unusedBundles) addRefused(c ledger.CID, f lastFetch, refusal error) {
	if errors.Is(refusal, admission.ErrRejected) || errors.Is(refusal, admission.ErrNotReady) {
		return
	}

	f.allKnown = refusal == admission.ErrIgnored //nolint:errorlint // CheckBundle wraps it in every other case.
	u.add(c, f)
}

// add remembers a fetch, and sets its pause.
func (u unusedBundles) add(c ledger.CID, f lastFetch) {
	if last, ok := u.fetches.Get(c); ok {
		f.pause = min(max(2*last.pause, poolEvery), maxRefetchPause)
	}

	u.fetches.Add(c, f)
}
