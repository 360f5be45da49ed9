package health

import (
	"strings"

	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/wire"
)

// damageChecks reports the damage that the node has found on its disk. There is no such check while it has found none.
func (hm *Monitor) damageChecks() []wire.Check {
	found := hm.Store.Damage()

	heights, err := hm.Records.Damaged()
	if err != nil {
		found = append(found, err.Error())
	}
	if len(heights) > 0 {
		missing := wire.DescribeGaps(view.Gaps(heights))
		found = append(found, "answers name as missing "+missing+", whose records are damaged")
	}
	if len(found) == 0 {
		return nil
	}

	return []wire.Check{check("damage", wire.Degraded, strings.Join(found, "; "),
		"The node goes on. Check its disk and its memory, and move the node if they are at fault "+
			"(docs/runbooks/storage-failure.md).")}
}
