package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	prunedHistory = 14 // heights in the tests of archives
	firstKept     = 5  // of them, by the member
)

// memberWithHistory returns a cluster whose only member is the only peer that has its history.
func memberWithHistory(t *testing.T) (*cluster, *archived) {
	t.Helper()
	c := newCluster(t, 1)
	h := c.past(prunedHistory, c.wallet(0, 1_000_000), c.wallet(1, 0))
	host := h.archive(0, true, h.honest)
	c.exits()
	c.start(0)
	c.agreed(prunedHistory)

	h.must(host.Close())
	c.peers = nil
	return c, h
}

// pruneMember makes the member delete the heights before firstKept.
func (c *cluster) pruneMember() {
	c.t.Helper()
	n := c.nodes[0]
	n.pruner.SetLimits(retention.Limits{Heights: prunedHistory - firstKept + 1})
	c.wait("old heights are deleted", func() bool { return n.pruner.Report().First == firstKept })
	c.wantKept(n, 1, false)
}

// wantAudited re-executes the whole history with the member as the only bootstrap peer.
func (c *cluster) wantAudited(last ledger.CID, gateways ...string) {
	c.t.Helper()
	c.newcomer()
	cfg := c.config(len(c.nodes)-1, true)
	cfg.Settings.P2P.Listen, cfg.Settings.P2P.Bootstrap = nil, c.nodes[0].host.Addrs()
	cfg.Settings.IPFS.Gateways = gateways

	got, err := Audit(c.t.Context(), cfg, last, time.Minute, func(uint64) {})
	if err != nil || got.Height != prunedHistory {
		c.t.Fatalf("got report %+v, %v; want one of height %d", got, err, prunedHistory)
	}
}

func TestAnAuditGetsDeletedBatchesFromAGateway(t *testing.T) {
	c, h := memberWithHistory(t)
	c.pruneMember()
	gateway := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for _, b := range h.blocks {
			if storage.CIDOf(b).String() == path.Base(r.URL.Path) {
				_, _ = w.Write(b)
			}
		}
	}))
	defer gateway.Close()

	c.wantAudited(h.last, gateway.URL)
}

func TestAnAuditNamesTheGatewayThatRefusesIt(t *testing.T) {
	c, h := memberWithHistory(t)
	c.pruneMember()
	gateway := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer gateway.Close()

	c.newcomer()
	cfg := c.config(1, true)
	cfg.replay = true
	cfg.Settings.IPFS.Gateways = []string{gateway.URL + "?token=SECRET"}
	h.must(c.startConfig(1, cfg))
	n := c.nodes[1]
	c.wait("the gateway has refused", func() bool { return n.ipfs.GatewayMiss(t.Context()) != nil })

	_, err := n.auditor(h.last, time.Nanosecond, func(uint64) {}).Run(t.Context(), nil)
	if text := fmt.Sprint(err); !strings.Contains(text, "401 Unauthorized") || strings.Contains(text, "SECRET") {
		t.Errorf("got %v, want the gateway's status without its key", err)
	}
}

func TestAPrunedMemberLeadsToAnArchive(t *testing.T) {
	want := []string{"https://archive.example.org"}
	c, h := memberWithHistory(t)
	member := c.nodes[0]
	_, err := member.backend.Intent(t.Context(), intent.ID{1})
	if _, hint := errors.AsType[*wire.NotKeptError](err); hint || !errors.Is(err, wire.ErrNotFound) {
		t.Errorf("an unknown intent while all heights are kept: got %v, want %v", err, wire.ErrNotFound)
	}

	c.newcomer()
	cfg := c.config(1, true)
	cfg.Settings.History.Archive, cfg.Settings.History.URL = true, want[0]
	h.must(c.startConfig(1, cfg))
	c.wantArchiveAnnounced()
	c.agreed(prunedHistory)
	c.pruneMember()
	c.wait("the member knows the archive", func() bool { return len(member.archives.URLs()) > 0 })

	_, err = member.backend.Round(t.Context(), 1)
	if got, ok := errors.AsType[*wire.PrunedError](err); !ok || !slices.Equal(got.Archives, want) {
		t.Errorf("a deleted height: got %#v, want the archives %v", err, want)
	}
	_, err = member.backend.Intent(t.Context(), intent.ID{1})
	if got, ok := errors.AsType[*wire.NotKeptError](err); !ok || got.First != firstKept ||
		!slices.Equal(got.Archives, want) {
		t.Errorf("an unknown intent: got %#v, want height %d and the archives %v", err, firstKept, want)
	}

	c.wantKept(c.nodes[1], 1, true)
	c.wantAudited(h.last)
}

// wantArchiveAnnounced waits until the member finds an archive in the DHT. It gives up before an archive's regular search, which announces it too.
func (c *cluster) wantArchiveAnnounced() {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), 50*time.Second)
	defer cancel()
	c.wait("the archive is in the DHT", func() bool {
		if ctx.Err() != nil {
			c.t.Fatal("got no archive in the DHT, want it announced once it has a peer")
		}
		_, found := <-c.nodes[0].host.Routing().FindProvidersAsync(ctx, storage.CIDOf([]byte("\x6fparadox/archive")), 1)
		return found
	})
}
