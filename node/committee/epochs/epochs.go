// Package epochs keeps the certificates that changed the members, and hands out only those that are proved.
//
// A change that the node has merged is proved. One that came with a snapshot is not: past members keep their
// keys, and can sign a change with any height, time or members. It counts once the vault's settled event has
// its digest, which is compared again at each start.
package epochs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"sync"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// ErrUnproved means that the vault's events do not prove what a snapshot has brought, or not yet.
var ErrUnproved = errors.New("this node began at a snapshot that it has not proved in full yet")

// Peers gets the certificates from a height on, until take has enough. *gossip.Peers implements it.
type Peers interface {
	Certificates(ctx context.Context, height uint64, take func([]*ledger.Certificate) (enough, good bool)) error
}

// Config has the parts that a Keeper works with. Only Run needs Peers and Logger.
type Config struct {
	File    *network.File
	Store   *storage.Store
	Records *records.Store
	Vault   Vault
	Peers   Peers
	Logger  *slog.Logger
}

// A Keeper knows which changes of members are proved. It is safe for concurrent use.
type Keeper struct {
	Config

	mu sync.Mutex
	// proved has all changes up to the height scanned, the oldest first. It only grows.
	proved  ledger.Epochs
	scanned uint64
}

// New returns a Keeper that has proved nothing yet.
func New(cfg Config) *Keeper { return &Keeper{Config: cfg} }

// Through returns the changes that lead to an epoch, among the heights up to settled. It returns
// ErrUnproved while one of them is not proved.
func (k *Keeper) Through(epoch uint32, settled uint64) (ledger.Epochs, error) {
	k.mu.Lock()
	defer k.mu.Unlock()

	if uint32(len(k.proved)) < epoch {
		if _, err := k.proveImported(); err != nil && uint32(len(k.proved)) < epoch {
			return nil, err
		}
	}

	// The node has merged the later heights itself.
	for uint32(len(k.proved)) < epoch {
		c, height, err := k.Records.ChangeOf(uint32(len(k.proved)), k.scanned, settled)
		if err != nil {
			return nil, err
		}

		if c == nil {
			break
		}

		k.proved = append(k.proved, *c)
		k.scanned = height
	}

	return slices.Clip(k.proved[:min(int(epoch), len(k.proved))]), nil
}

// isChange reports whether a certificate's header changes the members.
func isChange(c *ledger.Certificate) bool {
	h, err := ledger.ParseHeader(c.Body)

	return err == nil && h.Members != nil
}

// proveImported proves the changes up to the last snapshot that the node took. If the records lack the true
// certificate of one, it returns the vault's event of that change with the error.
func (k *Keeper) proveImported() (missing *ledger.Event, err error) {
	origin, err := k.Records.SnapshotHeight()
	if err != nil || origin <= k.scanned {
		return nil, err
	}

	last, err := k.header(origin)
	if err != nil {
		return nil, err
	}

	epoch := last.Epoch
	if last.Members != nil {
		epoch++
	}

	for uint32(len(k.proved)) < epoch {
		if missing, err := k.proveNext(); err != nil {
			return missing, err
		}
	}

	k.scanned = origin

	return nil, nil
}

// proveNext compares the stored certificate of the next change with the vault's event.
func (k *Keeper) proveNext() (missing *ledger.Event, err error) {
	epoch := uint32(len(k.proved)) + 1

	shown, err := firstOfEpoch(k.Vault, epoch)
	if err != nil {
		return nil, fmt.Errorf("%w: looking for change %d of the members: %w", ErrUnproved, epoch, err)
	}

	c, err := k.Records.Certificate(shown.Height)
	if err != nil || c == nil || !k.certifies(k.proved, c, shown) {
		return shown, fmt.Errorf("%w: it asks peers for change %d of the members, at height %d",
			ErrUnproved, epoch, shown.Height)
	}

	k.proved = append(k.proved, *c)
	k.scanned = shown.Height

	return nil, nil
}

// certifies reports whether the members after some changes have signed the header that an event settles.
func (k *Keeper) certifies(before ledger.Epochs, c *ledger.Certificate, shown *ledger.Event) bool {
	members := k.File.Members

	if len(before) > 0 {
		h, err := ledger.ParseHeader(before[len(before)-1].Body)
		if err != nil {
			return false
		}

		members = h.Members
	}

	h, err := c.Verify(k.File.Hash(), members)

	return err == nil && h.Digest() == shown.Digest
}

// header returns the header of a height whose certificate must be in the records.
func (k *Keeper) header(height uint64) (*ledger.Header, error) {
	c, err := k.Records.Certificate(height)
	if err != nil {
		return nil, err
	}

	if c == nil {
		return nil, fmt.Errorf("the certificate of height %d is not here", height)
	}

	return ledger.ParseHeader(c.Body)
}

// Serves reports whether a stored certificate may go to peers: any but that of a change which is not proved.
func (k *Keeper) Serves(encoded []byte) bool {
	origin, err := k.Records.SnapshotHeight()
	if err != nil || origin == 0 {
		return err == nil
	}

	c, err := ledger.ParseCertificate(encoded)
	if err != nil {
		return false
	}

	if !isChange(c) {
		return true
	}

	imported, err := k.isImported(c, origin)
	if err != nil || !imported {
		return err == nil
	}

	return k.isProved(c)
}

// isProved reports whether a certificate is that of a proved change.
func (k *Keeper) isProved(c *ledger.Certificate) bool {
	k.mu.Lock()
	defer k.mu.Unlock()

	_, _ = k.proveImported() // Run reports what fails.

	return slices.ContainsFunc(k.proved, func(p ledger.Certificate) bool { return slices.Equal(p.Encode(), c.Encode()) })
}

// isImported reports whether a stored certificate can have come with a snapshot. Earlier releases stored
// changes of any height, also above the snapshot's own. There the node has a round of each height that it
// has decided or merged, unless it has pruned it.
func (k *Keeper) isImported(c *ledger.Certificate, origin uint64) (bool, error) {
	h, err := ledger.ParseHeader(c.Body)
	if err != nil || h.Height <= origin {
		return true, err
	}

	round, err := k.Records.Round(h.Height)
	if err != nil || round != nil {
		return false, err
	}

	gaps, err := k.Records.Gaps()

	return gaps.Holds(h.Height), err
}

// Export writes a snapshot of the settled state. It returns ErrUnproved while the vault's events do not prove
// the state or one of its changes.
func (k *Keeper) Export(w io.Writer) (*snapshot.Info, error) {
	return snapshot.ExportWith(k.Store, k.File, w, func(h *ledger.Header) (ledger.Epochs, error) {
		origin, err := k.Records.SnapshotHeight()
		if err != nil {
			return nil, err
		}

		if h.Height == origin {
			if err := checkSettled(k.Vault, h); err != nil {
				return nil, fmt.Errorf("%w: %w", ErrUnproved, err)
			}
		}

		return k.Through(h.Epoch, h.Height)
	})
}
