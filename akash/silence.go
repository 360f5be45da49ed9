package akash

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"
)

// If a provider's API does not answer, the Console gives its lease the status null (console at d84c9e9:
// deployment-reader.service.ts:88). That says nothing about the node, so the home keeps what it needs to ask the node.

// silentProvider describes a lease without a status.
const silentProvider = "the provider is silent: the Console has no report from it on the container and its addresses"

const (
	// silenceToClose is how long a provider may be offline before the Console closes its deployments (console at
	// 01c44f8: unreachable-provider-deployments-closer.service.ts).
	silenceToClose = 14 * 24 * time.Hour
	// silenceToWarn lets a weekend's outage pass, and leaves a committee twelve days to replace the member.
	silenceToWarn = 2 * 24 * time.Hour
	// stoppedWait bounds how long the report of an end waits for the provider's record.
	stoppedWait = 10 * time.Second
)

// mayStillVote is the advice about a node that nobody can reach to stop it.
const mayStillVote = "The node may still run and vote, so give its keys to no other node. If it is a member, " +
	"have the committee admit another member in its place (docs/committee.md)"

// offlineSince returns when the Console last reached a provider that is offline, and the zero time for any other.
func (c *Console) offlineSince(ctx context.Context, provider string) (time.Time, error) {
	out, err := c.getProvider(ctx, provider)
	if err != nil {
		return time.Time{}, err
	}

	return parseOfflineSince(out)
}

func parseOfflineSince(b []byte) (time.Time, error) {
	var p struct {
		IsOnline       *bool
		LastOnlineDate time.Time
	}

	switch err := json.Unmarshal(b, &p); {
	case p.IsOnline == nil, *p.IsOnline:
		return time.Time{}, nil
	case err != nil, p.LastOnlineDate.IsZero():
		return time.Time{}, fmt.Errorf("%w: the provider is offline, without a date", ErrResponse)
	}

	return p.LastOnlineDate, nil
}

// checkProvider returns ErrEnding if a provider has been offline for silenceToWarn. The Console closes by a record of
// its own, so the date is approximate.
func (c *Console) checkProvider(ctx context.Context, provider string, now time.Time) error {
	since, err := c.offlineSince(ctx, provider)
	if since.IsZero() || now.Sub(since) < silenceToWarn {
		return err
	}

	return fmt.Errorf("%w: the Console has not reached the provider since %s UTC, and closes the deployment "+
		"around %s. %s", ErrEnding, since.UTC().Format(time.DateTime),
		since.Add(silenceToClose).UTC().Format(time.DateOnly), mayStillVote)
}

// CheckStopped returns an error if the provider of a lease that has ended is offline. Such a provider may not have
// learnt of the end, and may keep the node running.
func (c *Console) CheckStopped(ctx context.Context, provider string) error {
	ctx, cancel := context.WithTimeout(ctx, stoppedWait)
	defer cancel()

	since, _ := c.offlineSince(ctx, provider) // The end is reported in any case.
	if since.IsZero() {
		return nil
	}

	return fmt.Errorf("the provider is offline, and may not know of the end. %s", mayStillVote)
}

// CheckActive is [DeploymentInfo.CheckActive], and adds the error of CheckStopped.
func (c *Console) CheckActive(ctx context.Context, lot *DeploymentInfo) error {
	return c.withStopped(ctx, lot, lot.CheckActive())
}

// withStopped adds the error of CheckStopped to one that reports the end of a deployment.
func (c *Console) withStopped(ctx context.Context, lot *DeploymentInfo, ended error) error {
	if ended == nil || len(lot.Leases) == 0 {
		return ended
	}

	return errors.Join(ended, c.CheckStopped(ctx, lot.Leases[len(lot.Leases)-1].ID.Provider))
}

// isSilent reports whether the provider says nothing about a lease.
func (l *LeaseStatus) isSilent() bool { return l == nil || len(l.Services) == 0 }

// hosts returns the hosts of a lease's ingress.
func (l *LeaseStatus) hosts() (hosts []string) {
	if l.isSilent() {
		return nil
	}

	for _, name := range sortedKeys(l.Services) {
		hosts = append(hosts, l.Services[name].URIs...)
	}

	return hosts
}

// remember stores what the provider reports about a lease, which may be nil.
func (s *State) remember(home string, lease *Lease) error {
	if lease == nil || lease.Status.isSilent() {
		return nil
	}

	at := lease.Status
	unconfirmed := s.Unconfirmed && at.waiting(s.Generation) != ""

	if slices.Equal(s.Hosts, at.hosts()) && s.Reported == at.generation() && s.Unconfirmed == unconfirmed {
		return nil
	}

	s.Hosts = at.hosts()
	s.Reported = at.generation()
	s.Unconfirmed = unconfirmed

	return s.save(home)
}

// ingress returns the hosts that the provider reports, or else those that it reported last.
func (s *State) ingress(at *LeaseStatus) []string {
	if !at.isSilent() {
		return at.hosts()
	}

	return slices.Clone(s.Hosts)
}

// givenHosts returns the hosts among the addresses that the node was given. The record of a release before 0.8.0 has
// them only there.
func (s *State) givenHosts() (hosts []string) {
	_, sent, _ := (&State{SDL: cmp.Or(s.Sent, s.SDL)}).service() // A file that does not parse names no host.
	if public, err := url.Parse(sent.argument(publicFlag)); err == nil && public.Host != "" {
		return []string{public.Host}
	}

	for _, address := range s.Announce {
		if parts := strings.Split(address, "/"); len(parts) > 5 && parts[len(parts)-1] == "ws" {
			hosts = append(hosts, strings.TrimSuffix(net.JoinHostPort(parts[2], parts[4]), ":443"))
		}
	}

	return hosts
}
