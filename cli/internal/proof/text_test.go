package proof

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/clients/go/receipts"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
)

// savedReceipt returns the network file and the receipt of the vectors.
func savedReceipt(t testing.TB) (*network.File, string) {
	t.Helper()
	var v struct {
		Network json.RawMessage
		Cases   []struct{ Text string }
	}
	b, err := os.ReadFile("../../../docs/spec/vectors/proofs.json")
	if err = errors.Join(err, json.Unmarshal(b, &v)); err != nil {
		t.Fatal(err)
	}
	f, err := network.Parse(v.Network)
	if err != nil {
		t.Fatal(err)
	}
	return f, v.Cases[0].Text
}

func TestAReceiptIsReadAsPeopleSaveIt(t *testing.T) {
	f, text := savedReceipt(t)
	for form, saved := range map[string]string{
		"BOM":    "\ufeff" + text,
		"UTF-16": "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00",
	} {
		data, err := Read(strings.NewReader(saved))
		if err == nil {
			_, err = Verify(f, data)
		}
		if err != nil {
			t.Errorf("%s: got %v, want a valid receipt", form, err)
		}
	}
}

func TestAnOversizedOrBrokenReceiptIsRefused(t *testing.T) {
	f, _ := savedReceipt(t)
	for text, want := range map[string]string{
		`{"epochs":[` + strings.Repeat("{},", 200_000) + "{}]}": "too many values",
		`{"header":` + strings.Repeat("[", 100_000):             "nested too deep",
		"{" + strings.Repeat(" ", receipts.MaxBytes) + "}":      "the limit is 16 MiB",
		"$ paradox intent show ID --json\n{}":                   "line 1, column 1: this line is a shell prompt",
		"{\n\"id\": 1,\n}":                                      "line 2, column 8",
		`{"certificate":{"view":"x"}}`:                          "certificate.view: this JSON string does not fit",
	} {
		data, err := Read(strings.NewReader(text))
		if err == nil {
			_, err = Verify(f, data)
		}

		if !errors.Is(err, usererr.Input) || !strings.Contains(err.Error(), want) {
			t.Errorf("%.30q: got %v, want bad input with %q", text, err, want)
		}
	}
}

func TestOnlyABatchMayBeLargerThanAReceipt(t *testing.T) {
	for head, fits := range map[string]bool{"\x3a\xa2": true, "{ ": false} {
		text := head + strings.Repeat(" ", receipts.MaxBytes)
		for _, r := range []io.Reader{strings.NewReader(text), io.MultiReader(strings.NewReader(text))} {
			if data, err := Read(r); (err == nil && string(data) == text) != fits {
				t.Errorf("%q: got %d bytes, %v, want it read: %t", head, len(data), err, fits)
			}
		}
	}
}

func FuzzSavedReceipt(f *testing.F) {
	file, text := savedReceipt(f)
	f.Add([]byte(text))
	f.Fuzz(func(t *testing.T, b []byte) {
		if _, err := Verify(file, bytes.Clone(b)); err != nil && strings.Contains(err.Error(), "Go struct") {
			t.Errorf("got %v, want no name of a Go type", err)
		}
	})
}
