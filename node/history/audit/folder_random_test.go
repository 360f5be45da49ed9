package audit

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/internal/testseed"
)

func TestTheNewestHeightOfAFolderIgnoresOtherNames(t *testing.T) {
	formats := []string{"%d.car", "%d.car", "0%d.car", "+%d.car", "%d.car.part", "%d"}

	for seed := range testseed.Range(t, 0, 5) {
		random := rand.New(rand.NewPCG(seed, 0))
		dir := t.TempDir()

		var want uint64

		for range 10 {
			height := random.Uint64() >> random.IntN(64)

			format := formats[random.IntN(len(formats))]
			if format == "%d.car" {
				want = max(want, height)
			}

			name := fmt.Sprintf(format, height)
			if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
				t.Fatal(err)
			}

			if got, err := Folder(dir).Newest(); got != want || err != nil {
				t.Fatalf("after %s: got %d, %v, want %d", name, got, err, want)
			}
		}
	}
}
