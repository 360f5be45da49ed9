package testnet

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/chain/localnet"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/program"
	"github.com/phantom-paradox/paradox/testnet/supervise"
)

// validatorName is the program of Agave that is a validator and a cluster of its own.
const validatorName = "solana-test-validator"

const (
	// validatorWait is how long a validator may take until it makes slots: seconds, and a minute on a busy machine that also replays a ledger.
	validatorWait = 3 * time.Minute
	// validatorShreds is how much history it keeps. By default it forgets transactions after some minutes, and a new node needs them.
	validatorShreds = 100_000_000
	// deployLamports pay for the vault program, whose rent is less than one SOL.
	deployLamports = 10 * solana.LAMPORTS_PER_SOL
	// mostSlots is more than a validator makes in a second: slots take 300 ms or more.
	mostSlots = 6
	// measureFor is how long founding watches the cluster's slots.
	measureFor = 3 * time.Second
	// codeNoMethod is JSON-RPC's answer to a method that the server lacks.
	codeNoMethod = -32601
)

// errServesNoReads means that the validator lacks the RPC methods that read the chain.
var errServesNoReads = usererr.Remedy(errors.New("it does not serve getSlot, so it serves no reads"),
	"name one of Agave 4 with --validator, or run `make validator`, which builds it")

// A validator is a Solana validator in a process that is started again when it dies. Its ledger brings its chain back.
type validator struct {
	url     string
	genesis solana.Hash
	process *supervise.Supervisor
}

func (r *running) startValidator(ctx context.Context, dir string) (cluster, error) {
	binary, err := validatorBinary(r.o.Validator)
	if err != nil {
		return nil, err
	}
	files, _, err := installPrograms(dir)
	if err != nil {
		return nil, err
	}
	delete(files, localnet.DefaultVaultProgram()) // it is deployed by transactions
	args, err := r.validatorArguments(ctx, dir, files)
	if err != nil {
		return nil, err
	}

	log := filepath.Join(r.home, logDir, "validator.log")
	v := &validator{url: "http://" + r.settings.RPC}
	v.process = supervise.Start(ctx, supervise.DefaultTiming(), []supervise.Command{{Name: "the validator", Path: binary, Args: args, Env: os.Environ(), Log: log}}, r.notice)
	if err := v.ready(ctx); err != nil {
		tail, _ := supervise.Tail(log) // what cannot be read is not shown
		return nil, errors.Join(fmt.Errorf("starting %s: %w; the end of %s:\n%s", binary, err, log, tail), v.Close())
	}
	r.screen.say("a Solana validator answers at %s", v.url)
	return v, nil
}

// validatorArguments returns the command line. With a ledger that exists the validator takes the genesis from there, and ignores programs and pace.
func (r *running) validatorArguments(ctx context.Context, dir string, programs map[solana.PublicKey]string) ([]string, error) {
	_, port, err := net.SplitHostPort(r.settings.RPC)
	if err != nil {
		return nil, fmt.Errorf("the chain's address: %w", err)
	}
	faucet, err := FreePorts(ctx, 1)
	if err != nil {
		return nil, err
	}

	args := []string{
		"--ledger", filepath.Join(dir, "ledger"), "--rpc-port", port, "--faucet-port", strconv.Itoa(faucet[0]), "--bind-address", "127.0.0.1",
		"--limit-ledger-size", strconv.Itoa(validatorShreds), "--quiet",
	}
	if r.settings.Pace == Solana || r.settings.Pace == Alpenglow {
		args = append(args, "--alpenglow")
	}
	for id, file := range programs {
		args = append(args, "--bpf-program", id.String(), file)
	}
	return args, nil
}

// ready waits until the validator makes slots at a clock's pace. A validator that is started again answers while it still replays its ledger, hundreds of
// slots a second, and what it shows then is old.
func (v *validator) ready(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, validatorWait)
	defer cancel()
	client := endpoints.Direct(v.url)
	defer client.Close()

	t := time.NewTicker(time.Second)
	defer t.Stop()
	for before := uint64(0); ; {
		slot, err := client.GetSlot(ctx, rpc.CommitmentFinalized)
		if answer, ok := errors.AsType[*jsonrpc.RPCError](err); ok && answer.Code == codeNoMethod {
			return errServesNoReads
		}

		if err == nil && before > 0 && slot > before && slot-before <= mostSlots {
			v.genesis, err = client.GetGenesisHash(ctx)
			return err
		}
		before = slot

		select {
		case <-t.C:
		case <-ctx.Done():
			return fmt.Errorf("it makes no slots: %w", errors.Join(ctx.Err(), err))
		}
	}
}

func (v *validator) URL() string { return v.url }

func (v *validator) GenesisHash() solana.Hash { return v.genesis }

// Close ends the process and waits for it.
func (v *validator) Close() error {
	v.process.Stop()
	return nil
}

// deployVault deploys the vault program on a validator, as people do on a public cluster, and measures what a network needs there.
func (r *running) deployVault(ctx context.Context, payer solana.PrivateKey) (ground, error) {
	g := ground{cluster: intent.Hash(r.chain.GenesisHash()), code: program.Hash()}
	client := endpoints.Direct(r.chain.URL())
	defer client.Close()
	w := wallet.New(wallet.Config{RPC: client})
	if err := w.Airdrop(ctx, deployLamports, payer.PublicKey()); err != nil {
		return g, fmt.Errorf("funding the deployment: %w", err)
	}

	d, err := wallet.NewDeployment(payer, program.Code())
	if err != nil {
		return g, err
	}
	if err := w.Deploy(ctx, d, func(int) {}); err != nil {
		return g, err
	}
	g.program = intent.Key(d.Program())
	r.screen.say("the vault program is deployed at %s", d.Program())

	p, err := inspect.MeasurePace(ctx, client, measureFor)
	if err != nil {
		return g, fmt.Errorf("measuring the validator's slots: %w", err)
	}
	g.pace, g.gap = &p, p.Gap()
	r.screen.say("slots of %s, final after %s", p.Slot.Round(time.Millisecond), count(int(p.Finality), "slot"))
	return g, nil
}

// validatorBinary returns the validator's program: the one that the option names, that of `make validator`, or the one in the PATH.
func validatorBinary(path string) (string, error) {
	if path == "" {
		if built, ok := findAbove(filepath.Join("program", "validator", "bin", validatorName)); ok {
			return built, nil
		}
		path = validatorName
	}

	found, err := exec.LookPath(path)
	if err != nil {
		return "", &OptionError{"--chain", "validator cannot run here: " + err.Error(),
			"run `make validator` in the repository, name the program with --validator, or take --chain localnet, which needs nothing but this program"}
	}
	return found, nil
}
