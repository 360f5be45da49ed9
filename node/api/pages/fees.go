package pages

import "strconv"

// MembersPart returns the part of the fees that goes to the members, as a percentage. It is empty if they get none.
func (l *leaf) MembersPart() string {
	if l.file == nil || l.file.Params.SettlerBps <= 0 {
		return ""
	}

	return percentOf(uint64(l.file.Params.SettlerBps))
}

// percentOf returns a rate in basis points as a percentage.
func percentOf(bps uint64) string { return inUnits(strconv.FormatUint(bps, 10), 2) + " %" }
