package client

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
)

func TestAPostIsRepeatedOnceIfItsIdleConnectionEnds(t *testing.T) {
	for name, c := range map[string]struct {
		isIdle    bool
		drops     int32
		wantPosts int32
		fails     bool
	}{
		"an idle connection":    {true, 1, 2, false},
		"the new one ends too":  {true, 9, 2, true},
		"only a new connection": {false, 1, 1, true},
	} {
		var posts atomic.Int32

		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if string(body) == "list" && posts.Add(1) <= c.drops {
				panic(http.ErrAbortHandler)
			}

			fmt.Fprint(w, `{"results":[{}]}`)
		}))
		node, _ := New(server.URL)

		if c.isIdle {
			node.submitBody(t.Context(), "application/json", []byte("earlier"), 1)
		}

		got := node.submitBody(t.Context(), "application/json", []byte("list"), 1)
		if (got.err != nil) != c.fails || !got.doubt || posts.Load() != c.wantPosts {
			t.Errorf("%s: got %v with doubt %t after %d posts, want failure %t with doubt after %d",
				name, got.err, got.doubt, posts.Load(), c.fails, c.wantPosts)
		}

		node.Close()
		server.Close()
	}
}
