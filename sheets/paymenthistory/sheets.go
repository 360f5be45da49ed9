package paymenthistory

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// sheetsDir is the directory in the wallet's outbox that has one [sheet] per round.
const sheetsDir = "sheets"

// A sheet has the [paid.Payment.Owed] of a round's rows, by their serials.
type sheet map[string]paid.Record

func (f *Facts) sheetPath(round string) string { return filepath.Join(f.Dir, sheetsDir, round+".json") }

// sheetOf returns what the home has kept of a round's sheet, which may be nothing. Each is read once.
func (f *Facts) sheetOf(round string) (sheet, error) {
	if s, isRead := f.sheets[round]; isRead || round == "" {
		return s, nil
	}

	s := sheet{}

	text, err := bounded.ReadFile(f.sheetPath(round), maxRecordBytes)
	if err == nil {
		err = json.Unmarshal(text, &s)
	}

	if s == nil || (err != nil && !errors.Is(err, fs.ErrNotExist)) {
		return nil, fmt.Errorf("%s cannot be read; move it away, and run the payout of that round again", f.sheetPath(round))
	}

	f.sheets[round] = s

	return s, nil
}

// StoreOwed writes down what a sheet says was owed, by the serials of its rows. The caller holds the outbox.
func (f *Facts) StoreOwed(owed map[string]paid.Record) (err error) {
	changed := map[string]sheet{}

	for serial, record := range owed {
		round := paid.RoundOf(serial)

		s, err := f.sheetOf(round)
		if err != nil {
			return err
		}

		// A repeated run does not judge its paid rows again, so it knows fewer of their booked payments.
		if s[serial].Open != record.Open {
			s[serial] = record
			changed[f.sheetPath(round)] = s
		}
	}

	for path, s := range changed {
		err = cmp.Or(err, os.MkdirAll(filepath.Dir(path), 0o700), writeJSON(path, s))
	}

	return err
}
