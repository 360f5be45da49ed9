package akash

import (
	"context"
	"crypto/rand"
	"slices"
	"strings"
)

// What a deployment does about the account's other deployments.

// newSuffix returns an ending for the names of a deployment's endpoints. A provider identifies a leased
// address by account and name, and withholds it from a second lease (provider: DeclareIP in
// cluster/kube/cluster_ip_connections.go).
func newSuffix() string { return "-" + strings.ToLower(rand.Text()[:8]) }

// withSuffix returns a file in which the name of each endpoint ends in suffix.
func withSuffix(text, suffix string) (string, error) {
	s, err := Parse([]byte(text))
	if err != nil || suffix == "" || len(s.Endpoints) == 0 {
		return text, err
	}

	renamed := map[string]Endpoint{}
	for name, e := range s.Endpoints {
		renamed[name+suffix] = e
	}
	s.Endpoints = renamed

	for _, svc := range s.Services {
		for _, e := range svc.Expose {
			for i := range e.To {
				if e.To[i].IP != "" {
					e.To[i].IP += suffix
				}
			}
		}
	}

	b, err := s.YAML()
	return string(b), err
}

// AwaitsKeys reports whether the service's node waits for the keys of another one.
func (svc Service) AwaitsKeys() bool {
	return slices.ContainsFunc(slices.Concat(svc.Command, svc.Args), func(word string) bool {
		return word == "--await-keys" || word == "--await-keys=true"
	})
}

// skipOldProviders rules out the bids of the providers that a node may be moving away from: those that
// run another deployment of the account. If these are several and no other one bids, only those that are
// ending a lease stay ruled out.
func (d *Deployer) skipOldProviders(ctx context.Context, s *State, offers []Offer) error {
	lots, err := d.Console.Deployments(ctx)
	if err != nil {
		return err
	}

	used, reclaiming := map[string]bool{}, map[string]bool{}
	for _, lot := range lots {
		if lease := lot.ActiveLease(); lease != nil && lease.ID.DSeq != s.DSeq {
			used[lease.ID.Provider] = true
			if lease.State == stateReclaiming {
				reclaiming[lease.ID.Provider] = true
			}
		}
	}

	skipped := used
	fresh := slices.ContainsFunc(offers, func(o Offer) bool { return o.Lacks == "" && !used[o.ID.Provider] })
	if len(used) > 1 && !fresh {
		skipped = reclaiming
	}

	for i, o := range offers {
		if o.Lacks == "" && skipped[o.ID.Provider] {
			offers[i].Lacks = "runs another node of this account; --provider takes it anyway"
		}
	}

	return nil
}
