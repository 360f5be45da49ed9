package cli

import (
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/cli/internal/cmdline"
	"github.com/phantom-paradox/paradox/cli/internal/pasted"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/config"
)

const (
	hintPrefix    = "\nhint: "
	commandPrefix = ":\n  "
	// cutAddress follows commands from whose addresses a part is left out.
	cutAddress = "an address that ends in … may contain an access key, so complete it as you gave it"
)

// withHints returns the message of an error without secrets: its cause, then each hint and each command in a line.
func (a *app) withHints(cause string, hints []usererr.Hint) string {
	hints = withoutDuplicates(hints)

	// A cause can quote an endpoint or a service, whose text must not pass for a hint with a command.
	if at := strings.Index(cause, hintPrefix); at >= 0 {
		cause = cause[:at] + strings.ReplaceAll(cause[at:], "\n", " ")
	}

	prose := cause
	for _, h := range hints {
		prose += hintPrefix + h.String()
	}

	// If an argument may be a secret, no command repeats the arguments.
	prose = a.withoutSecrets(prose)
	if hidden := pasted.Hide(a.args, prose); hidden != prose || len(hints) == 0 {
		return hidden
	}

	var text strings.Builder

	text.WriteString(a.withoutSecrets(cause))

	hasCut := false

	for n, h := range hints {
		command, isCut := a.commandOf(hints, n)
		if command == "" {
			text.WriteString(hintPrefix + a.withoutSecrets(h.String()))
			continue
		}

		text.WriteString(hintPrefix + a.withoutSecrets(h.Text) + commandPrefix + command)

		hasCut = hasCut || isCut
	}

	if hasCut {
		text.WriteString(hintPrefix + cutAddress)
	}

	return text.String()
}

// withoutDuplicates keeps the first of equal hints, which the errors of a list of intents can have.
func withoutDuplicates(hints []usererr.Hint) []usererr.Hint {
	var kept []usererr.Hint

	for _, h := range hints {
		if !slices.ContainsFunc(kept, func(k usererr.Hint) bool { return k.String() == h.String() }) {
			kept = append(kept, h)
		}
	}

	return kept
}

// commandOf returns the command of a hint in a list, or "" if it has none that can be shown unchanged. The failed
// command is shown only once, with the flags of all hints, so that it never appears without its reference.
func (a *app) commandOf(hints []usererr.Hint, n int) (command string, isCut bool) {
	repeats := func(h usererr.Hint) bool { return h.Repeats }

	var line cmdline.Line

	switch h := hints[n]; {
	case h.Repeats && !slices.ContainsFunc(hints[n+1:], repeats):
		line = a.repeatedLine(hints)
	case h.Repeats, len(h.Args) == 0:
		return "", false
	default:
		flags, err := flagsOf(h.Args)
		if err != nil {
			return "", false
		}

		line = cmdline.Parse(h.Args, flags).Inheriting(a.ownLine())
	}

	command, isCut = line.Format(platform.Here)
	if pasted.Hide(a.args, sanitize.Line(command)) != command {
		return "", false
	}

	return command, isCut
}

// repeatedLine returns the failed command with the flags that hints set.
func (a *app) repeatedLine(hints []usererr.Hint) cmdline.Line {
	line := a.ownLine()

	for _, h := range hints {
		if !h.Repeats {
			continue
		}

		for pair := range slices.Chunk(h.Args, 2) {
			line = line.With(pair[0], pair[1])
		}
	}

	return line
}

// ownLine returns the command line. A home or a network from the environment becomes a flag, because the variable may
// have been set for this command alone.
func (a *app) ownLine() cmdline.Line {
	line := cmdline.Parse(a.args, a.flags)

	c, err := a.load()
	if err != nil {
		return line
	}

	isFromEnvironment := func(key string) bool { return strings.HasPrefix(string(c.Origin[key]), "PARADOX_") }

	if isFromEnvironment("home") {
		line = line.With("--home", c.Home)
	}

	if config.IsURL(c.Network) && a.fetch == nil && hasNetworkFlags(a.flags) { // The home's copy of the file counts.
		return line
	}

	if isFromEnvironment("network") {
		line = line.With("--network", c.Network)
	}

	if isFromEnvironment("hash") && config.IsURL(c.Network) {
		line = line.With("--hash", c.Hash)
	}

	return line
}

// flagsOf returns the flags that the command of some arguments accepts.
func flagsOf(args []string) ([]*kong.Flag, error) {
	parser, err := newParser(new(cli), onlyNamed(args)...)
	if err != nil {
		return nil, err
	}

	traced, err := kong.Trace(parser, args)
	if err != nil {
		return nil, err
	}

	return traced.Flags(), traced.Error
}
