package cutoffs

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/p2p"
)

// A reporter is another member. In its network, each height revokes one key anew.
type reporter struct {
	id   peer.ID
	page atomic.Pointer[page]
}

// report makes it claim a height, with the cutoff of another.
func (p *reporter) report(height, revoked uint64, isComplete bool) {
	cutoff := rowOf(row{Revoked: int64(revoked)}.cutoff())
	p.page.Store(&page{Height: height, Complete: isComplete, Rows: []row{cutoff}})
}

// hostAmongReporters returns a host that is connected to some reporters.
func hostAmongReporters(t *testing.T, count byte) (host *p2p.Host, reporters []*reporter) {
	var addresses []string

	for k := range count {
		other := newHost(t, k)
		p := &reporter{id: other.ID()}
		reporters = append(reporters, p)
		addresses = append(addresses, other.Addrs()...)

		other.Handle(protocol(), func(context.Context, peer.ID, []byte) ([]byte, error) {
			return canonical.Encode(p.page.Load())
		})
	}

	host = newHost(t, count, addresses...)

	for poll := time.Tick(time.Millisecond); ; <-poll {
		if len(slices.DeleteFunc(host.Peers(), func(p p2p.PeerInfo) bool { return p.Version == 0 })) == int(count) {
			return host, reporters
		}
	}
}

// A member takes one snapshot after the other. Of the others, one has the newest revoke once it has caught up. One
// may be recovering too, and one, with at most a third of the weight, may pass a stale report off as complete.
func TestStaleReportsEndNoRecovery(t *testing.T) {
	host, reporters := hostAmongReporters(t, 3)

	var members []network.Member

	r := NewRecovery(Config{
		Home: newHome(t, 0), Host: host, Logger: slog.New(slog.DiscardHandler),
		Committee: func() (membership.Committee, bool) { return membership.Committee{Members: members}, true },
	})

	snapshot := uint64(0)

	testseed.Each(t, 0, 20, func(t *testing.T, seed uint64) {
		random := rand.New(rand.NewPCG(seed, 0))
		members = []network.Member{{Weight: 2}}

		var roles []*reporter

		for _, k := range random.Perm(len(reporters)) {
			roles = append(roles, reporters[k])
			members = append(members, network.Member{Key: membership.PeerKey(reporters[k].id), Weight: 1})
			members[len(members)-1].Weight <<= random.IntN(2)
		}

		snapshot += 10
		recoverAmong(t, r, roles, random, snapshot)
	})
}

// recoverAmong runs a recovery from the snapshot of a height, while three reporters catch up with that.
func recoverAmong(t *testing.T, r *Recovery, roles []*reporter, random *rand.Rand, snapshot uint64) {
	const maxLag = 2

	r.takeSnapshot(t, snapshot)

	lags := []uint64{random.Uint64N(maxLag + 1), random.Uint64N(maxLag + 1), random.Uint64N(maxLag + 1)}
	isRecovering := random.IntN(2) == 0
	lies := random.IntN(2) == 0

	for pass := range uint64(maxLag + 1) {
		for k, p := range roles {
			height := min(snapshot, snapshot-lags[k]+pass)
			p.report(height, height, true)
		}

		if isRecovering {
			roles[1].report(snapshot, snapshot-1, false)
		}

		if lies {
			roles[2].report(snapshot, snapshot-1, true)
		}

		check(t, r.pass(t.Context()))

		missing, err := r.Records.MissingCutoffs()
		check(t, err)

		if missing.Height != 0 {
			continue
		}

		if got := r.all(t)[0].Revoked; got != int64(snapshot) {
			t.Errorf("with the lags %v: got the revoke of height %d, want that of %d", lags, got, snapshot)
		}

		return
	}

	t.Error("got cutoffs missing after all members have caught up, want them recovered")
}
