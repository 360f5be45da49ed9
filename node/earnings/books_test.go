package earnings

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/storage"
)

// A member has books, and earns 10 base units of one mint in every height.
type member struct {
	*Books

	t      *testing.T
	disk   *storage.Store
	now    time.Time
	height uint64

	statuses map[solana.Signature]*rpc.SignatureStatusesResult
	rpcErr   error
}

func newMember(t *testing.T) *member {
	t.Helper()

	disk, err := storage.Open(t.TempDir(), storage.Options{})
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = disk.Close() })

	m := &member{
		t: t, disk: disk, now: time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC), height: 100,
		statuses: map[solana.Signature]*rpc.SignatureStatusesResult{},
	}
	m.restart()
	m.count()

	return m
}

func (m *member) GetSignatureStatuses(
	_ context.Context, _ bool, signatures ...solana.Signature,
) (*rpc.GetSignatureStatusesResult, error) {
	out := &rpc.GetSignatureStatusesResult{}
	for _, signature := range signatures {
		out.Value = append(out.Value, m.statuses[signature])
	}

	return out, m.rpcErr
}

// restart forgets what is not stored.
func (m *member) restart() {
	var err error

	m.Books, err = OpenBooks(BooksConfig{
		Store: m.disk, Cluster: m, Clock: func() time.Time { return m.now },
		Standing: func() (Standing, error) {
			return Standing{IsMember: true, IsSynced: true, Height: m.height, Entries: []ledger.Entry{{Mint: usd()}}}, nil
		},
		Earned: func(_ intent.Key, _ uint32, after, through uint64) (netting.Int128, error) {
			return netting.FromUint64(10 * (through - after)), nil
		},
	})
	if err != nil {
		m.t.Fatal(err)
	}
}

// count runs the books once, as a node does that starts and stops.
func (m *member) count() {
	ctx, cancel := context.WithCancel(m.t.Context())
	cancel()

	if err := m.Run(ctx); err != nil {
		m.t.Fatal(err)
	}
}

func (m *member) send(id byte, fee uint64, status *rpc.SignatureStatusesResult) {
	m.NoteSent(solana.Signature{id}, fee)
	m.statuses[solana.Signature{id}] = status
}

func (m *member) want(name string, got Sums, spent, earned uint64) {
	m.t.Helper()

	if got.Spent != spent || got.Earned[usd()] != netting.FromUint64(earned) {
		m.t.Errorf("%s: got %+v, want %d spent and %d earned", name, got, spent, earned)
	}
}

func confirmed() *rpc.SignatureStatusesResult {
	return &rpc.SignatureStatusesResult{ConfirmationStatus: rpc.ConfirmationStatusConfirmed}
}

func TestEachExecutedTransactionCountsOnce(t *testing.T) {
	m := newMember(t)
	failed := confirmed()
	failed.Err = "InstructionError"

	m.send(1, 1, confirmed())
	m.send(2, 20, failed)
	m.send(3, 300, nil)
	m.send(4, 4000, &rpc.SignatureStatusesResult{ConfirmationStatus: rpc.ConfirmationStatusProcessed})
	m.count()
	m.want("at first", m.Figures().Total, 21, 0)

	m.restart()
	m.send(1, 1, confirmed())
	m.statuses[solana.Signature{4}] = confirmed()

	m.now, m.rpcErr = m.now.Add(time.Hour), errors.New("no endpoint answers")
	m.count()

	m.rpcErr = nil
	m.count()
	m.count()
	m.want("after a restart and an outage", m.Figures().Total, 4021, 0)

	if len(m.record.Sent) != 0 {
		t.Errorf("got %v remembered, want no old transaction", m.record.Sent)
	}
}

func TestTheLastThirtyDaysAndTheTotalSurviveRestarts(t *testing.T) {
	m := newMember(t)
	began := m.now.Unix()

	for day := range byte(45) {
		m.now = m.now.Add(24 * time.Hour)
		m.height += 2
		m.send(day, 5000, confirmed())
		m.count()
		m.restart()
	}

	got := m.Figures()
	m.want("in total", got.Total, 45*5000, 45*20)
	m.want("recently", got.Recent, 30*5000, 30*20)

	if got.Since != began || got.Heights != 90 || len(m.record.Days) != recentDays {
		t.Errorf("got %+v with %d days, want 90 heights since %d, and 30 days", got, len(m.record.Days), began)
	}

	m.now = m.now.Add(29 * 24 * time.Hour)
	m.want("after 29 idle days", m.Figures().Recent, 5000, 20)
}

func TestRewardsThatACrashHasLostAreCountedAgain(t *testing.T) {
	m := newMember(t)
	m.height += 3

	if err := m.countRewards(); err != nil {
		t.Fatal(err)
	}

	m.restart()
	m.count()
	m.want("in total", m.Figures().Total, 0, 30)
}
