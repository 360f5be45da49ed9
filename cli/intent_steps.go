package cli

import (
	"fmt"
	"slices"
	"strings"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
)

// resultTexts returns an intent's state and its progress for standard output. A terminal gets the words of
// docs/concepts.md. Scripts may match the other texts, so those do not change between releases.
func (k *intentSubmitter) resultTexts(h *submitResult) (state, progress string) {
	switch {
	case k.brief: // A wait has shown the progress already.
		return h.stateText(), ""
	case k.a.outTTY:
		return h.stateText(), k.stepsText(h.Progress, h.Until > 0)
	case h.Until > 0 && h.State == client.Pending:
		until := time.Unix(h.Until, 0).UTC().Format(time.DateTime)
		return "confirmed; that counts until " + until + " UTC", progressText(h.Progress)
	}

	return h.stateText(), progressText(h.Progress)
}

// stepsText tells a person which step an intent has reached and which ones follow, such as "confirmed; next: accepted,
// settled". It is empty if the intent has ended, or the node reports no progress.
func (k *intentSubmitter) stepsText(p *client.Progress, isConfirmed bool) string {
	if p == nil || p.Step == client.StepFinal || p.Step == client.StepDropped {
		return ""
	}

	if p.Step == client.StepDecided || p.Step == client.StepOnChain {
		text := fmt.Sprintf("accepted in height %d; next: settled", p.Height)
		if p.Applied > 0 && p.Applied < p.Chunks {
			text += fmt.Sprintf(" (%d of %d chunks are on chain)", p.Applied, p.Chunks)
		}

		return text
	}

	if isConfirmed {
		return "confirmed; next: accepted, settled"
	}

	text := "pending"
	if m := p.Members; m != nil {
		text += fmt.Sprintf(" at %d of %d members", m.Held, m.Answered)
	}

	if k.file.Params.Slice > 0 {
		return text + "; next: confirmed, accepted, settled"
	}

	return text + "; next: accepted, settled"
}

// progressSteps are the steps of an intent at a node, in order.
func progressSteps() []client.Step {
	return []client.Step{client.StepHeld, client.StepProposed, client.StepDecided, client.StepOnChain, client.StepFinal}
}

// progressText returns the line of progress that a script gets, with the API's steps, such as "signed, held, in
// height 8; next: decided, on chain, final". It is empty if the node reports no progress.
func progressText(p *client.Progress) string {
	if p == nil {
		return ""
	}

	texts := []string{"held", "in a height", "decided", "on chain", "final"}
	if m := p.Members; m != nil {
		texts[0] = fmt.Sprintf("held by %d of %d members", m.Held, m.Answered)
	}
	// A held intent reports the next height, but that batch might not include it.
	if p.Height > 0 && p.Step != client.StepHeld {
		texts[1] = fmt.Sprintf("in height %d", p.Height)
	}
	if p.Applied > 0 && p.Applied < p.Chunks {
		texts[3] = fmt.Sprintf("on chain, %d of %d chunks", p.Applied, p.Chunks)
	}

	done := slices.Index(progressSteps(), p.Step) + 1
	text := strings.Join(append([]string{"signed"}, texts[:done]...), ", ")
	if p.Step != client.StepDropped && done < len(texts) {
		text += "; next: " + strings.Join(texts[done:], ", ")
	}
	return text
}
