package client

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/filelock"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/wish"
)

var (
	// ErrUncertain means that an intent is signed and may settle, or may have. It is not a failure:
	// submit the same wish again, under the same reference if it has one.
	ErrUncertain = errors.New("the intent may have arrived all the same")
	// ErrReferenceConflict means that a reference was used for an intent with other content. The
	// error is a [*ConflictError] if an earlier call used it.
	ErrReferenceConflict = usererr.Input.Errorf("the reference belongs to another intent")
	// ErrNonceWindowFull means that a key has no free nonce until some of its intents have ended.
	// With [Upkeep], an unsold ask does not cause it.
	ErrNonceWindowFull = errors.New("all nonces of the key are in use; wait until one of its intents is settled")
)

// An Outbox makes one payment of one wish, whatever is lost on the way. It gives each intent a nonce
// of its own, and writes it to disk before any node sees it. A retry sends the same bytes. If those
// have expired and the node does not know them, the wish is signed anew under the same nonce, so the
// network takes at most one of the two. Whatever a node says, a wish keeps its nonce until a receipt
// shows who used it (docs/spec/wishes.md).
//
// Use one outbox per signing key: two that sign equal payments in the same second make one intent,
// and a node that gets both refuses the second.
// Its methods are safe for concurrent use.
type Outbox struct {
	node *Client
	dir  string
	lock *os.File
	// upkeep is nil unless this is a view from [Outbox.WithUpkeep].
	upkeep *Upkeep
	*outboxState
}

// outboxState is what an Outbox has in memory. It lies behind a pointer so that an Outbox is comparable.
type outboxState struct {
	// upkeepTurn has a value while a call performs upkeep.
	upkeepTurn chan struct{}

	// owners has, by nonceKey, the view of the Owner that has last submitted with a key.
	owners sync.Map
	// noneOpen reports whether open is known to be empty. A successful wait then takes no lock.
	noneOpen atomic.Bool
	// choosing lets the first wish choose among the peers. Later ones stay with the node that has proved to work.
	choosing sync.Once

	// mu guards the fields below, and is held while a wish is drafted or signed.
	mu signingLock
	// busy has the names of the records that a call works on. The channel is closed when it returns.
	busy map[string]chan struct{}
	// open has, by name, the records without a reference that no node is known to have.
	open map[string]*record
	// sent has the other records without a reference, which a failed wait opens again.
	sent map[string]*record
	// held has the nonces of the intents that may still settle. It is nil until the files are read.
	held map[nonceKey]hold
	// network is that of the records. It is nil until a call or a wait has learned it.
	network *intent.Network
	// refunds has the names of the records of refunds, by the prefix that the memos of a payment's refunds share.
	refunds map[string][]string
	// offers has the offers by the names of their files. It is nil until they are read.
	offers map[string]offer
	// damaged has the records that could not be decoded when the files were read.
	damaged damage
	// swept is the time at which ended holds were last removed.
	swept time.Time
}

// A Wish is one intent that the caller wants, apart from its nonce and times.
type Wish struct {
	// Reference names the wish, such as by the number of an invoice. All calls with it are one payment.
	// Without one, each call is a payment, unless it repeats a wish that was refused or dropped, or ended in
	// [ErrUncertain] or [ErrStalled], before [RetryUntil]. A retry that also fails begins that time anew.
	// A reference that is empty or only white space is none.
	Reference string
	// Wallet pays, and Signer is the key that signs: the wallet's own or a session key.
	Wallet, Signer intent.Key
	// Draft returns the intent for a nonce, created now. It is also called for a known reference, to
	// compare the content.
	Draft func(nonce uint64) (*intent.Intent, error)
	// Sign signs the last draft, if that is needed.
	Sign func(*intent.Intent) (*intent.Signed, error)
	// Renew signs a wish anew, under the same nonce, also if it has expired while it waited at a node.
	Renew bool
	// RenewUnpaid signs a reference anew whenever it has ended unpaid: under the same nonce after an expiry or a drop, and
	// under another once a receipt shows that its nonce is used, also by a cancel. One outbox never pays twice, but this
	// is a second payment if another outbox has paid the same debt: see [Sent.EqualPayment].
	// It does not apply to an ask, whose successor may have sold.
	//
	// With either option, [Upkeep] moves an ask of the outbox that has taken the nonce.
	RenewUnpaid bool
	// Corrects signs the wish under the nonce of its reference although that has other content, unless a receipt shows
	// that the nonce is used. If the other content is taken instead, the error is a [*ConflictError].
	Corrects bool
	// Contested means that another outbox may sign the same wish at the same moment. The wish then does not skip the
	// nonces of this outbox's expired or dropped intents, so that both compete for one nonce.
	Contested bool
	// WarnOfRival asks the node to refuse the wish, with the field "wishes", if it has an equal payment with this
	// reference under another nonce. The caller then reads the history before it submits the wish again.
	WarnOfRival bool
	// JudgedRival is the detail of such a refusal. It tells the node that the wish is meant in spite of that payment.
	JudgedRival string
}

// Sent is what became of a wish. It is paid only once its state is [Settled], which rests on a receipt. A refusal or a
// drop is a node's word unless Lost is set: submit the same wish again, and no other in its place.
type Sent struct {
	// Result is the node's answer, if there was one: a state, or the code of a refusal.
	Result
	// Signed is the intent that stands for the wish. It is nil if nothing was signed.
	Signed *intent.Signed
	// Resumed reports whether an earlier call has signed the wish.
	Resumed bool
	// Renewed reports whether several intents were signed for the wish. If Signed is dropped, another
	// may have settled in its place: submit the wish again.
	Renewed bool
	// Lost reports whether a receipt shows that another intent has used the nonce. The wish has then paid nothing, and
	// its reference can be forgotten.
	Lost bool
	// HeldBy is the unsold ask that has the nonce, or nil. The wish cannot be paid while that is open.
	HeldBy *intent.ID
	// EqualPayment is a payment with the same content that has taken the nonce of a reference, or nil. Another device
	// may have made it for the same debt, so renew the wish only if both are owed. It is never that of another reference
	// of this outbox.
	EqualPayment *intent.ID
	// Err is the reason why there is no answer to rely on, such as [ErrUncertain].
	Err error

	// holder is the intent of HeldBy.
	holder *intent.Signed
}

// OpenOutbox opens the outbox in a directory, which it makes if it is not there. Another process that has it open is an error.
func (c *Client) OpenOutbox(dir string) (*Outbox, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("opening an outbox: %w", err)
	}
	lock, err := os.OpenFile(filepath.Join(dir, "lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("opening an outbox: %w", err)
	}
	if err := filelock.TryLock(lock); err != nil {
		return nil, fmt.Errorf("opening the outbox %s: %w", dir, errors.Join(err, lock.Close()))
	}

	state := &outboxState{busy: map[string]chan struct{}{}, upkeepTurn: make(chan struct{}, 1)}
	o := &Outbox{node: c, dir: dir, lock: lock, outboxState: state}
	c.outboxes.Store(state, o)
	return o, nil
}

// lockPoll is the interval at which AwaitOutbox tries the lock.
const lockPoll = 20 * time.Millisecond

// AwaitOutbox is [Client.OpenOutbox], but waits until ctx ends for another process to close the outbox.
func (c *Client) AwaitOutbox(ctx context.Context, dir string) (*Outbox, error) {
	for {
		o, err := c.OpenOutbox(dir)
		if !errors.Is(err, filelock.ErrHeld) {
			return o, err
		}
		select {
		case <-time.After(lockPoll):
		case <-ctx.Done():
			return nil, usererr.InUse.Wrap(err)
		}
	}
}

// Close lets other processes open the outbox.
func (o *Outbox) Close() error {
	o.node.outboxes.Delete(o.outboxState)
	return filelock.Release(o.lock)
}

// Submit signs an intent and submits it, as [Outbox.SubmitAll] does with a [Wish]. sign gets the nonce.
// It is also called for a known reference: other content is [ErrReferenceConflict], and of equal
// content the first intent is sent. With [ErrUncertain], the result has the node's answer, if any.
// Its field Resumed reports whether it is the result of an earlier call. Its ID is computed from the network,
// which it learns from [Outbox.WithUpkeep] or from a node. If it has neither, the ID is nil.
//
// sign cannot sign a cancel, so a key that also has asks needs [Outbox.WithUpkeep] or an [Outbox.Owner].
func (o *Outbox) Submit(
	ctx context.Context, reference string, wallet, signer intent.Key, sign func(nonce uint64) (*intent.Signed, error),
) (*Result, error) {
	var signed *intent.Signed
	w := Wish{Reference: reference, Wallet: wallet, Signer: signer}
	w.Sign = func(*intent.Intent) (*intent.Signed, error) { return signed, nil }
	w.Draft = func(nonce uint64) (_ *intent.Intent, err error) {
		if signed, err = sign(nonce); err != nil {
			return nil, err
		}
		return &signed.Intent, nil
	}

	sent := o.SubmitAll(ctx, nil, []Wish{w})[0]
	if sent.Err != nil && sent.Code == "" {
		return nil, sent.Err
	}
	return &sent.Result, sent.Err
}

// SubmitAll signs wishes, submits them as lists, and returns what became of each, in their order.
//
// A reference stays with its intent also if a node refuses or drops that, until [Outbox.Forget] or
// [Wish.RenewUnpaid]. Only if a session key's intent was dropped, or always refused for its session, can another key
// take it over. With the network n, the outbox remembers the references that it has seen settled, and answers for them
// without a node, until [Outbox.Recheck] finds them undone; n may be nil.
func (o *Outbox) SubmitAll(ctx context.Context, n *intent.Network, wishes []Wish) []Sent {
	var jobs []*job
	for _, w := range wishes {
		if strings.TrimSpace(w.Reference) == "" {
			w.Reference = ""
		}
		jobs = append(jobs, &job{Wish: w})
	}
	return o.submitJobs(ctx, n, jobs...)
}

func (o *Outbox) submitJobs(ctx context.Context, n *intent.Network, jobs ...*job) []Sent {
	if len(jobs) > 0 {
		o.choosing.Do(func() { o.node.preferMemberOf(ctx, jobs[0].Wallet) })
	}

	o.node.rememberFile(n)
	o.runJobs(ctx, n, jobs)

	for key, own := range byKey(jobs) {
		o.viewForUpkeep(key, own).upkeepAfter(ctx, n, key, own)
	}

	out := make([]Sent, len(jobs))
	for k, j := range jobs {
		out[k] = j.Sent
		out[k].Result.Resumed = out[k].Resumed
	}
	return out
}

// Lookup returns what was last signed for a reference, or nil, and whether [Outbox.SubmitAll] has seen
// it settled. With a draft of other content, the error is [ErrReferenceConflict]; draft may be nil.
func (o *Outbox) Lookup(reference string, draft *intent.Intent) (signed *intent.Signed, settled bool, err error) {
	r, err := o.read(nameOf(reference))
	if r == nil {
		return nil, false, err
	}
	if draft != nil {
		err = r.conflict(nil, draft)
	}
	return r.last(), r.stage == wish.Paid, err
}

// Resume submits everything that the outbox keeps again, in the order of nonces, and returns the results. Call it at the start of a process.
// It leaves out what was refused because its session had run out or ended, and a refused wish without a reference.
// It signs nothing, and a refusal among its results is not final: submit that wish again.
// A damaged record is an error, which comes with the results of the others.
func (o *Outbox) Resume(ctx context.Context) ([]Result, error) {
	o.mu.Lock()
	records, damaged, err := o.readIntact()
	err = cmp.Or(err, o.load())
	o.mu.Unlock()
	if err != nil {
		return nil, err
	}

	records = slices.DeleteFunc(records, func(r *record) bool {
		_, actions := wish.Step(r.state(), wish.Restart{})
		return !slices.Contains(actions, wish.Send)
	})
	slices.SortStableFunc(records, func(a, b *record) int { return cmp.Compare(a.last().Nonce, b.last().Nonce) })
	var out []Result
	var list []*intent.Signed
	for k, answer := range o.send(ctx, records) {
		if err = answer.err; err != nil {
			break
		}
		result, signed := records[k].best(answer.results)
		out = append(out, notFinal(result))
		list = append(list, signed)
	}

	o.node.proveResults(ctx, list, out)
	for k := range out {
		out[k] = o.resumedResult(ctx, records[k], list[k], out[k])
	}
	if err == nil && damaged != nil {
		return out, damaged
	}
	return out, err
}

// resumedResult adds what the outbox knows to the result of a record's attempt.
func (o *Outbox) resumedResult(ctx context.Context, r *record, sent *intent.Signed, result Result) Result {
	if result.ID != nil && r.suffix == keptSuffix {
		o.node.receiptPaths.put(*result.ID, o.receiptPath(r.name))
	}

	if result.Code != "" {
		if paid := o.provenByKept(ctx, r); paid != nil {
			return Result{ID: computedID(o.node.networkOf(ctx, paid), paid), State: Settled}
		}
	}

	result, _ = o.resultOfOffer(ctx, sent, result)
	return result
}

// Reopen makes the next equal wish continue an intent without a reference, as after [ErrUncertain],
// until [RetryUntil] or until [Outbox.Conclude] ends it. Call it if the wait for the intent has ended
// without a result, and the user may repeat the call.
func (o *Outbox) Reopen(s *intent.Signed) error {
	o.mu.Lock()
	defer o.mu.Unlock()

	if err := o.load(); err != nil {
		return err
	}
	records, _, err := o.readIntact()
	if err != nil {
		return err
	}

	r := &record{name: rand.Text(), attempts: []*intent.Signed{s}, written: time.Now()} // if the sent one has gone
	for _, kept := range records {
		if kept.has(s) {
			r = kept
		}
	}

	if r.suffix == keptSuffix {
		return nil
	}

	o.hold(r, true)
	return errors.Join(o.note(r, wish.Silence), atomicfile.SyncDir(o.dir))
}

// MarkSettled remembers that a reference's intent is settled, as a later [Outbox.SubmitAll] would find out from an
// honest node. The caller must have checked its receipt, since only [Outbox.Recheck] makes it ask again.
func (o *Outbox) MarkSettled(reference string, s *intent.Signed) error {
	o.mu.Lock()
	defer o.mu.Unlock()

	r, err := o.read(nameOf(reference))

	switch {
	case err != nil:
		return err
	case r == nil || !slices.ContainsFunc(r.attempts, func(a *intent.Signed) bool { return a.Sig == s.Sig }):
		return fmt.Errorf("the outbox does not have this intent under the reference %q", reference)
	case r.stage == wish.Paid:
		return nil
	}

	if err := writeUnflushed(o.spentPath(s), nil); err != nil {
		return err
	}
	return o.markSettled(r, s)
}

// Forget removes what was signed for a reference. The next Submit with it signs a new intent, so
// forget only what is settled or [Sent.Lost]. That it is refused or dropped is only a node's word.
// An intent that is refused as [intent.Pruned] may be settled: ask an archive first.
func (o *Outbox) Forget(reference string) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	name := nameOf(reference)
	if r, _ := o.read(name); r != nil { // a damaged record is removed all the same
		o.weaken(r)
		_ = os.Remove(o.spentPath(r.last())) // Few records have one.
	}
	_ = os.Remove(o.receiptPath(name)) // If it stays, it fits no other intent.
	if err := o.remove(name); err != nil {
		return fmt.Errorf("forgetting %q: %w", reference, err)
	}
	return nil
}
