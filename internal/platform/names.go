package platform

import (
	"iter"
	"regexp"
	"strings"
)

// device matches the names that Windows takes for a device, with any extension.
var device = regexp.MustCompile(`(?i)^(con|prn|aux|nul|(com|lpt)[0-9¹²³]|con(in|out)\$) *(\.|$)`)

// HasOwnFile reports whether a name leads to a file of its own beside those of some other names. By default, macOS and
// Windows take names that differ only in case for one.
func (s System) HasOwnFile(name string, others iter.Seq[string]) bool {
	if s != "darwin" && s != "windows" {
		return true
	}

	for other := range others {
		if other != name && strings.EqualFold(other, name) {
			return false
		}
	}

	return s != "windows" || !device.MatchString(name)
}
