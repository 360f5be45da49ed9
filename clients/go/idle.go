package client

import (
	"net/http"
	"net/http/httptrace"
	"os"
	"sync/atomic"
)

// tripPastIdle is timedTrip, but repeats a POST once if its idle connection ends before any answer. A crowded node
// closes those at any moment, and net/http repeats only a GET. The first attempt can have arrived all the same.
func (c *Client) tripPastIdle(req *http.Request) (a answer, isRepeat bool, err error) {
	if req.GetBody == nil {
		a, err = c.timedTrip(req)

		return a, false, err
	}

	var isUnanswered atomic.Bool

	ctx := httptrace.WithClientTrace(req.Context(), &httptrace.ClientTrace{
		GotConn:              func(info httptrace.GotConnInfo) { isUnanswered.Store(info.Reused) },
		GotFirstResponseByte: func() { isUnanswered.Store(false) },
	})

	a, err = c.timedTrip(req.WithContext(ctx))
	if err == nil || !isUnanswered.Load() || os.IsTimeout(err) || isDialError(err) || ctx.Err() != nil {
		return a, false, err
	}

	again := req.Clone(req.Context())

	again.Body, err = req.GetBody()
	if err != nil {
		return answer{}, true, err
	}

	c.http.CloseIdleConnections() // The others have been idle for longer.
	a, err = c.timedTrip(again)

	return a, true, err
}
