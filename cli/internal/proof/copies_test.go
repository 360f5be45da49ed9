package proof

import (
	"archive/zip"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
)

// eachValue replaces each string and number in turn, and calls visit with its path while it is changed.
func eachValue(path string, value any, set func(any), visit func(path string)) {
	switch v := value.(type) {
	case map[string]any:
		for name, item := range v {
			eachValue(strings.TrimPrefix(path+"."+name, "."), item, func(x any) { v[name] = x }, visit)
		}

		return
	case []any:
		for i, item := range v {
			eachValue(fmt.Sprintf("%s[%d]", path, i), item, func(x any) { v[i] = x }, visit)
		}

		return
	case float64:
		set(v + 1)
	case string:
		last := map[bool]string{true: "3", false: "2"}[strings.HasSuffix(v, "2")]
		set(v[:max(len(v)-1, 0)] + last)
	}

	visit(path)
	set(value)
}

func TestNoFieldOfAProofCanBeChanged(t *testing.T) {
	var v struct {
		Network *network.File
		Cases   []struct {
			Name                  string
			Receipt, Confirmation map[string]any
		}
	}

	text, err := os.ReadFile("../../../docs/spec/vectors/committees.json")
	must(t, err)
	must(t, json.Unmarshal(text, &v))

	named := 0

	for _, c := range v.Cases {
		proof := c.Receipt
		if c.Name == "a current confirmation" {
			proof = c.Confirmation
		} else if c.Name != "an old receipt" {
			continue
		}

		eachValue("", proof, nil, func(path string) {
			file, err := json.Marshal(proof)
			must(t, err)

			_, err = Verify(v.Network, file)
			isCopy := slices.Contains([]string{"height", "slice", "time", "outcome_root"}, path) ||
				strings.HasPrefix(path, "header.") || strings.Contains(path, ".members[")

			switch {
			case isCopy && (!errors.Is(err, usererr.Check) || !strings.HasSuffix(err.Error(), "the field "+path)):
				t.Errorf("%s of %s: got %v, want a failed check that names the field", path, c.Name, err)
			case isCopy:
				named++
			case err == nil && path != "size": // Another size can lead to the same root.
				t.Errorf("%s of %s: got a report, want a refusal", path, c.Name)
			}
		})
	}

	if named < 30 {
		t.Errorf("got %d copies, want at least 30", named)
	}
}

func TestAFieldIsEitherProvedOrNamedAsUncovered(t *testing.T) {
	w := newProofWorld(t)
	receipt := w.receipt(w.certify(w.header(0), 1, 2, 3))

	for file, want := range map[string][]string{
		w.claims(receipt): {"confirmed", "received", "settled", "state"},
		w.beside(receipt): nil,
	} {
		report, err := Verify(w.file, []byte(file))
		must(t, err)

		if !slices.Equal(report.Uncovered, want) || report.Signed == nil {
			t.Errorf("got %v uncovered and the intent %v, want %v and the intent", report.Uncovered, report.Signed, want)
		}
	}
}

func TestTheReceiptOfEveryReleaseVerifies(t *testing.T) {
	releases, err := filepath.Glob("../../../test/compat/testdata/*/files.zip")
	if err != nil || len(releases) < 10 {
		t.Fatalf("got %d releases and %v, want at least 10", len(releases), err)
	}

	for _, release := range releases {
		files, err := zip.OpenReader(release)
		must(t, err)
		t.Cleanup(func() { files.Close() })

		text, err := fs.ReadFile(files, "net/network.json")
		if errors.Is(err, fs.ErrNotExist) {
			text, err = fs.ReadFile(files, "network.json")
		}

		must(t, err)

		f, err := network.ParseAny(text)
		must(t, err)

		receipt, err := fs.ReadFile(files, "receipt.json")
		must(t, err)

		report, err := Verify(f, receipt)
		if err != nil {
			t.Fatalf("%s: got %v, want a report", release, err)
		}

		for _, path := range report.Uncovered {
			if !slices.Contains([]string{"confirmed", "progress", "received", "settled", "state"}, path) {
				t.Errorf("%s: got %s uncovered, want only the node's own claims", release, path)
			}
		}
	}
}
