package akash

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

const (
	// degradedGrace is how long a degraded node gets to become healthy: most are degraded only while
	// they find peers and catch up.
	degradedGrace = 20 * time.Second
	// stuckAfter is when a container that is not ready is worth a warning. Wait may end too late for one.
	stuckAfter = time.Minute
	// firstPoll is the first pause after a start. The pauses then grow to the Deployer's Poll.
	firstPoll = 250 * time.Millisecond
	// maxUpdates bounds the restarts of one run: a new file, the forwarded ports, and the leased
	// address, which a provider may report last.
	maxUpdates = 3
)

// Await waits until the node of the home's deployment works, for instance after it has received keys.
// It sends no new file. It returns a [*NodeError] if the node does not work within Wait.
func (d *Deployer) Await(ctx context.Context) (*Result, error) {
	d.defaults()
	s, err := d.leased()
	if err != nil {
		return nil, err
	}

	r := &Result{State: s}
	return r, d.await(ctx, r, false)
}

// await polls until the node works. While deploying it also sends the node its file and addresses, and
// is content with a node that waits for keys.
func (d *Deployer) await(ctx context.Context, r *Result, deploying bool) (err error) {
	d.Operator.Note("Waiting for the node to be healthy.")
	begin, worked := d.Now(), time.Time{}
	warnOfStuck := sync.OnceFunc(func() { d.Operator.Note(stuckAdvice + ".") })
	for updates := 0; ; {
		if r.Deployment, err = d.deployment(ctx, r.State); err != nil {
			return err
		}

		if deploying && updates < maxUpdates {
			sent, err := d.update(ctx, r.State, r.Deployment)
			if err != nil {
				return err
			}
			if sent {
				updates, begin, worked = updates+1, d.Now(), time.Time{}
				continue
			}
		}

		if deploying {
			if err := r.State.remember(d.Home, r.Deployment.ActiveLease()); err != nil {
				return err
			}
		}

		h := d.health(ctx, r.State, r.Deployment)
		if r.Health = h; h.Works() && worked.IsZero() {
			worked = d.Now()
		}

		if h.Condition == NotStarted && updates > 0 && d.Now().Sub(begin) >= stuckAfter {
			warnOfStuck()
		}

		late := d.Now().Sub(begin) >= d.Wait
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case h.Condition == Healthy, h.Condition == AwaitingKeys && deploying:
			return nil
		case h.Condition == Degraded && (late || d.Now().Sub(worked) >= degradedGrace):
			return nil
		case late, h.refused:
			return d.Console.Explain(ctx, r.Deployment, h)
		}

		if err := backoff.Sleep(ctx, min(d.Poll, max(firstPoll, d.Now().Sub(begin)/2))); err != nil {
			return err
		}
	}
}

// health is the Console's Health, except that the container from before the last update does not
// count: it goes on answering until the provider replaces it.
func (d *Deployer) health(ctx context.Context, s *State, lot *DeploymentInfo) *Health {
	switch lease := lot.ActiveLease(); {
	case lease == nil:
	case !lease.Status.isSilent():
		if why := lease.Status.waiting(s.Generation); why != "" {
			return &Health{Condition: NotStarted, Findings: []string{why}}
		}
	case s.Unconfirmed:
		return unseen("it has not confirmed that the node runs the current file")
	}

	return d.Console.Health(ctx, s, lot)
}

// update sends the operator's file, with the lease's addresses for the node to announce, unless the
// provider has it. A changed file goes out at once, since it may be the fix for a node that does not
// start; new addresses wait for a ready container.
func (d *Deployer) update(ctx context.Context, s *State, lot *DeploymentInfo) (sent bool, err error) {
	lease := lot.ActiveLease()
	changed := d.differs(s) || s.Sent == ""
	if lease == nil || !changed && lease.Status.waiting(s.Generation) != "" {
		return false, nil
	}

	want, addresses, err := d.announcing(ctx, s, lease.Status)
	if err != nil || !changed && storable(want) == s.Sent {
		return false, err
	}

	if err := d.beforeUpdate(ctx, s, lot); err != nil {
		return false, err
	}

	// What the provider runs now is noted first. An earlier attempt without an answer keeps its note,
	// unless the provider has acted on it.
	before := s.Sent
	unsent := *s
	unsent.Builds = maps.Clone(s.Builds)

	if now := cmp.Or(lease.Status.generation(), s.Reported); before != "" || now > s.Generation {
		s.Generation, s.Replaces = now, lot.storedVersion()
	}

	s.Sent = ""
	s.Unconfirmed = true
	s.recordBuilds(d.builds)
	s.Hosts = s.ingress(lease.Status)
	if err := s.save(d.Home); err != nil {
		return false, err
	}

	d.Operator.Note(strings.TrimSpace("Restarting the node with its file and addresses. " + strings.Join(addresses, " ")))
	after, err := d.Console.update(ctx, lot, want, d.Secrets)
	if errors.Is(err, errOnlyPatches) {
		*s = unsent
		return false, errors.Join(err, s.save(d.Home))
	}
	if err != nil {
		return false, usererr.Advise(fmt.Errorf("sending the node its file and addresses: %w", err),
			usererr.Repeat("the lease still costs money, so deploy again"))
	}

	if after.Version != "" && after.Version == s.Replaces || sameContainers(before, want) && !d.rotatesVariable(s) {
		s.Generation = 0 // No pod will be replaced.
	}

	s.SDL, s.Sent, s.Announce, s.Replaces = storable(d.SDL), storable(want), addresses, ""
	s.Digests = d.digests(s)
	s.TakenUp = ""
	s.drifted = false
	return true, s.save(d.Home)
}

// beforeUpdate does all that must precede an update, which cannot be undone if its container does not start.
func (d *Deployer) beforeUpdate(ctx context.Context, s *State, lot *DeploymentInfo) error {
	if err := d.checkUpdate(ctx, s, lot); err != nil {
		return err
	}
	if d.restartsOld {
		d.restartsOld = false

		if err := d.prepareRestart(ctx, s, lot); err != nil {
			return err
		}
	}
	if !d.differs(s) {
		return nil
	}
	if s.drifted {
		d.Operator.Note("warning: " + changedElsewhere + ", and this file replaces that change")
	}

	return d.Operator.Update(ctx, s.DSeq)
}

// prepareRestart calls CheckMember and BeforeRestart.
func (d *Deployer) prepareRestart(ctx context.Context, s *State, lot *DeploymentInfo) error {
	if d.CheckMember == nil && d.BeforeRestart == nil {
		return nil
	}

	node, err := d.checkRestart(ctx, s, lot)
	if err != nil || d.BeforeRestart == nil {
		return err
	}

	return d.BeforeRestart(ctx, node)
}

// checkRestart surveys the node that an update would replace, and calls CheckMember where it applies.
func (d *Deployer) checkRestart(ctx context.Context, s *State, lot *DeploymentInfo) (Survey, error) {
	h := d.Console.Health(ctx, s, lot)
	node := d.Console.Survey(ctx, lot, h)

	name, next, err := (&State{SDL: d.SDL}).service()
	if err != nil || d.CheckMember == nil {
		return node, err
	}

	running := s.running[name]
	next = withValues(next, running, d.Secrets)
	getsKeys := next.AwaitsKeys() && (node.Role == NoKeys || next.homeOnVolume() != running.homeOnVolume())

	if !node.Role.MayBeMember() && !getsKeys {
		return node, nil
	}

	served, _ := d.Console.NetworkFile(ctx, h) // CheckMember can fetch it from the file's address.

	return node, d.CheckMember(ctx, next, served)
}

// announcing returns the operator's file with the addresses that the node is to announce. Addresses in
// the file itself take precedence.
func (d *Deployer) announcing(
	ctx context.Context, s *State, at *LeaseStatus,
) (file string, addresses []string, err error) {
	sdl, err := Parse([]byte(d.SDL))
	if err != nil {
		return "", nil, err
	}
	if file, err = withSuffix(d.SDL, s.Suffix); err != nil {
		return "", nil, err
	}
	if sdl.testnet() != "" {
		return d.publishing(ctx, s, file, at)
	}
	if sdl.Announces() {
		return file, strings.Split(sdl.announced(), ","), nil
	}

	if addresses = Announce(sdl, at); len(addresses) == 0 {
		addresses = s.Announce
	}

	file, err = withAnnounce(file, addresses)
	return file, addresses, err
}
