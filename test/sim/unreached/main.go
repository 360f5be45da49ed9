// Command unreached reports the blocks that no seed has reached in any of some coverage profiles, and fails if
// one of them is not in a list with its reason. `make sim` runs it from the root of the repository.
//
//	go run ./test/sim/unreached -list FILE PROFILE...
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
)

func main() {
	listFile := flag.String("list", "", "the file with the blocks that need not be reached")
	lenient := flag.Bool("lenient", false, "report the other blocks, but do not fail: the seeds were not the usual ones")
	flag.Parse()

	profile, err := joinFiles(flag.Args())
	if err == nil {
		err = run(os.Stdout, os.DirFS("."), profile, *listFile)
	}

	if err != nil && (!*lenient || !errors.Is(err, errUnlisted)) {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func joinFiles(names []string) (string, error) {
	if len(names) == 0 {
		return "", errors.New("no coverage profile is named")
	}

	var all []byte

	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			return "", fmt.Errorf("reading a profile: %w", err)
		}

		all = append(all, text...)
	}

	return string(all), nil
}

var errUnlisted = errors.New("no seed reaches the blocks above; draw what reaches them, or list them with the reason")

// run writes the report on a profile of the sources in root.
func run(w io.Writer, root fs.FS, profile, listFile string) error {
	text, err := fs.ReadFile(root, listFile)
	if err != nil {
		return fmt.Errorf("reading the list: %w", err)
	}

	list, err := parseList(string(text))
	if err != nil {
		return fmt.Errorf("%s: %w", listFile, err)
	}

	blocks, err := readBlocks(root, profile)
	if err != nil {
		return err
	}

	writeShares(w, blocks)

	if err := errors.Join(writeListed(w, list, blocks), writeUnlisted(w, list, blocks)); err != nil {
		return fmt.Errorf("%s: %w", listFile, err)
	}

	return nil
}

// writeShares writes the share of each package's statements that the seeds have reached.
func writeShares(w io.Writer, blocks []block) {
	var packages []string

	all := map[string]int{}
	reached := map[string]int{}

	for _, b := range blocks {
		dir := path.Dir(b.file)
		if !slices.Contains(packages, dir) {
			packages = append(packages, dir)
		}

		all[dir] += b.statements
		if b.reached {
			reached[dir] += b.statements
		}
	}

	for _, dir := range packages {
		fmt.Fprintf(w, "%5.1f %% of %s\n", 100*float64(reached[dir])/float64(all[dir]), dir)
	}
}

// writeListed writes the unreached blocks under their reasons. It returns an error for entries that name no block.
func writeListed(w io.Writer, list []entry, blocks []block) (err error) {
	reason := ""

	for _, e := range list {
		named := slices.DeleteFunc(slices.Clone(blocks), func(b block) bool { return !e.covers(b) })
		if len(named) == 0 {
			err = errors.Join(err, fmt.Errorf("%q names no block; correct or remove it", e.name))
		}

		if e.reason != reason {
			reason = e.reason
			fmt.Fprintf(w, "\n# %s\n", reason)
		}

		unreached := slices.DeleteFunc(named, func(b block) bool { return b.reached })
		fmt.Fprintf(w, "%4d unreached: %s\n", len(unreached), e.name)
	}

	return err
}

// writeUnlisted writes the other unreached blocks as entries for the list.
func writeUnlisted(w io.Writer, list []entry, blocks []block) error {
	var names []string

	for _, b := range blocks {
		if b.reached || slices.ContainsFunc(list, func(e entry) bool { return e.covers(b) }) {
			continue
		}

		name := b.place()
		if slices.ContainsFunc(blocks, func(other block) bool { return other.reached && other.place() == name }) {
			name = b.name()
		}

		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}

	if len(names) == 0 {
		return nil
	}

	fmt.Fprintln(w, "\nNot reached, and not listed:")

	for _, name := range names {
		fmt.Fprintln(w, name)
	}

	return errUnlisted
}
