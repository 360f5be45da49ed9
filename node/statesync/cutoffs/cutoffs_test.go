package cutoffs

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	snapshotHeight = 9
	snapshotTime   = 1000
)

func check(t testing.TB, errs ...error) {
	t.Helper()

	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// newHome returns a home with a number of cutoffs.
func newHome(t *testing.T, count int) Home {
	store, err := storage.Open(t.TempDir(), storage.Options{})
	check(t, err)
	t.Cleanup(func() { check(t, store.Close()) })

	recs, err := records.Open(store)
	check(t, err)

	all := map[ledger.Subject]ledger.Cutoff{}
	for i := range count {
		all[ledger.Subject{Item: fmt.Sprint(i)}] = ledger.Cutoff{
			Ended: ledger.Stamp{Created: 1, Nonce: uint64(i)}, Bought: ledger.Stamp{Created: 2, Nonce: 3},
			Parted: 4, Revoked: 5, Intents: []intent.ID{{6}},
		}
	}

	batch := store.Batch()
	check(t, recs.SetCutoffs(batch, all, snapshotTime, 100), batch.Commit(storage.Buffered))

	return Home{File: new(network.File), Store: store, Records: recs}
}

func (h Home) takeSnapshot(t *testing.T, height uint64) Home {
	header := ledger.Header{
		Instance: ledger.Instance{Height: height}, Time: snapshotTime,
		Batch: ledger.BlockCID(nil), VRFProof: make([]byte, 80),
	}
	cert := &ledger.Certificate{Body: header.Body(), Signatures: make([]ledger.MemberSignature, 1)}
	check(t, h.Records.FinishImport(nil, cert, "state"))

	return h
}

func (h Home) all(t *testing.T) (list []records.HashedCutoff) {
	check(t, h.Records.EachCutoff(nil, func(c records.HashedCutoff) bool {
		list = append(list, c)

		return true
	}))

	return list
}

func (h Home) want(t *testing.T, cutoffs []records.HashedCutoff, missingUpTo uint64) {
	t.Helper()

	missing, err := h.Records.MissingCutoffs()
	check(t, err)

	if got := h.all(t); !reflect.DeepEqual(got, cutoffs) || missing.Height != missingUpTo {
		t.Fatalf("got %d cutoffs and %+v missing, want the %d others and height %d",
			len(got), missing, len(cutoffs), missingUpTo)
	}
}

func TestAFileCarriesAllPages(t *testing.T) {
	old := newHome(t, pageSize+1)
	data, err := Export(old.Store, old.File)
	check(t, err)

	report, err := Parse(data)
	check(t, err)

	h := newHome(t, 0).takeSnapshot(t, snapshotHeight)
	check(t, report.addTo(h, true), report.addTo(h, true))
	h.want(t, old.all(t), snapshotHeight) // The report is of an earlier height.

	data[len(data)/2]++
	if _, err := Parse(data); err == nil {
		t.Error("got no error, want one for a damaged file")
	}
}

func TestOnlyItsOwnWholeReportSparesANodeFromAsking(t *testing.T) {
	h := newHome(t, 0).takeSnapshot(t, snapshotHeight)

	for _, c := range []struct {
		page        page
		isOwn       bool
		missingUpTo uint64
	}{
		{page{Height: snapshotHeight, Complete: true}, false, snapshotHeight},
		{page{Height: snapshotHeight}, true, snapshotHeight},
		{page{Height: snapshotHeight, Complete: true, Next: []byte{1}}, true, snapshotHeight},
		{page{Height: snapshotHeight, Complete: true}, true, 0},
	} {
		data, err := canonical.Encode(c.page)
		check(t, err, Report{data}.addTo(h, c.isOwn))
		h.want(t, nil, c.missingUpTo)
	}

	h.takeSnapshot(t, snapshotHeight+1).want(t, nil, snapshotHeight+1)
}

func newHost(t *testing.T, seed byte, bootstrap ...string) *p2p.Host {
	h, err := p2p.New(t.Context(), p2p.Config{
		Key: ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize)), Prefix: "/paradox/test/0011223344556677",
		Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Bootstrap: bootstrap, Agent: "test", Logger: slog.New(slog.DiscardHandler),
	})
	check(t, err)
	t.Cleanup(func() { check(t, h.Close()) })

	return h
}

// recoveryFrom returns the recovery of a member whose only peer has a home, and says that it is at a height.
func recoveryFrom(t *testing.T, source Home, height uint64, isMember bool) *Recovery {
	other := newHost(t, 1)
	other.Handle(protocol(), func(_ context.Context, _ peer.ID, from []byte) ([]byte, error) {
		p, err := source.read(from)
		if err != nil {
			return nil, err
		}

		p.Height = height

		return canonical.Encode(p)
	})

	members := []network.Member{{Weight: 1}}
	if isMember {
		members = append(members, network.Member{Key: membership.PeerKey(other.ID()), Weight: 1})
	}

	host := newHost(t, 2, other.Addrs()...)
	for poll := time.Tick(time.Millisecond); ; <-poll {
		if slices.ContainsFunc(host.Peers(), func(p p2p.PeerInfo) bool { return p.Version != 0 }) {
			break
		}
	}

	return NewRecovery(Config{
		Home: newHome(t, 0).takeSnapshot(t, snapshotHeight), Host: host, Logger: slog.New(slog.DiscardHandler),
		Committee: func() (membership.Committee, bool) { return membership.Committee{Members: members}, true },
	})
}

func TestPeersReportTheirCutoffs(t *testing.T) {
	source := newHome(t, pageSize+1)

	t.Run("a member", func(t *testing.T) {
		r := recoveryFrom(t, source, snapshotHeight, true)
		check(t, r.pass(t.Context()))
		r.want(t, source.all(t), 0)
	})

	t.Run("a member that is behind", func(t *testing.T) {
		r := recoveryFrom(t, source, snapshotHeight-1, true)
		check(t, r.pass(t.Context()))
		r.want(t, nil, snapshotHeight)
	})

	t.Run("an observer", func(t *testing.T) {
		r := recoveryFrom(t, source, snapshotHeight, false)
		check(t, r.pass(t.Context()))
		r.want(t, nil, snapshotHeight)

		r.began = r.began.Add(-observerWait)
		check(t, r.pass(t.Context()))
		r.want(t, source.all(t), 0)
	})

	t.Run("a member that is recovering too", func(t *testing.T) {
		r := recoveryFrom(t, source.takeSnapshot(t, 1), snapshotHeight, true)
		r.missing = records.MissingCutoffs{Height: snapshotHeight, Time: snapshotTime}

		if isComplete, err := r.download(t.Context(), r.Host.Peers()[0].ID, maxPages); isComplete || err != nil {
			t.Errorf("got a complete report: %t, %v, want an incomplete one", isComplete, err)
		}
	})
}

func TestWhenANodeStopsLeavingIntentsToOthers(t *testing.T) {
	const never = 1000 * time.Hour

	// A letter is another member, whose report is complete (c), incomplete (i) or absent (-).
	for others, want := range map[string]time.Duration{
		"": observerWait, "c": 0, "i": observerWait, "-": never, "c-": memberWait,
		"cc-": 0, "cii": 0, "ci-": memberWait, "ii-": memberWait, "c--": never,
	} {
		members := []network.Member{{Weight: 1}}
		reports := map[intent.Key]bool{}

		for i, letter := range others {
			members = append(members, network.Member{Key: intent.Key{byte(i + 1)}, Weight: 1})
			if letter != '-' {
				reports[members[i+1].Key] = letter == 'c'
			}
		}

		for _, waited := range []time.Duration{0, observerWait, memberWait, never - 1} {
			if got := count(members, intent.Key{}, reports).isFinal(waited); got != (waited >= want) {
				t.Errorf("%q after %s: got final: %t, want that after %s", others, waited, got, want)
			}
		}
	}
}

func FuzzPage(f *testing.F) {
	data, err := canonical.Encode(page{Height: 1, Rows: []row{{Intents: []intent.ID{{1}}}}, Next: []byte{1}})
	check(f, err)
	f.Add(data)

	f.Fuzz(func(t *testing.T, data []byte) {
		_, _ = Parse(data)

		if p, err := parsePage(data); err == nil {
			if got, err := canonical.Encode(p); err != nil || !bytes.Equal(got, data) {
				t.Errorf("got %x, %v, want %x", got, err, data)
			}
		}
	})
}
