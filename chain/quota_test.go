package chain_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
)

// rejectsQuickly makes a settler send each call alone, and then sign as often as it can.
func rejectsQuickly(_, answer []byte, call int) []byte {
	const tooSoon = `{"jsonrpc":"2.0","id":1,"error":{"code":-32002,"message":"simulation failed",` +
		`"data":{"err":{"InstructionError":[0,{"Custom":%d}]}}}}`

	if call <= 1 {
		return fails(-32002, "simulation failed")(answer)
	}

	return fmt.Appendf(nil, tooSoon, uint32(vault.TooSoon))
}

func TestOneEndpointLeavesTheNextEnoughOfTheQuota(t *testing.T) {
	virtual(oneEndpointLeavesTheNextEnoughOfTheQuota)(t)
}

func oneEndpointLeavesTheNextEnoughOfTheQuota(t *testing.T) {
	const (
		poll     = 10 * time.Millisecond
		twoTurns = 2 * 120 * poll
	)

	w := newWorld(t, 4, 2)
	cut := w.firstHeight().Header.Cut
	pool, _ := w.threeEndpoints(dropping("sendTransaction", remembering(rejectsQuickly)))
	z, err := settle.New(settle.Config{File: w.file, RPC: pool, Store: &memStore{}, Payer: key(keyPayer), Poll: poll})
	must(t, err)

	chunks := w.transferInPieces(firstWallet, firstWallet+1, 20)
	must(t, z.Submit(w.job(ledger.Instance{Height: 1}, w.file.Hash(), cut, chunks, 3)))

	began := time.Now()

	w.run(z.Run)
	w.poll("all chunks are applied", func() bool {
		status, _ := z.Status(1)

		return status.Confirmed > len(chunks) || status.Stage == settle.StageSettled
	})

	if took := time.Since(began); took >= twoTurns {
		t.Errorf("got all chunks applied after %v, want them within the second endpoint's turn, by %v", took, twoTurns)
	}
}
