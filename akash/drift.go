package akash

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// A home is not the only writer of its lease: another home or the Console's website can send a file too. So every
// deploy compares the home's record with the provider's manifest.

// changedElsewhere describes a lease that does not run what its home has sent last.
const changedElsewhere = "the lease has changed since this home last sent it a file"

// reconcile makes s describe what the provider runs, and refuses a file that changes what is fixed. The record of a
// lease that was taken up does not show its resources, but the Console refuses other ones by itself.
func (d *Deployer) reconcile(ctx context.Context, s *State) error {
	if s.TakenUp == "" {
		if err := checkFixed(s.SDL, d.SDL); err != nil {
			return err
		}
	}

	if s.Stage != stageLeased {
		return nil
	}

	info, err := d.deployment(ctx, s)
	if err != nil {
		return err
	}

	if err := d.readManifest(ctx, s); err != nil {
		return err
	}

	if s.TakenUp == "" {
		if d.runsAsRecorded(s) {
			return nil
		}

		s.drifted = true
		s.Digests = nil // The secrets may have changed too.
	}

	err = d.compareWithRunning(s, info)
	if err != nil && s.drifted {
		return fmt.Errorf("%s: %w", changedElsewhere, err)
	}

	return err
}

// readManifest sets s.running.
func (d *Deployer) readManifest(ctx context.Context, s *State) (err error) {
	s.running, err = d.Console.runningServices(ctx, *s.Lease)
	if err != nil {
		return usererr.Advise(fmt.Errorf("the file is not compared with the lease, so it is not sent: %w", err),
			usererr.Repeat("keep the lease, and ask the provider or deploy again later"))
	}

	return nil
}

// runsAsRecorded reports whether the provider runs the file that the home has sent last. After an update without an
// answer the file is sent again in any case, so only the volumes are compared.
func (d *Deployer) runsAsRecorded(s *State) bool {
	recorded, err := Parse([]byte(cmp.Or(s.Sent, s.SDL)))

	return err == nil && maps.EqualFunc(recorded.Services, s.running, func(sent, running Service) bool {
		if checkSameVolume(running, withValues(sent, running, nil)) != nil {
			return false
		}

		return s.Sent == "" || d.isSameService(s, sent, running)
	})
}

// isSameService reports whether a service of the record describes one of the manifest.
func (d *Deployer) isSameService(s *State, sent, running Service) bool {
	isSameValue := func(written, value string) bool {
		name, refers := secretName(written)

		switch {
		case !refers:
			return written == value
		case s.Digests[name] != "":
			return s.Digests[name] == digest(value)
		}

		return d.Secrets[name] == "" || d.Secrets[name] == value
	}

	// The record has the digest of each field of the credentials, also of one that refers to a secret.
	isSameField := func(stored, value *string) bool {
		for name := range s.Digests {
			if *stored == digest(SecretReference(name)) {
				return isSameValue(SecretReference(name), *value)
			}
		}

		return *stored == digest(*value)
	}

	return sent.Image == running.Image &&
		slices.Equal(sent.Command, running.Command) && slices.Equal(sent.Args, running.Args) &&
		maps.EqualFunc(variables(sent.Env), variables(running.Env), isSameValue) &&
		maps.Equal(sent.routes(), running.routes()) &&
		slices.EqualFunc(sent.Credentials.confidential(), running.Credentials.confidential(), isSameField)
}

// routes returns the ports and domains that a service opens to all, in a form that a file and a manifest share.
func (svc Service) routes() map[string]bool {
	routes := map[string]bool{}

	for _, e := range svc.Expose {
		if slices.ContainsFunc(e.To, func(to To) bool { return to.Global }) {
			domains := slices.Sorted(slices.Values(e.Accept))
			routes[fmt.Sprint(e.Port, cmp.Or(e.As, e.Port), e.udp(), domains)] = true
		}
	}

	return routes
}

// withValues returns svc with the values of the secrets that its variables refer to. A secret that values lacks stays
// at the Console, so it has the value that it has in the running service. The result must not be stored or printed.
func withValues(svc, running Service, values map[string]string) Service {
	held := variables(running.Env)
	svc.Env = slices.Clone(svc.Env)

	for i, entry := range svc.Env {
		name, written, _ := strings.Cut(entry, "=")

		if secret, refers := secretName(written); refers {
			svc.Env[i] = name + "=" + cmp.Or(values[secret], held[name], written)
		}
	}

	return svc
}
