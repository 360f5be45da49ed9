package ledger

import (
	"runtime"
	"strconv"
	"testing"
)

func TestTheRootDoesNotDependOnTheCores(t *testing.T) {
	leaves := make([][]byte, 14*treeShare+3)
	for k := range leaves {
		leaves[k] = []byte(strconv.Itoa(k))
	}

	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	want := newTree(leaves).Root()
	for _, cores := range []int{2, 3, 7, 64} {
		runtime.GOMAXPROCS(cores)
		if got := newTree(leaves).Root(); got != want {
			t.Errorf("%d cores: got the root %s, want %s", cores, got, want)
		}
	}
}
