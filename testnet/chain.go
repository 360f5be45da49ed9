package testnet

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/chain/testwallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/program"
)

// A Chain is the kind of chain on which a testnet settles.
type Chain string

// The chains: the model of Solana in this process, a Solana virtual machine that runs the vault program itself, or a real validator.
const (
	Model     Chain = "localnet"
	SVM       Chain = "svm"
	Validator Chain = "validator"
)

// String returns the chain's name for people.
func (c Chain) String() string {
	switch c {
	case SVM:
		return "the Solana VM"
	case Validator:
		return "a Solana validator"
	default:
		return "the model of Solana"
	}
}

// code returns the hash of the vault's code on the model or the VM. A chain that a home has
// kept runs the revision of the program that it began with.
func (r *running) code() (intent.Hash, error) {
	if model, ok := r.chain.(*localnet.Server); ok {
		return intent.Hash(model.CodeHash()), nil
	}
	if r.settings.Chain != SVM { // a model that has not started
		return intent.Hash(localnet.CodeHash()), nil
	}
	_, hash, err := installPrograms(filepath.Join(r.home, chainDir))
	return hash, err
}

// pace returns the pace of a chain for which the user names none.
func (c Chain) pace() Pace {
	if c == Validator {
		return Alpenglow
	}
	return Quick
}

// canRun returns an error with the remedy if the chain cannot run on this machine.
func (r *running) canRun(c Chain) (err error) {
	switch c {
	case SVM:
		_, err = svmServer(r.o.SVMDir)
	case Validator:
		_, err = validatorBinary(r.o.Validator)
	case Model:
	}
	return err
}

// A cluster is a running chain: JSON-RPC at its URL, WebSocket at the same port or the next.
type cluster interface {
	URL() string
	GenesisHash() solana.Hash
	Close() error
}

// programs returns the code of the programs that a testnet adds to a chain that runs real ones, by program id.
func programs() map[solana.PublicKey][]byte {
	return map[solana.PublicKey][]byte{localnet.DefaultVaultProgram(): program.Code(), testwallet.Program(): program.TestWallet()}
}

// Files of the Solana VM in a home's chain directory.
const (
	vaultFile   = "vault.so" // any other program's file has its id as name
	journalFile = "journal"
)

// startChain starts the chain on which the home's network was or will be founded.
func (r *running) startChain(ctx context.Context) (cluster, error) {
	dir := filepath.Join(r.home, chainDir)
	switch r.settings.Chain {
	case SVM:
		return r.startSVM(ctx, dir)
	case Validator:
		return r.startValidator(ctx, dir)
	case Model:
	}

	s, err := localnet.Start(ctx, r.chainConfig(dir))
	if err != nil {
		return nil, fmt.Errorf("starting the model of Solana: %w", err)
	}
	r.screen.say("a model of Solana answers at %s", s.URL())
	return s, nil
}

func (r *running) startSVM(ctx context.Context, dir string) (cluster, error) {
	files, hash, err := installPrograms(dir)
	if err != nil {
		return nil, err
	}
	server, err := svmServer(r.o.SVMDir)
	if err != nil {
		return nil, err
	}

	length, lag := r.settings.Pace.slots()
	k, err := startSVMProcess(ctx, svm.Config{
		Dir: server, Programs: files,
		Listen: r.settings.RPC, SlotTime: length, Finality: lag.Finalized - 1, Journal: filepath.Join(dir, journalFile),
	}, r.screen.say)
	if err != nil {
		return nil, fmt.Errorf("starting the Solana VM: %w", err)
	}
	r.screen.say("a Solana VM with the vault program %x… answers at %s", hash[:8], k.URL())
	return k, nil
}

// installPrograms writes the programs to a new home, and returns their files and the hash of the vault's code. An existing home keeps the
// programs that it has.
func installPrograms(dir string) (files map[solana.PublicKey]string, vault intent.Hash, err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, vault, fmt.Errorf("the programs of the testnet: %w", err)
	}

	files = map[solana.PublicKey]string{}
	for id, code := range programs() {
		name := id.String() + ".so"
		if id == localnet.DefaultVaultProgram() {
			name = vaultFile
		}
		files[id] = filepath.Join(dir, name)

		kept, err := os.ReadFile(files[id])
		if errors.Is(err, fs.ErrNotExist) {
			kept, err = code, os.WriteFile(files[id], code, 0o600)
		}
		if err != nil {
			return nil, vault, fmt.Errorf("the programs of the testnet: %w", err)
		}
		if id == localnet.DefaultVaultProgram() {
			vault = sha256.Sum256(kept)
		}
	}
	return files, vault, nil
}

// A ground describes the cluster and the program on which a network is founded.
type ground struct {
	cluster, code intent.Hash
	program       intent.Key
	gap           uint64
	pace          *inspect.Pace // of a cluster that was measured
}

// ground prepares the chain for a network. Only a validator lacks the vault program.
func (r *running) ground(ctx context.Context, payer solana.PrivateKey) (ground, error) {
	if r.settings.Chain == Validator {
		return r.deployVault(ctx, payer)
	}
	code, err := r.code()
	return ground{
		cluster: intent.Hash(r.chain.GenesisHash()), code: code, program: intent.Key(localnet.DefaultVaultProgram()),
		gap: r.settings.gap(),
	}, err
}

// checkCode refuses a chain with another program than the network was founded with.
func (r *running) checkCode() error {
	if r.settings.Chain == Validator { // its ledger has the program for ever
		return nil
	}
	code, err := r.code()
	if err != nil {
		return err
	}
	if code != r.file.CodeHash {
		return fmt.Errorf("--home: %s was founded with the vault's code %s, and %s has %s; take another --home", r.home, r.file.CodeHash, r.settings.Chain, code)
	}
	return nil
}

// svmServer returns the directory of the VM's server, or an error with the remedy if the server cannot run.
func svmServer(dir string) (string, error) {
	if dir == "" {
		var err error
		if dir, err = findSVM(); err != nil {
			return "", err
		}
	}
	if err := svm.Installed(dir); err != nil {
		return "", &OptionError{"--chain", "svm cannot run here: " + err.Error(), "or take --chain localnet, which needs nothing but this program"}
	}
	return dir, nil
}

// findSVM looks for program/svm of the source.
func findSVM() (string, error) {
	if server, ok := findAbove(filepath.Join("program", "svm", "server.cjs")); ok {
		return filepath.Dir(server), nil
	}
	return "", &OptionError{"--chain", "svm needs program/svm of the source, which is neither here nor where this program lies",
		"run it in a clone of the repository after `make svm-deps`, pass --svm-dir DIR, or use --chain localnet"}
}

// findAbove looks for a file in the working directory, where this program lies, and above both.
func findAbove(name string) (path string, found bool) {
	var from []string
	if dir, err := os.Getwd(); err == nil {
		from = append(from, dir)
	}
	if self, err := os.Executable(); err == nil {
		from = append(from, filepath.Dir(self))
	}

	for _, dir := range from {
		for {
			at := filepath.Join(dir, name)
			if _, err := os.Stat(at); err == nil {
				return at, true
			}
			up := filepath.Dir(dir)
			if up == dir {
				break
			}
			dir = up
		}
	}
	return "", false
}
