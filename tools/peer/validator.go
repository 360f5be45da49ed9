package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	dbm "github.com/cometbft/cometbft-db"
	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/privval"
	"github.com/cometbft/cometbft/proxy"
)

// validatorArg makes this program a validator. That reads its settings from its standard input as JSON, and answers
// each further value there with its usage. It ends with that input, so it cannot outlive its parent.
const validatorArg = "validator"

// settings has all that a validator needs besides its home.
type settings struct {
	Form   form
	Config *config.Config
}

// usage is what a validator has done since its start. The kvstore has no counts.
type usage struct {
	counts
	Processor time.Duration
}

// A validator is a running process, as its parent sees it.
type validator struct {
	rpc     *client
	process *exec.Cmd
	in      *json.Encoder
	out     *json.Decoder
}

// start returns a validator as soon as it listens.
func start(ctx context.Context, s settings) (*validator, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}

	process := exec.CommandContext(ctx, self, validatorArg)
	process.Stderr = os.Stderr
	in, inErr := process.StdinPipe()
	out, outErr := process.StdoutPipe()
	if err := errors.Join(inErr, outErr); err != nil {
		return nil, err
	}
	if err := process.Start(); err != nil {
		return nil, err
	}

	v := &validator{
		rpc:     newClient(strings.Replace(s.Config.RPC.ListenAddress, "tcp", "http", 1)),
		process: process, in: json.NewEncoder(in), out: json.NewDecoder(out),
	}
	if err = v.in.Encode(s); err == nil {
		_, err = v.usage()
	}
	if err != nil {
		v.stop()
		return nil, err
	}
	return v, nil
}

func (v *validator) usage() (u usage, err error) {
	if err = v.in.Encode(struct{}{}); err == nil {
		err = v.out.Decode(&u)
	}
	if err != nil {
		return u, fmt.Errorf("asking the validator at %s for its usage: %w", v.rpc.url, err)
	}
	return u, nil
}

// stop kills the validator, whose data is of no further use.
func (v *validator) stop() {
	_ = v.process.Process.Kill()
	_ = v.process.Wait()
}

func isValidator() bool { return len(os.Args) == 2 && os.Args[1] == validatorArg }

// serve runs a validator in this process until its input ends.
func serve(input io.Reader, output io.Writer) error {
	in, out := json.NewDecoder(input), json.NewEncoder(output)
	var s settings
	if err := in.Decode(&s); err != nil {
		return fmt.Errorf("reading the validator's settings: %w", err)
	}

	a, err := startNode(s)
	if err != nil {
		return fmt.Errorf("starting CometBFT: %w", err)
	}

	for in.Decode(new(struct{})) == nil {
		if err := out.Encode(usage{a.counted(), processorTime()}); err != nil {
			return err
		}
	}
	return nil
}

// processorTime returns the time that this process has run, in user code and in the system.
func processorTime() time.Duration {
	var used syscall.Rusage

	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &used) // It fails only for invalid arguments.

	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// startNode starts CometBFT, and returns the payments application. The kvstore leaves that unused.
func startNode(s settings) (*app, error) {
	c := s.Config
	db, err := dbm.NewDB("app", dbm.BackendType(c.DBBackend), c.DBDir())
	if err != nil {
		return nil, err
	}

	identity, err := p2p.LoadNodeKey(c.NodeKeyFile())
	if err != nil {
		return nil, err
	}

	a := newApp(db, s.Form == formPayments)
	application := proxy.NewConnSyncLocalClientCreator(a)
	if s.Form == formKVStore {
		application = proxy.DefaultClientCreator("kvstore", c.ABCI, c.DBDir()) // as `--proxy_app kvstore` does
	}

	signer := privval.LoadFilePV(c.PrivValidatorKeyFile(), c.PrivValidatorStateFile())
	n, err := node.NewNode(context.Background(), c, signer, identity, application, node.DefaultGenesisDocProviderFunc(c),
		config.DefaultDBProvider, node.DefaultMetricsProvider(c.Instrumentation), log.NewNopLogger())
	if err != nil {
		return nil, err
	}
	return a, n.Start()
}
