package archive

import (
	"fmt"
	"slices"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"
)

func rankByName(id peer.ID) int {
	if rank, ok := map[peer.ID]int{"member": rankMember, "bootstrap": rankBootstrap}[id]; ok {
		return rank
	}
	return rankStranger
}

func archiveNamed(name string) Peer { return Peer{peer.ID(name), Info{Archive: true, URL: name}} }

func TestStrangersDoNotEvictTrustedArchives(t *testing.T) {
	d := Finder{peers: []Peer{archiveNamed("bootstrap"), archiveNamed("member"), archiveNamed("member")}}
	for i := range 2 * maxAsked {
		d.peers = ranked(append(d.peers, archiveNamed(fmt.Sprint(i))), rankByName)
	}

	if got, want := d.URLs()[:2], []string{"member", "bootstrap"}; !slices.Equal(got, want) || len(d.peers) != maxAsked+2 {
		t.Errorf("got %v first of %d peers, want %v first of %d", got, len(d.peers), want, maxAsked+2)
	}
}

func TestOnlyATrustedArchiveEndsTheSearch(t *testing.T) {
	for name, want := range map[string]bool{"member": true, "bootstrap": true, "stranger": false} {
		if got := hasTrustedArchive([]Peer{{ID: "member"}, archiveNamed(name)}, rankByName); got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
