package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/clients/go/internal/dirindex"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
)

// An outbox marks the keys whose payments it knows (docs/spec/new-outbox.md). It reads a mark each time, because the
// directory can be emptied under a running program.

const (
	// keysDir has an empty file for each marked key, and exemptFile.
	keysDir = "keys"
	// exemptFile lists the networks on which 0.11.0 or an earlier release has used the outbox.
	exemptFile = "exempt"
	// everyNetwork stands in that list if no record shows the network.
	everyNetwork = "*"
	// earlierSeal is the seal of the index of 0.11.0, which stays when all records are forgotten.
	earlierSeal = "index/seal-1"
)

// A signingKey is a key that signs for a wallet on one network.
type signingKey struct {
	network        intent.Hash
	wallet, signer intent.Key
}

func signingKeyOf(i *intent.Intent) signingKey {
	return signingKey{network: i.Network, wallet: i.From, signer: i.SigningKey()}
}

func (o *Outbox) keyPath(key signingKey) string {
	return filepath.Join(o.dir, keysDir, fmt.Sprintf("%s-%x-%x", key.network, key.wallet[:], key.signer[:]))
}

// knowsKey reports whether a key is marked or exempt. The caller holds o.mu.
func (o *Outbox) knowsKey(key signingKey) (bool, error) {
	if o.exempt {
		return true, nil
	}

	if _, err := os.Stat(o.keyPath(key)); !errors.Is(err, fs.ErrNotExist) {
		return err == nil, err
	}

	exempt, err := o.exemptNetworks()

	return slices.Contains(exempt, key.network.String()) || slices.Contains(exempt, everyNetwork), err
}

// markKey notes for good that the outbox knows the payments of a key.
func (o *Outbox) markKey(key signingKey) error { return o.writeInKeys(o.keyPath(key), "") }

// exemptNetworks returns the list in exemptFile. It writes that first if it is missing, and so before the first new
// record. The caller holds o.mu.
func (o *Outbox) exemptNetworks() ([]string, error) {
	path := filepath.Join(o.dir, keysDir, exemptFile)

	text, err := os.ReadFile(path)
	if !errors.Is(err, fs.ErrNotExist) {
		return strings.Fields(string(text)), err
	}

	used := map[string]bool{}

	err = o.Each(func(s *intent.Signed, _ bool) { used[s.Network.String()] = true })
	if err != nil && !errors.Is(err, errDamaged) { // A damaged record shows no network.
		return nil, err
	}

	// Only files count, since the records in memory outlast a directory that is emptied.
	files, findErr := o.findFiles(dirindex.Active)
	unnamed, _, readErr := o.readFiles(files)

	if err := cmp.Or(findErr, readErr); err != nil {
		return nil, err
	}

	for _, r := range unnamed {
		used[r.last().Network.String()] = true
	}

	if _, err := os.Stat(filepath.Join(o.dir, earlierSeal)); err == nil && len(used) == 0 {
		used[everyNetwork] = true
	}

	networks := slices.Sorted(maps.Keys(used))

	return networks, o.writeInKeys(path, strings.Join(networks, "\n"))
}

func (o *Outbox) writeInKeys(path, text string) error {
	_ = os.Mkdir(filepath.Dir(path), 0o700) // It usually exists.

	if err := errors.Join(atomicfile.Write(path, []byte(text), 0o600), atomicfile.SyncDir(o.dir)); err != nil {
		return fmt.Errorf("writing to the outbox: %w", err)
	}

	return nil
}

// An unaskedError means that a node must be asked before a wish is signed. ask stores the answer in the call, and runs
// without the outbox's lock.
type unaskedError struct{ ask func(context.Context) }

func (unaskedError) Error() string { return "a node must be asked before the intent is signed" }

// checkKey runs before the first signature of a wish. It marks a key that has used no nonce. For the payment of another
// unmarked key, it returns the result of the call's search, or an [unaskedError]. The caller holds o.mu.
func (c *call) checkKey(j *job, draft *intent.Intent) error {
	key := signingKeyOf(draft)
	found, isSearched := c.searched[key]

	switch isKnown, err := c.knowsKey(key); {
	case err != nil, isKnown:
		return err
	case j.isKeyUnused && !isSearched:
		return c.markKey(key)
	case draft.Kind != intent.Pay || j.isRefund():
		return nil
	case !isSearched:
		return unaskedError{ask: func(ctx context.Context) { c.searched[key] = c.searchEarlier(ctx, key) }}
	case found != nil:
		return found
	default:
		return c.markKey(key)
	}
}
