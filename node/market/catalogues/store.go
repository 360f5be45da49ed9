package catalogues

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/internal/symlink"
)

// A store is the folder with one site's files, which are named by their CIDs.
type store string

// storeName matches the names that storeOf makes, so that no folder of the operator's is deleted.
var storeName = regexp.MustCompile(`^site-[0-9a-f]{32}$`)

func storeOf(dir, site string) store {
	sum := sha256.Sum256([]byte(site))

	return store(filepath.Join(dir, fmt.Sprintf("site-%x", sum[:16])))
}

func (s store) path(c catalogue.CID) string { return filepath.Join(string(s), c.String()) }

// read returns a file. It deletes one that is damaged, so that the next poll fetches it again.
func (s store) read(c catalogue.CID) ([]byte, error) {
	file, err := bounded.ReadFile(s.path(c), catalogue.MaxIndexSize)
	if err == nil && catalogue.CIDOf(file) != c {
		return nil, errors.Join(fs.ErrNotExist, os.Remove(s.path(c)))
	}

	return file, err
}

func (s store) write(c catalogue.CID, file []byte) error {
	if err := os.MkdirAll(string(s), 0o700); err != nil {
		return err
	}

	return atomicfile.Write(s.path(c), file, 0o600)
}

func (s store) hasAll(files map[catalogue.CID]bool) bool {
	for c := range files {
		if _, err := os.Stat(s.path(c)); err != nil {
			return false
		}
	}

	return true
}

// keepOnly deletes all other files, including those that a kill has left half written.
func (s store) keepOnly(files map[catalogue.CID]bool) error {
	return removeEntries(string(s), func(name string) bool {
		c, err := catalogue.ParseCID(strings.TrimSuffix(name, ".new"))
		if err != nil {
			return !symlink.Is(string(s)) // A link can lead to other programs' files.
		}

		return !files[c] || strings.HasSuffix(name, ".new")
	})
}

// removeOtherStores deletes the stores of all but the given sites.
func removeOtherStores(dir string, sites []Status) error {
	return removeEntries(dir, func(name string) bool {
		isOwner := func(s Status) bool { return storeOf("", s.Site) == store(name) }

		return storeName.MatchString(name) && !slices.ContainsFunc(sites, isOwner)
	})
}

func removeEntries(dir string, isUnwanted func(name string) bool) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	for _, entry := range entries {
		if err == nil && isUnwanted(entry.Name()) {
			err = os.RemoveAll(filepath.Join(dir, entry.Name()))
		}
	}

	return err
}
