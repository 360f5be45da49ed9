package overload

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

func TestAQueueBoundsItsWaitersAndForgetsItsKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := NewQueue[string](1, 1)
		visit := func(key string) (bool, time.Duration) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()

			began := time.Now()

			leave, ok := q.Enter(ctx, key)
			if ok {
				leave()
			}

			return ok, time.Since(began)
		}
		expect := func(key string, want bool, after time.Duration) {
			if got, took := visit(key); got != want || took != after {
				t.Errorf("%s: got %t after %s, want %t after %s", key, got, took, want, after)
			}
		}

		leave, _ := q.Enter(t.Context(), "a")
		expect("a", false, time.Second)
		expect("b", true, 0)

		go expect("a", true, 0)

		synctest.Wait()
		expect("a", false, 0)
		leave()
		synctest.Wait()

		if len(q.lines) > 0 {
			t.Errorf("got %d keys, want none", len(q.lines))
		}
	})
}

func TestARefusedConnectionGetsA429(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client, server := net.Pipe()
		defer client.Close()

		NewRefuser(1).Refuse(server)

		go io.WriteString(client, "GET / HTTP/1.1\r\n\r\n")

		got, err := http.ReadResponse(bufio.NewReader(client), nil)
		if err != nil {
			t.Fatal(err)
		}
		defer got.Body.Close()

		if body, _ := io.ReadAll(got.Body); got.StatusCode != http.StatusTooManyRequests || !json.Valid(body) {
			t.Errorf("got %s with %s, want 429 with a problem", got.Status, body)
		}
	})
}
