package mempool

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
)

// Secure makes the pooled ones among some intents durable. A node calls it before it acknowledges an intent that may have come in a gossiped bundle
// first. It writes nothing for those that are durable already. The error wraps ErrDisk.
func (p *Pool) Secure(ctx context.Context, ids []intent.ID) error {
	records := p.undurable(ids)
	if len(records) == 0 {
		return nil
	}
	if err := p.disk.Put(ctx, records); err != nil {
		return fmt.Errorf("%w: %w", ErrDisk, err)
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range records {
		unused := r.Location // if the intent has left the pool meanwhile
		if e := p.entries[r.ID]; e != nil {
			e.location, unused = r.Location, e.location
		}
		p.replaced = append(p.replaced, unused)
	}
	return nil
}

// Sync makes all pooled intents and their places in bundles durable. A node calls it before it tells a peer what it
// holds. It needs a Disk with a method Sync, as DiskStore is, and does nothing with another. The error wraps ErrDisk.
func (p *Pool) Sync() error {
	disk, ok := p.disk.(interface{ Sync() error })
	if !ok {
		return nil
	}
	if err := disk.Sync(); err != nil {
		return fmt.Errorf("%w: %w", ErrDisk, err)
	}
	return nil
}

// undurable returns new records, without a bundle, for the pooled intents that are not durable. It returns one for an id that is named twice.
func (p *Pool) undurable(ids []intent.ID) (records []Record) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	seen := entrySet{}
	for _, id := range ids {
		e := p.entries[id]
		if _, twice := seen[e]; e != nil && !twice && !e.location.durable() {
			records, seen[e] = append(records, Record{ID: id, Received: e.Received, Wire: e.Signed.Encode()}), struct{}{}
		}
	}
	return records
}
