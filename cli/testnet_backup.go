package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/phantom-paradox/paradox/testnet"
)

type testnetBackupCmd struct {
	File string `arg:"" help:"The file to write, which must not exist; - for standard output."`
	Home string `required:"" help:"Directory of the testnet." placeholder:"DIR"`
	Seal string `help:"File with the passphrase; default: ask at the terminal." placeholder:"FILE"`
}

func (testnetBackupCmd) Help() string {
	return `The file has the chain, and the keys and data of all nodes. A public testnet pauses while they are copied,
and continues by itself. Stop any other testnet first.`
}

func (t testnetBackupCmd) Run(ctx context.Context, a *app) error {
	pass, err := a.newPassphrase(ctx, "--seal", t.Seal)
	if err != nil {
		return err
	}
	if t.File == "-" {
		return testnet.Backup(ctx, t.Home, pass, a.sealWork, a.out)
	}

	out, err := newFile(t.File, 0o600)
	if err != nil {
		return err
	}
	if err := finishFile(out, errors.Join(testnet.Backup(ctx, t.Home, pass, a.sealWork, out), out.Sync())); err != nil {
		return err
	}

	return a.print(map[string]string{"file": t.File}, func(w io.Writer) {
		fmt.Fprintf(w, "%s has the whole testnet. Keep it and its passphrase.\n", t.File)
	})
}

type testnetRestoreCmd struct {
	File           string `arg:"" help:"The backup; - for standard input, optionally after the passphrase."`
	Home           string `required:"" help:"The new directory of the testnet." placeholder:"DIR"`
	PassphraseFile string `help:"File with the passphrase; default: ask at the terminal." placeholder:"FILE"`
}

func (testnetRestoreCmd) Help() string {
	return `Everything that happened after the backup is undone. Stop the testnet that the backup was made of.`
}

func (t testnetRestoreCmd) Run(ctx context.Context, a *app) (err error) {
	var in io.Reader

	ask := a.passphrase(ctx, t.PassphraseFile)
	if t.File != "-" {
		file, err := os.Open(t.File)
		if err != nil {
			return errInput.Wrap(err)
		}
		defer file.Close()

		in = interruptibleReader{ctx: ctx, in: file}
	} else if stream := bufio.NewReader(&stallingReader{ctx: ctx, in: a.in}); testnet.IsBackup(stream) {
		in = stream
	} else if in, ask, err = withPassphrase(stream, ask); err != nil {
		return errInput.Wrap(err)
	}
	if ask == nil {
		return badInput("%w for the passphrase; pass --passphrase-file FILE", errTerminal)
	}

	pass, err := ask(t.File)
	if err != nil {
		return err
	}

	filled, err := testnet.Restore(t.Home, in, pass)
	if err != nil {
		return err
	}

	return a.print(map[string]any{"home": t.Home, "restored": filled}, func(w io.Writer) {
		if !filled {
			fmt.Fprint(w, "This backup was restored before, and nothing has changed. ")
		}

		fmt.Fprintf(w, "Continue the testnet with `paradox testnet up --home %s`, and --public if it had that.\n", t.Home)
	})
}
