package admission_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/mempool"
)

// volatileDisk stores nothing, so that a pool can run in virtual time.
type volatileDisk struct{}

func (volatileDisk) Put(context.Context, []mempool.Record) error { return nil }
func (volatileDisk) SetBundles([]mempool.Record) error           { return nil }
func (volatileDisk) Load(func(mempool.Record) error) error       { return nil }

// heartbeatTimes runs the heartbeat of a wallet of the fixture for a minute of virtual time, in which no
// height is settled. Wallet 0 is the member. prepare gets a payment that expires after two seconds.
// Times are seconds since the settled header.
func heartbeatTimes(t *testing.T, wallet int, prepare func(*admission.Admitter, *intent.Signed)) (times []int64) {
	d := newFixture(t)
	payment := d.payments(2)[1].Intent
	payment.Created, payment.Expires = d.file.Time, d.file.Time+2
	signed, err := intent.Sign(d.keys[1], d.Network, payment)
	if err != nil {
		t.Fatal(err)
	}

	memory := &ledger.MemStore{} // the database cannot be used in virtual time
	err = memory.Apply(d.settled())
	if err == nil {
		d.state, err = ledger.Load(d.file, memory)
	}
	if err != nil {
		t.Fatal(err)
	}
	d.gate = d.newGate()

	synctest.Test(t, func(t *testing.T) {
		cfg, began := d.Config, time.Now()
		cfg.Outcomes = &settlingOutcomes{looks: -1 << 30} // none
		cfg.Clock = func() time.Time { return time.Unix(d.file.Time, 0).Add(time.Since(began)) }
		if cfg.Pool, err = mempool.New(d.Network, volatileDisk{}, d.gate); err != nil {
			t.Fatal(err)
		}
		a := admission.New(cfg)
		prepare(a, signed)

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		_ = admission.NewHeartbeat(admission.HeartbeatConfig{
			File: d.file, Key: d.keys[wallet], Admitter: a, Logger: slog.New(slog.DiscardHandler),
			Opening:   func() *ledger.Opening { return d.gate.Opening },
			OpenEntry: func(context.Context, intent.Key) error { return errors.New("the wallet has an entry") },
		}).Run(ctx)

		for _, e := range a.Pool.OfWallet(d.wallet(wallet)) {
			times = append(times, e.Signed.Created-d.file.Time)
		}
	})
	slices.Sort(times)
	return times
}

func TestAMemberCausesHeightsOnlyForExpiredIntents(t *testing.T) {
	pooled := func(a *admission.Admitter, s *intent.Signed) {
		_, _ = a.Submit(context.Background(), []*intent.Signed{s})
	}
	late := func(a *admission.Admitter, s *intent.Signed) {
		time.Sleep(5 * time.Second) // virtual
		_, _ = a.CheckBundle(context.Background(), intent.EncodeList([]*intent.Signed{s}))
	}

	for name, c := range map[string]struct {
		wallet  int
		prepare func(*admission.Admitter, *intent.Signed)
		want    []int64
	}{
		"nothing waits":            {0, func(*admission.Admitter, *intent.Signed) {}, nil},
		"a pooled intent expires":  {0, pooled, []int64{10, 40}},
		"a peer gossips it late":   {0, late, []int64{10, 40}},
		"the node is not a member": {2, pooled, nil},
	} {
		if got := heartbeatTimes(t, c.wallet, c.prepare); !slices.Equal(got, c.want) {
			t.Errorf("%s: got heartbeats at %v, want %v", name, got, c.want)
		}
	}
}
