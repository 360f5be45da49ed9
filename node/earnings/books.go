package earnings

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/fxamacker/cbor/v2"
	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/storage"
)

// BucketName is the bucket of the books. It has one record for each fee payer that the home has had.
const BucketName = "earnings"

const (
	// countEvery is how often the rewards of new heights are counted. That takes no call to an endpoint.
	countEvery = 5 * time.Second
	// askEvery is how often the node asks which transactions were executed, and stores the books.
	askEvery = time.Minute
	// askWait bounds one such question.
	askWait = 10 * time.Second
	// statusesPerCall is Solana's limit for getSignatureStatuses.
	statusesPerCall = 256
	// sentLife is how long a transaction is remembered. Its blockhash expires after less than two minutes.
	sentLife = 5 * time.Minute
	// maxSent bounds the record to 1.6 MB while no endpoint answers. Further transactions are not counted.
	maxSent = 16_384
)

// A Cluster reports what has become of transactions.
type Cluster interface {
	GetSignatureStatuses(
		ctx context.Context, searchHistory bool, signatures ...solana.Signature,
	) (*rpc.GetSignatureStatusesResult, error)
}

// BooksConfig has the parts of the [Books].
type BooksConfig struct {
	Payer   intent.Key
	Store   *storage.Store
	Cluster Cluster
	Clock   func() time.Time

	// Standing returns the node's position.
	Standing func() (Standing, error)
	// Earned returns what the heights above one and up to another have paid an entry for landing.
	Earned func(mint intent.Key, entry uint32, after, through uint64) (netting.Int128, error)
}

// Books keep what a member has earned and spent by settling. They count the fee of each transaction, because the fee
// payer's balance also changes by top-ups, transfers and rent.
type Books struct {
	cfg    BooksConfig
	bucket *storage.Bucket

	mu     sync.Mutex
	record record
	// isChanged reports whether the record has something that the stored one lacks.
	isChanged bool
}

// Figures are the sums of the books.
type Figures struct {
	// Since is when the books began, in unix seconds, or 0 if they have not. Heights have settled since then.
	Since   int64
	Heights uint64
	// Recent is the part of Total from today and the 29 days before, in UTC.
	Total, Recent Sums
}

// OpenBooks reads the books of a fee payer.
func OpenBooks(cfg BooksConfig) (*Books, error) {
	bucket, err := cfg.Store.Bucket(BucketName)
	if err != nil {
		return nil, err
	}

	b := &Books{cfg: cfg, bucket: bucket, record: record{Days: map[int64]Sums{}, Sent: map[solana.Signature]sent{}}}

	data, err := bucket.Get(cfg.Payer[:])
	if err == nil && data != nil {
		err = cbor.Unmarshal(data, &b.record)
	}

	if err != nil {
		return nil, fmt.Errorf("reading what the node has earned and spent: %w", err)
	}

	return b, nil
}

// Figures returns the current sums, which the caller must not change.
func (b *Books) Figures() Figures {
	b.mu.Lock()
	defer b.mu.Unlock()

	r := &b.record

	return Figures{Since: r.Since, Heights: r.Height - r.From, Total: r.Total, Recent: r.recent(b.cfg.Clock())}
}

// NoteSent notes a transaction of the settler, with its fee in lamports. A repeated one counts once.
func (b *Books) NoteSent(signature solana.Signature, fee uint64) {
	s, err := b.cfg.Standing()

	b.mu.Lock()
	defer b.mu.Unlock()

	if err == nil && s.IsMember { // The first reward can come before the next count.
		b.begin(s.Height)
	}

	if _, ok := b.record.Sent[signature]; !ok && len(b.record.Sent) < maxSent {
		b.record.Sent[signature] = sent{Time: b.cfg.Clock().Unix(), Fee: fee}
		b.isChanged = true
	}
}

// begin starts the books at a height, unless they have begun. The caller holds b.mu.
func (b *Books) begin(height uint64) {
	if r := &b.record; r.Since == 0 {
		r.Since, r.From, r.Height = b.cfg.Clock().Unix(), height, height
		b.isChanged = true
	}
}

// Run keeps the books until ctx ends, and then stores them. A crash loses at most the fees of the last minute.
func (b *Books) Run(ctx context.Context) error {
	board := b.cfg.Store.Jobs()

	for due := time.Now(); ; {
		_ = board.Report("counting the rewards for settling", b.countRewards())

		if !time.Now().Before(due) {
			b.countFees(ctx)

			_ = board.Report("storing the node's earnings", b.store())
			due = time.Now().Add(askEvery)
		}

		if backoff.Sleep(ctx, countEvery) != nil {
			_ = b.store() // A full disk must not make the stop fail.

			return nil //nolint:nilerr // The node stops, which is no failure.
		}
	}
}

// countRewards adds the rewards of the heights that have settled since the last call. They count for today, because
// the network pays only the settlers of the height before, so a node earns next to nothing while it is down.
func (b *Books) countRewards() error {
	s, err := b.cfg.Standing()
	if err != nil {
		return err
	}

	b.mu.Lock()
	if s.IsMember && s.IsSynced {
		b.begin(s.Height)
	}

	hasBegun, after := b.record.Since != 0, b.record.Height
	b.mu.Unlock()

	if !hasBegun || s.Height <= after {
		return nil
	}

	more := Sums{Earned: map[intent.Key]netting.Int128{}}

	for _, e := range s.Entries {
		amount, err := b.cfg.Earned(e.Mint, e.Number, after, s.Height)
		if err != nil {
			return err
		}

		if amount.Sign() > 0 { // A fee payer that is also the fee owner pays the others.
			more.Earned[e.Mint] = amount
		}
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	b.record.add(b.cfg.Clock(), more)
	b.record.Height, b.isChanged = s.Height, true

	return nil
}

// countFees adds the fees of the transactions that Solana has executed. After a failure, the next call asks again.
func (b *Books) countFees(ctx context.Context) {
	for signatures := range slices.Chunk(b.uncounted(), statusesPerCall) {
		short, cancel := context.WithTimeout(ctx, askWait)
		got, err := b.cfg.Cluster.GetSignatureStatuses(short, true, signatures...)

		cancel()

		if err != nil || got == nil || len(got.Value) != len(signatures) {
			return
		}

		for k, status := range got.Value {
			b.noteStatus(signatures[k], status)
		}
	}
}

// uncounted returns the transactions whose fees may still be due, and forgets the old ones among the others.
func (b *Books) uncounted() (list []solana.Signature) {
	b.mu.Lock()
	defer b.mu.Unlock()

	for signature, t := range b.record.Sent {
		if !t.IsCounted {
			list = append(list, signature)
		} else if b.isOld(t) {
			delete(b.record.Sent, signature)
		}
	}

	return list
}

func (b *Books) isOld(t sent) bool { return b.cfg.Clock().Sub(time.Unix(t.Time, 0)).Abs() > sentLife }

// noteStatus counts or forgets a transaction. status is nil if Solana does not know it.
func (b *Books) noteStatus(signature solana.Signature, status *rpc.SignatureStatusesResult) {
	b.mu.Lock()
	defer b.mu.Unlock()

	switch t := b.record.Sent[signature]; {
	case status != nil && status.ConfirmationStatus != rpc.ConfirmationStatusProcessed:
		t.IsCounted = true
		b.record.Sent[signature] = t
		b.record.add(b.cfg.Clock(), Sums{Spent: t.Fee})
	case b.isOld(t):
		delete(b.record.Sent, signature)
	default:
		return
	}

	b.isChanged = true
}

// store writes the books if they have changed. The settler does not wait for the disk meanwhile.
func (b *Books) store() error {
	b.mu.Lock()
	data, err := cbor.Marshal(&b.record)
	isChanged := b.isChanged
	b.isChanged = false
	b.mu.Unlock()

	if isChanged && err == nil {
		err = b.bucket.Set(b.cfg.Payer[:], data, storage.Durable)
	}

	if err != nil {
		b.mu.Lock()
		b.isChanged = true
		b.mu.Unlock()
	}

	return err
}
