// Package networks records which networks a home has used, and between which of them its wallets have moved.
//
// A home has one outbox per network, but a debt does not end with a network. So before a command pays, it also consults
// the [Others], and [Find] looks a reference up in them.
package networks

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/network"
)

// These are the directories of a home. Their entries are named by the hashes of networks.
const (
	filesDir  = "networks"
	outboxDir = "outbox"
	roundsDir = "rounds"
)

// OutboxDir returns the directory in which a home keeps what a wallet has signed in a network.
func OutboxDir(home string, hash intent.Hash, wallet intent.Key) string {
	return filepath.Join(home, outboxDir, hash.String(), wallet.String())
}

// RoundsDir returns the directory in which a home keeps the records of a network's clearing rounds.
func RoundsDir(home string, hash intent.Hash) string {
	return filepath.Join(home, roundsDir, hash.String())
}

// FilePath returns the path at which [Keep] stores a network's file.
func FilePath(home string, hash intent.Hash) string {
	return filepath.Join(home, filesDir, hash.String()+".json")
}

// Keep stores a network's file in a home, unless it is there already.
func Keep(home string, f *network.File) error {
	path := FilePath(home, f.Hash())
	if _, err := os.Stat(path); err == nil {
		return nil
	}

	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}

	return atomicfile.Write(path, f.JSON(), 0o600)
}

// A Network is one that a home has used.
type Network struct {
	Home string
	Hash intent.Hash
	// File is nil, and Path empty, if the home does not have the network's file.
	File *network.File
	Path string
	// IsLinked reports whether recorded moves connect the network with the one for which [Others] has returned it.
	IsLinked bool
}

// Open returns a network with its file, if the home has that.
func Open(home string, hash intent.Hash) Network {
	for _, path := range []string{FilePath(home, hash), filepath.Join(home, "network.json")} {
		text, _ := bounded.ReadFile(path, network.MaxFileBytes) // Without a file, commands assume the worst.

		if f, err := network.Parse(userfile.StoredJSON(text)); err == nil && f.Hash() == hash {
			return Network{Home: home, Hash: hash, File: f, Path: path}
		}
	}

	return Network{Home: home, Hash: hash}
}

// String returns the network's name, or else its hash.
func (n Network) String() string {
	if n.File == nil {
		return "the network " + n.Hash.String()
	}

	return n.File.Name
}

// Flag returns the flag with which a command works in the network.
func (n Network) Flag() string {
	if n.File == nil {
		return "--network FILE"
	}

	return "--network " + n.Path
}

// OutboxDir returns the directory of a wallet's outbox in the network.
func (n Network) OutboxDir(wallet intent.Key) string { return OutboxDir(n.Home, n.Hash, wallet) }

// ID returns the id of an intent of the network. If the home's file cannot give its text, it returns a hash that
// only tells the intent from others.
func (n Network) ID(s *intent.Signed) intent.ID {
	if n.File != nil {
		if id, err := s.ID(n.File.Intents()); err == nil {
			return id
		}
	}

	return intent.TextID(s.Encode())
}

// Others returns the networks beside f in which a home may have paid or planned the same debts.
//
// A successor is always on its predecessor's cluster, and of two clusters at most one has real money. So it leaves out
// the networks that are known to be on another cluster, such as a testnet that has since been founded anew.
func Others(home string, f *network.File) ([]Network, error) {
	moves, err := ReadMoves(home)
	if err != nil {
		return nil, err
	}

	own := f.Hash()
	linked := moves.Linked(own)
	hashes := slices.Clone(linked)

	for _, dir := range []string{outboxDir, roundsDir} {
		entries, err := os.ReadDir(filepath.Join(home, dir))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("looking for the home's other networks: %w", err)
		}

		for _, e := range entries {
			var hash intent.Hash
			if hash.UnmarshalText([]byte(e.Name())) == nil && hash != own && !slices.Contains(hashes, hash) {
				hashes = append(hashes, hash)
			}
		}
	}

	var others []Network

	for _, hash := range hashes {
		n := Open(home, hash)
		n.IsLinked = slices.Contains(linked, hash)

		if n.File == nil || n.File.Cluster == f.Cluster {
			others = append(others, n)
		}
	}

	return others, nil
}
