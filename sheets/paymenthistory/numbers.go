package paymenthistory

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// numbersFile is the name of the numbers in the directory of the wallet's outbox. It lists references by
// "PAYEE NUMBER".
const numbersFile = "invoices.json"

// An entry is a reference, a memo or a number, with the payee for which it counts.
type entry struct {
	payee intent.Key
	text  string
}

// numbers has, by reference, the [invoicename.Key] of each invoice number that a home has signed and not published.
type numbers map[entry]string

func readNumbers(dir string) (numbers, error) {
	path := filepath.Join(dir, numbersFile)

	var stored map[string][]string

	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &stored)
	}

	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("reading the numbers of paid invoices: %w; to go on without them, move %s away", err, path)
	}

	n := numbers{}

	for _, key := range slices.Sorted(maps.Keys(stored)) {
		address, number, _ := strings.Cut(key, " ")
		payee, _ := intent.ParseKey(address) // A damaged one matches no payment.

		for _, reference := range stored[key] {
			n[entry{payee: payee, text: reference}] = number
		}
	}

	return n, nil
}

// StoreNumbers writes down the numbers of debts that are about to be signed. The caller holds the outbox.
func (f *Facts) StoreNumbers(debts []paid.Debt) error {
	for _, d := range debts {
		if d.Number != "" {
			f.numbers[entry{payee: d.To, text: d.Reference}] = invoicename.Key(d.Number)
		}
	}

	if len(f.numbers) == 0 {
		return nil
	}

	stored := map[string][]string{}

	for signed, number := range f.numbers {
		key := signed.payee.String() + " " + number
		stored[key] = append(stored[key], signed.text)
	}

	return writeJSON(filepath.Join(f.Dir, numbersFile), stored)
}
