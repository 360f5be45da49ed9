package cli

import (
	"errors"
	"fmt"
	"os"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/node/config"
)

// nodeAddress are the flags that name a running node.
type nodeAddress struct {
	Home string `help:"The node's home, whose configuration has the address that it listens on." placeholder:"DIR"`
	Node string `help:"The node's address, instead of --home." placeholder:"URL"`
}

// nodeFlags are the flags of commands that ask a running node, and of which each request has a bound.
type nodeFlags struct {
	nodeAddress `embed:""`
	Timeout     time.Duration `default:"30s" help:"Time limit for each request to the node."`
}

func (q nodeFlags) connect(a *app) (*client.Client, error) {
	c, err := q.nodeAddress.connect(a)
	if err != nil {
		return nil, err
	}
	if q.Timeout <= 0 {
		return nil, badInput("--timeout %s: it must be positive", q.Timeout)
	}
	return c.WithTimeout(q.Timeout), nil
}

// connect returns a client of the node.
func (q nodeAddress) connect(a *app) (*client.Client, error) {
	address := q.Node
	if address == "" {
		c, err := a.load()
		if err != nil {
			return nil, err
		}

		if err := checkHome(&c.Config); err != nil && c.Origin["home"] != config.FromDefault {
			return nil, err
		}

		address = c.API.Listen
	}

	c, err := client.New(address)
	if err != nil {
		return nil, badInput("--node: %w", err)
	}

	return c, nil
}

// checkHome checks that a directory is a node's home: every home contains a network file.
func checkHome(c *config.Config) error {
	if _, err := os.Stat(c.Home); err != nil {
		return badInput("--home: %w; `paradox init --network FILE` makes a home", err)
	}
	if _, err := os.Stat(c.NetworkFile()); err != nil {
		return badInput("--home: %s is not a node's home: %w; `paradox init --network FILE` makes one", c.Home, err)
	}
	return nil
}

// explainUnreachable adds what to do if no node answered, or something else did.
func (q nodeAddress) explainUnreachable(err error) error {
	switch {
	case errors.Is(err, client.ErrNoNode):
		return fmt.Errorf("%w; --node URL names the address at which a node serves its API", err)
	case !errors.Is(err, client.ErrUnreachable):
		return err
	case q.Node != "":
		return fmt.Errorf("%w; is a node running there, and is --node its API?", err)
	default:
		return fmt.Errorf("%w; `paradox run` starts the node, --home or --node names another", err)
	}
}
