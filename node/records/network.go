package records

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/storage"
)

// networkMark is the file in a data directory that has the hash of its network, in base58. It is not
// in the database, so that it can be read without opening that, also while the node runs.
const networkMark = "NETWORK"

// A NetworkError means that a data directory belongs to another network than the network file.
type NetworkError struct {
	// Dir is the data directory.
	Dir string
	// Stored is the hash of the directory's network. It is zero if the directory does not have it.
	Stored intent.Hash
	// Given is the hash of the network file. It is zero with Version1.
	Given intent.Hash
	// Version1 reports whether the directory's network is of version 1, which this release does not run.
	Version1 bool
}

func (e *NetworkError) Error() string {
	if e.Version1 {
		return fmt.Sprintf("%s belongs to a network of version 1, which only commit %s of Paradox runs; "+
			"use that release with the original network file (docs/upgrade.md)", e.Dir, network.Version1Commit)
	}

	stored := ""
	if e.Stored != (intent.Hash{}) {
		stored = ", " + e.Stored.String()
	}
	return fmt.Sprintf("%s belongs to another network%s; the network file has the hash %s: put the original file "+
		"back, or give this network its own home: paradox init --home DIR --network FILE", e.Dir, stored, e.Given)
}

// Is reports whether target is the class of the error.
func (*NetworkError) Is(target error) bool { return target == usererr.Input }

// CheckNetwork returns a *NetworkError if a data directory belongs to another network than f. If f is
// nil, it refuses only a network of version 1. Call it before storage.Open, which migrates.
//
// A directory belongs to the network that BindNetwork has named, or else to the one of its contents.
// A new directory belongs to none.
func CheckNetwork(dir string, f *network.File) error {
	found := contents{network: markedNetwork(dir)}
	if found.network == (intent.Hash{}) {
		if err := storage.Peek(dir, found.read); err != nil {
			return err
		}
	} else if f != nil && found.network != f.Hash() { // the mark has no checksum, so a certificate overrules it
		var stored contents
		if storage.Peek(dir, stored.read) == nil && stored.network == f.Hash() {
			return nil
		}
	}

	switch {
	case found.isVersion1():
		return &NetworkError{Dir: dir, Stored: found.network, Version1: true}
	case f != nil && found.contradict(f):
		return &NetworkError{Dir: dir, Stored: found.network, Given: f.Hash()}
	}
	return nil
}

// BindNetwork notes durably that an open store, which CheckNetwork has accepted, belongs to a network.
func BindNetwork(store *storage.Store, hash intent.Hash) error {
	marked := markedNetwork(store.Dir())
	if marked == hash {
		return nil
	}
	if marked != (intent.Hash{}) { // it is damaged, or another process has bound it since the check
		var stored contents
		if store.Peek(stored.read) != nil || stored.network != hash {
			return &NetworkError{Dir: store.Dir(), Stored: marked, Given: hash}
		}
	}

	if err := atomicfile.Write(filepath.Join(store.Dir(), networkMark), []byte(hash.String()+"\n"), 0o600); err != nil {
		return fmt.Errorf("storing the network's hash: %w", err)
	}
	return nil
}

// Unbind undoes BindNetwork, for a data directory whose database is about to be emptied.
func Unbind(dir string) error { return atomicfile.Clear(filepath.Join(dir, networkMark)) }

// IsBound reports whether BindNetwork has named the network of a store.
func IsBound(store *storage.Store) bool { return IsBoundDir(store.Dir()) }

// IsBoundDir is IsBound for a data directory.
func IsBoundDir(dir string) bool { return markedNetwork(dir) != intent.Hash{} }

// HasNetworkData reports whether a store holds a certificate or the state of a watcher. Without being
// bound, it does after an import, and after a release that wrote no mark.
func HasNetworkData(store *storage.Store) (bool, error) {
	var found contents
	err := store.Peek(found.read)
	return found.hasData(), err
}

// DirHasNetworkData is HasNetworkData for the data directory of a stopped node. It need not exist.
func DirHasNetworkData(dir string) (bool, error) {
	var found contents
	err := storage.Peek(dir, found.read)
	return found.hasData(), err
}

// markedNetwork returns the hash in a directory's mark. It returns zero if the mark is missing or
// unreadable, and the contents decide.
func markedNetwork(dir string) intent.Hash {
	text, err := os.ReadFile(filepath.Join(dir, networkMark))
	if err != nil {
		return intent.Hash{}
	}
	hash, err := intent.ParseHash(strings.TrimSpace(string(text)))
	if err != nil {
		return intent.Hash{}
	}
	return hash
}

// contents are what a store without a mark shows of its network. Records that do not decode are left
// to the parts that own them.
type contents struct {
	network intent.Hash // of the first certificate; zero if there is none
	watcher struct {
		Vault  []byte `cbor:"vault"`
		Purses []struct {
			Purse []byte `cbor:"purse"`
			Mint  []byte `cbor:"mint"`
		} `cbor:"purses"`
	}
}

// The places of the watcher's state in the releases that wrote no mark. They do not follow later changes.
const (
	watcherBucket, watcherKey = "chain", "w/s"
	watcherStateAt            = 72 // after a transaction's signature and a slot
	vaultVersionAt            = 8
)

func (c *contents) read(r storage.Reader) error {
	watched := r.Scan(watcherBucket, storage.Range{Prefix: []byte(watcherKey)}, func(_, v []byte) bool {
		return len(v) <= watcherStateAt || cbor.Unmarshal(v[watcherStateAt:], &c.watcher) != nil
	})

	certified := r.Scan(bucketName, storage.Range{Prefix: []byte{certificatePrefix}}, func(_, v []byte) bool {
		cert, err := ledger.ParseCertificate(v)
		if err != nil {
			return true
		}
		h, err := ledger.ParseHeader(cert.Body)
		if err == nil {
			c.network = h.Network
		}
		return err != nil
	})
	return errors.Join(watched, certified)
}

func (c *contents) hasData() bool { return c.network != intent.Hash{} || len(c.watcher.Vault) > 0 }

func (c *contents) isVersion1() bool {
	return len(c.watcher.Vault) > vaultVersionAt && c.watcher.Vault[vaultVersionAt] == 1
}

// contradict reports whether the contents are of another network than f. Before the first certificate
// they lack its hash, but have the addresses of the vault's purses, which derive from it.
func (c *contents) contradict(f *network.File) bool {
	if c.network != (intent.Hash{}) {
		return c.network != f.Hash()
	}
	if len(c.watcher.Purses) == 0 || len(c.watcher.Purses[0].Mint) != len(intent.Key{}) {
		return false
	}

	stored := c.watcher.Purses[0]
	purse, _ := vault.NewAddresses(f.ProgramID, f.Hash()).Purse(intent.Key(stored.Mint))
	return !bytes.Equal(purse[:], stored.Purse)
}
