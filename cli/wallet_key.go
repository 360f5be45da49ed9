package cli

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
)

// walletFile is a wallet's key within a home, unless --key names another.
const walletFile = "wallet.json"

// keyFlags are the flags for a wallet's key.
type keyFlags struct {
	Key            string `help:"The wallet's key, a Solana keypair file; default: wallet.json in the home." placeholder:"FILE"`
	PassphraseFile string `help:"File with the key's passphrase, or /dev/fd/3; default: ask." placeholder:"FILE"`
}

func (k keyFlags) path(c *config.Loaded) string {
	if k.Key != "" {
		return k.Key
	}
	return filepath.Join(c.Home, walletFile)
}

// load reads the key.
func (k keyFlags) load(ctx context.Context, a *app, c *config.Loaded) (ed25519.PrivateKey, error) {
	return loadWallet(k.path(c), a.passphrase(ctx, c.PassphraseFile))
}

func loadWallet(path string, ask keys.Passphrase) (ed25519.PrivateKey, error) {
	key, err := keys.LoadSolana(path, ask)
	if errors.Is(err, keys.ErrMissing) {
		return nil, fmt.Errorf("%s: %w; `paradox wallet new` makes one, --key names another", path, keys.ErrMissing)
	}
	return key, err
}

// address returns the named address, which can be a contact's, or that of the wallet's key.
func (k keyFlags) address(ctx context.Context, a *app, c *config.Loaded, named string) (intent.Key, error) {
	if named != "" {
		return lookUpAddress(c.Home, named)
	}

	key, err := k.load(ctx, a, c)
	if err != nil {
		return intent.Key{}, err
	}
	return publicOf(key), nil
}

func publicOf(k ed25519.PrivateKey) intent.Key { return intent.Key(solana.PrivateKey(k).PublicKey()) }

type walletNewCmd struct {
	Home           string `help:"Directory of the key; default: ~/.paradox." placeholder:"DIR"`
	Key            string `help:"The file to create; default: wallet.json in the home." placeholder:"FILE"`
	Seal           bool   `help:"Seal it with a passphrase typed at the terminal."`
	PassphraseFile string `help:"Seal it with the first line of this file, or of /dev/fd/3." placeholder:"FILE"`
}

func (walletNewCmd) Help() string {
	return `The key is a Solana keypair file, which solana-keygen, Phantom and others read; only its owner can read it
(0600), and nothing is overwritten. It is the only way to the wallet's money: back it up.`
}

func (n walletNewCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	path := n.Key
	if path == "" {
		path = filepath.Join(c.Home, walletFile)
		if err := os.MkdirAll(c.Home, 0o700); err != nil {
			return fmt.Errorf("making the home: %w", err)
		}
	}

	if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
		return errKeyExists(path)
	}
	if err := checkDirectoryOf(path); err != nil {
		return err
	}

	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return fmt.Errorf("making the key: %w", err)
	}

	sealed := n.Seal || n.PassphraseFile != ""
	if sealed {
		pass, perr := a.newPassphrase(ctx, "--passphrase-file", n.PassphraseFile)
		if perr != nil {
			return perr
		}

		err = keys.WriteSealed(path, key, pass, a.sealWork)
	} else {
		err = keys.WriteSolana(path, key)
	}

	if errors.Is(err, keys.ErrExists) {
		return errKeyExists(path)
	}
	if err != nil {
		return err
	}

	view := map[string]any{"wallet": publicOf(key), "file": path, "sealed": sealed}
	return a.print(view, func(w io.Writer) {
		fmt.Fprintf(w, "wallet %s\nkey    %s\n\n", publicOf(key), path)
		fmt.Fprintln(w, "Back the key up: it is the only way to the money. Next: "+
			"get SOL for fees and some tokens, then paradox deposit.")
	})
}

// errKeyExists is the error for a key file that exists, before a passphrase is asked for and after.
func errKeyExists(path string) error {
	return fmt.Errorf("%s: %w, and nothing was overwritten; --key FILE makes one elsewhere", path, keys.ErrExists)
}

type walletAddressCmd struct {
	Home     string `help:"Directory of the key; default: ~/.paradox." placeholder:"DIR"`
	keyFlags `embed:""`
}

func (w walletAddressCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	key, err := w.load(ctx, a, c)
	if err != nil {
		return err
	}
	return a.print(map[string]intent.Key{"wallet": publicOf(key)},
		func(out io.Writer) { fmt.Fprintln(out, publicOf(key)) })
}
