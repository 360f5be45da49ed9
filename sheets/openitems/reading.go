package openitems

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

const (
	// ShownRows is how many rows a reading shows as they were understood.
	ShownRows = 5
	// maxListed bounds the columns, notes and reasons of a reading to far more than anyone reads.
	maxListed = 1000
	// maxRanges bounds the ranges of skipped lines per reason. Later lines are only counted.
	maxRanges = 100_000
)

// A Reading tells how a file was understood.
type Reading struct {
	File    string   `json:"file,omitempty"`
	Columns Columns  `json:"columns"`
	First   []string `json:"first_rows,omitempty"`
	Skipped []*Skip  `json:"skipped,omitempty"`
	Notes   []string `json:"notes,omitempty"`
	// Warnings are the doubts about rows that count if the user accepts them.
	Warnings []string `json:"warnings,omitempty"`

	// applied says of each flag whether the file has what it names.
	applied map[string]bool
	// skips has the elements of Skipped by reason.
	skips map[string]*Skip
}

// Columns tells how the columns of a file were taken.
type Columns struct {
	Read []Column `json:"read"`
	// Ignored has the titles of all other columns. Checked has those among them that select, name or check rows.
	Ignored []string `json:"ignored"`
	Checked []string `json:"checked,omitempty"`
}

// A Column is a column that was read. Title is empty in a file without a header.
type Column struct {
	Name  string `json:"name"`
	Title string `json:"title,omitempty"`
}

// A Skip has the rows that do not count for one reason.
type Skip struct {
	Reason string `json:"reason"`
	Rows   int    `json:"rows"`
	// Lines has the first and the last line of each run of such rows.
	Lines [][2]int `json:"lines"`
}

// Skip records that a row does not count.
func (r *Reading) Skip(line int, reason string) {
	if len(r.Skipped) >= maxListed {
		reason = "other reasons of these kinds"
	}

	if r.skips == nil {
		r.skips = map[string]*Skip{}
	}

	s := r.skips[reason]
	if s == nil {
		s = &Skip{Reason: reason}
		r.skips[reason] = s
		r.Skipped = append(r.Skipped, s)
	}

	s.Rows++

	if last := len(s.Lines) - 1; last >= 0 && s.Lines[last][1] == line-1 {
		s.Lines[last][1] = line
	} else if len(s.Lines) < maxRanges {
		s.Lines = append(s.Lines, [2]int{line, line})
	}
}

// String returns the lines and the reason.
func (s *Skip) String() string {
	var runs []string

	listed := 0

	for _, run := range s.Lines {
		text := strconv.Itoa(run[0])
		if run[1] > run[0] {
			text += "-" + strconv.Itoa(run[1])
		}

		runs = append(runs, text)
		listed += run[1] - run[0] + 1
	}

	if listed < s.Rows {
		runs = append(runs, fmt.Sprintf("and %d more", s.Rows-listed))
	}

	if s.Rows == 1 {
		return "line " + runs[0] + ": " + s.Reason
	}

	return "lines " + strings.Join(runs, ", ") + ": " + s.Reason
}

// Notef adds a note.
func (r *Reading) Notef(format string, args ...any) {
	if len(r.Notes) < maxListed {
		r.Notes = append(r.Notes, fmt.Sprintf(format, args...))
	}
}

// Show adds a debt or a credit note to the first rows. The caller stops at [ShownRows].
func (r *Reading) Show(item *Item, debtor, creditor, amount string) {
	text := fmt.Sprintf("line %d: %s owes %s %s", item.Line, debtor, creditor, amount)
	if item.Credit {
		text += " less, by a credit note"
	}

	if name := item.Name(); name != "" {
		text += ", " + userfile.Quote(name)
	}

	r.First = append(r.First, text)
}

// IsPlain reports whether all of the file was read, under the usual titles.
func (r *Reading) IsPlain() bool {
	return len(r.Columns.Ignored)+len(r.Skipped)+len(r.Notes)+len(r.applied) == 0
}

// Print writes the reading for people.
func (r *Reading) Print(w io.Writer) {
	line := func(label, text string) {
		if text != "" {
			fmt.Fprintf(w, "%-8s %s\n", label, sanitize.Line(text))
		}
	}

	var read, checked, ignored []string

	for _, c := range r.Columns.Read {
		if c.Title != "" && c.Title != c.Name {
			c.Name += " from " + userfile.Quote(c.Title)
		}

		read = append(read, c.Name)
	}

	for _, title := range r.Columns.Ignored {
		if slices.Contains(r.Columns.Checked, title) {
			checked = append(checked, userfile.Quote(title))
		} else {
			ignored = append(ignored, userfile.Quote(title))
		}
	}

	line("file", r.File)
	line("columns", strings.Join(read, ", "))
	line("checked", strings.Join(checked, ", "))
	line("ignored", strings.Join(ignored, ", "))

	for _, text := range r.First {
		line("read", text)
	}

	for _, s := range r.Skipped {
		line("skipped", s.String())
	}

	for _, text := range r.Notes {
		line("note", text)
	}

	for _, text := range r.Warnings {
		line("warning", text)
	}
}

// noteColumns adds the columns under a table's latest header. Files that were joined have several.
func (r *Reading) noteColumns(t *userfile.Table, columns []userfile.Column) {
	c := &r.Columns
	titles, ignored := t.Titles()

	for i, column := range columns {
		read := Column{Name: column.Names[0]}
		if titles != nil {
			read.Title = titles[i]
		}

		if t.Has(i) && len(c.Read) < maxListed && !slices.Contains(c.Read, read) {
			c.Read = append(c.Read, read)
		}
	}

	for _, title := range ignored {
		if len(c.Ignored) < maxListed && !slices.Contains(c.Ignored, title) {
			c.Ignored = append(c.Ignored, title)
		}
	}
}

// noteFlag records whether a header has what a flag names.
func (r *Reading) noteFlag(flag string, applies bool) { r.applied[flag] = r.applied[flag] || applies }

// CheckFlags returns an error for a flag that applies to none of the files, because a mistyped title would
// let the wrong rows or amounts be paid. It notes those that apply only to other files.
func CheckFlags(readings ...*Reading) error {
	for _, r := range readings {
		var unmet []string

		for flag, applies := range r.applied {
			if !applies {
				unmet = append(unmet, flag)
			}
		}

		slices.Sort(unmet)

		for _, flag := range unmet {
			if !slices.ContainsFunc(readings, func(other *Reading) bool { return other.applied[flag] }) {
				return usererr.Input.Errorf("%s fits no header; check the name and the title", flag)
			}

			r.Notef("%s does not apply to this file", flag)
		}
	}

	return nil
}
