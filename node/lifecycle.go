package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/phantom-paradox/paradox/internal/memnet"
	"github.com/phantom-paradox/paradox/node/monitor/errorreport"
)

// A lifecycle holds a node's background tasks and the functions that close its parts. The parts add to it while the graph is made.
type lifecycle struct {
	reporter *errorreport.Reporter // of panics; nil: they are not reported
	tasks    []func(ctx context.Context) error
	closers  []func() error // in order of construction
	lasting  []func() error // likewise, of the parts that outlast a restart; they close after all others
}

// task adds functions that run until the node's context ends.
func (l *lifecycle) task(list ...func(ctx context.Context) error) { l.tasks = append(l.tasks, list...) }

// closer adds a function that is called when the node is taken down, before those that were added earlier.
func (l *lifecycle) closer(fn func() error) { l.closers = append(l.closers, fn) }

// run runs all tasks until ctx ends; it returns an error if one of them cannot go on.
func (l *lifecycle) run(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	for _, t := range l.tasks {
		g.Go(func() error {
			if l.reporter != nil {
				defer l.reporter.ReportPanic()
			}
			if err := t(ctx); ctx.Err() == nil {
				return err
			}
			return nil // the end of a context is a clean end
		})
	}
	return g.Wait()
}

// close closes all parts in the reverse order of construction, once.
func (l *lifecycle) close() error { return errors.Join(l.closeParts(), closeAll(&l.lasting)) }

// closeParts is close without the parts that outlast a restart.
func (l *lifecycle) closeParts() error { return closeAll(&l.closers) }

func closeAll(closers *[]func() error) error {
	var errs []error
	for _, c := range slices.Backward(*closers) {
		errs = append(errs, c())
	}
	*closers = nil
	return errors.Join(errs...)
}

// listen opens the listener of a setting, which closes with the node, whether it was served or not. It returns nil for no address.
func (l *lifecycle) listen(ctx context.Context, field, addr string) (net.Listener, error) {
	if addr == "" {
		return nil, nil
	}
	port, err := memnet.From(ctx).Listen(ctx, addr)
	if err != nil {
		return nil, fmt.Errorf("%s: %w; is another node running, or is the port taken? Choose another address", field, err)
	}

	l.closer(func() error {
		if err := port.Close(); err != nil && !errors.Is(err, net.ErrClosed) {
			return fmt.Errorf("closing %s: %w", field, err)
		}
		return nil
	})
	return port, nil
}
