package cli

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/setup"
	"github.com/phantom-paradox/paradox/testnet/faucet"
)

// faucetRoute is where a node serves its faucet.
const faucetRoute = "/api/faucet"

type walletFundCmd struct {
	Faucet   string `arg:"" optional:"" help:"Address of a faucet, or of any page of a node; default: the network's."`
	Home     string `help:"Directory of the key; default: ~/.paradox." placeholder:"DIR"`
	keyFlags `embed:""`
	To       string        `help:"The wallet that gets the money; default: your own." placeholder:"KEY|CONTACT"`
	Timeout  time.Duration `default:"5m" help:"Time limit for the command."`

	networkFlags `embed:""`
}

func (walletFundCmd) Help() string {
	return `Test funds only. The nodes of paradox testnet up have a faucet, and the operators of another test network
publish the address of theirs. Only your wallet's address is sent, and nothing is signed.`
}

func (w walletFundCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	if _, _, err := net.SplitHostPort(w.Faucet); err == nil && !strings.Contains(w.Faucet, "://") {
		w.Faucet = "http://" + w.Faucet
	}

	a.hide(w.Faucet)

	if w.Faucet != "" && !isHTTP(w.Faucet) {
		return badInput("%q is not the address of a faucet or a node, which looks like http://HOST:PORT", w.Faucet)
	}

	to, err := w.address(ctx, a, c, w.To)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, w.Timeout)
	defer cancel()

	var g *faucet.Gift
	if w.Faucet == "" {
		g, err = w.fundAtNetwork(ctx, a, c, to)
	} else {
		g, err = fundAt(ctx, w.Faucet, to)
	}

	if err != nil {
		return err
	}

	return a.print(g, func(out io.Writer) { printGift(out, g) })
}

// fundAtNetwork asks the nodes of the home and of the network file. A file that the user has named comes first.
func (w walletFundCmd) fundAtNetwork(
	ctx context.Context, a *app, c *config.Loaded, to intent.Key,
) (*faucet.Gift, error) {
	f, err := a.network(c)
	if err != nil {
		return nil, err
	}

	isNamed := c.Network != "" && c.Origin["network"] != config.FromFile
	if isNamed {
		if g, err := fundByFile(ctx, f, to); !errors.Is(err, errNoFaucet) {
			return g, err
		}
	}

	g, atHome := w.fundAtHome(ctx, a, c, to)
	if _, refused := errors.AsType[*faucet.Refusal](atHome); atHome == nil || refused || isNamed {
		return g, atHome
	}

	if g, err := fundByFile(ctx, f, to); !errors.Is(err, errNoFaucet) {
		return g, err
	}

	return nil, atHome
}

// fundAtHome asks the faucet of the node that the home uses, or that of its remote node if its own has none.
func (w walletFundCmd) fundAtHome(ctx context.Context, a *app, c *config.Loaded, to intent.Key) (*faucet.Gift, error) {
	node, err := (nodeAddress{}).connect(ctx, a)
	if err != nil {
		return nil, err
	}
	defer node.Close()

	if err := w.checkNode(ctx, a, node); err != nil {
		return nil, usererr.Remedy(fmt.Errorf("the network file leads to no faucet: %w", err),
			"specify one with paradox wallet fund URL")
	}

	g, err := fundAtNode(ctx, node.Address(), to)
	if errors.Is(err, errNoFaucet) && c.RemoteNode != "" {
		return fundAtNode(ctx, c.RemoteNode, to)
	}

	return g, err
}

// fundAt asks the faucet at an address, or that of the node to which the address belongs.
func fundAt(ctx context.Context, address string, to intent.Key) (*faucet.Gift, error) {
	g, err := faucet.Ask(ctx, address, to, rand.Text())

	no, refused := errors.AsType[*faucet.Refusal](err)
	if refused && no.Status < http.StatusInternalServerError && no.Status != http.StatusTooManyRequests {
		if s, err := setup.FetchSource(ctx, &config.Config{Network: address}); err == nil && s.Node != "" {
			return fundAtNode(ctx, s.Node, to)
		}
	}

	return g, explainFaucet(err)
}

// errNoFaucet means that a node serves no faucet.
var errNoFaucet = usererr.Remedy(errors.New("the node has no faucet"),
	"specify a faucet, or a node that has one, with paradox wallet fund URL")

func fundAtNode(ctx context.Context, node string, to intent.Key) (*faucet.Gift, error) {
	g, err := faucet.Ask(ctx, strings.TrimRight(node, "/")+faucetRoute, to, rand.Text())
	if no, refused := errors.AsType[*faucet.Refusal](err); refused && no.Status == http.StatusNotFound {
		return nil, errNoFaucet
	}

	return g, explainFaucet(err)
}

// explainFaucet adds what to do to the error of a request for a gift.
func explainFaucet(err error) error {
	no, refused := errors.AsType[*faucet.Refusal](err)

	switch {
	case refused && no.RetryAfter > 0:
		return fmt.Errorf("the faucet gives nothing now (%s): %w; ask again in %s", no.Code, err, no.RetryAfter)
	case refused:
		return fmt.Errorf("the faucet gives nothing (%s): %w", no.Code, err)
	case err != nil:
		return usererr.Remedy(err, "check that a node or a paradox testnet faucet is running there")
	}

	return nil
}
