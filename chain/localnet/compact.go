package localnet

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/localnet/bank"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/filelock"
)

// A compacted journal has the accounts as they were before its first block. Each is a record of slot
// accountSlot, whose time is the first slot of the history. Its first "transaction" is {key 32,
// owner 32, lamports u64}, and the others are pieces of its data.
const (
	accountSlot   = 0
	accountHeader = 32 + 32 + 8

	// slackShare is the part of Bounds.History that a journal may gain besides doubling, before it is compacted.
	slackShare = 16
)

// compactedMagic returns the first line of a compacted journal. It differs from journalMagic, so that
// a release that cannot read the accounts refuses the file.
func compactedMagic(r vault.Revision) string { return fmt.Sprintf("paradox snapshot %d\n", r) }

// compactIfDue rewrites the journal of a bounded ledger without the forgotten blocks. Every block
// must be in the journal already.
func (b *ledger) compactIfDue() error {
	j := b.journal
	if !b.bounded() || j.f == nil || j.size <= 2*j.compacted+int64(b.bounds.History/slackShare) {
		return nil
	}

	text := slices.Concat([]byte(compactedMagic(b.revision)), b.seed[:], j.programs)
	for k, a := range b.base {
		head := binary.LittleEndian.AppendUint64(slices.Concat(k[:], a.Owner[:]), a.Lamports)
		pieces := slices.AppendSeq([][]byte{head}, slices.Chunk(a.Data, math.MaxUint16))
		text = appendRecord(text, block{slot: accountSlot, time: int64(b.floor), txs: pieces})
	}

	for _, r := range b.order {
		if r.index == 0 {
			text = appendRecord(text, block{slot: r.slot, time: r.time, txs: rawOf(b.bySlot[r.slot])})
		}
	}

	if err := j.replace(appendRecord(text, block{slot: b.noted, time: b.now.Unix()})); err != nil {
		return fmt.Errorf("localnet: compacting the journal: %w", err)
	}
	return nil
}

func rawOf(records []*record) (out [][]byte) {
	for _, r := range records {
		out = append(out, r.raw)
	}
	return out
}

// restore takes an account of a compacted journal.
func (b *ledger) restore(bl block) error {
	if len(bl.txs) == 0 || len(bl.txs[0]) != accountHeader {
		return errors.New("the record of an account is malformed")
	}

	head := bl.txs[0]
	b.floor = uint64(bl.time)
	b.putBase(solana.PublicKey(head[:32]), &bank.Account{
		Owner: solana.PublicKey(head[32:64]), Lamports: binary.LittleEndian.Uint64(head[64:]),
		Data: slices.Concat(bl.txs[1:]...),
	})
	return nil
}

// putBase adds an account that is older than every block.
func (b *ledger) putBase(k solana.PublicKey, a *bank.Account) {
	b.base[k] = a
	b.put(k, accountSlot, a)
}

// replace gives the journal a new content in one step.
func (j *journal) replace(text []byte) error {
	path := j.f.Name()
	err := j.close() // Windows replaces no open file.

	j.f = nil
	if err != nil {
		return err
	}
	if err := atomicfile.Write(path, text, 0o600); err != nil {
		return err
	}

	j.f, err = os.OpenFile(path, os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	if err := filelock.TryLock(j.f); err != nil {
		return err
	}

	j.size, err = j.f.Seek(0, io.SeekEnd)
	j.compacted = j.size
	return err
}
