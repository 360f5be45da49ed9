package storage

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestTheKernelDoesNotReadAheadInTheLog(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	check(t, err)
	check(t, bucket(t, open(t, dir), "a").Set([]byte("key"), nil, Durable))

	mappings, err := os.ReadFile("/proc/self/smaps")
	check(t, err)
	flags := regexp.MustCompile(regexp.QuoteMeta(dir) + `/db/\d+\.mem\n(?s:.*?)VmFlags:(.*)`).FindSubmatch(mappings)
	if flags == nil || !bytes.Contains(flags[1], []byte(" rr")) {
		t.Errorf("got the mapping %q, want one with the flag rr, random reads", flags)
	}
}
