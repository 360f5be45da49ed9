//go:build compat

package signed

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
)

// drivers are the commands that read variants with the other clients. Each gets one request per line, and first
// prints a manifest. Then it answers each request with its belief as JSON, or with null for a refusal.
var drivers = map[string][]string{
	"js":     {"node", filepath.Join(root, "clients/js/test/signed-driver.js")},
	"python": {"python", filepath.Join(root, "clients/python/tests/signed_driver.py")},
}

// A manifest has the forms that a driver reads, and the decoders of its client that it neither uses nor exempts.
type manifest struct{ Forms, Unwalked []string }

// A request is a variant in hexadecimal.
type request struct {
	Form string `json:"form"`
	File string `json:"file"`
	Data string `json:"data"`
}

// TestNoClientBelievesAFieldOutsideASignature gives the same variants to the client that SIGNED_CLIENT names.
func TestNoClientBelievesAFieldOutsideASignature(t *testing.T) {
	command := drivers[os.Getenv("SIGNED_CLIENT")]
	if command == nil {
		t.Fatalf("SIGNED_CLIENT: got %q, want js or python", os.Getenv("SIGNED_CLIENT"))
	}

	driver := exec.CommandContext(t.Context(), command[0], command[1:]...)
	driver.Stderr = os.Stderr
	requests := json.NewEncoder(must(driver.StdinPipe()))
	answers := json.NewDecoder(must(driver.StdoutPipe()))
	if err := driver.Start(); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = driver.Wait() }) // The context has killed it.

	var m manifest
	if err := answers.Decode(&m); err != nil || len(m.Unwalked) > 0 {
		t.Fatalf("the client's decoders without a form: got %v, %v; want none", m.Unwalked, err)
	}

	w := &walk{source: readSource(t), met: map[string]bool{}}
	forms := slices.Concat(roundForms(t), proofForms(t), intentForms(t), stateForms(t), committeeForms(t))
	for _, name := range m.Forms {
		f := forms[slices.IndexFunc(forms, func(f form) bool { return f.name == name })]
		f.read = func(_, data []byte) (any, error) {
			var answer json.RawMessage

			err := requests.Encode(request{f.name, string(f.file), hex.EncodeToString(data)})
			if err != nil || answers.Decode(&answer) != nil {
				t.Fatalf("%s %x: got no answer from the driver, want one", f.name, data)
			}
			if string(answer) == "null" {
				return nil, os.ErrInvalid
			}

			var belief any

			d := json.NewDecoder(bytes.NewReader(answer))
			d.UseNumber()
			return &belief, d.Decode(&belief)
		}

		for _, sample := range f.samples {
			w.check(t, f, sample)
		}
	}
}
