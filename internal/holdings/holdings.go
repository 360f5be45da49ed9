// Package holdings describes a wallet's items to a person, on the command line and in a node's pages.
package holdings

// Notes returns a note for each of a wallet's settled and confirmed items. It is empty for an item of both lists.
// confirmed is nil in a network without a window.
func Notes(settled, confirmed []string) map[string]string {
	if confirmed == nil {
		confirmed = settled
	}

	notes := map[string]string{}
	for _, item := range settled {
		notes[item] = "its sale is confirmed"
	}

	for _, item := range confirmed {
		if _, kept := notes[item]; kept {
			notes[item] = ""
		} else {
			notes[item] = "its purchase is confirmed"
		}
	}

	return notes
}
