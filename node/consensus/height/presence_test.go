package height

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func TestWhenAMemberIsAbsent(t *testing.T) {
	key, start := intent.Key{1}, time.Unix(1000, 0)
	look := func(p contacts, connected bool, after time.Duration) contacts {
		return p.look([]network.Member{{Key: key}}, func(intent.Key) bool { return connected }, start.Add(after))
	}
	missing := func(rounds int) func(contacts) contacts {
		return func(p contacts) contacts {
			p.miss(key, rounds)
			return p
		}
	}
	heardAt := func(p contacts, after time.Duration) contacts {
		p.hear(key, start.Add(after))
		return p
	}

	const end = time.Minute
	for name, c := range map[string]struct {
		then func(contacts) contacts
		want bool
	}{
		"a quiet network":   {func(p contacts) contacts { return look(p, true, end) }, false},
		"a few slow rounds": {missing(absentRounds - 1), false},
		"it hangs":          {missing(absentRounds), true},
		"it is back":        {func(p contacts) contacts { return heardAt(missing(absentRounds)(p), time.Second) }, false},
		"quick rounds":      {func(p contacts) contacts { return missing(absentRounds)(heardAt(p, end-time.Second)) }, false},

		"it is down": {func(p contacts) contacts { return look(p, false, time.Second) }, true},
		"a short break": {
			func(p contacts) contacts { return look(look(p, true, end-time.Second), false, end) }, false,
		},
		"it is heard through others": {
			func(p contacts) contacts {
				return look(heardAt(look(p, false, time.Second), 2*time.Second), false, end)
			}, false,
		},
	} {
		p := c.then(heardAt(look(nil, true, 0), 0))
		if got := p[key].absent(start.Add(end)); got != c.want {
			t.Errorf("%s: got absent %t, want %t", name, got, c.want)
		}
	}
}
