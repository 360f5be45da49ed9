package akash

import (
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/internal/plural"
)

// MemberWindow is the notice that a member's node should have before its lease ends: a week contains the weekend after which an operator reads
// the message.
const MemberWindow = 7 * 24 * time.Hour

// The bounds that Akash's chain sets to min_window by default (AEP-82). Its governance can change them.
const (
	leastWindow = time.Hour
	mostWindow  = 30 * 24 * time.Hour
)

// Advice returns what a valid SDL leaves to be desired. Nothing of it stops a node; a member's has more to lose than an observer's.
func (s *SDL) Advice() []string {
	out := append(s.windowAdvice(), s.auditorWarnings()...)
	out = append(out, s.MemoryWarnings()...)
	for _, name := range sortedKeys(s.Services) {
		at := "services." + name + ".params.tee"
		if s.Services[name].Params.TEE == "" {
			out = append(out, at+" is not set: the provider can read the node's memory, and a member's keys in it. `cpu` asks for confidential computing, for which only providers with such hardware bid")
		} else {
			out = append(out, at+" needs an image with a base system, such as Alpine's: the one that `make image` builds does not start there. It covers the memory, not the volume")
		}
	}

	for _, name := range sortedKeys(s.Profiles.Compute) {
		for _, v := range s.Profiles.Compute[name].Resources.Storage {
			at := fmt.Sprintf("profiles.compute.%s.storage.%s", name, v.Name)
			switch v.Attributes.Class {
			case "default":
				out = append(out, at+" is of class default: the provider chooses the kind of disk; beta3 is NVMe")
			case "beta1":
				out = append(out, at+" is of class beta1, a hard disk: a member waits for the disk before each vote; beta3 is NVMe")
			}
		}
	}

	for _, name := range sortedKeys(s.Profiles.Placement) {
		for _, price := range s.Profiles.Placement[name].Pricing {
			if price.Denom == "uakt" {
				out = append(out, "profiles.placement."+name+" is priced in uakt, which Akash's chain refuses for a "+
					"new deployment: the Console, and so `paradox akash deploy`, reads the same amount as uact")
			}
		}
	}

	if n := len(s.SecretNames()); n > 0 {
		out = append(out, fmt.Sprintf("%s to secrets: Akash's Console keeps the values, and puts them into the container, where the provider can read them", plural.Count(n, "reference")))
	}
	return out
}

// backupMemory is the memory, in MiB, in which a backup fits beside a node under load: see leastMemory, and add the
// 257 MiB with which scrypt seals the keys.
const backupMemory = 768

// MemoryWarnings describes the profiles whose memory may not suffice for a backup or a move.
func (s *SDL) MemoryWarnings() (warnings []string) {
	for _, name := range sortedKeys(s.Profiles.Compute) {
		size := s.Profiles.Compute[name].Resources.Memory.Size
		if gibibytes, err := parseGiB(size); err == nil && gibibytes*1024 < backupMemory {
			warnings = append(warnings, fmt.Sprintf("profiles.compute.%s has %s of memory: a backup or a move needs "+
				"257 MiB beside the node, and the provider kills a container that exceeds its memory. The size cannot "+
				"change later, so give a member %dMi or more", name, size, backupMemory))
		}
	}

	return warnings
}

// windowAdvice checks the notice before the lease ends.
func (s *SDL) windowAdvice() []string {
	const at = "reclamation.min_window"
	if s.Reclamation == nil {
		return []string{fmt.Sprintf("%s is not set: a provider may end the lease at any moment, and the volume ends with "+
			"it. For a member's node use %.0fh; only providers that grant it bid", at, MemberWindow.Hours())}
	}

	d, err := time.ParseDuration(s.Reclamation.MinWindow)
	switch {
	case err != nil: // Validate names it
		return nil
	case d < leastWindow || d > mostWindow:
		return []string{fmt.Sprintf("%s is %s: the chain takes %.0fh to %.0fh, unless its governance has changed that", at, s.Reclamation.MinWindow, leastWindow.Hours(), mostWindow.Hours())}
	case d < MemberWindow:
		return []string{fmt.Sprintf("%s is %s: a member's operator has no longer to notice and to move the node; %.0fh is a week", at, s.Reclamation.MinWindow, MemberWindow.Hours())}
	}
	return nil
}
