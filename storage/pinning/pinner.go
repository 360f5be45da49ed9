package pinning

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/fxamacker/cbor/v2"
	"github.com/ipfs/go-cid"
	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	// MaxServices bounds the number of services: each has a goroutine and gets every batch.
	MaxServices = 8
	// bucketName is the store's bucket with the queues.
	bucketName  = "pinning"
	dialTimeout = 10 * time.Second // per delegate
)

// Dialer connects to a peer. Services name peers of theirs that wait for the blocks.
type Dialer interface {
	Connect(ctx context.Context, p peer.AddrInfo) error
}

// Config is everything that New needs.
type Config struct {
	Store    *storage.Store
	Services []Service
	// Name begins the names of this node's pins at the services. Pins with other names are not removed.
	Name      string
	Origins   func() []string // multiaddrs with /p2p/ID from which services can fetch the blocks; nil: none
	Dialer    Dialer          // nil: delegates are not dialled
	Intervals Intervals
	HTTP      http.RoundTripper // nil: a transport of its own per service
	Logger    *slog.Logger
}

// Pinner requests the newest root from each service until it is pinned.
type Pinner struct {
	cfg      Config
	log      *slog.Logger
	bucket   *storage.Bucket
	services []*serviceQueue
}

// serviceQueue is the queue of one service.
type serviceQueue struct {
	host    string
	client  *client
	changed notify.Notifier

	mu        sync.Mutex
	scheduler *scheduler
}

// New loads the stored queues. Run processes them.
func New(cfg Config) (*Pinner, error) {
	if len(cfg.Services) > MaxServices {
		return nil, fmt.Errorf("%d pinning services: at most %d", len(cfg.Services), MaxServices)
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}

	bucket, err := cfg.Store.Bucket(bucketName)
	if err != nil {
		return nil, fmt.Errorf("open the pinning queue: %w", err)
	}

	p := &Pinner{cfg: cfg, log: cfg.Logger, bucket: bucket}
	hosts := map[string]bool{}
	for _, s := range cfg.Services {
		if err := s.Validate(); err != nil {
			return nil, err
		}
		if hosts[s.Host()] {
			return nil, fmt.Errorf("pinning service %s is configured twice; use one account per host", s.Host())
		}

		hosts[s.Host()] = true
		rows, err := p.load(s.Host())
		if err != nil {
			return nil, err
		}

		p.services = append(p.services, &serviceQueue{host: s.Host(), client: newClient(s, cfg.Name, cfg.HTTP, cfg.Intervals.withDefaults().Answer, time.Now),
			changed: notify.New(), scheduler: newScheduler(cfg.Intervals, rows)})
	}

	return p, nil
}

// pinKey is host, 0, height; a host contains no 0. Pins of a service that is no longer configured stay, in case it returns.
func pinKey(host string, height uint64) []byte {
	return binary.BigEndian.AppendUint64(append([]byte(host), 0), height)
}

func (p *Pinner) load(host string) ([]*remotePin, error) {
	var rows []*remotePin
	var bad error
	prefix := append([]byte(host), 0)
	err := p.bucket.Iterate(prefix, func(_, value []byte) bool {
		r := new(remotePin)
		if bad = cbor.Unmarshal(value, r); bad == nil {
			rows = append(rows, r)
		}
		return bad == nil
	})
	if err = errors.Join(err, bad); err != nil {
		return nil, fmt.Errorf("read the pinning queue of %s: %w", host, err)
	}
	return rows, nil
}

// save writes the changes of a queue; w.mu is held. After an error they are written with the next change.
func (p *Pinner) save(w *serviceQueue) error {
	batch := p.cfg.Store.Batch()
	for height, r := range w.scheduler.dirty {
		value, err := cbor.Marshal(r)
		if err != nil {
			return fmt.Errorf("write the pinning queue of %s: %w", w.host, err)
		}

		batch.Set(p.bucket, pinKey(w.host, height), value)
	}

	for height := range w.scheduler.deleted {
		batch.Delete(p.bucket, pinKey(w.host, height))
	}

	if err := batch.Commit(storage.Buffered); err != nil {
		return fmt.Errorf("write the pinning queue of %s: %w", w.host, err)
	}

	clear(w.scheduler.dirty)
	clear(w.scheduler.deleted)
	return nil
}

// Pin queues a root at every service, and returns once that is stored. A root links to the root of the height before.
func (p *Pinner) Pin(height uint64, root cid.Cid) error {
	var errs []error
	for _, w := range p.services {
		w.mu.Lock()
		w.scheduler.enqueue(height, root.Bytes(), time.Now())
		errs = append(errs, p.save(w))
		w.mu.Unlock()
		w.changed.Notify()
	}
	return errors.Join(errs...)
}

// Run processes the queues until ctx ends.
func (p *Pinner) Run(ctx context.Context) error {
	var all sync.WaitGroup
	for _, w := range p.services {
		all.Go(func() { p.runService(ctx, w) })
	}
	all.Wait()
	return nil
}

func (p *Pinner) runService(ctx context.Context, w *serviceQueue) {
	defer w.client.close()
	for ctx.Err() == nil {
		sweep := p.sweep(ctx, w)
		v, r, again, err := p.startStep(w)
		if p.cfg.Store.Jobs().Report("storing the queue of a pinning service", err) != nil {
			p.log.Warn("cannot write the pinning queue; retrying later", "service", w.host, "error", err)
			again = time.Now().Add(p.cfg.Intervals.withDefaults().PollMax)
			v = actionNone
		}

		if v == actionNone {
			if again.IsZero() || !sweep.IsZero() && sweep.Before(again) {
				again = sweep
			}
			w.sleep(ctx, again)
			continue
		}

		var origins []string
		if v == actionAdd && p.cfg.Origins != nil {
			origins = p.cfg.Origins()
		}

		a, peers := w.client.do(ctx, v, *r, origins)
		if ctx.Err() != nil {
			return // the stored pin is marked as requested: the next process looks for it
		}

		if err := p.finishStep(w, v, r, a); p.cfg.Store.Jobs().Report("storing the answer of a pinning service", err) != nil {
			p.log.Warn("cannot write the pinning queue", "service", w.host, "error", err)
		}

		p.dial(ctx, peers)
	}
}

// startStep chooses the next action. It records that a pin is requested before the request is sent.
func (p *Pinner) startStep(w *serviceQueue) (action, *remotePin, time.Time, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := time.Now()
	v, r, again := w.scheduler.next(now)
	if v == actionAdd {
		w.scheduler.markRequested(r, now)
	}
	return v, r, again, p.save(w)
}

// finishStep applies a response and logs changes.
func (p *Pinner) finishStep(w *serviceQueue, v action, r *remotePin, a response) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	before := w.scheduler.problem
	w.scheduler.apply(v, r, a, time.Now())
	switch problem := w.scheduler.problem; {
	case problem != "" && problem != before:
		p.log.Warn("a pinning service failed", "service", w.host, "height", r.Height, "problem", problem)
	case v != actionRemove && r.State == statePinned && r.Polls == 0 && a.outcome == outcomeOK:
		p.log.Debug("pinned", "service", w.host, "height", r.Height)
	}
	return p.save(w)
}

// sleep waits until the given time, a new root, or the end of ctx.
func (w *serviceQueue) sleep(ctx context.Context, until time.Time) {
	var due <-chan time.Time
	if !until.IsZero() {
		t := time.NewTimer(time.Until(until))
		defer t.Stop()
		due = t.C
	}
	select {
	case <-ctx.Done():
	case <-w.changed:
	case <-due:
	}
}

// dial connects to the peers that a service named, all at once: they fetch the blocks over these connections.
func (p *Pinner) dial(ctx context.Context, peers []peer.AddrInfo) {
	if p.cfg.Dialer == nil {
		return
	}
	var all sync.WaitGroup
	for _, q := range peers {
		all.Go(func() {
			short, cancel := context.WithTimeout(ctx, dialTimeout)
			defer cancel()
			if err := p.cfg.Dialer.Connect(short, q); err != nil {
				p.log.Debug("cannot dial a peer of a pinning service", "peer", q.ID, "error", err)
			}
		})
	}
	all.Wait()
}

// Status is the state of one service.
type Status struct {
	Host     string
	Height   uint64    // newest batch that it holds, with all batches before; 0: none
	Waiting  time.Time // since when a newer batch waits; zero: none does
	Resting  bool      // it failed, and no request is sent for now
	Refused  bool      // it rejected the token
	Problem  string    // of its last response; "" after a success
	Failures uint64    // since the start
	Lost     uint64    // pins that it lost, since the start
}

// Status returns the state of every service, in the order of the configuration.
func (p *Pinner) Status() []Status {
	now := time.Now()
	var out []Status
	for _, w := range p.services {
		w.mu.Lock()
		d := w.scheduler
		out = append(out, Status{Host: w.host, Height: d.height(), Waiting: d.oldest(), Resting: d.notBefore.After(now), Refused: d.unauthorized,
			Problem: d.problem, Failures: d.failures, Lost: d.lost})
		w.mu.Unlock()
	}
	return out
}
