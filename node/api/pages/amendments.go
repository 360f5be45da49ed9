package pages

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/rulechange"
)

// Amendments and approvals in words.

// Proposed returns what an amendment would change in the present rules.
func (l *leaf) Proposed(a network.Amendment) string {
	return describeChanges(rulechange.Rows(l.file, &a), false)
}

// Adopted returns what an adopted amendment has changed.
func (l *leaf) Adopted(a network.Adoption) string {
	if l.file != nil {
		for _, step := range rulechange.History(l.file) {
			if step.Height == a.Height {
				return describeChanges(step.Rows, true)
			}
		}
	}

	return describeChanges(rulechange.Rows(nil, &a.Amendment), true)
}

// AdoptionAt returns the amendment that a height has adopted, or nil.
func (l *leaf) AdoptionAt(height uint64) *network.Adoption {
	for _, a := range l.network.Amendments {
		if a.Height == height {
			return &a
		}
	}

	return nil
}

func describeChanges(rows []rulechange.Row, isDone bool) string {
	sentences := make([]string, len(rows))
	for k, row := range rows {
		sentences[k] = sentence(inTense(describeChange(row), isDone))
	}

	return strings.Join(sentences, " ")
}

// describeChange returns the change of one setting, with its verb as web/wording.js writes them.
func describeChange(row rulechange.Row) string {
	switch row.Name {
	case "mint":
		return "{add|added} the token " + row.New
	case "notice":
		return "the old rate is valid for " + row.New + " after the adoption"
	}

	format := func(n uint64) string { return numberOf(n) }
	if strings.HasSuffix(row.Name, "_bps") {
		format = percentOf
	}

	setting, ok := map[string]string{
		"fee_bps": "the fee", "settler_bps": "the members' part of the fees", "version": "the version of the rules",
		"max_intents": "the limit of intents per height", "max_batch_bytes": "the limit of bytes per height",
		"max_wallets": "the limit of changed balances per height", "max_items": "the limit of items per issuer",
	}[row.Name]
	if !ok {
		setting = row.Name
	}

	next, _ := strconv.ParseUint(row.New, 10, 64) // All other settings are numbers.

	old, err := strconv.ParseUint(row.Old, 10, 64)
	if err != nil {
		return "set " + setting + " to " + format(next)
	}

	verb := "{raise|raised}"
	if next < old {
		verb = "{lower|lowered}"
	}

	return fmt.Sprintf("%s %s from %s to %s", verb, setting, format(old), format(next))
}

// commonWeight returns the weight that each member has, or 0 if their weights differ.
func (l *leaf) commonWeight() (weight uint32) {
	for k, m := range l.network.Members {
		if k > 0 && uint32(m.Weight) != weight {
			return 0
		}

		weight = uint32(m.Weight)
	}

	return weight
}

// Quorum says how many members must sign a height.
func (l *leaf) Quorum() string {
	if each := l.commonWeight(); each > 0 {
		return fmt.Sprintf("%d of the %s", l.network.Threshold/each+1, countOf(len(l.network.Members), "member"))
	}

	return fmt.Sprintf("members with %s of the %s", numberOf(l.network.Threshold+1), countOf(l.Total(), "vote"))
}

// Approvals compares the approvals of a change with those that it needs. A quorum has more weight than threshold.
func (l *leaf) Approvals(weight, threshold uint32) string {
	each := l.commonWeight()

	switch {
	case weight > threshold:
		return "It has enough approvals"
	case each > 0:
		return fmt.Sprintf("It has %d of the %s needed", weight/each, countOf(threshold/each+1, "approval"))
	}

	return fmt.Sprintf("It has %s of the %s needed", numberOf(weight), countOf(threshold+1, "vote"))
}
