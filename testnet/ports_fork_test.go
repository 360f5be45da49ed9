package testnet

import (
	"context"
	"net"
	"os/exec"
	"sync"
	"testing"
)

func TestAFreePortCanBeTakenWhileProcessesStart(t *testing.T) {
	program, err := exec.LookPath("true")
	if err != nil {
		program = "hostname" // Windows has no true.
	}

	ctx, stop := context.WithCancel(t.Context())

	var starting sync.WaitGroup

	defer starting.Wait()
	defer stop()

	for range 4 {
		starting.Go(func() {
			for ctx.Err() == nil {
				_ = exec.CommandContext(ctx, program).Run()
			}
		})
	}

	for range 200 {
		ports, err := FreePorts(ctx, 1)
		if err != nil {
			t.Fatal(err)
		}

		l, err := new(net.ListenConfig).Listen(ctx, "tcp", loopback(ports[0]))
		if err != nil {
			t.Fatalf("got %v, want the port to be free", err)
		}

		l.Close()
	}
}
