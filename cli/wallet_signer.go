package cli

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/alecthomas/kong"
	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/execkey"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/textsigner"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
)

// signingWait is how long a signing program may take without --timeout. A person may have to unlock a device.
const signingWait = 2 * time.Minute

// programOf returns the program in a value exec:PROGRAM of --key or --payer. If a file has the whole value as its name,
// ok is false and the file is the key. The value must come from the command line, because the program is executed.
func programOf(flag string) (program string, ok bool) {
	program, ok = strings.CutPrefix(flag, "exec:")
	_, err := os.Lstat(flag)

	return program, ok && err != nil
}

// givenTimeout returns the --timeout of a command line, or 0.
func givenTimeout(parsed *kong.Context) time.Duration {
	for _, p := range parsed.Path {
		if p.Flag != nil && p.Flag.Name == "timeout" {
			timeout, _ := p.Flag.Target.Interface().(time.Duration)
			return timeout
		}
	}

	return 0
}

// load returns a signer that signs texts, such as intents, with the wallet's key.
func (k keyFlags) load(ctx context.Context, a *app, c *config.Loaded) (client.Signer, error) {
	key, err := k.signer(ctx, a, c, a.passphrase(ctx, c.PassphraseFile))
	return textsigner.Of(key), err
}

// loadWithPayer returns the wallet's signer and the signer of --payer. Without --payer, the wallet is the payer.
func (k keyFlags) loadWithPayer(
	ctx context.Context, a *app, c *config.Loaded, payerFlag string,
) (key, payer wallet.Signer, err error) {
	ask := a.passphrase(ctx, c.PassphraseFile)
	if key, err = k.signer(ctx, a, c, ask); err != nil || payerFlag == "" {
		return key, key, err
	}

	if payer, err = (keyFlags{Key: payerFlag}).signer(ctx, a, c, ask); err != nil {
		return nil, nil, fmt.Errorf("--payer: %w", err)
	}

	return key, payer, nil
}

// signer returns the signing program that --key names, or else the key in the wallet file.
func (k keyFlags) signer(ctx context.Context, a *app, c *config.Loaded, ask keys.Passphrase) (wallet.Signer, error) {
	if program, ok := programOf(k.Key); ok {
		timeout := cmp.Or(a.timeout, signingWait)
		return execkey.Open(ctx, execkey.Config{
			Program: program, Env: a.environ, Stderr: a.err, Timeout: timeout, Console: a.signerConsole,
		})
	}

	key, err := loadWallet(k.path(c), ask)

	return solana.PrivateKey(key), err
}

// keyFileFlags are the flags for the key of a command that sets up or runs a network.
type keyFileFlags struct {
	Key            string `help:"A Solana keypair file; default: wallet.json in the home." placeholder:"FILE"`
	PassphraseFile string `help:"File with the key's passphrase, or /dev/fd/3; default: ask." placeholder:"FILE"`
}

// AfterApply refuses a signing program. The parser calls it before the command runs.
func (k keyFileFlags) AfterApply() error {
	if _, ok := programOf(k.Key); ok {
		return usererr.Remedy(
			badInput("--key: this command cannot use exec:PROGRAM, because it signs unattended to set up or run a "+
				"network"),
			"give it a key file with some SOL, which paradox wallet new --key FILE creates")
	}

	return nil
}

func (k keyFileFlags) path(c *config.Loaded) string { return keyFlags(k).path(c) }

// load reads the key.
func (k keyFileFlags) load(ctx context.Context, a *app, c *config.Loaded) (ed25519.PrivateKey, error) {
	return loadWallet(k.path(c), a.passphrase(ctx, c.PassphraseFile))
}

func signerAddress(s wallet.Signer) intent.Key { return intent.Key(s.PublicKey()) }
