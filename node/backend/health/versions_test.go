package health

import (
	"fmt"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/wire"
)

func TestVersionsOfTheMembersAreJudged(t *testing.T) {
	for _, k := range []struct {
		own    string // the versions of this node, which is the first member
		others string // those of the other members; - if they are not known
		want   wire.HealthState
		says   []string
		remedy string
	}{
		{"11", "11 11 11", wire.Healthy, []string{"protocol version 1", "3 other members"}, ""},
		{"11", "11 -- --", wire.Healthy, []string{"like 1 other member"}, ""},
		{"12", "11 12 12", wire.Healthy, []string{"versions 1 to 2", "not yet all", "m1 speaks version 1 (paradox/m1)"}, ""},

		{"11", "12 11 11", wire.Degraded, []string{"m1 speaks versions 1 to 2", "this node speaks protocol version 1"},
			"Upgrade this node"},
		{"11", "22 11 11", wire.Degraded, []string{"1 member of 4", "m1 speaks version 2"},
			"Upgrade this node to a release that speaks version 2."},
		{"11", "22 23 11", wire.Unhealthy, []string{"2 members of 4", "no quorum", "m1 speaks version 2",
			"m2 speaks versions 2 to 3", "this node speaks protocol version 1"}, "speaks version 2"},

		{"22", "11 11 11", wire.Unhealthy, []string{"3 members of 4", "m3 speaks version 1",
			"this node speaks protocol version 2"}, "run a release here that speaks version 1 too"},
		{"22", "12 12 11", wire.Degraded, []string{"1 member of 4", "m3 speaks version 1"}, "must upgrade"},
	} {
		own := versionsOf(k.own)
		committee := []network.Member{{Name: "m0", Key: intent.Key{1}, Weight: 1}}
		all := []speaker{{name: "m0", key: intent.Key{1}, speaks: own}}
		for i, text := range strings.Fields(k.others) {
			m := network.Member{Name: fmt.Sprintf("m%d", i+1), Key: intent.Key{byte(i + 2)}, Weight: 1}
			committee = append(committee, m)
			if v := versionsOf(text); text != "--" {
				all = append(all, speaker{name: m.Name, key: m.Key, agent: "paradox/" + m.Name, speaks: v, apart: v.Min > own.Max || v.Max < own.Min})
			}
		}

		got := versionsCheck(committee, all, committee[0].Key, own)
		if got.Status != k.want || !strings.Contains(got.Remedy, k.remedy) || (got.Remedy == "") != (k.want == wire.Healthy) {
			t.Errorf("%s among %s: got %+v, want %s with the remedy %q", k.own, k.others, got, k.want, k.remedy)
		}
		for _, want := range k.says {
			if !strings.Contains(got.Detail, want) {
				t.Errorf("%s among %s: got %q, want %q in it", k.own, k.others, got.Detail, want)
			}
		}
	}
}

// versionsOf reads a range of two digits.
func versionsOf(text string) p2p.Versions {
	return p2p.Versions{Min: uint32(text[0] - '0'), Max: uint32(text[1] - '0')}
}
