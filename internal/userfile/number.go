package userfile

import (
	"errors"
	"strconv"
	"strings"
)

// ErrRange means that a number does not fit its type.
var ErrRange = errors.New("is out of range")

// ParseInt reads a whole number as people type it: a leading zero does not make it octal. The
// prefixes 0x, 0o and 0b and underscores between digits are allowed. The error continues a
// sentence about the text.
func ParseInt[T int | int64 | uint64](text string) (T, error) {
	digits, negative := strings.CutPrefix(text, "-")
	if !negative {
		digits = strings.TrimPrefix(digits, "+")
	}
	for len(digits) > 1 && digits[0] == '0' && (isDigit(digits[1]) || digits[1] == '_') {
		digits = digits[1:]
	}

	size, err := strconv.ParseUint(digits, 0, 64)
	n := T(size)
	switch {
	case errors.Is(err, strconv.ErrSyntax):
		return 0, errors.New("is not a whole number")
	case err != nil || n < 0 || uint64(n) != size || negative && -n > 0:
		return 0, ErrRange
	case negative:
		return -n, nil
	}
	return n, nil
}
