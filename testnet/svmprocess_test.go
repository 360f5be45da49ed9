package testnet

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/internal/needs"
)

// A killed VM is restarted at the same address with the same chain, and a line reports it.
func TestTheVMComesBack(t *testing.T) {
	needs.SVM(t)
	t.Parallel()

	dir := t.TempDir()
	files, _, err := installPrograms(dir)
	if err != nil {
		t.Fatal(err)
	}
	server, err := svmServer("")
	if err != nil {
		t.Fatal(err)
	}
	ports, err := FreePorts(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}

	var mu sync.Mutex
	var said []string
	k, err := startSVMProcess(context.WithoutCancel(t.Context()), svm.Config{
		Dir: server, Programs: files,
		Listen: loopback(ports[0]), SlotTime: 5 * time.Millisecond, Journal: filepath.Join(dir, journalFile),
	}, func(format string, args ...any) {
		mu.Lock()
		defer mu.Unlock()
		said = append(said, fmt.Sprintf(format, args...))
	})

	if err != nil {
		t.Fatal(err)
	}
	client := rpc.New(k.URL())
	defer client.Close()
	who := solana.PublicKey{7}
	if _, err := client.RequestAirdrop(t.Context(), who, 1_000_000_000, rpc.CommitmentFinalized); err != nil {
		t.Fatal(err)
	}

	hasFinally(t, client, who, 1_000_000_000)
	first := k.server.Load()
	p, err := os.FindProcess(first.PID())
	if err != nil {
		t.Fatal(err)
	}
	if err := p.Kill(); err != nil {
		t.Fatal(err)
	}

	<-first.Done()
	hasFinally(t, client, who, 1_000_000_000)
	if g, err := client.GetGenesisHash(t.Context()); err != nil || g != k.GenesisHash() {
		t.Errorf("after the restart: got genesis %s, %v, want %s", g, err, k.GenesisHash())
	}
	if err := k.Close(); err != nil {
		t.Error(err)
	}
	mu.Lock()
	defer mu.Unlock()
	if !slices.ContainsFunc(said, func(s string) bool { return strings.Contains(s, "died") }) {
		t.Errorf("got lines %q, want one that says that the process died", said)
	}
}

// hasFinally waits until an account's finalized balance is as wanted.
func hasFinally(t *testing.T, c *rpc.Client, who solana.PublicKey, want uint64) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	poll := time.NewTicker(5 * time.Millisecond)
	defer poll.Stop()

	for {
		b, err := c.GetBalance(ctx, who, rpc.CommitmentFinalized)
		if err == nil && b.Value == want {
			return
		}
		select {
		case <-poll.C:
		case <-ctx.Done():
			t.Fatalf("after a minute: got balance %+v, %v, want %d lamports", b, err, want)
		}
	}
}
