package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/akash"
	"github.com/phantom-paradox/paradox/cli/internal/akashstart"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/testnet"
)

// The default resources of a testnet, whose four nodes and chain share one container.
const (
	testnetCPU    = 2
	testnetMemory = "2Gi"
)

// printTestnet prints the deployment of a public testnet. node has what the flags say.
func (c akashSDLCmd) printTestnet(a *app, k *kong.Context, node akash.Node) (err error) {
	delete(a.set, "home")
	if len(a.set) > 0 || c.Await || c.Secret {
		return badInput("--testnet founds a network of its own, and takes no settings or keys of a node")
	}
	if !isGiven(k, "cpu") {
		node.CPU = testnetCPU
	}
	if !isGiven(k, "memory") {
		node.Memory = testnetMemory
	}

	if c.Price == 0 {
		node.Amount, err = priceLimit(node, c.Prices, usdPerUnit(c.AKT)[c.Denom])
		if err != nil {
			return err
		}
	}

	sdl := node.TestnetSDL()
	if err := sdl.Validate(); err != nil {
		return errInput.Wrap(err)
	}

	text, err := sdl.YAML()
	if err != nil {
		return err
	}

	c.warnOfFlags(a)
	return a.print(map[string]any{"sdl": string(text), "left_out": nil}, func(w io.Writer) {
		fmt.Fprintf(w, "# A public testnet on Akash, made by `paradox akash sdl --testnet`.\n"+
			"# `paradox akash deploy` sets --public and --p2p-announce to what the lease shows.\n%s", text)
	})
}

// checkDeployed is akashstart.Check for a file that has a node or a testnet.
func checkDeployed(ctx context.Context, s *akash.SDL, rented bool) (warnings []string, err error) {
	for name, svc := range s.Services {
		if !svc.RunsTestnet() {
			continue
		}
		if len(s.Services) > 1 {
			return nil, badInput("SDL: services: a testnet must be the only one")
		}

		up, err := parseDeployedTestnet(svc.Args)
		if err != nil {
			return nil, badInput("SDL: services.%s: args: %w", name, err)
		}
		return nil, errInput.Wrap(s.CheckProcess(name, up.Home, up.APIListen))
	}
	return akashstart.Check(ctx, s, parseDeployedRun, rented)
}

// parseDeployedTestnet parses and checks the command line of a testnet without running it.
func parseDeployedTestnet(args []string) (*testnetUpCmd, error) {
	var c cli

	exits := false
	parser, err := newParser(&c, append(onlyNamed(args),
		kong.Writers(io.Discard, io.Discard), kong.Bind(&app{out: io.Discard}), kong.Exit(func(int) { exits = true }))...)
	if err != nil {
		return nil, err
	}

	parsed, err := parser.Parse(args)
	if err != nil {
		return nil, err
	}
	if exits || parsed.Command() != "testnet up" || !isGiven(parsed, "public") {
		return nil, errors.New("this does not run a public testnet; `paradox akash sdl --testnet` writes the arguments")
	}

	up := &c.Testnet.Up
	o := testnet.Options{Chain: testnet.Chain(up.Chain), Pace: testnet.Pace(up.Pace), Window: up.Window, LAN: up.LAN}
	o.Public, err = up.public(parsed)
	if err != nil {
		return nil, err
	}

	nodes := testnet.DefaultMembers
	if up.Members != nil {
		nodes = *up.Members
	}
	if nodes += max(up.Observers, 0); len(up.Listen) != nodes {
		return nil, fmt.Errorf("--p2p-listen and expose need a port for each of %s", count(nodes, "node"))
	}
	return up, o.Validate()
}

type akashAskCmd struct {
	akashShellFlags `embed:""`

	Name string `arg:"" help:"The member's name: 1 to 32 of a-z A-Z 0-9 - _ ."`
}

func (c akashAskCmd) Run(ctx context.Context, a *app) error {
	return c.runTestnet(ctx, a, "ask", c.Name)
}

type akashAdmitCmd struct {
	akashShellFlags `embed:""`

	Key string `arg:"" optional:"" help:"The key that paradox testnet ask has printed; default: list the requests."`
}

func (c akashAdmitCmd) Run(ctx context.Context, a *app) error {
	args := []string{"admit"}
	if c.Key != "" {
		if _, err := intent.ParseKey(c.Key); err != nil {
			return badInput("the key of the new member: %w", err)
		}

		args = append(args, c.Key)
	}
	return c.runTestnet(ctx, a, args...)
}

// runTestnet runs a testnet command in the deployment's container, and prints its answer.
func (f akashShellFlags) runTestnet(ctx context.Context, a *app, args ...string) error {
	if a.json {
		args = append(args, "--json")
	}

	ctx, cancel := context.WithTimeout(ctx, f.Wait)
	defer cancel()

	return f.withContainer(a, func(_ *akash.Deployer, container *akash.Container) error {
		var answer strings.Builder
		if err := container.Testnet(ctx, &answer, args...); err != nil {
			return err
		}
		return a.print(json.RawMessage(answer.String()), func(w io.Writer) { fmt.Fprint(w, answer.String()) })
	})
}
