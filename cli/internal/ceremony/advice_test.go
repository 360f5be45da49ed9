package ceremony

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/network"
)

func TestHowManyMembersMayFail(t *testing.T) {
	for _, c := range []struct {
		weights []uint16
		want    int
		says    string
	}{
		{nil, 0, "none may fail"},
		{[]uint16{1}, 0, "no member may fail"},
		{[]uint16{1, 1, 1}, 0, "no member may fail"},
		{[]uint16{1, 1, 1, 1}, 1, "1 member may fail"},
		{[]uint16{1, 1, 1, 1, 1, 1}, 1, "1 member may fail"},
		{[]uint16{1, 1, 1, 1, 1, 1, 1}, 2, "2 members may fail"},
		{[]uint16{1, 1, 1, 1, 2}, 0, "no member with a third of the weight"},
		{[]uint16{1, 1, 1, 1, 1, 2}, 1, "any 1 member may fail"},
	} {
		var members []network.Member

		for _, w := range c.weights {
			members = append(members, network.Member{Weight: w})
		}

		if got, text := MayFail(members), Tolerance(members); got != c.want || !strings.Contains(text, c.says) {
			t.Errorf("weights %v: got %d and %q, want %d and %q", c.weights, got, text, c.want, c.says)
		}
	}
}
