package storage

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
)

// A vital write is one that must survive even if the volume is full, such as the record that a member has stopped
// voting. If the database cannot store it, it is kept in the name of a file, which needs no data block. The name has
// the escaped key, "=", the escaped value and a suffix. The next Open commits the write to the database.
const (
	// waitingSuffix makes Badger refuse the database. So a release that would overlook the write does not start.
	waitingSuffix = admittedSuffix + ".mem"
	// admittedSuffix replaces it while Open lets Badger in.
	admittedSuffix = ".vital"
)

// SetVital durably writes a key even on a volume without a free byte. The key must be read with GetVital, and until
// the next Open the value can override later ones. Key and value may have 70 bytes together.
func (b *Bucket) SetVital(key, value []byte) error {
	s := b.store
	if s.original == nil {
		batch := s.FreeingBatch()
		batch.Set(b, key, value)

		if err := batch.Commit(Durable); !errors.Is(err, ErrDiskFull) || s.medium != nil {
			return err
		}
	}

	name := url.QueryEscape(string(b.key(key))) + "=" + url.QueryEscape(string(value)) + waitingSuffix
	path := filepath.Join(s.Dir(), dbName, name)

	// Any release takes a log that is shorter than a header for the remains of a crash.
	if err := editFile(path, func(f *os.File) error { return f.Truncate(logHeader) }); err != nil {
		return fmt.Errorf("write to a full volume: %w", err)
	}

	return syncFile(filepath.Dir(path))
}

// GetVital is Get for a key that SetVital may have written.
func (b *Bucket) GetVital(key []byte) ([]byte, error) {
	if b.store.medium != nil {
		return b.Get(key)
	}

	waiting, err := vitalWrites(filepath.Join(b.store.Dir(), dbName))
	if err != nil {
		return nil, err
	}

	for _, write := range waiting {
		if string(write.key) == string(b.key(key)) {
			return write.value, nil
		}
	}

	return b.Get(key)
}

// vitalWrites returns the writes that wait in a database's directory, by the paths of their files.
func vitalWrites(dir string) (map[string]op, error) {
	names, err := databaseFiles(dir)
	if err != nil {
		return nil, err
	}

	writes := map[string]op{}

	for _, name := range names {
		escaped, ok := strings.CutSuffix(strings.TrimSuffix(name, ".mem"), admittedSuffix)
		if !ok {
			continue
		}

		pairs, err := url.ParseQuery(escaped)
		if err != nil {
			return nil, fmt.Errorf("%w: the name of %s: %w", ErrCorrupted, name, err)
		}

		for key := range pairs {
			writes[filepath.Join(dir, name)] = op{key: []byte(key), value: []byte(pairs.Get(key))}
		}
	}

	return writes, nil
}

// admitVitalWrites renames the waiting writes, so that Badger opens the database.
func admitVitalWrites(dir string) error {
	paths, err := endingWith(dir, waitingSuffix)
	for _, path := range paths {
		err = errors.Join(err, os.Rename(path, strings.TrimSuffix(path, ".mem")))
	}

	return err
}

// commitVitalWrites moves the waiting writes into the database.
func (s *Store) commitVitalWrites() error {
	writes, err := vitalWrites(filepath.Join(s.dir, dbName))

	for path, write := range writes {
		if err := errors.Join(s.commit([]op{write}), s.flush()); err != nil {
			return err
		}

		err = errors.Join(err, os.Remove(path))
	}

	return err
}
