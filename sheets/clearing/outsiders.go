package clearing

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/openitems"
)

// maxOutsiders bounds the names that an error lists.
const maxOutsiders = 10_000

// skipOutsider reports whether a row names a party that is not a contact, and records that. A damaged address
// is not such a name, and neither is the company that a flag names.
func (rd *reader) skipOutsider(list *openitems.Debts, item *openitems.Item) bool {
	outsider := ""

	for _, column := range []int{openitems.Debtor, openitems.Creditor} {
		name := item.Cells[column]
		if _, known := rd.parties[name]; known || !list.Has(column) || !rd.Contacts.Lacks(name) {
			continue
		}

		outsider = name
		if rd.outsiders[name] == "" && len(rd.outsiders) < maxOutsiders {
			rd.outsiders[name] = strings.TrimSpace(fmt.Sprintf("%s line %d", list.Reading.File, item.Line))
		}
	}

	if outsider != "" {
		list.Reading.Skip(item.Line, userfile.Quote(outsider)+" is outside the round")
	}

	return outsider != ""
}

// checkOutsiders returns an error that lists all unknown parties, unless the user has said to skip them.
func (rd *reader) checkOutsiders() error {
	if len(rd.outsiders) == 0 || rd.SkipOutsiders {
		return nil
	}

	var lines strings.Builder
	for _, name := range slices.Sorted(maps.Keys(rd.outsiders)) {
		fmt.Fprintf(&lines, "%s: %s is neither a wallet's key nor a contact\n", rd.outsiders[name], sanitize.Line(name))
	}

	return usererr.Remedy(usererr.Input.Errorf("%s", strings.TrimSuffix(lines.String(), "\n")),
		"`paradox contacts add NAME KEY` adds a contact, and --skip-outsiders leaves out the rows of all others")
}
