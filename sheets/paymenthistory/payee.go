package paymenthistory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"os"
	"path/filepath"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

const (
	// recentRows bounds the payments to the payee of a brief reading.
	recentRows = 11 * historyPage
	// cacheDir has one cache per payee, in the directory of the wallet's outbox. A new format needs a new name.
	cacheDir = "payees"
	// maxUncached is the number of new payments from which writing the cache costs less than reading them again.
	maxUncached = 8
	// markSuffix follows the name of a cache in that of the empty file which [Sources.MarkRow] writes.
	markSuffix = ".row"
)

// gaps has the last height of each gap in a node's history, by its first.
type gaps map[uint64]uint64

// contain reports whether all heights of some other gaps are still missing.
func (g gaps) contain(others gaps) bool {
	left := maps.Clone(others)
	for first, last := range g {
		maps.DeleteFunc(left, func(otherFirst, otherLast uint64) bool { return first <= otherFirst && otherLast <= last })
	}

	return len(left) == 0
}

// A cache has the settled payments to one payee, as a node has listed them. It can be deleted at any time.
type cache struct {
	// Node is the node's address, and Gaps are the heights that it lacked. Another node may know more.
	Node string
	Gaps gaps
	// Height is that of the newest payment. Incomplete is the reason why older ones may be missing, or empty.
	Height     uint64
	Incomplete string
	// Event, unless it is 0, is one of the vault's up to which the history was read.
	Event uint64
	// Accounted is the result of [Facts.lastAccounted] when the cache was written.
	Accounted int64
	// IsUncut is set if no bound has left out a payment that the node lists. Releases up to 0.7.0 never set it.
	IsUncut  bool
	Payments []cachedPayment
	// Unseen has the memos of the outbox's payments that may be missing from Payments.
	Unseen []string
	// Older, unless it is nil, stands for further payments.
	Older *olderPart
}

func (c *cache) isCut() bool { return c.Incomplete != "" && !c.IsUncut }

// A cachedPayment has the part of a [paid.Payment] that a cache stores.
type cachedPayment struct {
	ID, Mint, Memo string
	Amount, Height uint64
	Time           int64
	// Shares are those that are known. If the cache's payee has one of them, Amount is that share.
	Shares []intent.Share
}

// ReadPayee reads the wallet's payments to one payee. It caches them in the home, so that the node is asked only for
// the new ones. If only the node fails, the result is not nil, and has what the home knows.
// The caller holds the outbox.
func (s Sources) ReadPayee(ctx context.Context, payee intent.Key) (*Facts, error) {
	path := s.cachePath(payee)
	began := time.Now()

	f, err := s.readPayee(ctx, payee, path)
	if f != nil && s.Node.HasOthers() && !s.IsBrief {
		f.addSecondReading(ctx, payee, path, began, err)
	}

	return f, err
}

func (s Sources) cachePath(payee intent.Key) string {
	return filepath.Join(s.Dir, cacheDir, fmt.Sprintf("%x", payee[:]))
}

// MarkRow makes the next [Sources.ReadPayee] read the whole outbox, as it does after a payout. It is called before a
// round's row is sent singly, because the outbox cannot look that up by its invoice. The caller holds the outbox.
func (s Sources) MarkRow(payee intent.Key) error {
	return atomicfile.Write(s.markPath(s.cachePath(payee)), nil, 0o600)
}

// markPath returns a file beside the outbox's intents, so that it can be written whenever they can.
func (s Sources) markPath(cachePath string) string {
	return filepath.Join(s.Dir, filepath.Base(cachePath)+markSuffix)
}

// readPayee is ReadPayee at the preferred node, with the cache in a file.
func (s Sources) readPayee(ctx context.Context, payee intent.Key, path string) (*Facts, error) {
	f, err := s.open()
	if err != nil {
		return nil, err
	}

	c := loadCache(path)

	f.payee = &payee
	f.filter.Set("with", payee.String())

	if s.IsBrief {
		f.maxRows = recentRows
	}

	unread := f.updateSince(ctx, c)
	if unread != nil {
		f.Incomplete = unread.Error()
		f.lastMissing = math.MaxUint64
	}

	c.addTo(f, payee)
	f.older = c.Older

	_, err = os.Stat(s.markPath(path))
	isMarked := !errors.Is(err, fs.ErrNotExist)

	homeMayKnowMore := c.Node == "" || f.lastMissing > c.Height || f.lastAccounted() != c.Accounted
	readsOutbox := homeMayKnowMore || isMarked

	if readsOutbox {
		f.addOlder()
	}

	if homeMayKnowMore && f.Incomplete != "" {
		f.lastMissing = math.MaxUint64

		if err := f.fillGaps(); err != nil {
			return nil, err
		}
	} else if readsOutbox {
		f.addOmitted(&payee)
	}

	if unread == nil && !f.IsBehind && (readsOutbox || f.event != c.Event || f.countAbove(c.Height) >= maxUncached) {
		f.storeCache(payee, path)
	}

	return f, unread
}

// storeCache writes a payee's cache, which stays marked until the whole outbox has been read. If that fails, the next
// payment only takes longer.
func (f *Facts) storeCache(payee intent.Key, path string) {
	isWhole := f.OutboxErr == nil
	mayWrite := isWhole || f.MarkRow(payee) == nil

	if mayWrite && f.save(path) == nil && isWhole {
		_ = os.Remove(f.markPath(path))
	}
}

// JudgeOne returns the verdict on a single payment.
func (f *Facts) JudgeOne(ctx context.Context, d paid.Debt) (paid.Verdict, error) {
	f.addOlderFor(d)

	if f.mayLackOwn && d.Memo != "" && d.Memo == d.Reference { // It may have been paid to another address.
		if err := f.eachWith([]byte(d.Memo), f.addLeftOut); err != nil {
			return paid.Verdict{}, err
		}
	}

	payments, err := f.Payments(ctx, []paid.Debt{d})
	if err = cmp.Or(err, f.olderErr); err != nil {
		return paid.Verdict{}, err
	}

	// Reading all records is slow, and they matter only for an invoice of which something is paid.
	if v := paid.JudgeOne(d, payments); len(v.Earlier) == 0 && len(v.Booked) == 0 {
		return v, nil
	}

	all, _ := f.Rounds.All() // Payments has reported a damaged record if it concerns a payment to this payee.
	for _, planned := range all {
		if planned.Debtor == f.Wallet && planned.Creditor == d.To && planned.isFor(d.Invoice) {
			d.Records = append(d.Records, planned.Record)
			d.Aliases = append(d.Aliases, planned.PaidBy...)
		}
	}

	return paid.JudgeOne(d, payments), nil
}

// updateSince reads what the node lists beyond a cache. It empties one that may lack what this node has.
func (f *Facts) updateSince(ctx context.Context, c *cache) error {
	if c.isCut() && !f.IsBrief {
		*c = cache{Payments: c.Payments, Unseen: c.Unseen, Older: c.Older} // The node may have deleted these since.
	}

	f.height = c.Height
	f.event = c.Event
	f.isCut = c.isCut()

	if _, err := f.Update(ctx); err != nil {
		return err
	}

	if c.Node == "" || (c.Node == f.Node.Address() && f.gaps.contain(c.Gaps)) {
		return nil
	}

	*c = cache{}

	return f.updateSince(ctx, c)
}

// lastAccounted returns when a payout last stored the home's memory, in Unix nanoseconds, or 0.
func (f *Facts) lastAccounted() int64 {
	info, err := os.Stat(filepath.Join(f.Dir, memoryFile))
	if err != nil {
		return 0
	}

	return info.ModTime().UnixNano()
}

func (f *Facts) countAbove(height uint64) (count int) {
	for _, p := range f.listed {
		if p.Height > height {
			count++
		}
	}

	return count
}

func (f *Facts) cacheOf(payee intent.Key) *cache {
	c := &cache{
		Node: f.Node.Address(), Gaps: f.gaps, Height: f.height, Incomplete: f.Incomplete, Accounted: f.lastAccounted(),
		Event: f.event, IsUncut: !f.isCut, Older: f.older,
	}

	for memo := range f.unseenMemos() {
		if memo.payee == payee {
			c.Unseen = append(c.Unseen, memo.text)
		}
	}

	for _, p := range f.settledTo(payee) {
		c.Payments = append(c.Payments, cachedPayment{
			ID: string(p.ID[:]), Mint: string(p.Mint[:]), Memo: p.Memo, Amount: cmp.Or(p.ShareOf(payee), p.Amount),
			Height: p.Height, Time: p.Time, Shares: p.KnownShares(),
		})
	}

	return c
}

// settledTo returns the settled payments to a payee that the node lists or the outbox has.
func (f *Facts) settledTo(payee intent.Key) map[intent.ID]*paid.Payment {
	all := maps.Clone(f.own)
	maps.Copy(all, f.listed)
	maps.DeleteFunc(all, func(_ intent.ID, p *paid.Payment) bool { return !p.Pays(payee) || p.State != client.Settled })

	return all
}

func (c *cache) addTo(f *Facts, payee intent.Key) {
	f.Incomplete = cmp.Or(f.Incomplete, c.Incomplete)

	for _, memo := range c.Unseen {
		f.cachedUnseen[entry{payee: payee, text: memo}] = true
	}

	for _, cached := range c.Payments {
		p := &paid.Payment{
			Transfer: paid.Transfer{To: payee, Amount: cached.Amount},
			Memo:     cached.Memo, State: client.Settled, Height: cached.Height, Time: cached.Time,
		}
		copy(p.ID[:], cached.ID)
		copy(p.Mint[:], cached.Mint)

		if p.AddShares(cached.Shares...); p.ShareOf(payee) > 0 {
			p.Transfer = paid.Transfer{Mint: p.Mint}
		}

		if listed := f.listed[p.ID]; listed != nil { // The cache of release 0.12.0 has a share as a whole payment.
			p.AddShares(listed.KnownShares()...)
		}

		if p.Height > 0 || !f.hasSettled(p) { // One from the outbox has no height until a node lists it.
			f.listed[p.ID] = p
		}
	}
}

// readCache reads a cache. A missing or damaged one is empty.
func readCache(path string) *cache {
	c := new(cache)
	if _, isRead := readHashed(path, c); !isRead {
		return new(cache)
	}

	return c
}

func (c *cache) write(path string) error {
	_, err := writeHashed(path, c)
	return err
}
