package storage

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestTheKernelReadsAheadOnlyInFullLogs(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	check(t, err)
	s, err := Open(dir, Options{volume: smallVolume / 2})
	check(t, err)
	defer func() { check(t, s.Close()) }()
	for n := range byte(smallValueLogSize>>20 + 1) {
		check(t, bucket(t, s, "a").Set([]byte{n}, make([]byte, 1<<20), Durable))
	}

	mappings, err := os.ReadFile("/proc/self/smaps")
	check(t, err)
	for name, want := range map[string]bool{"00001.mem": true, "000001.vlog": false, "000002.vlog": true} {
		flags := regexp.MustCompile(regexp.QuoteMeta(dir+"/db/"+name) + `\n(?s:.*?)VmFlags:(.*)`).FindSubmatch(mappings)
		if flags == nil || bytes.Contains(flags[1], []byte(" rr")) != want {
			t.Errorf("%s: got the mapping %q, want the flag rr, random reads: %t", name, flags, want)
		}
	}
}
