// Package akashstart checks that the node of an Akash deployment file can start. It joins packages akash
// and node, which do not import each other.
package akashstart

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/akash"
	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/setup"
)

// imageEnv has the variables of the image that decide whether a node starts.
const imageEnv = "PARADOX_HOME=/data/paradox PARADOX_NETWORK=/etc/paradox/network.json PARADOX_API_LISTEN=0.0.0.0:8080"

// A RunParser parses the arguments of `paradox run`. It returns the settings that they set, and reports
// whether the node gets keys on an empty volume.
type RunParser func(args []string) (flags map[string]any, getsKeys bool, err error)

// Check returns an error if a node of the file cannot start, and warnings about what cannot be
// known from here. It asks the network's address and endpoints. If rented is set, the file is for
// a real provider, which does not reach this machine's loopback addresses.
func Check(ctx context.Context, s *akash.SDL, parse RunParser, rented bool) (warnings []string, err error) {
	if len(s.Services) == 0 {
		return nil, usererr.Input.Errorf("SDL: services: there is none")
	}

	for _, name := range slices.Sorted(maps.Keys(s.Services)) {
		c, secrets, err := settingsOf(s.Services[name], parse)
		if err != nil {
			return nil, usererr.Input.Errorf("SDL: services.%s: %w", name, err)
		}
		if err := s.CheckProcess(name, c.Home, c.API.Listen); err != nil {
			return nil, usererr.Input.Wrap(err)
		}

		found, err := checkNetworkOf(ctx, &c.Config, secrets, rented)
		if err != nil {
			return nil, usererr.Input.Errorf("SDL: services.%s: %w", name, err)
		}
		warnings = append(warnings, found...)
	}
	return warnings, nil
}

// argumentsOf returns the arguments that paradox gets in a service.
func argumentsOf(svc akash.Service) ([]string, error) {
	// As in Kubernetes, a command replaces both the image's entry point and its arguments.
	switch {
	case len(svc.Command) > 0 && path.Base(svc.Command[0]) != "paradox":
		return nil, fmt.Errorf("command: is %q; the image has only /paradox", svc.Command[0])
	case len(svc.Command) > 0:
		return slices.Concat(svc.Command[1:], svc.Args), nil
	case len(svc.Args) == 0:
		return []string{"run", "--init"}, nil
	}

	return svc.Args, nil
}

// OwnSettings returns the settings that the operator has given to a service. A secret has its reference as its value,
// so the result is not validated.
func OwnSettings(svc akash.Service, parse RunParser) (*config.Loaded, error) {
	args, err := argumentsOf(svc)
	if err != nil {
		return nil, err
	}

	flags, _, err := parse(args)
	if err != nil {
		return nil, fmt.Errorf("args: %w", err)
	}

	env := slices.DeleteFunc(slices.Clone(svc.Env), akash.IsUsualVariable)

	c, err := config.LoadWithoutFile(config.Sources{Flags: flags, Environ: env}, nil)
	if c == nil {
		return nil, err
	}

	return c, nil
}

// settingsOf runs a service's arguments and variables through the node's own parser. Variables that
// refer to secrets have no value here; their names are returned.
func settingsOf(svc akash.Service, parse RunParser) (c *config.Loaded, secrets []string, err error) {
	args, err := argumentsOf(svc)
	if err != nil {
		return nil, nil, err
	}

	flags, getsKeys, err := parse(args)
	if err != nil {
		return nil, nil, fmt.Errorf("args: %w", err)
	}
	if args[0] != "run" || !getsKeys {
		return nil, nil, errors.New("args: must be run, then --init or --await-keys: a new volume has no keys")
	}

	env := strings.Fields(imageEnv)
	for _, e := range svc.Env {
		if name, value, _ := strings.Cut(e, "="); strings.HasPrefix(value, akash.SecretReference("")) {
			secrets = append(secrets, name)
		} else {
			env = append(env, e)
		}
	}

	c, err = config.LoadWithoutFile(config.Sources{Flags: flags, Environ: env}, secrets)
	if err == nil && len(c.Unknown) > 0 {
		err = usererr.Remedy(fmt.Errorf("env: there is no setting %s", strings.Join(c.Unknown, " or ")),
			"`paradox config` lists them")
	}
	return c, secrets, err
}

// checkNetworkOf checks that a deployed node gets its network file and has a Solana endpoint.
func checkNetworkOf(
	ctx context.Context, c *config.Config, secrets []string, rented bool,
) (warnings []string, err error) {
	practice := !rented && onLoopback(c.Network)
	for _, address := range append([]string{c.Network}, c.Chain.RPC...) {
		if !practice && onLoopback(address) {
			return nil, fmt.Errorf("env: %s is the container itself at a provider; set PARADOX_NETWORK and "+
				"PARADOX_CHAIN_RPC to addresses that it can reach", config.RedactURL(address))
		}
	}

	switch {
	case slices.Contains(secrets, "PARADOX_NETWORK"):
		return []string{"PARADOX_NETWORK is a secret, so the network was not checked"}, nil
	case !config.IsURL(c.Network):
		return []string{"The node starts only from an image that contains " + c.Network + ", and the project's image " +
			"does not: set PARADOX_NETWORK to a node's address, and PARADOX_HASH"}, nil
	case c.Hash == "":
		return nil, errors.New("env: PARADOX_HASH is missing, and a container has no terminal to confirm a network at")
	}

	f, err := setup.Fetch(ctx, c)
	if errors.Is(err, setup.ErrUnreachable) {
		return []string{fmt.Sprintf("The network was not checked: %v", err)}, nil
	}
	if err != nil {
		return nil, err
	}

	if hidesEndpoints(secrets) {
		return nil, nil
	}

	warning, err := checkEndpointsOf(ctx, c, f, practice)
	if warning != "" {
		warnings = append(warnings, warning)
	}
	return warnings, err
}

// hidesEndpoints reports whether the Solana endpoints are among the variables that refer to secrets.
func hidesEndpoints(secrets []string) bool {
	return slices.Contains(secrets, "PARADOX_CHAIN_RPC") || slices.Contains(secrets, "SOLANA_RPC_URL")
}

// CheckMember returns an error if a member would refuse to start as a service, because of its endpoints. served is
// the network file of the deployed node, or nil. A network that nobody serves passes, since the file may be the repair.
func CheckMember(ctx context.Context, svc akash.Service, parse RunParser, served []byte) error {
	if svc.RunsTestnet() {
		return nil
	}

	c, secrets, err := settingsOf(svc, parse)
	if err != nil {
		return usererr.Input.Errorf("the file was not sent, because its node would not start: %w", err)
	}

	if hidesEndpoints(secrets) {
		return nil // No file is sent without the values of its secrets.
	}

	f := networkOf(ctx, &c.Config, served)
	if f == nil {
		return nil
	}

	if risk := c.EndpointRisk(f); risk != nil {
		return usererr.Input.Errorf("the file was not sent, because its node may be a member, which would not start: "+
			"%s %s; set PARADOX_CHAIN_RPC to endpoints of two or more different providers", risk.Field, risk.Problem)
	}

	return nil
}

// networkOf returns the network of a node's settings, or nil if it is not known.
func networkOf(ctx context.Context, c *config.Config, served []byte) *network.File {
	if f, err := network.Parse(served); err == nil && (c.Hash == "" || c.Hash == f.Hash().String()) {
		return f
	}

	if config.IsURL(c.Network) {
		if f, err := setup.Fetch(ctx, c); err == nil {
			return f
		}
	}

	return nil
}

// checkEndpointsOf checks that a deployed node has a Solana endpoint of its network's cluster.
func checkEndpointsOf(ctx context.Context, c *config.Config, f *network.File, practice bool) (string, error) {
	endpoints, err := c.Endpoints(f)
	if err == nil && !practice && !slices.ContainsFunc(endpoints, func(e string) bool { return !onLoopback(e) }) {
		err = errors.New("the network file has only loopback endpoints, which a provider cannot reach")
	}
	var leftOut []string
	if err == nil {
		leftOut, err = setup.EndpointsLeftOut(ctx, c, f)
	}

	switch {
	case errors.Is(err, chainrpc.ErrNoEndpoint):
		return fmt.Sprintf("The node starts only if the provider reaches a Solana endpoint; from here, %v", err), nil
	case err != nil:
		return "", fmt.Errorf("env: PARADOX_CHAIN_RPC: %w", err)
	case len(leftOut) > 0:
		return strings.TrimSuffix(strings.Join(leftOut, " "), "."), nil
	case practice:
		return "The network is on this machine, so the file is for `paradox akash practice` only", nil
	}
	return "", nil
}

func onLoopback(address string) bool {
	u, err := url.Parse(address)
	return err == nil && config.IsLoopback(u.Hostname())
}
