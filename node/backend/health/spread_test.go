package health

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/wire"
)

func TestACommitteeAtOneProviderIsTold(t *testing.T) {
	for _, k := range []struct {
		places string // of each member: a network's letter, or - if its place is unknown
		want   wire.HealthState
		says   string
	}{
		{"aaaa", wire.Degraded, "all 4 members"},
		{"aa", wire.Degraded, "all 2 members"},
		{"aabc", wire.Degraded, "m0, m1"},
		{"a--a", wire.Degraded, "2 members of 4"},
		{"aabcdef", wire.Healthy, "7 members of 7 seen in 6 networks"},

		{"aab", wire.Healthy, "2 networks"}, // each of three is needed anyway
		{"abcd", wire.Healthy, "4 networks"},
		{"----", wire.Healthy, "0 members of 4"},
		{"a", wire.Healthy, "1 member of 1"},
	} {
		var committee []network.Member
		places := map[intent.Key]netip.Prefix{{99}: netip.MustParsePrefix("203.0.113.0/24")} // a peer that is no member
		for i, letter := range []byte(k.places) {
			m := network.Member{Name: fmt.Sprintf("m%d", i), Key: intent.Key{byte(i + 1)}, Weight: 1}
			committee = append(committee, m)
			if site, ok := p2p.PublicNetwork(fmt.Sprintf("/ip4/8.8.%d.%d/tcp/4001", letter, i)); ok && letter != '-' {
				places[m.Key] = site
			}
		}

		got := spreadCheck(committee, places)
		if got.Status != k.want || !strings.Contains(got.Detail, k.says) || (got.Remedy == "") != (k.want == wire.Healthy) {
			t.Errorf("%s: got %+v, want %s and %q", k.places, got, k.want, k.says)
		}
	}
}
