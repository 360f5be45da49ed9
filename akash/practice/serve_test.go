package practice_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/phantom-paradox/paradox/akash"
	"github.com/phantom-paradox/paradox/akash/practice"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// TestServe rents through the client as `paradox akash deploy` does, and ends the server while a stream of logs is open.
func TestServe(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var told []string
	served := make(chan error, 1)
	go func() {
		note := func(format string, args ...any) { told = append(told, fmt.Sprintf(format, args...)) }
		served <- practice.ServeNodes(ctx, ln, practice.Config{Note: note, Now: time.Now})
	}()

	c, err := akash.NewConsole(akash.ConsoleConfig{API: "http://" + ln.Addr().String(), Key: practice.Key, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	made, err := c.Create(t.Context(), "services: {node: {image: example/paradox:1}}", 7, nil)
	if err != nil {
		t.Fatal(err)
	}
	bids, err := c.Bids(t.Context(), made.DSeq)
	if err != nil || len(bids) != 2 {
		t.Fatalf("%d bids, %v; want 2", len(bids), err)
	}

	if _, err := c.Lease(t.Context(), made.Manifest, bids[0].ID); err != nil {
		t.Fatal(err)
	}
	err = c.Logs(t.Context(), bids[0].ID, akash.LogOptions{Follow: true}, func(_, line string) error {
		stop()
		return nil
	})
	if !errors.Is(err, akash.ErrStream) {
		t.Errorf("the stream of logs ended with %v, want %v", err, akash.ErrStream)
	}

	if err := <-served; err != nil {
		t.Errorf("the server ended with %v, want no error", err)
	}
	want := []string{
		"Deployment 1001: made; $5.00 would be set aside for it.",
		"Deployment 1001: would be leased from " + practice.Dear + " for 11.3 uact a block, to run example/paradox:1.",
	}
	if fmt.Sprint(told) != fmt.Sprint(want) {
		t.Errorf("it told %q, want %q", told, want)
	}
}
