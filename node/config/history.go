package config

import (
	"cmp"
	"errors"
	"net/url"
	"regexp"
	"strings"

	"github.com/dustin/go-humanize"
)

// leastHistory is the least bound in bytes. The database writes blocks to files of 64 MB, of which the newest counts whatever is deleted in it.
const leastHistory = 200 << 20

const (
	// autoSize is the value of history.size with which the volume decides.
	autoSize = "auto"
	// autoBytes is the size up to which a node with autoSize deletes nothing for the sake of other programs.
	autoBytes = 6 << 30
)

// History has the bounds of the settled heights that a node keeps. The tightest one counts.
type History struct {
	Size    string `koanf:"size" default:"auto" help:"Size of the data directory from which on the oldest settled heights are deleted; at most four fifths of the volume apply. Empty: no such bound." placeholder:"SIZE"` //nolint:lll // A tag cannot be wrapped.
	Heights int    `koanf:"heights" help:"How many settled heights are kept; 0: no such bound." placeholder:"N"`
	Days    int    `koanf:"days" help:"For how many days settled heights are kept; 0: no such bound." placeholder:"N"`
	Archive bool   `koanf:"archive" help:"Keep all heights whatever the other bounds, and tell the network so: other nodes, auditors and wallets come here for old ones."`
	URL     string `koanf:"url" help:"Public address of an archive's HTTP API, which other nodes give to wallets that ask for old receipts." placeholder:"URL"`

	Thin bool `koanf:"thin" help:"Delete most certificates of pruned heights after a week. Archives never do."`
}

// Bytes returns the bound in bytes, 0 if there is none. Check has found the setting good.
func (h *History) Bytes() uint64 {
	if h.IsAuto() {
		return autoBytes
	}

	n, _ := parseSize(h.Size)
	return n
}

// IsAuto reports whether Bytes applies only while the volume is short of space.
func (h *History) IsAuto() bool { return h.Size == autoSize }

// parseSize reads a size such as 6GiB or 1,5 GB. It returns 0 with an error that continues a
// sentence about the size.
func parseSize(text string) (uint64, error) {
	text = strings.Join(strings.Fields(text), " ")
	if whole, rest, ok := strings.Cut(text, ","); ok && !strings.ContainsAny(whole+rest, ",.") {
		// Three digits behind a comma are thousands only if a fraction would be too small a size.
		decimal := whole + "." + rest
		digits := len(rest) - len(strings.TrimLeft(rest, "0123456789"))
		if n, err := humanize.ParseBytes(decimal); digits != 3 || whole == "0" {
			text = decimal
		} else if err == nil && n >= leastHistory {
			return 0, errors.New("has a comma that can mean two things; write a decimal point, or no mark for thousands")
		}
	}
	if strings.Contains(text, ",") && !groupedSize.MatchString(text) {
		return 0, errors.New("has a comma that is neither a decimal mark nor between thousands")
	}

	n, err := humanize.ParseBytes(text)
	if err != nil {
		return 0, errNoSize
	}
	return n, nil
}

// errNoSize continues a sentence about a size that cannot be the bound of the history.
var errNoSize = errors.New("is not a valid size of at least 200 MiB")

// groupedSize matches a size whose commas stand between thousands.
var groupedSize = regexp.MustCompile(`^\d{1,3}(,\d{3})+(\.\d+)?[^\d,.]*$`)

// Check returns the faults of the settings.
func (h *History) Check() error { return errors.Join(h.check()...) }

func (h *History) check() []error {
	errs := []error{checkRange("history.heights", h.Heights), checkRange("history.days", h.Days)}
	if n, err := parseSize(h.Size); h.Size != "" && !h.IsAuto() && n < leastHistory {
		errs = append(errs, &Error{"history.size", h.Size, cmp.Or(err, errNoSize).Error(),
			"Use for example 6GiB, auto, or nothing for no such bound."})
	}
	if u, err := url.Parse(h.URL); h.URL != "" && (err != nil || u.Host == "" || !oneOf(u.Scheme, "http", "https")) {
		errs = append(errs, &Error{"history.url", h.URL, "is not an http or https address",
			"Give the whole URL at which wallets reach this node, for instance https://archive.example.org."})
	}
	return errs
}
