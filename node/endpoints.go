package node

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/standby"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
)

const (
	// recheckWait bounds the check of the endpoints in a home that has passed it before.
	recheckWait = 3 * time.Second

	// standbyAfter is how long the first check may take before probes are answered in the node's place.
	standbyAfter = time.Second

	// longestCheckPause bounds the pause between two attempts of the first check.
	longestCheckPause = 15 * time.Second
)

// openChain connects the Solana endpoints, or returns nil in tests with a vault in memory. It makes sure that they are
// enough for a member, and show the network's cluster and program. A restart checks nothing: the node has run with
// these endpoints, and no amendment concerns them.
func openChain(ctx context.Context, g resources) (_ *rpc.Pool, err error) {
	isFirst := g.handover == nil
	if isFirst {
		if err := g.refuseOneProvider(g.cfg.Settings); err != nil {
			return nil, err
		}
	}
	if g.cfg.vault != nil {
		return nil, nil
	}

	if g.rpc, err = openEndpoints(ctx, g); err != nil {
		return nil, fmt.Errorf("chain: %w", err)
	}
	if isFirst {
		err = g.refuseOneProviderLeft()
	}
	return g.rpc, err
}

// openEndpoints makes the pool of endpoints, and at the first start checks what they show.
func openEndpoints(ctx context.Context, g resources) (*rpc.Pool, error) {
	urls := endpointsOf(g.cfg)
	if len(urls) == 0 {
		return nil, errors.New("no Solana RPC endpoint; set chain.rpc, or PARADOX_CHAIN_RPC, " +
			"or name one in the network file")
	}

	var err error
	g.rpc, err = rpc.New(ctx, rpc.Config{Endpoints: urls, Genesis: solana.Hash(g.cfg.File.Cluster), Lazy: true,
		Logger: g.log.With("part", "chain")})
	if err != nil {
		return nil, err
	}
	g.life.closer(g.rpc.Close)
	g.life.task(g.rpc.Run)

	if g.handover != nil {
		return g.rpc, nil
	}
	if records.IsBound(g.store) {
		return g.rpc, g.recheckEndpoints(ctx)
	}
	return g.rpc, g.awaitEndpoints(ctx)
}

// refuseOneProvider returns the risk of the settings' endpoints if the settled state names this node as a member.
func (g resources) refuseOneProvider(settings *config.Config) error {
	risk := settings.EndpointRisk(g.cfg.File)
	if risk == nil {
		return nil
	}

	settled, err := snapshot.Settled(g.store, g.cfg.File)
	if err != nil || network.IndexOf(settled.Members(), g.self) < 0 {
		return err
	}
	return risk
}

// refuseOneProviderLeft is refuseOneProvider without the endpoints that have shown another cluster, because the pool
// believes the others without them.
func (g resources) refuseOneProviderLeft() error {
	var left []string
	for i, h := range g.rpc.Health() {
		if !h.WrongCluster {
			left = append(left, endpointsOf(g.cfg)[i])
		}
	}

	if err := g.refuseOneProvider(g.cfg.Settings.WithEndpoints(left)); err != nil {
		return fmt.Errorf("%s Without it, %w", strings.Join(g.rpc.LeftOut(), " "), err)
	}
	return nil
}

func (g resources) checkEndpoints(ctx context.Context) error {
	if err := g.rpc.Check(ctx); err != nil {
		return err
	}
	return inspect.CheckProgram(ctx, g.cfg.File, chain.SourcesOf(g.rpc))
}

// isMismatch reports whether all endpoints show another cluster, or too few show the network's program.
func isMismatch(err error) bool {
	return errors.Is(err, rpc.ErrWrongCluster) || errors.Is(err, inspect.ErrProgram)
}

// recheckEndpoints is for a home that has seen the network's program. The node may start without an
// answer, because that program is final, and the pool checks each endpoint's cluster before its first use.
func (g resources) recheckEndpoints(ctx context.Context) error {
	brief, cancel := context.WithTimeout(ctx, recheckWait)
	defer cancel()
	err := g.checkEndpoints(brief)
	if err == nil || ctx.Err() != nil {
		return err
	}
	if isMismatch(err) && !g.isOneOfSeveral(err) {
		return err
	}

	g.log.Warn("the node starts, and waits for a Solana RPC endpoint", "endpoints", describeEndpoints(g.rpc), "err", err)
	return nil
}

// isOneOfSeveral reports whether a mismatch is the word of a single endpoint, and there are others. CheckProgram joins
// one error for each endpoint that shows another program.
func (g resources) isOneOfSeveral(mismatch error) bool {
	each, ok := mismatch.(interface{ Unwrap() []error })
	return ok && errors.Is(mismatch, inspect.ErrProgram) && len(each.Unwrap()) == 1 && len(chain.SourcesOf(g.rpc)) > 1
}

// awaitEndpoints is for a home that has not seen the network's program, and must before its node
// starts. It waits for a rate limit to pass. It waits for an endpoint that does not answer only if
// the home holds the network's data: in a new one, the cause is more likely a wrong address.
func (g resources) awaitEndpoints(ctx context.Context) error {
	if g.cfg.replay { // An audit is a command, and has to end.
		return g.checkEndpoints(ctx)
	}
	used, err := records.HasNetworkData(g.store)
	if err != nil {
		return err
	}

	waiting, cancel := context.WithCancel(ctx)
	var standing sync.WaitGroup
	standing.Go(func() { g.standBy(waiting) })
	defer standing.Wait()
	defer cancel()

	for pause := (backoff.Pause{First: time.Second, Longest: longestCheckPause}); ; {
		err := g.checkEndpoints(ctx)
		if err == nil || isMismatch(err) || !used && !rpc.IsTemporary(err) {
			return err
		}
		if err := pause.Wait(ctx); err != nil {
			return err
		}
	}
}

// standBy reports that the start waits for the endpoints, in the log and to probes, until ctx ends.
func (g resources) standBy(ctx context.Context) {
	if backoff.Sleep(ctx, standbyAfter) != nil {
		return
	}
	g.log.Info("the start waits for a Solana RPC endpoint", "endpoints", describeEndpoints(g.rpc))
	if g.api == nil {
		return
	}

	stop := standby.Serve(g.api, standby.UnhealthyHandler(func() standby.Reason {
		return standby.Reason{Detail: "the start waits for a Solana RPC endpoint: " + describeEndpoints(g.rpc),
			Remedy: "The node starts by itself once an endpoint answers; chain.rpc names others."}
	}))
	defer stop()
	<-ctx.Done()
}

// describeEndpoints returns the last failure of each endpoint.
func describeEndpoints(pool *rpc.Pool) string {
	var list []string
	for i, h := range pool.Health() {
		state := "has not answered yet"
		switch {
		case h.Limited:
			state = "is at its rate limit: " + h.Error
		case h.Error != "":
			state = "fails: " + h.Error
		}
		list = append(list, fmt.Sprintf("endpoint %d %s", i+1, state))
	}
	return strings.Join(list, "; ")
}
