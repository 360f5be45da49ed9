package archive

import (
	"testing"
)

func TestWhenANodeTakesANewerState(t *testing.T) {
	peer := func(first, height uint64) Peer {
		return Peer{Info: Info{First: first, Height: height}}
	}

	for name, c := range map[string]struct {
		peers  []Peer
		height uint64
		tries  int
		want   bool
	}{
		"no peer is known":                         {nil, 41, 1, false},
		"a peer keeps the height":                  {[]Peer{peer(41, 52)}, 41, 1, false},
		"a peer has deleted it":                    {[]Peer{peer(42, 52)}, 41, 1, true},
		"the only others are new nodes":            {[]Peer{peer(1, 0)}, 41, 1, false},
		"a peer has deleted it, and one is new":    {[]Peer{peer(42, 52), peer(1, 0)}, 41, 1, true},
		"a peer claims to keep it and gives none":  {[]Peer{peer(1, 52)}, 41, maxTries + 1, true},
		"a new node among nodes with few heights":  {[]Peer{peer(1, replayAtMost)}, 1, 1, false},
		"a new node among nodes with many heights": {[]Peer{peer(1, replayAtMost+1)}, 1, 1, true},
		"an old node among nodes with many more":   {[]Peer{peer(1, replayAtMost+1)}, 2, 1, false},
	} {
		if got := needsNewerState(c.peers, c.height, c.tries, replayAtMost); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestOnlyAttemptsAtAPeerWithTheHeightCount(t *testing.T) {
	keeps, behind := []Peer{{ID: "a", Info: Info{First: 1, Height: 9}}}, []Peer{{ID: "b", Info: Info{First: 1, Height: 3}}}
	s := &States{height: 4, tries: 1}
	for i, c := range []struct {
		peers []Peer
		want  int
	}{{nil, 1}, {nil, 1}, {behind, 1}, {behind, 1}, {keeps, 1}, {nil, 1}, {keeps, 1}, {keeps, 2}, {keeps, 3}} {
		if s.count(c.peers); s.tries != c.want {
			t.Errorf("call %d: got try %d, want %d", i, s.tries, c.want)
		}
	}
}
