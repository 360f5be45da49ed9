package client

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// inMemory passes requests to a handler without a socket, so that a test can use virtual time.
type inMemory http.HandlerFunc

func (h inMemory) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	h(w, r)
	return w.Result(), r.Context().Err()
}

func clientOf(t *testing.T, h inMemory) *Client {
	t.Helper()
	c, err := New("node.test")
	if err != nil {
		t.Fatal(err)
	}
	c.http.Transport = h
	return c
}

// A slowNode takes a second per list, and answers each intent with its nonce as the detail. It
// rejects a whole list that has the nonce 0.
type slowNode struct {
	mu    sync.Mutex
	sizes []int
}

func (n *slowNode) serve(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	parts, _ := intent.SplitList(body)
	n.mu.Lock()
	n.sizes = append(n.sizes, len(parts))
	n.mu.Unlock()
	select {
	case <-time.After(time.Second):
	case <-r.Context().Done():
	}

	var results []Result
	for _, wire := range parts {
		s, err := intent.Decode(wire)
		if err != nil {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		results = append(results, Result{State: Pending, Detail: strconv.FormatUint(s.Nonce, 10)})
	}
	json.NewEncoder(w).Encode(map[string]any{"results": results})
}

func submitNonce(ctx context.Context, t *testing.T, c *Client, nonce uint64) error {
	s := &intent.Signed{Intent: intent.Intent{Kind: intent.Cancel, Nonce: nonce, Created: 1, Expires: 2}}
	got, err := c.Submit(ctx, []*intent.Signed{s})
	if err == nil && (len(got) != 1 || got[0].Detail != strconv.FormatUint(nonce, 10)) {
		t.Errorf("got %+v, want the result of nonce %d", got, nonce)
	}
	return err
}

func TestConcurrentSubmissionsShareLists(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := new(slowNode)
		c, begun := clientOf(t, node.serve), time.Now()
		if err := submitNonce(t.Context(), t, c, 1); err != nil || time.Since(begun) != time.Second {
			t.Errorf("a lone intent: got %v after %s, want an answer after the node's 1s", err, time.Since(begun))
		}
		synctest.Wait()

		var callers sync.WaitGroup
		for n := range uint64(302) {
			callers.Go(func() {
				if err := submitNonce(t.Context(), t, c, n+1); err != nil {
					t.Error(err)
				}
			})
		}
		callers.Wait()
		if slices.Sort(node.sizes); !slices.Equal(node.sizes, []int{1, 1, 1, 44, 256}) {
			t.Errorf("got lists of %v, want the lone one, one per lane, and the rest as 256 and 44", node.sizes)
		}
	})
}

func TestOneCallerCannotFailTheOthersOfItsList(t *testing.T) {
	for name, c := range map[string]struct {
		nonce   uint64
		timeout time.Duration
	}{
		"a malformed intent":          {0, time.Hour},
		"giving up in the queue":      {9, time.Second / 2},
		"giving up during the answer": {9, 3 * time.Second / 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			client := clientOf(t, new(slowNode).serve)
			ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
			defer cancel()

			var callers sync.WaitGroup
			for n := range uint64(5) {
				callers.Go(func() {
					if n == joinLanes { // the first in the queue
						if submitNonce(ctx, t, client, c.nonce) == nil {
							t.Errorf("%s: got no error for that caller, want one", name)
						}
					} else if err := submitNonce(t.Context(), t, client, n+1); err != nil {
						t.Errorf("%s: got %v for another caller, want its result", name, err)
					}
				})

				synctest.Wait()
			}

			callers.Wait()
		})
	}
}

func TestRetryAfterIsWaitedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		refusals := 0
		c := clientOf(t, func(w http.ResponseWriter, _ *http.Request) {
			if refusals--; refusals >= 0 {
				w.Header().Set("Retry-After", "7")
				w.WriteHeader(http.StatusTooManyRequests)
			}
			io.WriteString(w, "{}")
		})

		for _, want := range []struct {
			refusals int
			took     time.Duration
			limited  bool
		}{{2, 14 * time.Second, false}, {100, 28 * time.Second, true}} {
			refusals = want.refusals
			begun := time.Now()
			_, err := c.Status(t.Context())
			if _, limited := errors.AsType[*Problem](err); limited != want.limited || time.Since(begun) != want.took {
				t.Errorf("got %v after %s, want %+v", err, time.Since(begun), want)
			}
		}
	})
}
