package usererr

import (
	"fmt"
	"strings"
)

// A Hint is one thing that the user can do after an error, or a warning about the other hints.
//
// People paste commands without reading, so a step that can pay twice or destroy something is never a command. It is
// [Prose], with its condition.
type Hint struct {
	// Text says what the step does. It does not depend on the command being shown after it.
	Text string
	// Args are the arguments of a paradox command, without the flags that name the home, the key and the network.
	Args []string
	// Repeats is set if the step is the failed command. Args then has pairs of a flag and its new value.
	Repeats bool
}

// Prose returns a hint without a command.
func Prose(format string, args ...any) Hint { return Hint{Text: fmt.Sprintf(format, args...)} }

// Command returns a hint to run paradox with some arguments.
func Command(text string, args ...string) Hint { return Hint{Text: text, Args: args} }

// Repeat returns a hint to run the failed command again. The text must name any flags that it sets.
func Repeat(text string, flagsAndValues ...string) Hint {
	return Hint{Text: text, Args: flagsAndValues, Repeats: true}
}

// String returns the hint as a clause.
func (h Hint) String() string {
	if h.Repeats || len(h.Args) == 0 {
		return h.Text
	}

	return h.Text + ": paradox " + strings.Join(h.Args, " ")
}

// Advise returns err with hints. Its message includes them, so a log or a caller that keeps only the text loses none.
func Advise(err error, hints ...Hint) error {
	for _, hint := range hints {
		err = &advised{err: err, hint: hint}
	}

	return err
}

// Remedy returns err with a hint in prose.
func Remedy(err error, format string, args ...any) error { return Advise(err, Prose(format, args...)) }

type advised struct {
	err  error
	hint Hint
}

func (e *advised) Error() string { return e.err.Error() + e.suffix() }
func (e *advised) Unwrap() error { return e.err }

func (e *advised) suffix() string {
	if strings.HasSuffix(e.err.Error(), "?") {
		return " " + e.hint.String()
	}

	return "; " + e.hint.String()
}

// A remedied error keeps its remedy in a field, and ends its own message with it.
type remedied interface {
	error
	Hint() Hint
}

// Split takes the hints of err out of its message, and returns them in the order in which they were given.
func Split(err error, message string) (cause string, hints []Hint) {
	var wrapped []error

	switch e := err.(type) { //nolint:errorlint // This walks the tree one level at a time.
	case *advised:
		before, after, isShown := strings.CutLast(message, e.suffix())
		cause, hints = Split(e.err, before+after)

		if isShown { // A wrapper can have replaced the message.
			hints = append(hints, e.hint)
		}

		return cause, hints
	case remedied:
		hint := e.Hint()

		before, after, isShown := strings.Cut(message, e.Error())
		if !isShown || hint.Text == "" {
			return message, nil
		}

		return before + strings.TrimRight(strings.TrimSuffix(e.Error(), hint.Text), ";. ") + after, []Hint{hint}
	case interface{ Unwrap() error }:
		wrapped = []error{e.Unwrap()}
	case interface{ Unwrap() []error }:
		wrapped = e.Unwrap()
	}

	for _, inner := range wrapped {
		var found []Hint

		message, found = Split(inner, message)
		hints = append(hints, found...)
	}

	return message, hints
}
