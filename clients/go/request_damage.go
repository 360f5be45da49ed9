package client

import (
	"regexp"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
)

const damagedLink = "the link was cut short or changed on its way"

// linkDamage matches an ampersand that was escaped for HTML, or the punctuation of a sentence after one of the terms.
var linkDamage = regexp.MustCompile(
	`&(amp(;|%3[Bb])|#38;)|[?&](amount|expires|memo|network|share|since)=[^&]*[.,;:!?)\]}>'"]$`)

// isDamaged reports whether a link was damaged on its way. Clients write the mint last, so most damage shows there.
func isDamaged(n *intent.Network, query, mint string) bool {
	isSame := func(m intent.Mint) bool { return m.Mint.String() == mint }
	isAlike := func(m intent.Mint) bool {
		return strings.HasPrefix(m.Mint.String(), mint) || strings.HasPrefix(mint, m.Mint.String())
	}

	return linkDamage.MatchString(query) ||
		(slices.ContainsFunc(n.Mints, isAlike) && !slices.ContainsFunc(n.Mints, isSame))
}
