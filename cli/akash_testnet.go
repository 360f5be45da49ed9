package cli

import (
	"cmp"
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
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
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
	delete(a.set, removeAfterKey)
	if len(a.set) > 0 || c.Secret {
		return badInput("--testnet founds a network of its own, and takes no settings of a node")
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
	svc := sdl.Services["node"]
	svc.Args = append(svc.Args, givenTestnetFlags(k)...)
	if after := c.Settings.Committee.RemoveAfter; after != "" {
		svc.Args = append(svc.Args, "--committee-remove-after="+after)
	}

	sdl.Services["node"] = svc

	o, err := parseDeployedTestnet(svc.Args)
	if err := cmp.Or(err, sdl.Validate()); err != nil {
		return errInput.Wrap(err)
	}
	if c.Of.Window == 0 && !c.Await {
		if c.Of.PromptSessions {
			return badInput("--prompt-sessions: it needs a window; add --window 10s")
		}

		a.note("warning: %s\n", testnet.NoWindow)
	}

	text, err := sdl.YAML()
	if err != nil {
		return err
	}

	warnOfCapacity(a, o)
	c.warnOfFlags(a, sdl)
	return a.print(map[string]any{"sdl": string(text)}, func(w io.Writer) {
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
		return svc.RoutingWarnings(), errInput.Wrap(s.CheckProcess(name, up.Home, up.Public.APIListen))
	}
	return akashstart.Check(ctx, s, parseDeployedRun, rented)
}

// parseDeployedTestnet parses and checks the command line of a testnet without running it.
func parseDeployedTestnet(args []string) (*testnet.Options, error) {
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
		return nil, usererr.Remedy(errors.New("this does not run a public testnet"),
			"`paradox akash sdl --testnet` writes the arguments")
	}

	o, err := c.Testnet.Up.options(&app{quiet: true}, parsed)
	if err := cmp.Or(err, checkRanges(parsed)); err != nil {
		return nil, err
	}
	if o.Once {
		return nil, errors.New("--once ends the container, and a provider deletes one that keeps exiting")
	}

	nodes := cmp.Or(o.Members, testnet.DefaultMembers) + max(o.Observers, 0)
	if len(o.Public.PeerListen) != nodes {
		return nil, fmt.Errorf("--p2p-listen and expose need a port for each of %s", count(nodes, "node"))
	}

	o.IntentsFile = "" // It is in the image.
	return o, o.Validate()
}

// checkTestnetUpdate is the CheckTestnet of an akash.Deployer.
func checkTestnetUpdate(current, next []string, networkFile []byte) error {
	was, err := parseDeployedTestnet(current)
	if err != nil {
		return nil //nolint:nilerr // These arguments say nothing about the testnet, and the update may fix them.
	}

	now, err := parseDeployedTestnet(next)
	if err != nil {
		return err
	}

	f, err := network.Parse(networkFile)
	if err != nil {
		return now.CheckUpdate(was, nil)
	}
	return now.CheckUpdate(was, f)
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

	weightsFlag `embed:""`
}

func (c akashAdmitCmd) Run(ctx context.Context, a *app) error {
	args := []string{"admit"}
	if c.KeepWeights {
		args = append(args, "--keep-weights")
	}
	if c.Key != "" {
		if _, err := intent.ParseKey(c.Key); err != nil {
			return badInput("the key of the new member: %w", err)
		}

		args = append(args, c.Key)
	}
	return c.runTestnet(ctx, a, args...)
}

type akashRemoveCmd struct {
	akashShellFlags `embed:""`

	Member string `arg:"" help:"Name or key of the member."`
}

func (c akashRemoveCmd) Run(ctx context.Context, a *app) error {
	return c.runTestnet(ctx, a, "remove", c.Member)
}

// runTestnet runs a testnet command in the deployment's container, and prints its answer.
func (f akashShellFlags) runTestnet(ctx context.Context, a *app, args ...string) error {
	if a.json {
		args = append(args, "--json")
	}

	ctx, cancel := context.WithTimeout(ctx, f.Wait)
	defer cancel()

	return f.withContainer(a, func(d *akash.Deployer, container *akash.Container) error {
		if args[0] == "ask" {
			if err := a.keyKeeper(d.Console, d.Home).BeforeRequest(ctx); err != nil {
				return err
			}
		}

		var answer strings.Builder
		if err := container.Testnet(ctx, &answer, args...); err != nil {
			return err
		}
		return a.print(json.RawMessage(answer.String()), func(w io.Writer) { fmt.Fprint(w, answer.String()) })
	})
}
