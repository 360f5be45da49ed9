//go:build unix

package practice

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/registry/registrytest"
)

func TestAnUpdateToAMissingImageEndsTheLease(t *testing.T) {
	r, dir := registrytest.New(t), t.TempDir()
	node := filepath.Join(dir, "node")
	if err := os.WriteFile(node, []byte("#!/bin/sh\nexec tail -f /dev/null\n"), 0o700); err != nil {
		t.Fatal(err)
	}

	stuck := make(chan struct{}, 1)
	c := New(Config{Executable: node, Dir: dir, Now: time.Now, Note: func(_ string, args ...any) {
		if text, _ := args[len(args)-1].(string); strings.Contains(text, "cannot be pulled") && len(stuck) == 0 {
			stuck <- struct{}{}
		}
	}})
	defer c.Stop()

	d := &Deployment{DSeq: "1", State: "active", Lease: Cheap, LeaseState: "active"}
	c.all = append(c.all, d)
	send := func(image string) {
		c.Change(func([]*Deployment) {
			d.SDL = "services: {node: {image: '" + image + "'}}"
			c.deliver(d)
		})
	}

	good := r.Push("paradox:1", "amd64")
	send(good)
	send(r.Host + "/paradox:mistyped")
	<-stuck
	send(good)

	for check := 1; check <= monitorRetries+1; check++ {
		c.Monitor()
		if got, want := c.Deployments()[0].LeaseState == "closed", check > monitorRetries; got != want {
			t.Fatalf("after %d checks: got a closed lease: %t, want %t", check, got, want)
		}
	}
}
