package enginesim

import (
	"context"
	"log/slog"
	"slices"

	"github.com/phantom-paradox/paradox/storage"
)

// logger returns a logger that writes the node's lines into the story.
func (n *node) logger() *slog.Logger {
	if n.w.Story == nil || !n.honest() {
		return slog.New(slog.DiscardHandler)
	}

	return slog.New(storyHandler{slog.DiscardHandler, n})
}

// A storyHandler adds log records to the story.
type storyHandler struct {
	slog.Handler
	node *node
}

// Enabled implements slog.Handler.
func (storyHandler) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelInfo }

// Handle implements slog.Handler.
func (h storyHandler) Handle(_ context.Context, r slog.Record) error {
	if h.node.dying() || h.node.w.Story == nil {
		return nil
	}

	line := r.Message
	for a := range r.Attrs {
		line += " " + a.String()
	}

	h.node.w.note("%v logs: %s", h.node, line)

	return nil
}

// An engineHandler also fails the run if an engine logs an error that only its own disk could explain. An engine
// survives most of its own faults by trying again, which no other check would notice.
type engineHandler struct{ storyHandler }

// Handle implements slog.Handler.
func (h engineHandler) Handle(ctx context.Context, r slog.Record) error {
	n := h.node
	err := h.storyHandler.Handle(ctx, r)

	if n.dying() || n.disk.hasFailed() || slices.Contains(causedByOthers(), r.Message) {
		return err
	}

	for a := range r.Attrs {
		if cause, _ := a.Value.Any().(error); a.Key == "err" && !storage.IsFull(cause) {
			n.w.fail("%v logs a failure that no fault explains: %s: %v", n, r.Message, a.Value)
		}
	}

	return err
}

// causedByOthers returns the messages with an error that peers, clocks or endpoints can cause.
func causedByOthers() []string {
	return []string{
		"a proposal does not check",
		"a slice does not check",
		"cannot catch up yet; it is tried again",
		"the vault's events begin at a newer state; it is asked for again",
		"the vault's events cannot be read",
	}
}
