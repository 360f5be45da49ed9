package keys

import (
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// An Opened is a backup whose passphrase was right. It is for a caller with long work to do before it stores the keys.
type Opened struct {
	files map[string]string // files has the texts of the key files by their names.
}

// Open unseals a backup. It writes nothing.
func Open(backup []byte, ask Passphrase) (*Opened, error) {
	all, err := openBackup(backup, ask, maxWork)
	if err != nil {
		return nil, err
	}

	return &Opened{files: all}, nil
}

// RestoreAfter calls prepare, and then writes the keys to a home that has none, in one step. If dir is a link, it stays,
// and the keys go to its target, which must exist.
func (o *Opened) RestoreAfter(dir string, prepare func() error) (k *Keys, err error) {
	target := dir
	if named, notLink := os.Readlink(filepath.Clean(dir)); notLink == nil {
		if target, err = filepath.EvalSymlinks(dir); err != nil {
			return nil, usererr.Input.Errorf("%s is a link to %s, which cannot be reached: %w", dir, named, err)
		}
	}

	err = exclusively(dir, func() (err error) {
		if err = prepare(); err == nil {
			k, err = replace(target, o.files)
		}

		return err
	})

	return k, err
}

// WhileAbsent calls do if dir has no keys, and keeps other processes from putting some there meanwhile.
func WhileAbsent(dir string, do func() error) error { return exclusively(dir, do) }
