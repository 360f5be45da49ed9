package agreement_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	at "github.com/phantom-paradox/paradox/agreement/agreementtest"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// TestTranscripts plays the files in testdata/transcripts: lines with what happens to one member of a committee, and below each, indented,
// the effects that it causes, in order. `go test ./agreement -run TestTranscripts -update` writes the effects anew.
//
//	member 1 of 1 1 1 1          the member that is played, and the weights
//	header a by 0 view 0         names a header
//	start, timer, repeat, restart
//	0 proposes a view 1 changes 0 1 2 lock a 0
//	0 prepares a view 0          also: commits
//	0 changes view 1 lock a 0    the lock is prepared by all others
//	a is valid, a is wrong, a is built
func TestTranscripts(t *testing.T) {
	files, err := filepath.Glob("testdata/transcripts/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("got %d transcripts, %v, want some", len(files), err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			want, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}

			got := play(t, string(want))
			if *update {
				if err := os.WriteFile(file, []byte(got), 0o600); err != nil {
					t.Fatal(err)
				}
				return
			}
			a, b := strings.Split(got, "\n"), strings.Split(string(want), "\n")
			for i := range max(len(a), len(b)) {
				if i >= len(a) || i >= len(b) || a[i] != b[i] {
					t.Fatalf("line %d: got\n%s\nwant\n%s", i+1, strings.Join(a[min(i, len(a)):], "\n"), strings.Join(b[min(i, len(b)):], "\n"))
				}
			}
		})
	}
}

// A stage is one member on its own.
type stage struct {
	t       *testing.T
	members []network.Member
	signers []at.Signer
	config  agreement.Config
	machine *agreement.Machine
	log     [][]byte
	headers map[string]*at.Header
	timers  map[agreement.TimerKind]agreement.Timer
	refusal error // of the last message
}

// play runs a transcript's inputs and returns it with the effects that they cause.
func play(t *testing.T, text string) string {
	t.Helper()
	s := &stage{t: t, headers: map[string]*at.Header{}, timers: map[agreement.TimerKind]agreement.Timer{}}
	var out strings.Builder
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "  ") {
			continue // effects of an earlier run
		}

		out.WriteString(line)
		words := strings.Fields(line)
		if len(words) == 0 || words[0] == "#" {
			continue
		}

		for _, e := range s.input(words) {
			out.WriteString("  " + s.effect(e) + "\n")
		}
		if s.refusal != nil {
			out.WriteString("  refused: " + s.refusal.Error() + "\n")
			s.refusal = nil
		}
	}
	return out.String()
}

func number(t *testing.T, word string) (n int) {
	t.Helper()
	if _, err := fmt.Sscan(word, &n); err != nil {
		t.Fatalf("got %q, want a number", word)
	}
	return n
}

// after returns the words that follow a keyword, up to the next one.
func after(words []string, key string) []string {
	i := slices.Index(words, key)
	if i < 0 {
		return nil
	}
	rest := words[i+1:]
	end := slices.IndexFunc(rest, func(w string) bool { return w == "view" || w == "changes" || w == "lock" || w == "by" })
	if end < 0 {
		end = len(rest)
	}
	return rest[:end]
}

func (s *stage) view(words []string) uint32 { return uint32(number(s.t, after(words, "view")[0])) }

// lock returns the header that a line's lock names, and its certificate.
func (s *stage) lock(words []string) (*at.Header, *agreement.PreparedCertificate) {
	l := after(words, "lock")
	if l == nil {
		return nil, nil
	}
	h := s.headers[l[0]]
	return h, at.Prepared(uint32(number(s.t, l[1])), h.Digest(), s.signers...)
}

// input does what a line says and returns the effects.
func (s *stage) input(words []string) []agreement.Effect {
	switch words[0] {
	case "member":
		var weights []uint16
		for _, w := range words[3:] {
			weights = append(weights, uint16(number(s.t, w)))
		}
		s.members = at.Members(weights...)

		self := number(s.t, words[1])
		s.config = at.Config(s.members, self)
		s.signers = at.Signers(s.members)
		s.boot()
		return nil

	case "header":
		h := s.signers[number(s.t, after(words, "by")[0])].Fresh(s.view(words), uint64(words[1][0]))
		s.headers[words[1]] = h
		return nil

	case "start":
		return s.machine.Start()
	case "restart":
		s.boot()
		return s.machine.Start()
	case "timer":
		return s.machine.Fired(s.timers[agreement.ViewTimer])
	case "repeat":
		return s.machine.Fired(s.timers[agreement.RepeatTimer])
	}

	if h, ok := s.headers[words[0]]; ok {
		return s.answer(h, words[2])
	}
	var effects []agreement.Effect
	effects, s.refusal = s.machine.Receive(s.message(words), 0)
	return effects
}

// boot makes the machine from its log.
func (s *stage) boot() {
	r, err := agreement.Restore(s.log, s.config.Instance)
	if err != nil {
		s.t.Fatal(err)
	}
	if s.machine, err = agreement.New(s.config, r); err != nil {
		s.t.Fatal(err)
	}
}

func (s *stage) answer(h *at.Header, word string) []agreement.Effect {
	view := s.machine.Status().View
	switch word {
	case "built":
		effects, err := s.machine.Built(view, h.Body())
		if err != nil {
			s.t.Fatal(err)
		}
		return effects
	case "valid":
		return s.machine.Validated(view, h.Digest(), nil)
	default:
		return s.machine.Validated(view, h.Digest(), agreement.ErrInvalid)
	}
}

// message makes what another member says.
func (s *stage) message(words []string) *agreement.Message {
	from, view := s.signers[number(s.t, words[0])], s.view(words)
	locked, cert := s.lock(words)
	switch words[1] {
	case "changes":
		return from.Change(view, locked, cert)
	case "prepares":
		return from.Vote(agreement.Prepare, view, s.headers[words[2]].Digest())
	case "commits":
		return from.Vote(agreement.Commit, view, s.headers[words[2]].Digest())
	}

	var changes []*agreement.Message
	for i, w := range after(words, "changes") {
		if i == 0 { // the first of them shows the lock
			changes = append(changes, s.signers[number(s.t, w)].Change(view, locked, cert))
			continue
		}
		changes = append(changes, s.signers[number(s.t, w)].Change(view, nil, nil))
	}
	return from.Propose(view, s.headers[words[2]], cert, changes...)
}

func (s *stage) name(digest intent.Hash) string {
	for name, h := range s.headers {
		if h.Digest() == digest {
			return name
		}
	}
	return "nothing"
}

func (s *stage) place(key intent.Key) int { return network.IndexOf(s.members, key) }

func (s *stage) vote(v *agreement.Vote) string {
	text := fmt.Sprintf("%v %s view %d", v.Kind, s.name(v.Digest), v.View)
	if v.Kind == agreement.RoundChange {
		text = fmt.Sprintf("%v view %d", v.Kind, v.View)
	}
	if v.Locked {
		text += fmt.Sprintf(" lock %s %d", s.name(v.Digest), v.LockView)
	}
	return text
}

// effect writes an effect as a line, and does what the host would with it.
func (s *stage) effect(e agreement.Effect) string {
	switch e := e.(type) {
	case agreement.Persist:
		s.log = append(s.log, e.Record)
		v, err := agreement.RecordedVote(e.Record)
		if err != nil {
			s.t.Fatal(err)
		}
		return "log " + s.vote(&v)
	case agreement.Broadcast:
		text := "send " + s.vote(&e.Message.Vote)
		if e.Message.Attempt > 0 {
			text += fmt.Sprintf(" again %d", e.Message.Attempt)
		}
		return text

	case agreement.Send:
		return fmt.Sprintf("answer member %d: %v %s", s.place(e.To), e.Message.Kind, s.name(e.Message.Digest))
	case agreement.Build:
		return fmt.Sprintf("build view %d", e.View)
	case agreement.Validate:
		return fmt.Sprintf("validate %s view %d fresh %v punctual %v", s.name(e.Header.Digest), e.View, e.Fresh, e.SkipClock)
	case agreement.SetTimer:
		s.timers[e.Timer.Kind] = e.Timer
		return fmt.Sprintf("set the %s timer: %v", map[agreement.TimerKind]string{agreement.ViewTimer: "view", agreement.RepeatTimer: "repeat"}[e.Timer.Kind], e.After.Round(time.Millisecond))

	case agreement.EnterView:
		return fmt.Sprintf("enter view %d of member %d", e.View, s.place(e.Leader))
	case agreement.Decide:
		return fmt.Sprintf("decide %s view %d with %d commits", s.name(e.Header.Digest), e.Certificate.View, len(e.Certificate.Signatures))
	case agreement.ReportEvidence:
		return fmt.Sprintf("report member %d: %s, %s", s.place(e.Evidence.A.From), s.vote(&e.Evidence.A), s.vote(&e.Evidence.B))
	case agreement.KeyConflict:
		return "key conflict: " + s.vote(&e.Vote)
	}
	return fmt.Sprintf("unknown effect %T", e)
}
