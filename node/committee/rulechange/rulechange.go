// Package rulechange describes amendments for people. The commands and the pages share its table of the settings
// that an amendment can change.
package rulechange

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/network"
)

// A Row is one setting that an amendment changes.
type Row struct {
	// Name is the setting's key in the amendment.
	Name string `json:"name"`
	// Old is the value before the amendment. It is empty for a mint, and if the earlier rules are not known.
	Old string `json:"old,omitempty"`
	New string `json:"new"`

	// Flag is the argument of `paradox network amend` that proposes the new value.
	Flag string `json:"-"`
	// ReachesPrograms is set if a program that is paid can then get a payment that its file does not describe.
	ReachesPrograms bool `json:"-"`
}

// String returns the row as a phrase, such as "max_items from 1024 to 4096".
func (r Row) String() string {
	if r.Old == "" {
		return r.Name + " " + r.New
	}

	return fmt.Sprintf("%s from %s to %s", r.Name, r.Old, r.New)
}

// Rows lists what an amendment changes. before has the rules that it amends, and may be nil.
func Rows(before *network.File, a *network.Amendment) []Row {
	var old network.File
	if before != nil {
		old = *before
	}

	p := old.Params

	var rows []Row

	for _, s := range []struct {
		name, flag      string
		old, next       int64
		reachesPrograms bool
	}{
		{name: "version", flag: "network-version", old: int64(old.Version), next: int64(a.Version), reachesPrograms: true},
		{name: "max_intents", flag: "max-intents", old: int64(p.MaxIntents), next: int64(a.MaxIntents)},
		{name: "max_batch_bytes", flag: "max-batch-bytes", old: int64(p.MaxBatchBytes), next: int64(a.MaxBatchBytes)},
		{name: "max_wallets", flag: "max-wallets", old: int64(p.MaxWallets), next: int64(a.MaxWallets)},
		{name: "max_items", flag: "max-items", old: int64(p.MaxItems), next: int64(a.MaxItems)},
		{name: "settler_bps", flag: "settler-share", old: p.SettlerBps, next: a.SettlerBps},
	} {
		if s.next == 0 {
			continue
		}

		row := Row{
			Name: s.name, New: fmt.Sprint(s.next), Flag: fmt.Sprintf("--%s=%d", s.flag, s.next),
			ReachesPrograms: s.reachesPrograms,
		}
		if before != nil {
			row.Old = fmt.Sprint(s.old)
		}

		rows = append(rows, row)
	}

	rows = append(rows, feeRows(before, a)...)

	if a.Mint != nil {
		rows = append(rows, mintRow(a.Mint))
	}

	return rows
}

func feeRows(before *network.File, a *network.Amendment) (rows []Row) {
	if a.FeeBps != nil {
		row := Row{
			Name: "fee_bps", New: fmt.Sprint(*a.FeeBps), Flag: fmt.Sprint("--fee-bps=", *a.FeeBps), ReachesPrograms: true,
		}
		if before != nil {
			row.Old = fmt.Sprint(before.FeeBps)
		}

		rows = append(rows, row)
	}

	if a.Notice != 0 {
		rows = append(rows, Row{Name: "notice", New: duration(a.Notice), Flag: fmt.Sprintf("--notice=%ds", a.Notice)})
	}

	return rows
}

// duration returns a time in the largest unit that divides it.
func duration(seconds int64) string {
	for _, unit := range []struct {
		name    string
		seconds int64
	}{{"day", 24 * 3600}, {"hour", 3600}, {"minute", 60}} {
		if seconds%unit.seconds == 0 {
			return plural.Count(int(seconds/unit.seconds), unit.name)
		}
	}

	return plural.Count(int(seconds), "second")
}

func mintRow(m *intent.Mint) Row {
	row := Row{
		Name: "mint", ReachesPrograms: true,
		New:  fmt.Sprintf("%s at %s, with %s", m.Symbol, m.Mint, plural.Count(int(m.Decimals), "decimal")),
		Flag: fmt.Sprintf("--mint=%s:%s:%d", m.Symbol, m.Mint, m.Decimals),
	}

	if m.Token2022 {
		row.New += ", of Token-2022"
		row.Flag += ":token-2022"
	}

	for _, extension := range m.Accepts {
		row.New += ", accepting " + extension
		row.Flag += "," + extension
	}

	return row
}

// Summary returns the new values of an amendment in one line.
func Summary(a network.Amendment) string {
	var phrases []string
	for _, row := range Rows(nil, &a) {
		phrases = append(phrases, row.String())
	}

	return strings.Join(phrases, "; ")
}

// Flags returns the arguments of `paradox network amend` that propose an amendment.
func Flags(a *network.Amendment) []string {
	var flags []string
	for _, row := range Rows(nil, a) {
		flags = append(flags, row.Flag)
	}

	return flags
}

// Equal reports whether two amendments change the same settings to the same values.
func Equal(a, b *network.Amendment) bool { return bytes.Equal(a.Encode(), b.Encode()) }

// Find returns the adoption of an amendment in a list, with any notice, or nil. An adoption whose fee a later one has
// replaced does not count, since a network can return to a rate.
func Find(list []network.Adoption, a *network.Amendment) *network.Adoption {
	for i, adopted := range slices.Backward(list) {
		adopted.Notice = a.Notice

		if Equal(&adopted.Amendment, a) {
			return &list[i]
		}

		if a.FeeBps != nil && adopted.FeeBps != nil {
			break
		}
	}

	return nil
}

// A Step is an adopted amendment with the values that it has replaced.
type Step struct {
	Height uint64 `json:"height"`
	Time   int64  `json:"time"`
	Rows   []Row  `json:"changes"`
}

// History returns a step for each amendment of a file, oldest first.
func History(f *network.File) []Step {
	steps := make([]Step, len(f.Amendments))
	rules := f.Founding()

	for i, adopted := range f.Amendments {
		steps[i] = Step{Height: adopted.Height, Time: adopted.Time, Rows: Rows(rules, &adopted.Amendment)}
		rules, _ = rules.Amended(adopted) // A file has only amendments that fit.
	}

	return steps
}
