package scenarios

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// backdate gives new files the virtual time, since an outbox dates its records by their files.
func backdate(dir string) {
	_ = filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error { // There may be no outbox yet.
		if err != nil || !info.ModTime().After(time.Now()) {
			return err
		}

		return os.Chtimes(path, time.Now(), time.Now())
	})
}

// copyTree copies a directory, and keeps the times of its files.
func copyTree(from, to string) {
	must(0, filepath.Walk(from, func(path string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}

		target := to + strings.TrimPrefix(path, from)
		if info.IsDir() {
			return os.MkdirAll(target, 0o700)
		}

		var content []byte
		if info.Size() > 0 { // Windows cannot read a file that is locked.
			content = must(os.ReadFile(path))
		}

		must(0, os.WriteFile(target, content, 0o600))

		return os.Chtimes(target, time.Time{}, info.ModTime())
	}))
}

// checkStored checks that a kill would be safe while a payment leaves: the outbox has its record, and no note there
// says that it was refused. clients/go/outbox_records.go describes the files.
func (l *life) checkStored(outbox string, s *intent.Signed) {
	if s.Kind != intent.Pay || s.Expires <= time.Now().Unix() {
		return
	}

	record := findRecord(outbox, s)
	if record == "" {
		l.t.Errorf("not stored: got the nonce %d at a node, want it in the outbox first", s.Nonce)
		return
	}

	for _, note := range []string{".refused", ".failed"} {
		if _, err := os.Stat(record + note); err == nil {
			l.t.Errorf("stale note: got %s beside a payment that is leaving, want none", note)
		}
	}
}

// findRecord returns the path of the file that has an intent, without its extension, or "".
func findRecord(outbox string, s *intent.Signed) string {
	files, _ := os.ReadDir(outbox) // There may be no outbox.

	for _, file := range files {
		path := filepath.Join(outbox, file.Name())
		if content, err := os.ReadFile(path); err == nil && bytes.Contains(content, s.Sig[:]) {
			return strings.TrimSuffix(path, filepath.Ext(path))
		}
	}

	return ""
}
