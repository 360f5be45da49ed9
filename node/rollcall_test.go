package node

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	libp2p "github.com/libp2p/go-libp2p/core/network"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

// shows waits until a node answers a path with 200 and all of some texts.
func (c *cluster) shows(i int, path string, texts ...string) {
	c.t.Helper()

	client := &http.Client{Transport: &http.Transport{}}
	defer client.CloseIdleConnections()

	c.wait(fmt.Sprintf("%s of node %d shows %q", path, i, texts), func() bool {
		answer, err := client.Get("http://" + c.nodes[i].api.Addr().String() + path)
		if err != nil {
			return false
		}
		defer answer.Body.Close()

		body, _ := io.ReadAll(answer.Body)
		lacks := func(text string) bool { return !strings.Contains(string(body), text) }

		return answer.StatusCode == http.StatusOK && !slices.ContainsFunc(texts, lacks)
	})
}

// waitsFor waits until a node has a change that a quorum has approved, and that waits for some nodes.
func (c *cluster) waitsFor(i int, names ...string) {
	c.t.Helper()
	c.wait(fmt.Sprint("the change waits for ", names), func() bool {
		net, err := c.nodes[i].backend.Network(c.t.Context())
		if err == nil && net.Epoch != 0 {
			c.t.Fatalf("got epoch %d, want the change to wait for %v", net.Epoch, names)
		}

		return err == nil && slices.ContainsFunc(net.Changes, func(x wire.Change) bool {
			return x.Weight > x.Threshold && slices.Equal(x.WaitsFor, names)
		})
	})
}

// keepOneLink makes a node close its links to all nodes but one.
func (c *cluster) keepOneLink(i, to int) {
	links := c.nodes[i].host.LibP2P().Network()
	kept := c.nodes[to].host.ID()
	cut := func(_ libp2p.Network, link libp2p.Conn) {
		if link.RemotePeer() != kept {
			go link.Close()
		}
	}

	links.Notify(&libp2p.NotifyBundle{ConnectedF: cut})

	for _, link := range links.Conns() {
		cut(links, link)
	}
}

func TestARemovalThatWouldEndTheQuorumWaits(t *testing.T) {
	c, a, b := started(t, 4, 0)
	c.halt(3)

	for i := range 3 {
		c.approve(i, 0, c.removing(2))
	}

	c.waitsFor(0, "m3")
	c.moves(0, a, b)
	c.waitsFor(1, "m3")
	c.shows(1, "/members", "It waits for m3")

	c.start(3)
	c.epoch(1)
}

func TestANeededCandidateIsAdmittedOverOneLink(t *testing.T) {
	c, a, b := started(t, 4, 0)
	c.halt(3)
	c.newcomer()

	for i := range 3 {
		c.approve(i, 0, c.admitting(4))
	}

	c.waitsFor(0, "m3", "m4")

	follower := 0
	if c.nodes[0].status.Status().Leader == c.nodes[0].self {
		follower = 1
	}

	c.made = func(n *Node) {
		c.nodes[4] = &running{Node: n}
		c.keepOneLink(4, follower)
	}
	c.start(4)
	c.epoch(1)
	c.moves(0, a, b)
}

// Like a node behind a home router, this candidate dials out and cannot be dialled.
func TestANeededCandidateIsAdmittedWithoutAnOpenPort(t *testing.T) {
	c, a, b := started(t, 4, 0)
	c.halt(3)
	c.newcomer()

	cfg := c.config(4, true)
	cfg.Settings.P2P.Listen = nil
	cfg.Settings.P2P.Bootstrap = c.nodes[0].host.Addrs()

	if err := c.startConfig(4, cfg); err != nil {
		t.Fatal(err)
	}

	if got := c.nodes[4].host.LibP2P().Addrs(); len(got) > 0 {
		t.Fatalf("the candidate's addresses: got %v, want none", got)
	}

	for i := range 3 {
		c.approve(i, 0, c.admitting(4))
	}

	c.epoch(1)
	c.moves(0, a, b)
}

func TestARetiredCandidateIsNotCountedOn(t *testing.T) {
	c, a, b := started(t, 1, 1)
	if err := c.nodes[1].engine.Retire(t.Context()); err != nil {
		t.Fatal(err)
	}

	c.approve(0, 0, c.admitting(1))
	c.moves(0, a, b)
	c.waitsFor(0, "m1")
}

func TestAnAbsentMemberIsRemovedAndTheNextIsReported(t *testing.T) {
	c := newClusterWith(t, 5, func(f *network.File) { f.CodeHash = model.CodeHashOf(vault.LatestRevision) })

	for i := range 4 {
		cfg := c.config(i, true)
		cfg.Settings.Committee.RemoveAfter = time.Second.String()

		if err := c.startConfig(i, cfg); err != nil {
			t.Fatal(err)
		}
	}

	c.epoch(1)
	c.start(4)
	c.shows(4, "/health", "paradox network join --name m4")
	c.shows(0, "/health", "no member is absent; the network keeps running without 1 more member")

	c.halt(3)
	c.shows(0, "/health", `"name":"committee","status":"degraded","detail":"m3 has been absent since`)
	c.shows(0, "/api/network", `"absent":[{"name":"m3"`, `"quorum":true,"margin":0`)
	c.shows(0, "/members", "absent</span> since", "One more failure")
	c.shows(0, "/metrics", "paradox_committee_margin 0", `paradox_committee_absent_since{member="m3"}`)

	c.wait("m3 has been absent for longer than the limit", func() bool {
		absent := c.nodes[0].approvals.Report().Absent

		return len(absent) == 1 && absent[0].Counted > 3*time.Second/2
	})

	if got := c.nodes[0].approvals.All(1); len(got) > 0 {
		t.Errorf("got %d approvals, want none below the floor of four members", len(got))
	}
}
