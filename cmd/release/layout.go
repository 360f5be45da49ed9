package main

import (
	"fmt"

	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
)

type layoutCmd struct {
	Image string `arg:"" help:"The layout directory that the command image wrote."`
	Out   string `arg:"" help:"Directory to write."`
}

// Run writes a layout whose only entry is the image's index. Tools such as skopeo copy one entry,
// and the layout of the command image has one for each architecture.
func (c layoutCmd) Run() error {
	index, err := layout.ImageIndexFromPath(c.Image)
	if err != nil {
		return fmt.Errorf("reading %s: %w", c.Image, err)
	}

	out, err := layout.Write(c.Out, empty.Index)
	if err == nil {
		err = out.AppendIndex(index)
	}
	if err != nil {
		return fmt.Errorf("writing %s: %w", c.Out, err)
	}
	return nil
}
