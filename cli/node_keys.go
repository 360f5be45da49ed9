package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"

	"filippo.io/age/armor"

	"github.com/phantom-paradox/paradox/internal/attempt"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/setup"
)

type keysCmd struct {
	New  keysNewCmd  `cmd:"" help:"Create a node's keys before there is a network file."`
	Show keysShowCmd `cmd:"" help:"Print the public keys, the peer id and the fee payer."`
	Seal keysSealCmd `cmd:"" help:"Seal key files with a passphrase."`

	Backup  keysBackupCmd  `cmd:"" help:"Print a node's keys, sealed with a passphrase, to be kept elsewhere."`
	Restore keysRestoreCmd `cmd:"" help:"Restore a backup into a home that has no keys."`
}

type keysShowCmd struct {
	Home           string `help:"The node's home." placeholder:"DIR"`
	PassphraseFile string `help:"File with the keys' passphrase; default: ask at the terminal." placeholder:"FILE"`

	deployedFlags `embed:""`
}

func (keysShowCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	setup.TightenGroup(&c.Config)
	k, err := keys.Load(c.KeyDir(), a.passphrase(ctx, c.PassphraseFile))
	if err != nil {
		return err
	}

	p, err := k.Public()
	if err != nil {
		return err
	}

	return a.print(p, func(w io.Writer) {
		fmt.Fprintf(w, "member key  %s\nVRF key     %s\npeer        %s\nfee payer   %s\nto found    NAME:%s:%s:WEIGHT\n",
			p.Member, p.VRF, p.Peer, p.FeePayer,
			p.Member, p.VRF)
	})
}

type keysNewCmd struct {
	Home string `help:"The node's home." placeholder:"DIR"`
}

func (keysNewCmd) Help() string {
	return `For founding members, whose keys must exist before the network file that names them. Existing keys are
left alone. Next, paradox network card prints what the coordinator needs (docs/founding.md); put the finished file into
the home as network.json. To join a network that exists, use paradox init instead.`
}

func (keysNewCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	made, err := setup.Ensure(&c.Config)
	if err != nil {
		return err
	}
	if !made {
		return usererr.Advise(fmt.Errorf("%w: %s has keys", keys.ErrExists, c.KeyDir()),
			usererr.Command("print them", "keys", "show"))
	}
	return keysShowCmd{}.Run(ctx, a, c)
}

type keysSealCmd struct {
	Files []string `arg:"" name:"file" help:"Key files: a wallet's, or those in a node's keys directory."`

	PassphraseFile string `help:"File with the passphrase, or /dev/fd/3; default: ask at the terminal." placeholder:"FILE"`
}

func (keysSealCmd) Help() string {
	return `The files are encrypted in place with age (scrypt), so age -d opens them too. Commands that read them ask for
the passphrase at a terminal, or take --passphrase-file. If the passphrase is lost, so is the key.`
}

func (k keysSealCmd) Run(ctx context.Context, a *app) error {
	for _, f := range k.Files {
		if _, err := os.Stat(f); err != nil {
			return errInput.Wrap(err)
		}
	}

	pass, err := a.newPassphrase(ctx, "--passphrase-file", k.PassphraseFile)
	if err != nil {
		return err
	}

	for _, f := range k.Files {
		if err := keys.Seal(f, pass, a.sealWork); err != nil {
			return err
		}
	}

	return a.print(map[string]any{"sealed": k.Files}, func(w io.Writer) {
		for _, f := range k.Files {
			fmt.Fprintf(w, "%s is sealed\n", f)
		}

		fmt.Fprintln(w, "Backups from before are not.")
	})
}

type keysBackupCmd struct {
	Home           string `help:"The node's home." placeholder:"DIR"`
	PassphraseFile string `help:"File with the keys' passphrase; default: ask at the terminal." placeholder:"FILE"`
	Seal           string `help:"File with the backup's passphrase; default: ask at the terminal." placeholder:"FILE"`

	RandomSeal bool `hidden:"" help:"The backup's passphrase is random, so seal with little memory."`
}

func (keysBackupCmd) Help() string {
	return `Prints a text that only the passphrase opens (age, scrypt). It holds the member key, the VRF key and the fee
payer, and not the vote log: restored, the key is silent for a height. Never run two nodes with one key.`
}

func (k keysBackupCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	if entries, err := os.ReadDir(c.KeyDir()); err != nil || len(entries) == 0 {
		return usererr.Remedy(fmt.Errorf("%s: %w", c.KeyDir(), keys.ErrMissing),
			"create keys with `paradox keys new`, or specify another home with --home")
	}

	setup.TightenGroup(&c.Config) // The image has no chmod, and its node may fail before it does this.
	pass, err := a.newPassphrase(ctx, "--seal", k.Seal)
	if err != nil {
		return err
	}

	work := a.sealWork
	if k.RandomSeal {
		if work, err = keys.RandomSealWork(pass); err != nil {
			return err
		}
	}

	text, err := keys.Backup(c.KeyDir(), a.passphrase(ctx, c.PassphraseFile), pass, work)
	if err != nil {
		return err
	}
	return a.print(map[string]string{"backup": string(text)}, func(w io.Writer) { fmt.Fprintf(w, "%s", text) })
}

type keysRestoreCmd struct {
	File           string `arg:"" help:"The output of keys backup; - reads standard input up to its last line."`
	Home           string `help:"The home that gets the keys; it must have none." placeholder:"DIR"`
	PassphraseFile string `help:"File with the backup's passphrase; default: ask at the terminal." placeholder:"FILE"`
}

func (keysRestoreCmd) Help() string {
	return `Make sure that no other node runs with these keys, and that none will: two contradict each other, and the
committee holds that against the member. The key comes without its vote log, so the node is silent until a height has
settled that began after its start, or the other members need its vote and prove that safe.`
}

func (k keysRestoreCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	if err := refuseFinished(&c.Config); err != nil {
		return err
	}
	if err := refuseOneProvider(&c.Config); err != nil {
		return err
	}

	text, err := k.read(a)
	if err != nil {
		return errInput.Wrap(err)
	}

	return attempt.Run(c.KeyDir(), []any{"keys restore", text}, func(killed bool) error {
		got, err := restoreKeys(&c.Config, text, a.passphrase(ctx, k.PassphraseFile), killed)
		if err != nil {
			return err
		}
		p, err := got.Public()
		if err != nil {
			return err
		}

		return a.print(p, func(w io.Writer) {
			fmt.Fprintf(w, "The keys of %s are in %s.\nNo other node may run with them. "+
				"This one is silent until a height has settled that began after its start.\n", p.Member, c.KeyDir())
		})
	})
}

// refuseFinished returns keys.ErrExists if a home has keys from a command that has ended.
func refuseFinished(c *config.Config) error {
	if !attempt.Finished(c.KeyDir()) {
		return nil
	}
	return fmt.Errorf("%s: %w; a key that has voted must not be replaced: take another home", c.KeyDir(), keys.ErrExists)
}

// refuseOneProvider returns an error if a member would not start with a home's endpoints. It holds for all keys,
// because a home without a state cannot tell whether they are a member's.
func refuseOneProvider(c *config.Config) error {
	// Keys may come before the network file. The start then checks the endpoints.
	if f, err := setup.LoadNetwork(c); err == nil && c.EndpointRisk(f) != nil {
		return fmt.Errorf("no keys were stored: %w", c.EndpointRisk(f))
	}
	return nil
}

// restoreKeys restores a backup, or returns the keys that a killed command has restored from it.
func restoreKeys(c *config.Config, backup []byte, pass keys.Passphrase, killed bool) (*keys.Keys, error) {
	if killed {
		setup.TightenGroup(c)
		return keys.Restored(c.KeyDir(), backup, pass)
	}

	endWaiver := func() error { return records.EndWaiver(c.DataDir()) } // A killed `move in` may have left one.
	return keys.RestoreAfter(c.KeyDir(), backup, pass, endWaiver)
}

const maxBackup = 64 << 10 // bytes; a backup has some 1,300

// read gives the backup's text. Of standard input it takes no byte beyond the last line: a
// terminal's passphrase comes after it.
func (k keysRestoreCmd) read(a *app) ([]byte, error) {
	if k.File != "-" {
		return bounded.ReadFile(k.File, maxBackup)
	}

	var text []byte
	one := make([]byte, 1)
	ends := func(lineEnd string) bool { return bytes.HasSuffix(text, []byte(armor.Footer+lineEnd)) }
	for len(text) <= maxBackup && !ends("\n") && !ends("\r\n") {
		if n, err := a.in.Read(one); n == 1 {
			text = append(text, one[0])
		} else if err == io.EOF { // io.Reader's own word
			break
		} else if err != nil {
			return nil, err
		}
	}

	return text, nil
}
