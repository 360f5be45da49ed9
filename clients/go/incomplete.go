package client

import (
	"fmt"

	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/wire"
)

// A Gap is a run of settled heights that a node does not hold. Both ends are part of it.
type Gap = wire.Gap

// An IncompleteError means that a list may lack entries, because the node does not hold some of
// the heights that it covers. The entries that it has are right.
type IncompleteError struct {
	// Missing are those heights, in ascending order.
	Missing []Gap
	// Archives are the HTTP APIs of nodes that claim to have them. Any peer can make that claim, so
	// the client does not ask them by itself.
	Archives []string
	// Notice is the node's text for people.
	Notice string
}

// Error returns the node's notice.
func (e *IncompleteError) Error() string {
	if e.Notice == "" {
		return fmt.Sprintf("the node lacks the heights %v; ask an archive", e.Missing)
	}
	return sanitize.Line(e.Notice)
}

// Incomplete returns an *IncompleteError if the history that the page belongs to may lack entries.
func (h *History) Incomplete() error {
	if len(h.Missing) == 0 {
		return nil
	}
	return &IncompleteError{Missing: h.Missing, Archives: h.Archives, Notice: h.Notice}
}

// lastMissing returns the highest height that the node lacks and that may belong to a history, or 0.
func (h *History) lastMissing() uint64 {
	last := max(h.First, 1) - 1
	for _, gap := range h.Missing {
		last = max(last, gap.Last)
	}

	return last
}
