package pages

import (
	"strconv"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// runningNotices returns the rates that a raise has replaced and that are still valid.
func (s *Site) runningNotices() []intent.EarlierFee {
	f, ok := s.Network.File.(*network.File)
	if !ok {
		return nil
	}

	return f.RunningNotices(s.Clock().Unix())
}

// percentOf returns a rate in basis points as a percentage.
func percentOf(bps uint64) string { return inUnits(strconv.FormatUint(bps, 10), 2) + " %" }
