//go:build validator

package testnet

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Both test chains answer as a real validator does, and the recorded answers are still the validator's.
func TestConformanceOnAValidator(t *testing.T) {
	ports, err := FreePorts(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	r := &running{o: Options{Out: t.Output(), Now: time.Now}, home: t.TempDir()}
	r.screen = newScreen(&r.o)
	r.settings = &settings{Chain: Validator, Pace: Validator.pace(), RPC: fmt.Sprintf("127.0.0.1:%d", ports[0])}
	if err := os.MkdirAll(filepath.Join(r.home, logDir), 0o700); err != nil {
		t.Fatal(err)
	}

	validator, err := r.startChain(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	answers := func() map[string]string {
		defer validator.Close()
		return answersOf(t, validator.URL())
	}()

	if *updateFiles {
		text, err := json.MarshalIndent(answers, "", "  ")
		if err == nil {
			err = os.WriteFile(agaveAnswers, append(text, '\n'), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Run("recorded", func(t *testing.T) { conforms(t, recordedAnswers(t), answers) })
	testChainsConform(t, answers)
}
