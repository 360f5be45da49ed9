package akash

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// closePolls bounds the requests that wait for a closed deployment to show as closed. The Console may read from a
// node of the chain that is some blocks behind.
const closePolls = 10

// ErrNotVisible means that the API key does not show the home's deployment. That does not prove its end: the Console
// answers 404 to the key of another project or account, and keeps showing a deployment that has ended.
var ErrNotVisible = usererr.Check.Errorf("this API key does not show the home's deployment")

// notVisible returns ErrNotVisible with its cause and its remedy.
func notVisible(cause error) error {
	return usererr.Advise(fmt.Errorf("%w, which may still cost money: %w", ErrNotVisible, cause),
		usererr.Prose("use a key of the project that made it"),
		usererr.Prose("if you have seen that it has ended, `paradox akash close --forget` removes its record here"))
}

// Close closes the home's deployment, and removes its record once the Console shows it as closed or as never created.
// It returns ErrNotVisible, and keeps the record, if the key does not show the deployment.
func (d *Deployer) Close(ctx context.Context) (dseq string, err error) {
	dseq, _, err = d.End(ctx, false)
	return dseq, err
}

// End is Close, but with forget it also removes the record of a deployment that the key does not show.
func (d *Deployer) End(ctx context.Context, forget bool) (dseq string, forgotten bool, err error) {
	d.defaults()

	release, err := lockState(d.Home)
	if err != nil {
		return "", false, err
	}
	defer release()

	s, err := d.recorded()
	if err != nil {
		return "", false, err
	}

	err = d.closeRecorded(ctx, s)

	forgotten = forget && errors.Is(err, ErrNotVisible)
	if err != nil && !forgotten {
		return s.DSeq, false, err
	}

	return s.DSeq, forgotten, removeState(d.Home)
}

// closeRecorded returns nil once it has seen that nothing of a record costs money.
func (d *Deployer) closeRecorded(ctx context.Context, s *State) error {
	if s.Stage == "" {
		return ErrNoDeployment
	}
	if s.Stage == stageCreating {
		if err := d.findCreated(ctx, s); err != nil || s.DSeq == "" {
			return err
		}
	}

	if closed, err := d.Console.isClosed(ctx, s.DSeq); closed || err != nil {
		return err
	}

	failure := d.Console.Remove(ctx, s.DSeq) // It may have taken effect all the same.

	for range closePolls {
		closed, err := d.Console.isClosed(ctx, s.DSeq)
		if closed {
			return nil
		}

		failure = cmp.Or(failure, err)
		if failure != nil {
			break
		}
		if err := backoff.Sleep(ctx, d.Poll); err != nil {
			return err
		}
	}

	return usererr.Advise(fmt.Errorf("deployment %s may still cost money: %w",
		s.DSeq, cmp.Or(failure, errors.New("the Console does not show it as closed yet"))),
		usererr.Command("close it again", "akash", "close"))
}

// isClosed reports whether the Console shows a deployment as closed. It reads nothing else of the answer, because a
// provider writes parts of it, and must not be able to keep a lease alive.
func (c *Console) isClosed(ctx context.Context, dseq string) (bool, error) {
	out, err := c.getDeployment(ctx, dseq)
	if err != nil && !errors.Is(err, ErrResponse) {
		return false, err
	}

	var answer struct{ Deployment struct{ State string } }

	return envelope(out, &answer) == nil && answer.Deployment.State == stateClosed, nil
}
