package pages

import (
	"context"
	"fmt"
	"html/template"
	"net/http"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/lifecycle"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/wire"
)

// The page of a height.

// A flow is a height's money in one mint, with its drawing for wide and for narrow screens.
type flow struct {
	Symbol string
	// Saving is nil if the height's record lacks the figures.
	Saving       *saving
	Wide, Narrow template.HTML
}

// listed is an intent in a list.
type listed struct {
	ID       intent.ID
	Sentence []phrase
	// Mint is nil if the intent has none.
	Mint *intent.Key
}

func (s *Site) roundPage(ctx context.Context, r *http.Request, l *leaf) error {
	height, err := param.Height(r.PathValue("height"))
	if err != nil {
		return err
	}

	if l.Round, err = s.Source.Round(ctx, height); err != nil {
		return err
	}

	l.Title = fmt.Sprintf("Height %d", height)
	l.Raw = fmt.Sprintf("/api/rounds/%d", height)
	l.Again = !l.Round.Settlement.Final()
	l.Live = l.Again
	l.Time = s.timeOf(ctx, height, l.Round.Header.Time)

	l.Marked = s.markedIn(ctx, l, height, r.URL.Query().Get("intent"))
	l.Flows = s.flows(ctx, l, height)
	l.Previous = height - 1

	if status, err := s.Source.Status(ctx); err == nil && status.Height > height {
		l.Following = height + 1
	}

	batch, err := s.Source.Batch(ctx, l.Round.Header.Batch, wire.Page{Limit: pageIntents, After: cursor(r)})
	if err != nil {
		return nil //nolint:nilerr // a node from a snapshot has the round and not its batch; the page says so
	}

	l.Next = batch.Next
	for _, i := range batch.Intents {
		l.Intents = append(l.Intents, s.list(ctx, l, i.ID, i.Intent))
	}

	return nil
}

// markedIn returns the intent with an id, or nil unless the height has accepted it.
func (s *Site) markedIn(ctx context.Context, l *leaf, height uint64, text string) *listed {
	id, err := intent.ParseID(text)
	if err != nil {
		return nil
	}

	status, err := s.Source.Intent(ctx, id)
	if err != nil || status.Accepted == nil || status.Accepted.Height != height {
		return nil
	}

	return new(s.list(ctx, l, id, status.Intent))
}

// flows returns a height's money in each mint, with its drawings where this node has the batch. The mint of the marked
// intent comes first.
func (s *Site) flows(ctx context.Context, l *leaf, height uint64) []flow {
	var out []flow

	savings := l.NettedIn(l.Round.Outcome)

	for _, m := range l.network.Mints {
		if _, isUsed := l.Round.Outcome.Gross[m.Mint.String()]; !isUsed {
			continue
		}

		f := flow{Symbol: m.Symbol}
		if at := slices.IndexFunc(savings, func(x saving) bool { return x.Mint == m.Mint }); at >= 0 {
			f.Saving = &savings[at]
		}

		place := len(out)
		style := wire.PictureStyle{Embedded: true}

		if l.Marked != nil && l.Marked.Mint != nil && *l.Marked.Mint == m.Mint {
			place = 0
			style.Marked = l.Marked.ID
		}

		f.Wide = s.drawing(ctx, height, m.Mint, style)
		style.Narrow = true
		f.Narrow = s.drawing(ctx, height, m.Mint, style)
		out = slices.Insert(out, place, f)
	}

	return out
}

// drawing returns a picture, or "" if this node has the height and not its batch, as after a snapshot.
func (s *Site) drawing(ctx context.Context, height uint64, mint intent.Key, style wire.PictureStyle) template.HTML {
	svg, err := s.Source.Picture(ctx, height, mint, style)
	if err != nil {
		return ""
	}

	return template.HTML(svg) //nolint:gosec // The drawing escapes the names that it shows.
}

// list makes a line of an intent that the page's height has accepted.
func (s *Site) list(ctx context.Context, l *leaf, id intent.ID, raw wire.IntentJSON) listed {
	status := &wire.IntentStatus{ID: id, Intent: raw, State: wire.Accepted}

	switch l.Round.Settlement.State {
	case lifecycle.StageSettled:
		status.State = wire.Settled
	case lifecycle.StageDropped:
		status.State = wire.Dropped
	default:
	}

	out := listed{ID: id, Sentence: s.headline(ctx, l, status)}
	if i := s.intentOf(ctx, &id); i != nil {
		out.Mint = i.Mint
	}

	return out
}
