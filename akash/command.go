package akash

import (
	"context"
	"errors"
	"io"
	"slices"
)

// A Command is a command line of paradox for the home in a container.
type Command struct {
	// Words are the command's name and flags. Arguments follow them, and are never taken for flags.
	Words, Arguments []string
	// In is its input, whose end it never sees.
	In io.Reader
	// Out gets its output, of at most MaxOut bytes, and Notes the end of its standard error. Both are the provider's
	// word, and not safe for a terminal.
	Out, Notes io.Writer
	MaxOut     int64
}

// Run runs a command in the container. If the command fails, the error is an [ExitError].
func (c *Container) Run(ctx context.Context, cmd Command) error {
	line := slices.Concat([]string{c.program}, cmd.Words, c.flags)
	if len(cmd.Arguments) > 0 {
		line = slices.Concat(line, []string{"--"}, cmd.Arguments)
	}

	return c.console.shell(ctx, c.lease, c.service, line, cmd.In, &keysWriter{to: cmd.Out, left: cmd.MaxOut}, cmd.Notes)
}

// HasNode reports whether a home has a lease that runs one node, and not a testnet. It asks nobody.
func HasNode(home string) bool {
	_, isNode, _ := NodeOf(home) // A record that cannot be read shows no node.

	return isNode
}

// NodeOf returns the service of a home's deployment, as the operator's file has it, if HasNode is true.
func NodeOf(home string) (svc Service, isNode bool, _ error) {
	s, err := LoadState(home)
	if errors.Is(err, ErrNoDeployment) || (err == nil && s.Stage != stageLeased) {
		return svc, false, nil
	}

	if err == nil {
		_, svc, err = s.service()
	}

	return svc, err == nil && !svc.RunsTestnet(), err
}

// BackupCheaply is Backup of one node with a random passphrase, which needs no memory-hard key derivation.
func (c *Container) BackupCheaply(ctx context.Context, randomPassphrase string, w io.Writer) error {
	return c.fetch(ctx, randomPassphrase, w, maxBackup, "keys", "backup", "--random-seal")
}
