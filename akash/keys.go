package akash

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"filippo.io/age"
	"filippo.io/age/armor"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

const (
	// maxBackup bounds a backup of keys, which has some 1,300 bytes.
	maxBackup = 8 << 10
	// maxMove bounds what a provider can make this machine store, beside the history that a move has announced.
	maxMove = 64 << 30
	// padding is how many line ends follow a passphrase. Some versions of the node read a passphrase's
	// file up to its end or to 1 kB, and a shell's input has no end.
	padding = 2 << 10
	// maxSealWork bounds the memory that a provider's answer can make scrypt use, to 1 GiB.
	maxSealWork = 20
	// exitInUse is the exit code of a command that finds keys in the home.
	exitInUse = 5
	// keyRetries makes presentKeys wait for a quarter of a minute.
	keyRetries = 4
)

// ErrNoKeys means that a file or a command's output does not begin with sealed keys.
var ErrNoKeys = errors.New("it does not begin with sealed keys")

var errTestnetMove = usererr.Remedy(usererr.Input.Errorf("a testnet cannot be moved with this command"),
	"use `paradox akash backup` and then `paradox akash restore`")

// A Container is the node of a home's deployment, reached through its provider's shell. The provider
// sees everything that goes in and out, including passphrases.
type Container struct {
	console *Console
	lease   LeaseID
	service string
	program string
	testnet bool
	flags   []string // flags are those of the node's arguments that select its home.
	move    Move
}

// Container returns the node of the home's deployment. It needs Console and Home alone.
func (d *Deployer) Container() (*Container, error) {
	s, err := d.leased()
	if err != nil {
		return nil, err
	}
	name, svc, err := s.service()
	if err != nil {
		return nil, err
	}

	c := &Container{console: d.Console, lease: *s.Lease, service: name, program: svc.program(), flags: svc.homeFlag()}
	c.testnet = svc.RunsTestnet()
	return c, nil
}

// DSeq returns the number of the container's deployment.
func (c *Container) DSeq() string { return c.lease.DSeq }

// RunsTestnet reports whether the container runs a whole testnet instead of one node.
func (c *Container) RunsTestnet() bool { return c.testnet }

func (c *Container) run(ctx context.Context, in io.Reader, out io.Writer, args ...string) error {
	return c.Run(ctx, Command{Words: args, In: in, Out: out, Notes: io.Discard, MaxOut: c.move.maxOut()})
}

// Backup writes the node's keys, sealed with a passphrase, as `paradox keys backup` prints them.
// For a testnet it writes everything, as `paradox testnet backup` does.
func (c *Container) Backup(ctx context.Context, passphrase string, w io.Writer) error {
	if c.testnet {
		out := &keysWriter{to: w, left: maxMove}
		return c.run(ctx, passphraseLines(passphrase), out, "testnet", "backup", "-", "--seal", "/dev/stdin")
	}
	return c.fetch(ctx, passphrase, w, maxBackup, "keys", "backup")
}

// MoveOut ends the node's votes for good, and writes its keys and database as `paradox move out` does.
// If it fails it can be called again.
func (c *Container) MoveOut(ctx context.Context, passphrase string, w io.Writer) error {
	if c.testnet {
		return errTestnetMove
	}
	return c.fetch(ctx, passphrase, w, c.move.maxOut(), c.move.words("move", "out", "-", "--yes")...)
}

// fetch runs a command that prints sealed keys, and at most limit bytes.
func (c *Container) fetch(ctx context.Context, passphrase string, w io.Writer, limit int64, args ...string) error {
	out := &keysWriter{to: w, left: limit}
	if err := c.run(ctx, passphraseLines(passphrase), out, append(args, "--seal", "/dev/stdin")...); err != nil {
		return err
	}
	if sealedKeys(out.head) == nil {
		return fmt.Errorf("%w: the command's output: %w", ErrShell, ErrNoKeys)
	}

	return nil
}

// Restore gives a backup to a node or a testnet that waits for keys.
func (c *Container) Restore(ctx context.Context, passphrase string, backup io.Reader) error {
	if c.testnet {
		return c.run(ctx, io.MultiReader(strings.NewReader(passphrase+"\n"), backup), io.Discard, "testnet", "restore", "-")
	}

	text, err := io.ReadAll(io.LimitReader(backup, maxBackup))
	if err != nil {
		return fmt.Errorf("reading the backup: %w", err)
	}
	if text, _ = userfile.AgeArmour(text); text == nil {
		return fmt.Errorf("reading the backup: %w", ErrNoKeys)
	}

	in := io.MultiReader(bytes.NewReader(text), passphraseLines(passphrase))
	_, err = c.give(ctx, passphrase, text, in, "keys", "restore", "-", "--passphrase-file", "/dev/stdin")
	return err
}

// MoveIn gives what MoveOut or `paradox move out` has written to a node that waits for keys.
func (c *Container) MoveIn(ctx context.Context, passphrase string, file io.Reader) error {
	if c.testnet {
		return errTestnetMove
	}

	head, err := io.ReadAll(io.LimitReader(file, maxBackup))
	if err != nil {
		return fmt.Errorf("reading the file: %w", err)
	}

	keys := sealedKeys(head)
	if keys == nil {
		return fmt.Errorf("reading the file: %w", ErrNoKeys)
	}

	in := io.MultiReader(strings.NewReader(passphrase+"\n"), bytes.NewReader(head), file)
	hadKeys, err := c.give(ctx, passphrase, keys, in, c.move.words("move", "in", "-")...)
	if err != nil || !hadKeys {
		return err
	}

	return c.checkSource(ctx, keys)
}

// give runs a command that stores the sealed keys in its input. It also succeeds, with hadKeys, if the node has these
// very keys already, as it does when only the result of an earlier attempt was lost.
func (c *Container) give(
	ctx context.Context, passphrase string, keys []byte, in io.Reader, args ...string,
) (hadKeys bool, _ error) {
	err := c.run(ctx, in, io.Discard, args...)
	exit, exited := errors.AsType[*ExitError](err)
	if err == nil || (exited && exit.Code != exitInUse) || ctx.Err() != nil {
		return false, err
	}

	return true, c.compareKeys(ctx, passphrase, keys, err)
}

// compareKeys returns nil if the node has some sealed keys, and otherwise explains the failure to store them.
func (c *Container) compareKeys(ctx context.Context, passphrase string, keys []byte, err error) error {
	_, exited := errors.AsType[*ExitError](err)
	has, unknown := c.presentKeys(ctx, passphrase)
	sent := unseal(keys, passphrase)
	held := unseal(has, passphrase)

	switch {
	case sent != nil && bytes.Equal(sent, held):
		return nil
	case !exited:
		return err
	case held == nil:
		unknown = cmp.Or(unknown, errors.New("the node's backup does not open"))
		return fmt.Errorf("%w: an earlier attempt may have brought these keys, or be at it, and they could not be "+
			"compared: %s; keep the lease, and run this again", ErrShell, unknown.Error())
	case sent == nil:
		return fmt.Errorf("%w; the passphrase does not open the file, so the keys were not compared", err)
	}

	return usererr.Remedy(fmt.Errorf("%w; this node has other keys", err),
		"the file is still good, so give it to a node that is deployed from another home, with `paradox akash "+
			"sdl --await-keys`")
}

// presentKeys returns the node's sealed keys. It asks several times, since an earlier attempt may be about to store
// them, and a busy provider drops shells.
func (c *Container) presentKeys(ctx context.Context, passphrase string) ([]byte, error) {
	pause := backoff.Pause{First: c.console.pause, Longest: maxPause}

	for retries := 0; ; retries++ {
		var has bytes.Buffer

		err := c.Backup(ctx, passphrase, &has)
		if err == nil || errors.Is(err, ErrImpostor) || retries == keyRetries || pause.Wait(ctx) != nil {
			return has.Bytes(), err
		}
	}
}

// unseal returns the content of sealed keys; nil if the passphrase does not open them.
func unseal(keys []byte, passphrase string) []byte {
	var identities []age.Identity
	spellings := []string{userfile.CleanPassphrase(passphrase), passphrase} // Older nodes seal with the second.
	for _, spelling := range slices.Compact(spellings) {
		identity, err := age.NewScryptIdentity(spelling)
		if err != nil {
			return nil
		}
		identity.SetMaxWorkFactor(maxSealWork)
		identities = append(identities, identity)
	}

	r, err := age.Decrypt(armor.NewReader(bytes.NewReader(keys)), identities...)
	if err != nil {
		return nil
	}
	text, err := io.ReadAll(r)
	if err != nil {
		return nil
	}

	return text
}

func passphraseLines(passphrase string) io.Reader {
	return strings.NewReader(passphrase + strings.Repeat("\n", padding))
}

// sealedKeys returns the armoured text with which b begins; nil if there is none or it is incomplete.
func sealedKeys(b []byte) []byte {
	const footer = armor.Footer + "\n"
	end := bytes.Index(b, []byte(footer))
	if end < 0 || !bytes.HasPrefix(b, []byte(armor.Header)) {
		return nil
	}

	return b[:end+len(footer)]
}

// A keysWriter bounds a command's output and keeps its beginning.
type keysWriter struct {
	to   io.Writer
	left int64
	head []byte
}

func (w *keysWriter) Write(p []byte) (int, error) {
	if w.left -= int64(len(p)); w.left < 0 {
		return 0, errors.New("the provider sends more than a node writes")
	}

	w.head = append(w.head, p[:min(len(p), maxBackup-len(w.head))]...)
	return w.to.Write(p)
}
