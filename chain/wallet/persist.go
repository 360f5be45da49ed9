package wallet

import (
	"context"
	"time"

	"github.com/failsafe-go/failsafe-go"
	"github.com/failsafe-go/failsafe-go/retrypolicy"

	"github.com/phantom-paradox/paradox/chain"
)

// Pauses between attempts of one request, and how long an endpoint may fail to answer it: a public one asks for pauses of up to two minutes.
const (
	shortestPause = 100 * time.Millisecond
	longestPause  = 5 * time.Second
	longestWait   = 3 * time.Minute
)

// persist repeats a request until it is answered. What an owner needs to leave the vault without nodes can be in thousands of transactions,
// since anyone can name the vault in one. At an endpoint that drops one request in ten, a reading that began again after each failure would
// never end.
func persist[T any](ctx context.Context, request func() (T, error)) (T, error) {
	policy := retrypolicy.NewBuilder[T]().
		HandleIf(func(_ T, err error) bool { return chain.IsTransient(err) }).
		WithBackoff(shortestPause, longestPause).WithMaxRetries(-1).WithMaxDuration(longestWait).
		ReturnLastFailure().Build()
	return failsafe.With(policy).WithContext(ctx).Get(request)
}
