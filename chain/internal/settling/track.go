package settling

import (
	"errors"
	"fmt"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// track updates what is under way: confirmed, failed, expired, or to be sent again.
func (m *Machine) track(sc *routine.Scope, j *Job) error {
	if len(j.sent) == 0 {
		return nil
	}

	sigs := make([]solana.Signature, len(j.sent))
	for i := range j.sent {
		sigs[i] = j.sent[i].signature()
	}
	// Height before statuses: a transaction not shown after its last height was finalised can never be.
	height, err := routine.Ask[uint64](sc, BlockHeight{m.pool()})
	if err != nil {
		return fmt.Errorf("asking for the block height: %w", err)
	}

	st, err := routine.Ask[*rpc.GetSignatureStatusesResult](sc, Statuses{Via: m.pool(), Signatures: sigs})
	if err != nil {
		return fmt.Errorf("asking for transactions under way: %w", err)
	}

	if len(st.Value) != len(sigs) {
		return errors.New("asking for transactions under way: an answer of another length")
	}

	var left []sent
	for i := range j.sent {
		t := j.sent[i]
		if m.trackOne(j, &t, st.Value[i], height) {
			left = append(left, t)
		}
	}

	changed := len(left) != len(j.sent)
	j.sent = left
	m.resend(sc, j)
	if !changed {
		return nil
	}
	return m.write(j, j.sentRecord())
}

// trackOne updates a transaction by its status, nil if it is in no block, and the finalised block height. It reports
// whether the transaction is still under way.
func (m *Machine) trackOne(j *Job, t *sent, v *rpc.SignatureStatusesResult, height uint64) bool {
	t.landed = v != nil
	if j.overdue && t.Valid > height && t.Valid-height > longestLife {
		t.Valid = height // The endpoint that named this height was wrong, and the step would wait for ever.
	}

	switch {
	case v == nil && height > t.Valid:
		j.noteExpiry()
		m.cfg.Logger.Info("settler: a transaction expired", "height", j.header.Height, "step", t.What)
		return false

	case v == nil:
		return true

	case v.Err != nil:
		code, known := vault.CodeOf(v.Err)
		if known && othersCode(code) {
			m.cfg.Logger.Debug("settler: another was quicker",
				"height", j.header.Height, "step", t.What, "code", uint32(code))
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

		j.status.LastError = fmt.Sprintf("%s: %s", t.What, cause)
		return false

	case v.ConfirmationStatus == rpc.ConfirmationStatusProcessed:
		return true
	}
	j.status.Confirmed++
	return false
}
