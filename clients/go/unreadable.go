package client

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
)

// ErrUnreadable means that a node shows an intent in a later format than this release knows, or in a mint that
// the network file lacks. The node need not be at fault, and nothing about the intent is proven.
var ErrUnreadable = errors.New("the intent has a later format than this client can read; upgrade the client")

// CheckReadable returns [ErrUnreadable] if the status has an intent of a later format.
func (s *IntentStatus) CheckReadable() error { return checkReadable(s.ID, s.Intent) }

// checkReadable looks only at v, because a later format can change every other field.
func checkReadable(id intent.ID, text json.RawMessage) error {
	var format struct {
		Version uint64 `json:"v"`
	}

	if json.Unmarshal(text, &format) == nil && format.Version > intent.NewestVersion {
		return fmt.Errorf("%s, of version %d: %w", id, format.Version, ErrUnreadable)
	}

	return nil
}

// setUnreadableAside moves the asks of a later format from the list to Unreadable.
func (page *Asks) setUnreadableAside() {
	readable := page.Asks[:0]

	for _, ask := range page.Asks {
		if checkReadable(ask.ID, ask.Intent) == nil {
			readable = append(readable, ask)
		} else {
			page.Unreadable = append(page.Unreadable, ask.ID)
		}
	}

	page.Asks = readable
}
