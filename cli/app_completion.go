package cli

import (
	"fmt"

	"github.com/alecthomas/kong"
	kongcompletion "github.com/jotaen/kong-completion"
)

type completionCmd kongcompletion.Completion

// Help returns the text that --help adds.
func (c *completionCmd) Help() string { return (*kongcompletion.Completion)(c).Help() }

// Run prints the library's answer. Its code for zsh needs the completion system, which the zsh of macOS does not load.
func (c *completionCmd) Run(ctx *kong.Context) error {
	if c.Code && c.Shell == "zsh" {
		fmt.Fprintln(ctx.Stdout, "(( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i -D }")
	}

	return (*kongcompletion.Completion)(c).Run(ctx)
}
