package localnet

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/internal/memnet"
)

// shutdownTime is how long Close waits for answers under way.
const shutdownTime = 2 * time.Second

// A request fails if the server closes its connection at the same moment. So headerTime allows for a busy machine, and
// idleTime outlasts the five minutes after which solana-go's client closes an idle connection itself.
const (
	headerTime = 30 * time.Second
	idleTime   = 6 * time.Minute
)

// A Server is a running model.
type Server struct {
	ledger *ledger
	subs   *subscriptions
	http   *http.Server
	addr   string
	log    *slog.Logger

	cancel context.CancelFunc
	wg     sync.WaitGroup

	closing sync.Once
	err     error // of Close

	mu     sync.Mutex
	faults Faults
	rng    *rand.Rand
}

// Start opens the ledger and listens. The server runs until ctx ends or Close; either way Close must be called, it waits.
func Start(ctx context.Context, cfg Config) (*Server, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}

	b, err := openLedger(cfg)
	if err != nil {
		return nil, err
	}

	ln, sockets, err := listen(ctx, cfg.Listen)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("localnet: listening on %s: %w", cfg.Listen, err), b.journal.close())
	}

	if sockets == nil {
		cfg.Logger.Warn("localnet: the port above is taken; clients that look for subscriptions there find none", "listen", ln.Addr())
	}
	ctx, cancel := context.WithCancel(ctx)
	s := &Server{ledger: b, subs: newSubscriptions(b), addr: ln.Addr().String(), log: cfg.Logger, cancel: cancel, rng: rand.New(rand.NewPCG(0, 0))}
	s.http = &http.Server{
		Handler: s.handler(ctx), ReadHeaderTimeout: headerTime, IdleTimeout: idleTime,
		BaseContext: func(net.Listener) context.Context { return ctx },
	}

	for _, l := range []net.Listener{ln, sockets} {
		if l == nil {
			continue
		}

		s.wg.Go(func() {
			if err := s.http.Serve(l); !errors.Is(err, http.ErrServerClosed) {
				s.log.Error("localnet: serving stopped", "err", err)
			}
		})
	}
	s.wg.Go(func() { s.run(ctx, cfg.SlotTime) })

	return s, nil
}

// portAttempts is how many free ports are tried until the one above is free as well.
const portAttempts = 8

// listen listens on an address and on the port above it, where Solana's clients look for subscriptions. sockets is nil where that port
// is taken.
func listen(ctx context.Context, address string) (ln, sockets net.Listener, err error) {
	network := memnet.From(ctx)
	for range portAttempts {
		if ln, err = network.Listen(ctx, address); err != nil {
			return nil, nil, err
		}

		at, ok := ln.Addr().(*net.TCPAddr)
		if !ok {
			return ln, nil, nil
		}

		host, port, err := net.SplitHostPort(address)
		if err != nil {
			return nil, nil, errors.Join(err, ln.Close())
		}

		above, err := network.Listen(ctx, net.JoinHostPort(host, strconv.Itoa(at.Port+1)))
		if err == nil {
			return ln, above, nil
		}

		if port != "0" {
			return ln, nil, nil
		}

		if err := ln.Close(); err != nil {
			return nil, nil, err
		}
	}
	ln, err = network.Listen(ctx, address)

	return ln, nil, err
}

// run moves the slots, and takes the server down when ctx ends.
func (s *Server) run(ctx context.Context, slotTime time.Duration) {
	var tick <-chan time.Time
	if slotTime > 0 {
		t := time.NewTicker(slotTime)
		defer t.Stop()
		tick = t.C
	}

	for {
		select {
		case <-ctx.Done():
			s.subs.closeAll()
			s.stopServing()
			return
		case <-tick:
			if err := s.step(false); err != nil {
				s.log.Error("localnet: the ledger stopped", "err", err)
				tick = nil
			}
		}
	}
}

// stopServing lets answers finish, but not for long.
func (s *Server) stopServing() {
	ctx, cancel := context.WithTimeout(context.Background(), shutdownTime)
	defer cancel()
	if s.http.Shutdown(ctx) != nil {
		_ = s.http.Close()
	}
}

func (s *Server) step(early bool) error {
	if err := s.ledger.tick(early); err != nil {
		return err
	}
	s.subs.notify()
	return nil
}

// Advance ends n slots at once, beside those that time ends; the cluster's clock goes on by 400 ms for each.
func (s *Server) Advance(n uint64) error {
	for range n {
		if err := s.step(true); err != nil {
			return err
		}
	}
	return nil
}

// URL is the JSON-RPC endpoint, http://….
func (s *Server) URL() string { return "http://" + s.addr }

// WebSocket is the endpoint of subscriptions, ws://…. It is the same port; the one above serves as well.
func (s *Server) WebSocket() string { return "ws://" + s.addr }

// GenesisHash identifies the cluster; it is drawn when the directory is first used.
func (s *Server) GenesisHash() solana.Hash { return s.ledger.genesisHash() }

// Slot is the newest slot.
func (s *Server) Slot() uint64 {
	s.ledger.mu.RLock()
	defer s.ledger.mu.RUnlock()
	return s.ledger.slot
}

// Close stops listening, ends the open slot and waits for all goroutines.
func (s *Server) Close() error {
	s.closing.Do(func() {
		s.cancel()
		s.wg.Wait()
		s.err = errors.Join(s.ledger.tick(false), s.ledger.journal.close())
	})
	return s.err
}

// SetFaults replaces the faults.
func (s *Server) SetFaults(f Faults) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.faults, s.rng = f, rand.New(rand.NewPCG(f.Seed, f.Seed))
}

func (s *Server) currentFaults() Faults {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.faults
}

// happens draws whether a fault with this share happens now.
func (s *Server) happens(share float64) bool {
	if share <= 0 {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.rng.Float64() < share
}
