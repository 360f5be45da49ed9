package akash

import (
	"crypto/sha256"
	"fmt"
	"slices"
)

// How a deployment notices that a secret has a new value, which leaves its file as it is.

// digest returns what the state keeps in the place of a confidential value.
func digest(value string) string { return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(value))) }

// differs reports whether the operator's file, or the value of one of its secrets, may not be the deployment's.
func (d *Deployer) differs(s *State) bool {
	return s.TakenUp != "" || s.drifted || storable(d.SDL) != s.SDL || len(d.rotated(s)) > 0
}

// rotated returns the names of the secrets that are set to another value than the one that was sent.
func (d *Deployer) rotated(s *State) (names []string) {
	for name, sent := range s.Digests {
		if value := d.Secrets[name]; value != "" && digest(value) != sent {
			names = append(names, name)
		}
	}

	return names
}

// rotatesVariable reports whether a rotated secret is in a container's environment, so that its pod is replaced.
func (d *Deployer) rotatesVariable(s *State) bool {
	_, svc, _ := s.service() // The state's file has been parsed before.
	rotated := d.rotated(s)
	for _, value := range variables(svc.Env) {
		if name, refers := secretName(value); refers && slices.Contains(rotated, name) {
			return true
		}
	}

	return false
}

// digests returns the state's Digests for when the operator's file has been sent.
func (d *Deployer) digests(s *State) map[string]string {
	sdl, err := Parse([]byte(d.SDL))
	if err != nil {
		return nil
	}

	out := map[string]string{}
	for _, name := range sdl.SecretNames() {
		if value := d.Secrets[name]; value != "" {
			out[name] = digest(value)
		} else if sent, known := s.Digests[name]; known {
			out[name] = sent
		}
	}

	return out
}
