package liars

import (
	"regexp"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
)

const (
	// callsAtLiar is how often a user tries at the liar alone, and maxCalls how often in all.
	callsAtLiar = 3
	maxCalls    = 5

	// secondsAtLiar is the time limit of a call that need not succeed, and secondsWithHelp that of the others.
	secondsAtLiar   = 2
	secondsWithHelp = 45
)

// The advice in an error that a user follows. After any other error, the user repeats the call.
var (
	asksAboutTwin    = regexp.MustCompile(`only if (you|another)`)
	namesReference   = regexp.MustCompile(`add --reference ([\w-]+)`)
	advisesPayAgain  = regexp.MustCompile(`pass --pay-again( if it is unpaid)?$`)
	advisesRenewal   = regexp.MustCompile(`--retry-failed|with --renew|renew: true`)
	advisesReference = regexp.MustCompile(`(with|under|use) (another|a new) (--)?reference`)
)

// act makes the user's calls, and returns the outcome of the last.
func (s *story) act(c call) (last outcome) {
	for k := range maxCalls {
		// A user with a single URL changes it after two calls.
		isAtLiar := s.isAlone || (s.takesOneNode() && k < callsAtLiar-1)
		if isAtLiar && k == callsAtLiar {
			break
		}

		if k > 0 {
			s.pause(k)
		}

		last = s.place(s.addressed(c, isAtLiar))
		s.note("%s %s: %s %s", c.Wish, c.Reference, last.End, strings.TrimSpace(last.Text))

		// Nothing proves that an ask is open, so a seller makes sure at another node.
		isOffered := last.End == offered && !isAtLiar && !s.isKeptBack() && (k > 0 || !s.missesAnswer)
		if last.End == paid || isOffered {
			break
		}

		c.follow(last)
	}

	return last
}

// isKeptBack reports whether only the liar has a new ask of the JavaScript client. That client has no timer, and passes
// an intent on when its call is repeated.
func (s *story) isKeptBack() bool {
	hasSpread := func(i *intent.Signed) bool {
		return i.Kind == intent.Ask && i != s.oldAsk && slices.ContainsFunc(s.members, func(m member) bool {
			_, err := m.Intent(s.t.Context(), s.idOf(i))
			return err == nil
		})
	}

	return s.client == "js" && !slices.ContainsFunc(s.liar.signatures(), hasSpread)
}

// pause is the time after so many calls.
func (s *story) pause(calls int) {
	if s.lies.submits == "between calls" {
		s.liar.submit(s.liar.signatures()...)
	}

	if s.sellsEarly {
		s.buyAsks()
	}

	if calls > 1 || !s.isHasty {
		s.awaitQuiet(s.t, s.address)
	}
}

// addressed returns a call with its nodes and its time limit.
func (s *story) addressed(c call, isAtLiar bool) call {
	c.Seconds = secondsWithHelp
	if isAtLiar && !s.liesOnlyOfRate {
		c.Seconds = secondsAtLiar
	}

	if !s.overPeers {
		c.Nodes = s.fronts
	}

	if s.takesOneNode() && !isAtLiar {
		c.Nodes = s.fronts[1:]
	}

	return c
}

// follow changes a call as its outcome advises.
func (c *call) follow(got outcome) {
	if named := namesReference.FindStringSubmatch(got.Text); named != nil {
		c.Reference = named[1]
	}

	switch {
	case asksAboutTwin.MatchString(got.Text): // The user has made no equal payment.
	case advisesPayAgain.MatchString(got.Text):
		c.PayAgain = true
	case advisesRenewal.MatchString(got.Text):
		c.Renew = true
	case c.Reference != "" && (got.End == unpaid || advisesReference.MatchString(got.Text)):
		c.Reference += " anew"
	}
}
