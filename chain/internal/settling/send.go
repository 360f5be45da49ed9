package settling

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain/routine"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// sendAll sends what can go at once, on one blockhash, at a price of at most limit. The chain lacks so many calls.
func (m *Machine) sendAll(sc *routine.Scope, j *Job, drafts []draft, calls int, limit uint64) error {
	if slices.ContainsFunc(drafts, func(d draft) bool { return slices.Contains(j.stuck, d.what) }) {
		j.noteExpiry()
	}

	var hash *rpc.LatestBlockhashResult

	var err error

	sc.Each(2, 2, func(i int) {
		if i == 0 {
			hash, err = routine.Ask[*rpc.LatestBlockhashResult](sc, Blockhash{m.pool()})
		} else if j.price == 0 {
			j.price = m.firstPrice(sc, drafts)
		}
	})

	if err != nil {
		return err
	}

	j.price = m.cfg.bid(j, limit)
	raised, err := m.setAffordableFees(sc, j, drafts, calls, j.price)
	if err != nil {
		return err
	}

	if j.expired {
		earlier := len(j.sent)
		defer func() { m.spread(sc, j.sent[earlier:]) }()
	}

	for _, b := range drafts {
		j.quota.signed++

		if raised {
			j.allowance.spend(b)
		}

		switch err := m.send(sc, j, b, hash); {
		case errors.Is(err, errOthers), errors.Is(err, ErrForgotten):
			return err
		case err != nil:
			j.status.LastError = err.Error()
			return err
		}
	}
	return nil
}

// send builds, journals and sends a transaction.
func (m *Machine) send(sc *routine.Scope, j *Job, b draft, hash *rpc.LatestBlockhashResult) error {
	t, err := m.sign(b, hash.Blockhash)
	if err != nil {
		return err
	}

	t.Valid = hash.LastValidBlockHeight
	t.signed = sc.Now()
	t.again = sc.Now().Add(resendAfter)

	j.sent = append(j.sent, *t)
	if err := m.write(j, j.sentRecord()); err != nil {
		j.sent = j.sent[:len(j.sent)-1]
		return fmt.Errorf("journalling %s of height %d: %w", b.what, j.header.Height, err)
	}

	err = deliver(sc, m.pool(), t)
	refused := refusal(err)
	if refused != nil && !errors.Is(refused, errOthers) {
		j.alone = true
		if _, ok := errors.AsType[vault.Code](refused); ok {
			j.refused++
		}
	}

	if refused != nil || endpoints.IsUndelivered(err) { // It is not under way: the next pass plans again.
		j.sent = j.sent[:len(j.sent)-1]
		err = errors.Join(cmp.Or(refused, err), m.write(j, j.sentRecord()))

		return fmt.Errorf("sending %s of height %d: %w", b.what, j.header.Height, err)
	}

	st := &j.status
	st.Transactions++
	st.Signatures = append(st.Signatures, t.signature())
	st.Signatures = st.Signatures[max(0, len(st.Signatures)-maxSignatures):]

	if err != nil {
		return fmt.Errorf("sending %s of height %d: %w", b.what, j.header.Height, err)
	}

	return nil
}

// sign builds and signs the transaction of a draft.
func (m *Machine) sign(b draft, hash solana.Hash) (*sent, error) {
	tx, err := b.transaction(m.planner.payer, hash)
	if err != nil {
		return nil, fmt.Errorf("building %s: %w", b.what, err)
	}
	if _, err := tx.Sign(func(solana.PublicKey) *solana.PrivateKey { return &m.cfg.Payer }); err != nil {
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
	case vault.WrongChunk, vault.HeightPending, vault.NothingPending, vault.Reversing, vault.NotReversing,
		vault.WrongEpoch, vault.WrongHeight, vault.WrongGeneration, vault.TooSoon:
		return true
	}
	return false
}

// maxSignatures bounds what a status lists: the newest transactions of a job.
const maxSignatures = 128
