// Package execkey signs by running a program, for a key that is in an HSM or a hardware wallet (docs/keys.md).
//
// The program runs without a shell, with the one argument address, text or transaction. It reads the bytes to sign
// from standard input, and prints its answer in base58.
package execkey

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/base58"
	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/console"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
)

const (
	// maxOutput bounds what is read of a program, in bytes. A signature has at most 88.
	maxOutput = 1 << 10
	// orphanWait bounds the wait for children of the program that keep its output open.
	orphanWait = time.Second
)

// Config describes how a program is run.
type Config struct {
	Program string        // Program is a path, or a name in the PATH.
	Env     []string      // Env is its environment. With nil, it is that of this process.
	Stderr  io.Writer     // Stderr gets what it tells the user.
	Timeout time.Duration // Timeout bounds each run.

	Console *console.Console // Console is the terminal at which it can ask for a PIN, or nil.
}

// A Key is the signer of one command. It runs one program at a time, and does not ask twice for the same bytes.
type Key struct {
	cfg     Config
	ctx     context.Context // ctx is the command's, because a signer's methods take none.
	address solana.PublicKey

	mu     sync.Mutex
	signed *lru.Cache[string, solana.Signature]
	// failed has the first error for each argument. A user who declines one row of a payout is not asked again.
	failed map[string]error
}

// Open asks a program for its address. The key signs until ctx ends.
func Open(ctx context.Context, cfg Config) (*Key, error) {
	if _, err := exec.LookPath(cfg.Program); err != nil {
		if name, _, hasOptions := strings.Cut(cfg.Program, " -"); hasOptions { // They may hold a PIN.
			return nil, usererr.Input.Errorf("the signing program %q cannot be run with arguments; "+
				"put them into a script, and name that", name)
		}

		return nil, usererr.Input.Errorf("the signing program %q cannot be run: %w; "+
			"write exec: and the path of an executable file, without arguments", cfg.Program, errors.Unwrap(err))
	}

	k := &Key{cfg: cfg, ctx: ctx, failed: map[string]error{}}
	k.signed, _ = lru.New[string, solana.Signature](ledger.NonceWindow) // It fails only for a size of 0.

	address, err := k.run("address", nil, solana.PublicKeyLength)
	if err == nil && !wallet.HasKey(intent.Key(address)) {
		err = errors.New("it printed an address that is not an Ed25519 public key")
	}

	if err != nil {
		return nil, fmt.Errorf("the signing program %s gave no address: %w", cfg.Program, err)
	}

	k.address = solana.PublicKey(address)

	return k, nil
}

// PublicKey returns the program's address.
func (k *Key) PublicKey() solana.PublicKey { return k.address }

// Sign signs the message of a transaction.
func (k *Key) Sign(message []byte) (solana.Signature, error) {
	return k.sign("transaction", message, func(sig intent.Signature) bool {
		return intent.VerifySignature(intent.Key(k.address), message, sig)
	})
}

// Address is PublicKey for a signer of texts.
func (k *Key) Address() intent.Key { return intent.Key(k.address) }

// SignText signs a text, in the form that the program chooses.
func (k *Key) SignText(text string) (intent.Signature, error) {
	sig, err := k.sign("text", []byte(text), func(sig intent.Signature) bool {
		return intent.HasSigned(k.address, []byte(text), sig)
	})

	return intent.Signature(sig), err
}

func (k *Key) sign(kind string, message []byte, isValid func(intent.Signature) bool) (solana.Signature, error) {
	k.mu.Lock()
	defer k.mu.Unlock()

	if err := k.failed[kind]; err != nil {
		return solana.Signature{}, err
	}

	if sig, ok := k.signed.Get(kind + string(message)); ok {
		return sig, nil
	}

	sig, err := k.run(kind, message, solana.SignatureLength)
	if err == nil && !isValid(intent.Signature(sig)) {
		err = fmt.Errorf("its signature does not verify; it must sign exactly its input, with the key of %s", k.address)
	}

	if err != nil {
		k.failed[kind] = fmt.Errorf("the signing program %s did not sign the %s: %w", k.cfg.Program, kind, err)
		return solana.Signature{}, k.failed[kind]
	}

	k.signed.Add(kind+string(message), solana.Signature(sig))

	return solana.Signature(sig), nil
}

// run runs the program, and returns its answer of size bytes. No error wraps that of a context, which callers would
// take for a node's and retry.
func (k *Key) run(argument string, input []byte, size int) ([]byte, error) {
	ctx, cancel := context.WithTimeout(k.ctx, k.cfg.Timeout)
	defer cancel()

	out := &output{stop: cancel}
	cmd := exec.CommandContext(ctx, k.cfg.Program, argument)
	cmd.Env = k.cfg.Env
	cmd.Stdin = bytes.NewReader(input)
	cmd.Stdout = out
	// The wrapper makes exec copy through a pipe. Given the file itself, a child of the program could keep it open.
	cmd.Stderr = io.MultiWriter(k.cfg.Stderr)
	cmd.WaitDelay = orphanWait
	cmd.Cancel = func() error { return killTree(cmd.Process) }

	takeBack := k.cfg.Console.Lend()
	err := cmd.Run()

	takeBack(err != nil)

	switch {
	case len(out.text) > maxOutput:
		return nil, fmt.Errorf("it printed more than %d bytes, want one line of base58", maxOutput)
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return nil, errors.New("it did not answer before the timeout, and was stopped")
	case ctx.Err() != nil:
		return nil, errors.New("it was interrupted")
	case err != nil && !errors.Is(err, exec.ErrWaitDelay):
		return nil, fmt.Errorf("it declined or failed (%w)", err)
	}

	return parseAnswer(string(out.text), size)
}

// parseAnswer decodes a program's output. Its errors do not repeat that, since a faulty program may print a secret.
func parseAnswer(text string, size int) ([]byte, error) {
	if text = strings.TrimSpace(text); text == "" {
		return nil, errors.New("it printed nothing")
	}

	answer, err := base58.Decode(text)
	if err != nil {
		return nil, errors.New("its output is not one line of base58; messages belong on standard error")
	}

	if len(answer) != size {
		return nil, fmt.Errorf("it printed the base58 of %d bytes, want %d", len(answer), size)
	}

	return answer, nil
}

// An output collects what a program prints, and stops one that prints too much.
type output struct {
	text []byte
	stop func()
}

func (o *output) Write(p []byte) (int, error) {
	o.text = append(o.text, p...)
	if len(o.text) > maxOutput {
		o.stop()
		return 0, io.ErrShortWrite
	}

	return len(p), nil
}
