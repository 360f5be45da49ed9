package mapped

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"unsafe"

	"github.com/dgraph-io/ristretto/v2/z"
)

func check(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

// The files have the same name and size, as the logs of several stores do.
func TestFlushFindsTheOwnersView(t *testing.T) {
	var owners []*z.MmapFile

	for range 3 {
		owner, err := z.OpenMmapFile(filepath.Join(t.TempDir(), "é.vlog"), os.O_CREATE|os.O_RDWR, 1<<20)
		if !errors.Is(err, z.NewFile) {
			t.Fatal(err)
		}

		owners = append(owners, owner)
	}

	for _, i := range []int{1, 0, 2} {
		owner := owners[i]
		f, err := Native().Open(owner.Fd.Name())
		check(t, err)

		for _, size := range []int64{1 << 20, 64 << 20, 100} {
			check(t, owner.Truncate(size))
			owner.Data[size/2] = 1

			check(t, f.Flush())

			want := uintptr(unsafe.Pointer(&owner.Data[0]))
			if got := f.(*file).view; got != want {
				t.Errorf("%d bytes: got the view at %#x, want %#x", size, got, want)
			}
		}

		check(t, owner.Delete())

		if f.Flush() == nil {
			t.Error("a file without a view: got no error, want one")
		}

		check(t, f.Close())
	}
}
