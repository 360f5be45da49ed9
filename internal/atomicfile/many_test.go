package atomicfile

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"
)

func TestWriteAllReportsEachFileByItself(t *testing.T) {
	dir := t.TempDir()

	var files []*File
	for k := range maxOpen + 2 {
		files = append(files, &File{Name: strconv.Itoa(k), Data: []byte(strconv.Itoa(k))})
	}

	// A folder is in the way of one file's creation, and of another's renaming. A third is left over from a crash.
	for _, folder := range []string{"1.new/inner", "2/inner"} {
		if err := os.MkdirAll(filepath.Join(dir, folder), 0o700); err != nil {
			t.Fatal(err)
		}
	}

	if err := os.WriteFile(filepath.Join(dir, "3.new"), []byte("left over"), 0o600); err != nil {
		t.Fatal(err)
	}

	WriteAll(dir, files, 0o600)

	for k, f := range files {
		got, _ := os.ReadFile(filepath.Join(dir, f.Name))
		if want := k != 1 && k != 2; (f.Err == nil) != want || (string(got) == f.Name) != want {
			t.Errorf("file %d: got %q and %v, want it written: %t", k, got, f.Err, want)
		}
	}

	if entries, _ := os.ReadDir(dir); len(entries) != len(files) {
		t.Errorf("got %d entries, want %d and no temporary file", len(entries), len(files))
	}
}
