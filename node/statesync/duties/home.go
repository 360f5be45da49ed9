package duties

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/webhook"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	// recordName is the file, in a data directory, with the duties of the node's last start, one per line.
	recordName = "DUTIES"
	// maxRecord bounds that file, which has at most a few hundred bytes.
	maxRecord = 4 << 10

	// pinsBucket and publishedBucket are part of the format of a data directory.
	pinsBucket      = "pinning"
	publishedBucket = "published"
)

// RecordPath returns the file in which a node notes its duties.
func RecordPath(c *config.Config) string { return filepath.Join(c.DataDir(), recordName) }

// Record notes the duties with which a node starts. Other commands see neither its flags nor its environment.
func Record(c *config.Config) error {
	text := []byte(strings.Join(Of(c), "\n") + "\n")

	if old, err := bounded.ReadFile(RecordPath(c), maxRecord); err == nil && bytes.Equal(old, text) {
		return nil
	}

	return atomicfile.Write(RecordPath(c), text, 0o600)
}

// OfHome returns the duties of a home's settings and those of its node's last start. The node may run.
// If no start is recorded, the home's content shows them instead.
func OfHome(c *config.Config) (List, error) {
	text, err := bounded.ReadFile(RecordPath(c), maxRecord)
	if err == nil {
		return Of(c).With(strings.Fields(string(text))), nil
	}

	if !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("reading the node's duties: %w", err)
	}

	list := Of(c).With(ShownByFiles(func(name string) bool {
		_, err := os.Stat(filepath.Join(c.Home, name))

		return err == nil
	}))

	// A running node names its duties in the file itself, and the export reports a database that does not open.
	_ = storage.Peek(c.DataDir(), func(r storage.Reader) error {
		shown, err := ShownByDatabase(r)
		list = list.With(shown)

		return err
	})

	return list, nil
}

// ShownByFiles returns the duties that the webhook's files show. has reports whether a home has a file.
func ShownByFiles(has func(name string) bool) (list List) {
	if has(webhook.HomeFile) {
		list = append(list, webhookURL)
	}

	if has(webhook.HomeFile + ".confirmed") {
		list = append(list, webhookConfirmed)
	}

	return list
}

// ShownByDatabase returns the duties that a database shows, by its remote pins and its published snapshots.
func ShownByDatabase(r storage.Reader) (List, error) {
	found := map[string]bool{}

	errPins := r.Scan(pinsBucket, storage.Range{KeysOnly: true}, func(key, _ []byte) bool {
		if bytes.HasPrefix(key, []byte(pinataHost+"\x00")) {
			found[pinata] = true
		} else {
			found[pinning] = true
		}

		return true
	})

	// Each block of a snapshot has a key with this prefix. A node that is no archive deletes them when it starts.
	errSnapshots := r.Scan(publishedBucket, storage.Range{Prefix: []byte("b"), KeysOnly: true}, func(_, _ []byte) bool {
		found[archive] = true

		return false
	})

	return slices.Sorted(maps.Keys(found)), errors.Join(errPins, errSnapshots)
}
