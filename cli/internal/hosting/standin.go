package hosting

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/setup"
	"github.com/phantom-paradox/paradox/testnet"
	"github.com/phantom-paradox/paradox/testnet/supervise"
)

// A host that cannot spare a member, such as one that has only one, runs a stand-in while a member gains weight.
// The stand-in's home stays until it is out of the committee, so the next Admit completes an interrupted change.

// standInTime bounds the four changes of the committee that a stand-in takes part in.
const standInTime = 10 * time.Minute

func (h *Host) standInHome() string {
	return filepath.Join(filepath.Dir(h.own[0].home), testnet.StandIn)
}

func (h *Host) hasStandIn() bool {
	_, err := os.Stat(h.standInHome())
	return err == nil
}

// gainWithStandIn is gainWeight for the lightest member, with a stand-in that keeps the host's quorum meanwhile.
func (h *Host) gainWithStandIn(ctx context.Context, program string) error {
	if _, err := setup.Ensure(&config.Config{Home: h.standInHome()}); err != nil {
		return err
	}

	standIn, err := loadNode(h.standInHome())
	if err != nil {
		return err
	}

	if err := h.whileRunning(ctx, program, standIn, h.rotate); err != nil {
		return err
	}
	return os.RemoveAll(standIn.home)
}

// rotate admits a stand-in, lets the lightest member gain weight, and removes the stand-in.
func (h *Host) rotate(ctx context.Context, standIn ownNode) error {
	founders := h.own
	member := h.lightest()

	h.own = append(slices.Clone(founders), standIn)
	defer func() { h.own = founders }()

	if err := h.gainWeight(ctx, standIn, 1); err != nil {
		return err
	}
	if err := h.gainWeight(ctx, member, testnet.HostWeight(len(founders))); err != nil || h.Weight(standIn.key) == 0 {
		return err
	}
	return h.change(ctx, &membership.Change{Remove: &standIn.key}, standIn.key)
}

// whileRunning runs a node on the loopback, and calls do once it is ready. The end of ctx does not interrupt do,
// because the testnet stands still without the node.
func (h *Host) whileRunning(
	ctx context.Context, program string, n ownNode, do func(context.Context, ownNode) error,
) error {
	if _, err := testnet.Fund(ctx, h.home, n.feePayer); err != nil {
		return err
	}

	ports, err := testnet.FreePorts(ctx, 1)
	if err != nil {
		return err
	}

	api := fmt.Sprint("127.0.0.1:", ports[0])
	node, err := client.New(api)
	if err != nil {
		return err
	}
	defer node.Close()

	lasting, cancel := context.WithTimeout(context.WithoutCancel(ctx), standInTime)
	defer cancel()

	log := filepath.Join(n.home, "node.log")
	process := supervise.Start(lasting, supervise.DefaultTiming(), []supervise.Command{{
		Name: filepath.Base(n.home), Path: program, Env: testnet.NodeEnvironment(), Log: log,
		Args: []string{
			"run", "--home", n.home, "--network", filepath.Join(h.home, "network.json"), "--api-listen", api,
			"--p2p-listen=/ip4/127.0.0.1/tcp/0", "--no-p2p-public", "--clock-ntp=",
		},
	}}, func(supervise.Notice) {})
	defer process.Stop()

	for node.Ready(ctx) != nil {
		if err := backoff.Sleep(ctx, poll); err != nil {
			return fmt.Errorf("a node that must stand in for one of your members is not ready; see %s: %w", log, err)
		}
	}

	h.hasChanged(lasting, n.key) // With the node back, an interrupted change may have settled.
	return do(lasting, n)
}
