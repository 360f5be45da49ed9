package cli

import (
	"context"
	"fmt"
	"io"
)

type akashValidateCmd struct {
	File string `arg:"" default:"deploy.sdl.yaml" help:"The deployment file."`
}

// Help returns the text that --help adds.
func (akashValidateCmd) Help() string {
	return `The file's arguments and variables go through the node's own parser. If they name a network by its address, its
file is fetched and compared with the hash, and the Solana endpoints are asked for their cluster.`
}

func (v akashValidateCmd) Run(ctx context.Context, a *app) error {
	s, err := readSDL(v.File)
	if err != nil {
		return err
	}
	warnings, err := a.checkStart(ctx, s, false)
	if err != nil {
		return err
	}

	advice := s.Advice()
	answer := map[string]any{
		"valid": true, "services": len(s.Services), "advice": advice, "warnings": append([]string{}, warnings...),
	}
	return a.print(answer, func(w io.Writer) {
		but := ""
		for _, text := range warnings {
			fmt.Fprintf(w, "Warning: %s.\n", text)
			but = "Apart from that, "
		}

		fmt.Fprintf(w, "%s%s holds what a node needs. Akash's own tools have the last word on the rest.\n", but, v.File)
		for _, text := range advice {
			fmt.Fprintf(w, "- %s.\n", text)
		}
	})
}
