package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/netting/picture"
)

// These lie in directories of their own, so that every CSV file in the plan's directory is a sheet.
const (
	statementsDir = "statements"
	nextList      = "next/debts.csv"
)

// recordFile is the name of a round's record in the plan's directory.
const recordFile = "record.json"

// roundFiles are the paths of what was written for a round.
type roundFiles struct {
	// Sheets has the pictures too.
	Sheets, Statements []string
	Next, Record       string
}

func (f roundFiles) show(w io.Writer, dir string) {
	if len(f.Sheets)+len(f.Statements) > 0 {
		fmt.Fprintln(w)
	}

	if len(f.Sheets) > 0 {
		fmt.Fprintf(w, "Wrote %s to %s.\n", count(len(f.Sheets), "file"), dir)
	}

	if len(f.Statements) > 0 {
		fmt.Fprintf(w, "Each company's statement is in %s.\n", filepath.Join(dir, statementsDir))
	}

	if f.Record != "" {
		fmt.Fprintf(w, "A later plan in another home needs --earlier %s.\n", f.Record)
	}

	if f.Next != "" {
		fmt.Fprintf(w, "What stays open is in %s, the list of the next round.\n", f.Next)
	}
}

// fileName returns the name of a party's files, without an extension.
func (r *followedRound) fileName(party intent.Key) string {
	name := r.name(party)

	safe := strings.Map(func(c rune) rune {
		if strings.ContainsRune(`/\:*?"<>|`, c) {
			return '_'
		}

		return c
	}, name)
	if !platform.Here.HasOwnFile(name, maps.Keys(r.book)) {
		return fmt.Sprintf("%.8s %s", party.String(), safe)
	}

	if safe != name {
		return fmt.Sprintf("%s %.8s", safe, party.String()) // Two names may have become one.
	}

	return name
}

// staleSheets returns a doubt for each file in a directory that looks like the sheet of a party which gets none.
func (r *followedRound) staleSheets(dir string) (doubts []string) {
	sheets := r.Sheets(r.contact)

	for _, p := range r.positions {
		path := filepath.Join(dir, r.fileName(p.Party)+".csv")
		if _, err := os.Stat(path); err == nil && sheets[p.Party] == nil && r.checkOutput(path) == nil {
			doubts = append(doubts, path+" is not a sheet of this plan; remove it so that nobody pays it")
		}
	}

	return slices.Compact(doubts) // A party has a position per mint.
}

// writePlan writes the sheets, one picture per mint, the statements, the next round's list and the record.
func (r *followedRound) writePlan(dir string) (roundFiles, error) {
	files := map[string][]byte{}
	for debtor, sheet := range r.Sheets(r.contact) {
		files[filepath.Join(dir, r.fileName(debtor)+".csv")] = sheet
	}

	for _, m := range r.net.Mints {
		if f := r.Flows(m, r.name); f.Wallets() > 0 {
			labels := picture.Labels{Title: filepath.Base(r.flags.File), Decimals: int(m.Decimals), NoFees: true}
			files[filepath.Join(dir, "netting-"+filepath.Base(m.Symbol)+".svg")] = picture.SVG(f, labels)
		}
	}

	record := r.Record()

	// A home may be read-only.
	if err := cmp.Or(r.rounds.Store(record), networks.Keep(r.config.Home, r.file)); err != nil {
		r.Warnings = append(r.Warnings, fmt.Sprintf("%v; give the next plan %s with --earlier", err, recordFile))
	}

	text, err := json.Marshal(record)
	if err != nil {
		return roundFiles{}, err
	}

	written, err := r.writeWithStatements(dir, files, r.Next(true, r.contact))
	if err != nil {
		return written, err
	}

	written.Record = filepath.Join(dir, recordFile)

	return written, r.writeAll(map[string][]byte{written.Record: text})
}

// writeWithStatements writes files, the statements, and the next list unless that is nil. It writes nothing
// if one of them would replace a file that the round is read from.
func (r *followedRound) writeWithStatements(dir string, files map[string][]byte, next []byte) (roundFiles, error) {
	written := roundFiles{Sheets: slices.Sorted(maps.Keys(files))}

	for party, s := range r.Statements(r.positions, r.linkedNode(), r.contact) {
		page, err := s.HTML()
		if err != nil {
			return roundFiles{}, err
		}

		path := filepath.Join(dir, statementsDir, r.fileName(party))
		files[path+".html"] = page
		files[path+".csv"] = s.CSV()
		written.Statements = append(written.Statements, path+".csv", path+".html")
	}

	slices.Sort(written.Statements)

	if path := filepath.Join(dir, nextList); next != nil {
		files[path] = next
		written.Next = path
	} else if r.checkOutput(path) == nil {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) { // It is out of date.
			return roundFiles{}, fmt.Errorf("--out: %w", err)
		}
	}

	if err := r.writeAll(files); err != nil {
		return roundFiles{}, fmt.Errorf("--out: %w", err)
	}

	return written, nil
}

func (r *followedRound) writeAll(files map[string][]byte) error {
	for path := range files {
		if err := r.checkOutput(path); err != nil {
			return fmt.Errorf("%w; name another directory", err)
		}
	}

	for path, content := range files {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}

		if err := atomicfile.Write(path, content, 0o600); err != nil {
			return err
		}
	}

	return nil
}

// checkOutput returns an error if the round is read from a path.
func (r *followedRound) checkOutput(path string) error {
	if slices.ContainsFunc(r.flags.paths(), func(list string) bool { return isSameFile(list, path) }) {
		return badInput("%s is the list of debts", path)
	}

	if isSameFile(r.flags.Funds, path) {
		return badInput("%s is the list of funds", path)
	}

	return nil
}

// isSameFile reports whether two paths lead to one file.
func isSameFile(a, b string) bool {
	first, firstErr := os.Stat(a)
	second, secondErr := os.Stat(b)

	return firstErr == nil && secondErr == nil && os.SameFile(first, second)
}
