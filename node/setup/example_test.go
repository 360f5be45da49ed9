package setup_test

import (
	"context"
	"errors"
	"log"
	"os"
	"os/signal"

	"github.com/phantom-paradox/paradox/node"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/setup"
)

// This example runs the node of a home that `paradox init` has made, until it is interrupted.
func Example() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	settings, err := config.Load(config.Sources{Environ: os.Environ(), UserDir: config.UserDir()})
	if err != nil {
		log.Fatal(err)
	}
	cfg, err := setup.NodeConfig(&settings.Config, "example", os.Stderr, nil)
	if err != nil {
		log.Fatal(err)
	}

	n, err := node.New(ctx, cfg)
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(n.Run(ctx), n.Close()); err != nil {
		log.Print(err)
	}
}
