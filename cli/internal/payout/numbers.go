package payout

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/invoicename"
)

// numbersFile is the name of the numbers in the directory of the wallet's outbox.
const numbersFile = "invoices.json"

// numbers has, by [invoiceKey], the references under which a home has signed invoices whose numbers are in no memo.
type numbers map[string][]string

// invoiceKey returns what names an invoice of a payee in any spelling.
func invoiceKey(payee intent.Key, number string) string {
	return payee.String() + " " + invoicename.Key(number)
}

func readNumbers(dir string) (numbers, error) {
	path := filepath.Join(dir, numbersFile)

	var n numbers

	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &n)
	}

	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("reading the numbers of paid invoices: %w; to go on without them, move %s away", err, path)
	}

	if n == nil {
		n = numbers{}
	}

	return n, nil
}

// payments returns those for an invoice that are settled or on their way.
func (n numbers) payments(p *Payout, payee intent.Key, number string) (found []*payment) {
	for _, reference := range n[invoiceKey(payee, number)] {
		signed, settled, _ := p.Outbox.Lookup(reference, nil) // readHistory has reported a file that cannot be read.
		if signed == nil {
			continue
		}

		e := paymentOf(p.Network, signed)
		if listed := p.past.listed[e.id]; listed != nil {
			found = append(found, listed)
		} else if settled {
			e.state = client.Settled
			found = append(found, e)
		}
	}

	return found
}

// storeNumbers adds the numbers of rows that are about to be signed to those of the home.
func (p *Payout) storeNumbers(rows []*Row) error {
	rows = slices.DeleteFunc(slices.Clone(rows), func(r *Row) bool { return r.number == "" })
	if len(rows) == 0 {
		return nil
	}

	n, err := readNumbers(p.Dir)
	if err != nil {
		return err
	}

	for _, r := range rows {
		if key := invoiceKey(r.To, r.number); !slices.Contains(n[key], r.Reference) {
			n[key] = append(n[key], r.Reference)
		}
	}

	text, err := json.Marshal(n)
	if err == nil {
		err = atomicfile.Write(filepath.Join(p.Dir, numbersFile), text, 0o600)
	}

	if err != nil {
		return fmt.Errorf("storing the numbers of invoices: %w", err)
	}

	return nil
}
