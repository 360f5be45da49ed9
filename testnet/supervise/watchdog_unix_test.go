//go:build unix

package supervise

import (
	"os/exec"
	"testing"
)

func TestAWatchdogKillsOnlyAnAbandonedChild(t *testing.T) {
	for want, abandoned := range map[string]bool{"signal: killed": true, "exit status 0": false} {
		child := exec.Command("cat")

		input, err := child.StdinPipe()
		if err != nil {
			t.Fatal(err)
		}

		if err := child.Start(); err != nil {
			t.Fatal(err)
		}

		w, err := watch(child.Process)
		if err != nil {
			t.Fatal(err)
		}

		if abandoned {
			w.leash.Close()
		}

		w.release()
		input.Close()

		if err := child.Wait(); child.ProcessState.String() != want {
			t.Errorf("got %v (%v), want %s", child.ProcessState, err, want)
		}
	}
}
