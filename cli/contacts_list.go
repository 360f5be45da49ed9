package cli

import (
	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/sheets/addressbook"
)

// splitContacts splits the values of a list flag at their commas, except a value that is a contact's name as a whole,
// such as "Acme, Inc.". The flag needs the tag sep:"none".
func splitContacts(home string, values []string) ([]string, error) {
	if len(values) == 0 {
		return nil, nil
	}

	book, err := addressbook.Read(home)
	if err != nil {
		return nil, err
	}

	var list []string

	for _, value := range values {
		if book.Knows(value) {
			list = append(list, value)
		} else {
			list = append(list, kong.SplitEscaped(value, ',')...)
		}
	}

	return list, nil
}
