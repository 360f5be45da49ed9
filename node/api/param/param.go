// Package param parses the parameters of requests. Its errors are problems that name the field.
package param

import (
	"slices"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/problem"
)

const (
	// MaxCursor is the length of the longest cursor: an id, or an item's name.
	MaxCursor = 128
	// MaxCID is longer than the text of any CID.
	MaxCID = 128
)

// ID parses the id of an intent.
func ID(text string) (intent.ID, error) {
	id, err := intent.ParseID(text)
	if err != nil {
		return id, problem.BadParameter("id", err.Error(), "Use the id that POST /api/intents returned.")
	}
	return id, nil
}

// Key parses the key in a field.
func Key(field, text string) (intent.Key, error) {
	key, err := intent.ParseKey(text)
	if err != nil {
		return key, problem.BadParameter(field, err.Error(), "Give the key as Solana wallets show it.")
	}
	return key, nil
}

// OptionalKey is like Key, but returns nil for an empty text.
func OptionalKey(field, text string) (*intent.Key, error) {
	if text == "" {
		return nil, nil
	}
	key, err := Key(field, text)
	return &key, err
}

// Height parses a height.
func Height(text string) (uint64, error) {
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || n == 0 {
		return 0, problem.BadParameter("height", "height must be a number of 1 or more", "")
	}
	return n, nil
}

// Time parses the unix seconds in a field. It returns 0 for an empty text.
func Time(field, text string) (int64, error) {
	n, err := strconv.ParseInt(text, 10, 64)
	if text != "" && (err != nil || n <= 0) {
		return 0, problem.BadParameter(field, field+" must be a time in unix seconds", "1800000000 is 2027-01-15 08:00 UTC.")
	}
	return n, nil
}

// Item checks the name of an item.
func Item(text string) error {
	if _, _, ok := intent.ItemIssuer(text); !ok {
		return problem.BadParameter("item", "item must have the form <issuer key>/<name>", "")
	}
	return nil
}

// OneOf checks that a field is empty or has one of the allowed values.
func OneOf(field, text string, allowed ...string) error {
	if text != "" && !slices.Contains(allowed, text) {
		return problem.BadParameter(field, field+" must be one of "+strings.Join(allowed, ", "), "Or leave it out.")
	}
	return nil
}
