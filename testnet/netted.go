package testnet

import (
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/netting/picture"
)

// barWidth is the number of columns of the bar that shows how many transfers netting made unnecessary.
const barWidth = 10

// fewer returns by how many percent the balance changes are fewer than the transfers, or 0.
func fewer(transfers, changes int) int {
	if changes >= transfers {
		return 0
	}
	return 100 * (transfers - changes) / transfers
}

// heightRow returns a settled height as a row whose columns stand below those of the other rows. It fits 80 columns.
func heightRow(height uint64, intents, transfers, changes int, leader, took string) string {
	share := fewer(transfers, changes)
	full := barWidth * share / 100
	percent := ""
	if share > 0 {
		percent = fmt.Sprintf("%d%% fewer", share)
	}
	return fmt.Sprintf("height %-5d %5d intents %6d → %-5d %s%s %-9s  %-8s %6s", height, intents, transfers, changes,
		strings.Repeat("█", full), strings.Repeat("░", barWidth-full), percent, leader, took)
}

// nettedText returns in words how many transfers netting made unnecessary in all heights of a run.
func nettedText(heights, transfers, changes int) string {
	text := fmt.Sprintf("%s settled: %s became %s on chain", count(heights, "height"), count(transfers, "transfer"), count(changes, "balance change"))
	if share := fewer(transfers, changes); share > 0 {
		text += fmt.Sprintf(", %d%% fewer", share)
	}
	return text
}

// volumes has for each mint what was owed and what moved in all heights of a run.
type volumes map[intent.Key]netting.Netted

// texts returns a line for each mint of which something was owed.
func (v volumes) texts(mints []intent.Mint) []string {
	var out []string
	for _, m := range mints {
		amount := func(n netting.Int128) string { return picture.Group(n, int(m.Decimals)) + " " + m.Symbol }
		if sum, ok := v[m.Mint]; ok {
			out = append(out, fmt.Sprintf("%s owed, %s moved, %s saved (%s%%)",
				amount(sum.Owed), amount(sum.Moved), amount(sum.Saved()), sum.Percent()))
		}
	}
	return out
}
