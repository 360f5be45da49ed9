package rpc_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gagliardetto/solana-go"
	sol "github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/internal/memnet"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

const (
	// burstsPerSeed is how many groups of concurrent calls a seed makes.
	burstsPerSeed = 30
	// endlessCall is the virtual time after which a call counts as one that never ends.
	endlessCall = 10 * time.Minute
)

// TestSeeds runs a pool over HTTP in virtual time, among endpoints that fail and callers that give up.
// docs/simulation.md lists the invariants.
func TestSeeds(t *testing.T) {
	needs.Time(t)

	testseed.Each(t, 0, 100, func(t *testing.T, seed uint64) {
		synctest.Test(t, func(t *testing.T) { newStory(t, seed).run() })
	})
}

// A story is the run of one seed.
type story struct {
	*rand.Rand
	t         *testing.T
	pool      *rpc.Pool
	providers []*provider
	// reliable is the provider that never fails, or nil.
	reliable *provider
	sent     sync.Map
}

func newStory(t *testing.T, seed uint64) *story {
	t.Helper()

	s := &story{Rand: rand.New(rand.NewPCG(seed, 0)), t: t}
	network := &memnet.Network{}
	cfg := rpc.Config{Genesis: solana.Hash{1}, Lazy: s.IntN(2) == 0}

	for number := range 1 + s.Uint64N(3) {
		listener, err := network.Listen(t.Context(), "")
		if err != nil {
			t.Fatal(err)
		}

		p := &provider{t: t, number: number, sent: &s.sent, random: rand.New(rand.NewPCG(seed, number+1)), faultEvery: 1}
		server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: p}}
		server.Start()
		t.Cleanup(server.Close)

		s.providers = append(s.providers, p)
		cfg.Endpoints = append(cfg.Endpoints, server.URL)
	}

	if len(s.providers) > 1 && s.IntN(2) == 0 {
		s.reliable = oneOf(s, s.providers...)
	}

	var err error
	if s.pool, err = rpc.New(memnet.With(t.Context(), network), cfg); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = s.pool.Close() }) // It only closes idle connections.

	return s
}

func (s *story) run() {
	s.drawFaults()

	if s.IntN(2) == 0 {
		var probes sync.WaitGroup

		probes.Go(func() { _ = s.pool.Run(s.t.Context()) }) // It returns the context's error.
		s.t.Cleanup(probes.Wait)
	}

	for range burstsPerSeed {
		var calls sync.WaitGroup
		for range 1 + s.IntN(6) {
			calls.Go(s.drawCall())
		}

		calls.Wait()
		<-time.After(s.drawDuration())

		if s.IntN(6) == 0 {
			s.drawFaults()
		}
	}

	s.checkRecovery()
}

func oneOf[T any](s *story, choices ...T) T { return choices[s.IntN(len(choices))] }

// drawDuration returns up to 32 seconds, and often much less.
func (s *story) drawDuration() time.Duration {
	return time.Duration(1 + s.Int64N(int64(time.Second)<<s.IntN(6)))
}

func (s *story) drawFaults() {
	for _, p := range s.providers {
		if p != s.reliable {
			fault := oneOf(s, conducts()...)
			every := oneOf(s, 1, 1, 2, 8)

			s.t.Logf("endpoint %d %s, at one request in %d", p.number, fault.name, every)
			p.set(fault, every)
		}
	}
}

// drawCall returns a read or a send, through the pool or at one endpoint, whose caller may give up.
func (s *story) drawCall() func() {
	at := s.IntN(len(s.providers))
	client := oneOf(s, s.pool.Client, s.pool.Client, s.pool.Endpoints()[at].Client, s.pool.Witnesses()[at].Client)
	purpose := oneOf(s, s.t.Context(), rpc.Settling(s.t.Context()), rpc.Turn(s.t.Context(), s.UintN(4)))
	timeout := oneOf(s, endlessCall, s.drawDuration())
	transaction := oneOf(s, "", fmt.Sprint(s.Uint64()))

	return func() {
		ctx, cancel := context.WithTimeout(purpose, timeout)
		defer cancel()

		if transaction != "" {
			s.send(ctx, client, transaction)
		} else {
			s.read(ctx, client)
		}

		if timeout == endlessCall && ctx.Err() != nil {
			s.t.Error("got a call that never ends, want an answer or an error")
		}
	}
}

// read checks that one working endpoint is enough for a pool.
func (s *story) read(ctx context.Context, client *sol.Client) {
	_, err := client.GetBlockHeight(ctx, "")
	if err != nil && client == s.pool.Client && s.reliable != nil && ctx.Err() == nil && !rpc.IsRejection(err) {
		s.t.Errorf("a read: got %v, want the answer of endpoint %d", err, s.reliable.number)
	}
}

// send checks that no error invites the caller to replace a transaction that can still land.
func (s *story) send(ctx context.Context, client *sol.Client, transaction string) {
	_, err := client.SendEncodedTransaction(ctx, transaction)
	_, isOut := s.sent.Load(transaction)

	if isOut && (rpc.IsUndelivered(err) || rpc.IsRejection(err)) {
		s.t.Errorf("a transaction that has gone out: got %v, want an error that leaves its fate open", err)
	}

	if !isOut && err == nil {
		s.t.Error("a transaction that has not gone out: got success, want an error")
	}
}

// checkRecovery ends the faults. Every endpoint must then be asked again, however its last call ended.
func (s *story) checkRecovery() {
	for _, p := range s.providers {
		p.set(conduct{}, 1)
	}

	<-time.After(2 * longestPause) // Probes follow the longest pause.
	synctest.Wait()

	for number, e := range s.pool.Endpoints() {
		if _, err := e.GetBlockHeight(s.t.Context(), ""); err != nil {
			s.t.Errorf("endpoint %d after the faults: got %v, want an answer", number, err)
		}
	}

	for number, h := range s.pool.Health() {
		if h.Paused || h.Lagging || h.WrongCluster || h.Error != "" {
			s.t.Errorf("endpoint %d after the faults: got %+v, want it healthy", number, h)
		}
	}

	if got, err := s.pool.GetBlockHeight(s.t.Context(), ""); err != nil || got != 0 {
		s.t.Errorf("the pool after the faults: got endpoint %d, %v, want the first", got, err)
	}
}
