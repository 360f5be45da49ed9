package network

import (
	"crypto/sha256"
	"errors"
	"fmt"
)

// Version1Commit is the release of Paradox that runs networks of version 1. This one only reads them.
const Version1Commit = "f02a454"

// ErrVersion1 is the *Error for a file of version 1 where a network must run.
var ErrVersion1 error = &Error{"version", "is 1", "only commit " + Version1Commit + " of Paradox runs such a " +
	"network, and editing the file does not convert it; this release can show and verify the file and its receipts " +
	"(docs/upgrade.md)"}

// minSlots and maxSlots bound the withdraw delay and the drop time of version 1, which count slots.
const minSlots, maxSlots = 64, 10_000_000

// A file of version 1 differs from one of version 2 in these points: the domains, delays in slots,
// and no gap, Token-2022 mints or share for settlers.
const (
	hashDomain1     = "paradox/network/1"
	foundingDomain1 = "paradox/founding/1"

	// gapMark is the index in Marks of the field that version 1 lacks.
	gapMark = 8
)

// ParseAny is Parse for readers that run nothing: it also accepts a file of version 1. The hash, the
// signatures and the receipts of such a file can be checked. Its delays count slots, and Validate
// refuses it.
func ParseAny(b []byte) (*File, error) { return refuseDraft(ParseAnyDraft(b)) }

// ParseAnyDraft is ParseDraft that also accepts version 1, as ParseAny does.
func ParseAnyDraft(b []byte) (f *File, draft string, err error) {
	f, draft, err = ParseDraft(b)
	if !errors.Is(err, ErrVersion1) {
		return f, draft, err
	}

	f, marks, err := read(b)
	if err == nil {
		err = f.validateVersion1(marks.Draft != "")
	}
	if err != nil {
		return nil, "", err
	}
	return f, marks.Draft, nil
}

// validateVersion1 checks what is special to version 1, and all else by the rules of version 2.
func (f *File) validateVersion1(draft bool) error {
	later := func(field string) error {
		return &Error{field, "is not a field of version 1", "get the file that commit " + Version1Commit + " made"}
	}
	if f.Gap != 0 {
		return later("gap")
	}
	if f.Amendments != nil {
		return later("amendments")
	}
	if f.Params.SettlerBps != 0 {
		return later("params.settler_bps")
	}

	if f.Params.Slice != 0 {
		return later("params.slice_ms")
	}
	for i, m := range f.Mints {
		if m.Token2022 {
			return later(fmt.Sprintf("mints[%d].token_2022", i))
		}
	}

	for _, d := range [...]struct {
		field string
		slots uint64
	}{{"withdraw_delay", f.WithdrawDelay}, {"drop_time", f.DropTime}} {
		if d.slots < minSlots || d.slots > maxSlots {
			return &Error{d.field, fmt.Sprintf("is %d", d.slots), fmt.Sprintf("set it to %d to %d slots", minSlots, maxSlots)}
		}
	}

	rest := *f
	rest.Version, rest.WithdrawDelay, rest.DropTime, rest.Gap = Version, 1, 1, 1
	if draft {
		return rest.ValidateDraft()
	}
	return rest.Validate()
}

// isVersion1 reports whether the marks are those of a file of version 1, which the first of them shows.
func (m *Marks) isVersion1() bool {
	sum := sha256.Sum256([]byte("1"))
	return m[0] == [8]byte(sum[:])
}

// bytes returns the marks as they are signed and written. Those of version 1 have none for the gap.
func (m *Marks) bytes() []byte {
	var b []byte
	for i := range m {
		if i != gapMark || !m.isVersion1() {
			b = append(b, m[i][:]...)
		}
	}
	return b
}
