package chainsim

import (
	"context"
	"encoding/base64"
	"errors"
	"reflect"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"
)

const (
	// hangTime is how long a request to an endpoint that hangs takes to fail: the default timeout of a pool.
	hangTime = 10 * time.Second
	// lagBlocks is how far an endpoint that lags is behind.
	lagBlocks = 12
)

// Codes of errors, from Agave's rpc-client-api/src/custom_error.rs, and that of the public endpoints' rate limit.
const (
	codeSimulation   = -32002
	codeUnknownBound = -32020
	codeLimit        = 429
)

var errDown = errors.New("the endpoint does not answer")

// An Endpoint is the RPC service of a cluster. It fills in results without JSON, and can serve several nodes.
type Endpoint struct {
	Name string
	// Polled is called for each read of the finalised vault. It is optional.
	Polled func()

	env     *Env
	cluster *Cluster
	latency time.Duration

	fault Fault
	since int // since is the final block when the fault began.
	fork  *fork
	had   []Fault // had has all faults so far.
	// next begins after fuse more answers, unless fuse is 0.
	next Fault
	fuse int
}

// NewEndpoint returns an endpoint without a fault, whose answers take from half of a latency to all of it.
func NewEndpoint(env *Env, c *Cluster, name string, latency time.Duration) *Endpoint {
	return &Endpoint{Name: name, env: env, cluster: c, latency: latency}
}

// Set gives the endpoint a fault in place of the one that it has.
func (e *Endpoint) Set(f Fault) {
	e.fuse = 0
	if f == e.fault {
		return
	}

	e.env.Reach(string(f))
	e.had = append(e.had, f)
	e.fault = f
	e.since = e.cluster.final

	if f == Forges {
		e.forge()
	}
}

// forge forks the chain. The amount differs each time, so two endpoints do not collude.
func (e *Endpoint) forge() { e.fork = e.cluster.forge(1 + e.env.Uint64N(1<<40)) }

// SetAfter is Set after so many more answers, and so in the middle of whatever a node is doing.
func (e *Endpoint) SetAfter(answers int, f Fault) {
	e.next = f
	e.fuse = answers
}

// burn counts an answer for SetAfter.
func (e *Endpoint) burn() {
	if e.fuse == 1 {
		e.Set(e.next)
	}

	e.fuse = max(e.fuse-1, 0)
}

// countHad counts the endpoints that have ever had a fault of some kind.
func countHad(list []*Endpoint, kind func(Fault) bool) (count int) {
	for _, e := range list {
		if slices.ContainsFunc(e.had, kind) {
			count++
		}
	}

	return count
}

// serve answers a request.
func (e *Endpoint) serve(ctx context.Context, out any, method string, params []any) error {
	if err := wait(ctx, e.delay(method)); err != nil {
		return err
	}

	defer e.burn()

	switch {
	case e.fault == Down, e.fault == Hangs, e.fault == Flaky && e.env.oneIn(4):
		return errDown
	case e.fault == Limits && e.env.oneIn(2):
		return &jsonrpc.RPCError{Code: codeLimit, Message: "Too many requests"}
	}

	result, err := e.answer(method, params)
	if err == nil {
		reflect.ValueOf(out).Elem().Set(reflect.ValueOf(result))
	}

	return err
}

// delay draws how long a request takes.
func (e *Endpoint) delay(method string) time.Duration {
	switch {
	case e.fault == Hangs:
		return hangTime
	case e.fault == Endless && method == "getSignaturesForAddress":
		return 2 * time.Second
	default:
		return e.env.between(e.latency/2, e.latency)
	}
}

func (e *Endpoint) answer(method string, params []any) (any, error) {
	if err := e.refusal(method, params); err != nil {
		return nil, err
	}

	switch method {
	case "getGenesisHash":
		return e.genesis(), nil
	case "getSlot":
		return e.slot(), nil
	case "getMultipleAccounts":
		return e.vaultAndClock(params[1].(rpc.M)["commitment"].(rpc.CommitmentType)), nil
	case "getSignaturesForAddress":
		return e.list(params[1].(rpc.M))
	case "getTransaction":
		return e.transactionAs(params[0], params[1].(rpc.M))
	case "getAccountInfo":
		account := e.cluster.Account(params[0].(solana.PublicKey))

		return &rpc.GetAccountInfoResult{Value: &rpc.Account{Lamports: account.Lamports}}, nil
	case "getBlockHeight":
		return e.blockHeight(), nil
	case "getLatestBlockhash":
		return e.latestBlockhash(), nil
	case "getRecentPrioritizationFees":
		return e.prices(), nil
	case "getSignatureStatuses":
		return e.statuses(params[0].([]solana.Signature)), nil
	case "sendTransaction":
		raw := sure(base64.StdEncoding.DecodeString(params[0].(string)))

		return e.send(e.cluster.receive(raw), params[1].(rpc.M)["skipPreflight"] == true)
	default:
		panic("the simulated endpoint lacks the method " + method)
	}
}

// final returns the height of the newest block that the endpoint knows to be final.
func (e *Endpoint) final() int {
	switch e.fault {
	case Lags:
		return max(e.since, e.cluster.final-lagBlocks)
	case Stands:
		return e.since
	default:
		return e.cluster.final
	}
}

// tip returns the height of the newest block that the endpoint knows.
func (e *Endpoint) tip() int {
	if e.fault == Lags {
		return max(e.since, len(e.cluster.blocks)-1-lagBlocks)
	}

	return len(e.cluster.blocks) - 1
}
