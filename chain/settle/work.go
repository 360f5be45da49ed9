package settle

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Bounds of sending.
const (
	resendAfter = 2 * time.Second // the same bytes are sent again, until the blockhash expires
	basePrice   = 1_000           // micro-lamports a compute unit, where others pay less; doubles with each expiry
	maxPrice    = 1_000_000       // at 500,000 units, 0.0005 SOL a transaction

	// transactionsAtOnce are sent together when nothing else is on its way. They come in order or not at all: what comes too soon fails,
	// pays its fee and is sent again. Eight ask for a fifth of what a block lets one account use.
	transactionsAtOnce = 8

	// refusalsToUndo is how often the vault must refuse a chunk before its height is taken back once the drop time is over.
	refusalsToUndo = 3
)

// work does the next step of the next job. again reports whether something is under way.
func (s *Settler) work(ctx context.Context) (again bool, err error) {
	j := s.next()
	if j == nil {
		return false, nil
	}
	ctx = endpoints.Turn(ctx, s.turnOf(j))

	final, finalAt, err := s.final(ctx)
	if err != nil {
		return false, err
	}

	if stage, over := s.outcome(j, final); over {
		if s.othersConfirm(ctx, j, stage) {
			if err := s.track(ctx, j); err != nil {
				return true, err
			}

			return true, s.finish(j, stage)
		}
		final = nil
	}
	// Track the sent transactions before reading the vault. In the other order, one that lands in between would be sent again.
	if err := s.track(ctx, j); err != nil {
		return true, err
	}

	if time.Now().Before(j.readAfter) {
		return len(j.sent) > 0, nil
	}

	v, now, err := chain.ReadVault(ctx, s.cfg.RPC, s.addr.Vault, rpc.CommitmentProcessed)
	if err != nil || v == nil {
		return false, err
	}

	if final != nil && now.Slot < finalAt.Slot {
		v, now = final, finalAt
	}

	j.readAfter = time.Now().Add(s.readPause(j, v))

	calls, err := s.plan(j, v, now)
	if err != nil {
		return true, err
	}

	if s.cfg.Disabled || time.Now().Before(j.from) {
		return false, nil
	}

	plan := slices.DeleteFunc(s.pack(j, calls), func(b draft) bool { return j.sends(b.what) })
	if len(plan) == 0 {
		return len(j.sent) > 0 || s.status(j).Stage == StageWaiting && v.Height+1 == j.header.Height, nil // it waits for the gap: some slots
	}

	return true, s.sendAll(ctx, j, plan, len(calls), s.priceCap(j, v, now, max(time.Now().Unix(), finalAt.Time)))
}

// readPause returns how long the vault need not be read for a job. A node that only looks on reads
// it four times in its delay, and a height that has landed is read only in case a fork loses it.
func (s *Settler) readPause(j *job, v *vault.Vault) time.Duration {
	longest := restingPolls * s.cfg.Poll
	if s.cfg.Disabled || v.Height >= j.header.Height {
		return longest
	}
	return min(longest, j.delay/4, time.Until(j.from)/2)
}

// sendAll sends what can go at once, on one blockhash, at a price of at most limit. The chain lacks so many calls.
func (s *Settler) sendAll(ctx context.Context, j *job, drafts []draft, calls int, limit uint64) error {
	var asking sync.WaitGroup
	if j.price == 0 {
		asking.Go(func() { j.price = s.firstPrice(ctx, drafts) })
	}
	hash, err := chain.LatestBlockhash(ctx, s.cfg.RPC)
	asking.Wait()
	if err != nil {
		return err
	}

	j.price = s.bid(j, limit)
	raised, err := s.setAffordableFees(ctx, j, drafts, calls, j.price)
	if err != nil {
		return err
	}

	if j.expired {
		earlier := len(j.sent)
		defer func() { s.spread(ctx, j.sent[earlier:]) }()
	}

	for _, b := range drafts {
		if raised {
			j.allowance.spend(b)
		}
		switch err := s.send(ctx, j, b, hash); {
		case errors.Is(err, errOthers), errors.Is(err, errForgotten):
			return err
		case err != nil:
			s.update(j, func(st *Status) { st.LastError = err.Error() })
			return err
		}
	}
	return nil
}

// final returns the vault as it is finalised, from the watcher or else from the endpoint. The watcher's sources
// agree on its events, height, epoch, generation and floor. The other fields are one endpoint's word.
func (s *Settler) final(ctx context.Context) (*vault.Vault, vault.Clock, error) {
	if s.cfg.Watcher != nil {
		v, now := s.cfg.Watcher.Finalized()
		return v, now, nil
	}
	return chain.ReadVault(ctx, s.cfg.RPC, s.addr.Vault, rpc.CommitmentFinalized)
}

// outcome reports whether the finalised vault shows that a job is over, and at which stage.
// The vault is nil while the watcher has verified none. A job does not wait for that, because a
// stranger can keep a watcher busy.
func (s *Settler) outcome(j *job, v *vault.Vault) (Stage, bool) {
	h := j.header
	if s.cfg.Watcher != nil { // The event is proved, and the account's last digest is one endpoint's word.
		if e, ok := s.cfg.Watcher.Settled(h.Height); ok && e.Digest == j.digest {
			return StageSettled, true
		} else if ok {
			return StageDropped, true
		}
	}

	switch {
	case v == nil:
	case v.Height == h.Height && v.LastDigest == j.digest:
		return StageSettled, true
	case v.Height == h.Height:
		return StageDropped, true
	case v.Height > h.Height && v.Generation == h.Generation: // no header of an instance but one can be certified
		return StageSettled, true
	case v.Height > h.Height:
		return StagePassed, true
	case v.Generation > h.Generation || v.Epoch > h.Epoch:
		return StageDropped, true
	}
	return "", false
}

func (s *Settler) finish(j *job, stage Stage) error {
	s.update(j, func(st *Status) {
		st.Stage, st.LastError = stage, ""
		if stage == StageSettled {
			st.Applied = st.Chunks
		}
	})
	s.mu.Lock()
	j.sent = nil
	record := j.encode()
	s.mu.Unlock()
	s.cfg.Logger.Info("settler: height over", "height", j.header.Height, "stage", stage)
	return s.write(j, ledger.Change{Key: j.journalKey(), Value: record}, ledger.Change{Key: j.sentKey(), Value: j.encodeSent()})
}

// A call is an instruction that the chain lacks, with its step.
type call struct {
	what step
	ix   solana.Instruction
}

// A draft is a transaction that is not signed yet.
type draft struct {
	what   step // of its first instruction
	ixs    []solana.Instruction
	behind bool   // another that is sent with it must come first
	units  uint32 // units is its compute limit.
	fee    uint64 // fee is its priority fee, in lamports.
}

// pack puts calls, in order, into as few transactions as possible. It returns only one while a sent transaction has not landed.
// After any refusal it packs each call alone, so that neither a limit of the cluster nor a failing
// instruction can block the calls before it. While the vault rejects a step, only that step is sent.
func (s *Settler) pack(j *job, calls []call) []draft {
	if j.refused > 0 && len(calls) > 1 {
		calls = calls[:1]
	}
	ixs := make([]solana.Instruction, len(calls))
	for i := range calls {
		ixs[i] = calls[i].ix
	}

	groups := slices.Collect(slices.Chunk(ixs, 1))
	if !j.alone {
		groups = vault.Pack(s.cfg.payerKey(), ixs)
	}

	most := transactionsAtOnce
	if slices.ContainsFunc(j.sent, func(t sent) bool { return !t.landed }) {
		most = 1
	}
	groups = groups[:min(len(groups), most)]

	var out []draft
	at := 0
	for i, g := range groups {
		out = append(out, draft{what: calls[at].what, ixs: g, behind: i > 0})
		at += len(g)
	}

	return out
}

// plan returns the instructions that the chain lacks now, and notes how far it is.
func (s *Settler) plan(j *job, v *vault.Vault, now vault.Clock) ([]call, error) {
	p := v.Pending
	switch {
	case v.Height+1 < j.header.Height:
		s.progress(j, StageWaiting, 0, mark{})
		return nil, nil
	case v.Height+1 != j.header.Height || v.Epoch != j.header.Epoch || v.Generation != j.header.Generation:
		return nil, nil // it is over, and outcome reports it once that is final
	case p == nil:
		return s.planCertify(j, v, now)
	case p.Digest != j.digest:
		s.progress(j, StageWaiting, 0, mark{})
		return nil, nil
	case p.Reversing:
		return s.planUndo(j, p)
	}

	for i, head := range j.heads[:len(j.chunks)] {
		if head != p.NextHead {
			continue
		}
		s.progress(j, StageApplying, i, mark{StageApplying, uint64(i)})

		if j.refused >= refusalsToUndo && now.Time > int64(p.Since+s.cfg.File.DropTime) {
			return s.planUndo(j, p) // it cannot be completed, or not as the vault is now: any node that holds its chunks takes it back
		}

		return s.planApply(j, i)
	}

	return nil, fmt.Errorf("%w: height %d is pending at a head that is not the job's", ErrJob, j.header.Height)
}

// planApply are the chunks from next on.
func (s *Settler) planApply(j *job, next int) ([]call, error) {
	var out []call
	for i := next; i < len(j.chunks); i++ {
		ix, err := s.applyOne(j.chunks[i], j.heads[i+1])
		if err != nil {
			return nil, err
		}
		out = append(out, call{step{kind: stepApply, chunk: i}, ix})
	}
	return out, nil
}

// applyOne applies a chunk. Where the network pays for it, the fee payer is named as the settler.
func (s *Settler) applyOne(chunk []byte, next intent.Hash) (solana.Instruction, error) {
	if s.cfg.File.Params.SettlerBps > 0 {
		return s.addr.Land(s.cfg.payerKey(), chunk, next)
	}
	return s.addr.Apply(chunk, next)
}

// progress notes how far the chain is. When another node moved it, the job is left to that node for another delay.
func (s *Settler) progress(j *job, stage Stage, applied int, at mark) {
	s.update(j, func(st *Status) { st.Stage, st.Applied = stage, applied })
	if at == j.seen {
		return
	}
	if j.seen != (mark{}) && len(j.sent) == 0 && time.Now().Before(j.from) {
		j.from = time.Now().Add(j.delay)
	}
	j.seen, j.refused = at, 0
}

// planCertify is the certificate and all chunks behind it, once the vault's gap is over.
func (s *Settler) planCertify(j *job, v *vault.Vault, now vault.Clock) ([]call, error) {
	if now.Slot < v.NextSlot || j.header.Cut.Number > v.EventNumber {
		s.progress(j, StageWaiting, 0, mark{})
		return nil, nil
	}
	s.progress(j, StageCertifying, 0, mark{stage: StageCertifying})

	h := j.header
	c := &vault.Certificate{
		Instance: h.Instance, View: j.cert.View, Body: sha256.Sum256(j.cert.Body), Cut: h.Cut.Number, Head: h.SettlementHead, Signed: quorum(v, j.cert.Signatures),
	}

	chunks, err := s.planApply(j, 0)
	if err != nil {
		return nil, err
	}

	return append([]call{{step{kind: stepCertify}, s.addr.Certify(c)}}, chunks...), nil
}

// quorum picks the fewest signatures that weigh more than the vault's threshold, in its members' order; all of them where they do not.
func quorum(v *vault.Vault, signatures []ledger.MemberSignature) []vault.MemberSignature {
	var all []vault.MemberSignature
	for _, m := range signatures {
		if i := v.MemberIndex(m.Member); i >= 0 {
			all = append(all, vault.MemberSignature{Member: uint8(i), Signature: m.Sig})
		}
	}
	slices.SortStableFunc(all, func(a, b vault.MemberSignature) int {
		return int(v.Members[b.Member].Weight) - int(v.Members[a.Member].Weight)
	})

	n, weight := 0, uint32(0)
	for n < len(all) && weight <= v.Threshold {
		weight += uint32(v.Members[all[n].Member].Weight)
		n++
	}
	slices.SortFunc(all[:n], func(a, b vault.MemberSignature) int { return int(a.Member) - int(b.Member) })

	return all[:n]
}

func (c *Config) payerKey() solana.PublicKey {
	if len(c.Payer) != 64 {
		return solana.PublicKey{}
	}
	return c.Payer.PublicKey()
}

// planUndo gives the height up: drop, unless that was done, and then all applied chunks, the newest first.
func (s *Settler) planUndo(j *job, p *vault.Pending) ([]call, error) {
	applied := slices.Index(j.accs, p.Accumulator)
	if applied < 0 {
		return nil, fmt.Errorf("%w: height %d is being undone from chunks that are not the job's", ErrJob, j.header.Height)
	}

	var out []call
	if p.Reversing {
		s.progress(j, StageUndoing, applied, mark{StageUndoing, uint64(applied)})
	} else {
		out = append(out, call{step{kind: stepDrop}, s.addr.Drop()})
	}

	for i := applied; i > 0; i-- {
		ix, err := s.addr.Unapply(j.chunks[i-1], j.accs[i-1])
		if err != nil {
			return nil, err
		}
		out = append(out, call{step{kind: stepUnapply, chunk: i}, ix})
	}

	return out, nil
}

// track updates what is under way: confirmed, failed, expired, or to be sent again.
func (s *Settler) track(ctx context.Context, j *job) error {
	if len(j.sent) == 0 {
		return nil
	}

	sigs := make([]solana.Signature, len(j.sent))
	for i := range j.sent {
		sigs[i] = j.sent[i].signature()
	}
	// Height before statuses: a transaction not shown after its last height was finalised can never be.
	height, err := s.cfg.RPC.GetBlockHeight(ctx, rpc.CommitmentFinalized)
	if err != nil {
		return fmt.Errorf("asking for the block height: %w", err)
	}

	st, err := s.cfg.RPC.GetSignatureStatuses(ctx, true, sigs...)
	if err != nil {
		return fmt.Errorf("asking for transactions under way: %w", err)
	}

	if len(st.Value) != len(sigs) {
		return errors.New("asking for transactions under way: an answer of another length")
	}

	var left []sent
	for i := range j.sent {
		t := j.sent[i]
		if s.trackOne(j, &t, st.Value[i], height) {
			left = append(left, t)
		}
	}

	changed := len(left) != len(j.sent)
	j.sent = left
	s.resend(ctx, j)
	if !changed {
		return nil
	}
	return s.write(j, ledger.Change{Key: j.sentKey(), Value: j.encodeSent()})
}

// trackOne updates a transaction by its status, nil if it is in no block, and the finalised block height. It reports whether the
// transaction is still under way.
func (s *Settler) trackOne(j *job, t *sent, v *rpc.SignatureStatusesResult, height uint64) bool {
	t.landed = v != nil
	if j.overdue && t.Valid > height && t.Valid-height > longestLife {
		t.Valid = height // The endpoint that named this height was wrong, and the step would wait for ever.
	}

	switch {
	case v == nil && height > t.Valid:
		j.expired = true
		j.price = min(max(2*j.price, basePrice), HighestPrice) // sendAll caps it
		s.cfg.Logger.Info("settler: a transaction expired", "height", j.header.Height, "step", t.What)
		return false

	case v == nil:
		return true

	case v.Err != nil:
		code, known := vault.CodeOf(v.Err)
		if known && othersCode(code) {
			s.cfg.Logger.Debug("settler: another was quicker", "height", j.header.Height, "step", t.What, "code", uint32(code))
			return false
		}

		j.alone = true
		if known {
			j.refused++
		}

		cause := vault.ErrorText(v.Err)
		if known {
			cause += " (" + code.Error() + ")"
		}
		s.update(j, func(st *Status) { st.LastError = fmt.Sprintf("%s: %s", t.What, cause) })
		return false

	case v.ConfirmationStatus == rpc.ConfirmationStatusProcessed:
		return true
	}
	s.update(j, func(st *Status) { st.Confirmed++ })
	return false
}

// send builds, journals and sends a transaction.
func (s *Settler) send(ctx context.Context, j *job, b draft, hash *rpc.LatestBlockhashResult) error {
	t, err := s.sign(b, hash.Blockhash)
	if err != nil {
		return err
	}
	t.Valid, t.again = hash.LastValidBlockHeight, time.Now().Add(resendAfter)

	j.sent = append(j.sent, *t)
	if err := s.write(j, ledger.Change{Key: j.sentKey(), Value: j.encodeSent()}); err != nil {
		j.sent = j.sent[:len(j.sent)-1]
		return fmt.Errorf("journalling %s of height %d: %w", b.what, j.header.Height, err)
	}

	err = deliver(ctx, s.cfg.RPC, t)
	refused := refusal(err)
	if refused != nil && !errors.Is(refused, errOthers) {
		j.alone = true
		if _, ok := errors.AsType[vault.Code](refused); ok {
			j.refused++
		}
	}

	if refused != nil || endpoints.IsUndelivered(err) { // It is not under way: the next pass plans again.
		j.sent = j.sent[:len(j.sent)-1]
		err = errors.Join(cmp.Or(refused, err), s.write(j, ledger.Change{Key: j.sentKey(), Value: j.encodeSent()}))

		return fmt.Errorf("sending %s of height %d: %w", b.what, j.header.Height, err)
	}
	s.update(j, func(st *Status) {
		st.Transactions++
		st.Signatures = append(st.Signatures, t.signature())
		st.Signatures = st.Signatures[max(0, len(st.Signatures)-maxSignatures):]
	})

	if err != nil {
		return fmt.Errorf("sending %s of height %d: %w", b.what, j.header.Height, err)
	}

	return nil
}

// sign builds and signs the transaction of a draft.
func (s *Settler) sign(b draft, hash solana.Hash) (*sent, error) {
	tx, err := b.transaction(s.cfg.payerKey(), hash)
	if err != nil {
		return nil, fmt.Errorf("building %s: %w", b.what, err)
	}
	if _, err := tx.Sign(func(solana.PublicKey) *solana.PrivateKey { return &s.cfg.Payer }); err != nil {
		return nil, fmt.Errorf("signing %s: %w", b.what, err)
	}
	raw, err := tx.MarshalBinary()
	if err != nil {
		return nil, fmt.Errorf("building %s: %w", b.what, err)
	}
	return &sent{What: b.what, Raw: raw, Sig: tx.Signatures[0][:], Behind: b.behind}, nil
}

// refusal returns why the cluster refused a transaction for its form or after simulating it; nil
// for other errors, which leave open whether it arrived.
func refusal(err error) error {
	var said *jsonrpc.RPCError
	if !endpoints.IsRejection(err) || !errors.As(err, &said) {
		return nil
	}

	var data struct {
		Err any `json:"err"`
	}
	if b, err := json.Marshal(said.Data); err == nil && json.Unmarshal(b, &data) == nil {
		switch code, ok := vault.CodeOf(data.Err); {
		case ok && othersCode(code):
			return fmt.Errorf("%w: %w", errOthers, code)
		case ok:
			return fmt.Errorf("%w: %s", code, said.Message)
		}
	}

	return errors.New(said.Message)
}

// errOthers is returned when the vault has moved since a transaction was built: another node did the step.
var errOthers = errors.New("the vault has gone on meanwhile")

// othersCode reports whether a code is what the second of two nodes that submit the same step gets.
func othersCode(c vault.Code) bool {
	switch c {
	case vault.WrongChunk, vault.HeightPending, vault.NothingPending, vault.Reversing, vault.NotReversing, vault.WrongEpoch, vault.WrongHeight,
		vault.WrongGeneration, vault.TooSoon:
		return true
	}
	return false
}

// maxSignatures bounds what a status lists: the newest transactions of a job.
const maxSignatures = 128
