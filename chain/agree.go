package chain

import (
	"errors"
	"fmt"
	"strings"
)

// ErrDisagreement is returned if RPC endpoints contradict each other, and no two agree.
var ErrDisagreement = errors.New("the RPC endpoints disagree")

// Agreed reads a value from the endpoints behind a client, one after the other, until
// [AgreeingSources] show the same. If only one answers, its value counts.
func Agreed[T comparable](c Client, read func(Client) (T, error)) (T, error) {
	return AgreedOr(c, read, func(T) bool { return true })
}

// AgreedOr is Agreed, except that the value of the only one of several endpoints that answers counts only if alone
// accepts it. That should refuse once the caller's time is over, which the one endpoint can have used up.
func AgreedOr[T comparable](c Client, read func(Client) (T, error), alone func(T) bool) (T, error) {
	sources := SourcesOf(c)
	if len(sources) < AgreeingSources {
		v, err := read(c)
		if sources = SourcesOf(c); len(sources) < AgreeingSources { // Otherwise one has returned, and may have answered.
			return v, err
		}
	}

	var none, last T
	var failures []error
	var names []string
	votes := map[T]int{}
	for _, s := range sources {
		v, err := read(s.RPC)
		if err != nil {
			failures = append(failures, &SourceError{Name: s.Name, Err: err})
			continue
		}

		if votes[v]++; votes[v] == AgreeingSources {
			return v, nil
		}
		last, names = v, append(names, s.Name)
	}

	switch len(votes) {
	case 0:
		return none, errors.Join(failures...)
	case 1:
		if !alone(last) {
			return none, fmt.Errorf("no second RPC endpoint confirms %s: %w", names[0], errors.Join(failures...))
		}
		return last, nil
	}
	return none, fmt.Errorf("%w (%s); try again, or name another", ErrDisagreement, strings.Join(names, ", "))
}
