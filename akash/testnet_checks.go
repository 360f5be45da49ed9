package akash

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// RoutingWarnings returns why others may not reach a testnet at the domain that its service names.
func (svc Service) RoutingWarnings() (warnings []string) {
	host := svc.argument(publicFlag)
	u, err := url.Parse(host)

	isURL := err == nil && u.Host != ""
	if isURL {
		host = u.Hostname()
	}
	if _, err := netip.ParseAddr(host); err == nil || host == unknownHost || host == "" {
		return nil
	}

	if !isURL {
		warnings = append(warnings, "--public without a scheme names the port 8900; write --public=https://"+host)
	}
	if !svc.accepts(host) {
		warnings = append(warnings, fmt.Sprintf("The provider does not route %s to the testnet; "+
			"add `accept: [%s]` to the entry of expose that has `as: 80`", host, host))
	}
	return warnings
}

// checkTestnet returns an error if an update would not continue the testnet that a deployment runs.
func (d *Deployer) checkTestnet(ctx context.Context, s *State, lot *DeploymentInfo, running, next Service) error {
	if d.CheckTestnet == nil || !running.RunsTestnet() || !d.differs(s) {
		return nil
	}

	// Such a container has founded nothing with its arguments, and the update may be their correction.
	h := d.Console.Health(ctx, s, lot)
	if h.refused || h.Condition == NotStarted || h.Condition == AwaitingKeys {
		return nil
	}

	if running.homeOnVolume() != next.homeOnVolume() {
		if next.AwaitsKeys() {
			return nil
		}
		return errors.New("in another home the testnet would be founded anew: undo that, or add --await-keys")
	}

	served, _ := d.Console.NetworkFile(ctx, h) // The arguments stand in for it.
	if err := d.CheckTestnet(running.Args, next.Args, served); err != nil {
		return err
	}
	return d.checkKnownFlags(ctx, running, next)
}

// checkKnownFlags returns an error if an update keeps the image, and adds a flag that the image's release lacks.
// The testnet would keep exiting.
func (d *Deployer) checkKnownFlags(ctx context.Context, running, next Service) error {
	if d.SkipImageCheck || running.Image != next.Image || slices.Equal(running.Args, next.Args) {
		return nil
	}

	var help strings.Builder
	if c, err := d.Container(); err != nil || c.Testnet(ctx, &help, "up", "--help") != nil {
		d.Operator.Note("The container's shell does not answer, so the new flags were not compared with its release.")
		return nil //nolint:nilerr // A provider's shell must not be needed for an update.
	}

	for _, word := range next.Args {
		if flag, _, _ := strings.Cut(word, "="); strings.HasPrefix(flag, "--") && !strings.Contains(help.String(), flag) {
			return fmt.Errorf("the release in %s has no flag %s: name a newer image", next.Image, flag)
		}
	}
	return nil
}
