package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/failurelog"
	"github.com/phantom-paradox/paradox/internal/standby"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/node/webhook"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/storage"
)

// Every part of a node reads the rules once, when it is made. So after an adoption the node closes its parts, and
// assembles them again with the rules of its settled state (docs/spec/amendments.md).

// The pauses between two attempts of a restart. The longest is short, because the network may wait for this node.
const (
	firstRestartPause   = 100 * time.Millisecond
	longestRestartPause = 2 * time.Second
)

// A handover is what a node's parts leave to those that replace them.
type handover struct {
	// store stays open, because one that is closed on a full disk cannot be opened again in the same process.
	store *storage.Store
	// api, admin and peers are the addresses to listen at, with the ports that the system has chosen. All members
	// restart at once, so they would not find each other at new ones.
	api, admin string
	peers      []string
	// history may have been set by the operator while the node ran.
	history retention.Limits
}

// closeParts closes all parts but those that outlast a restart, and lets go of their memory.
func (n *Node) closeParts() {
	settings := n.cfg.Settings
	h := &handover{
		store: n.store, history: n.pruner.Report().Limits,
		api: sameAddress(settings.API.Listen, n.api), admin: sameAddress(settings.Admin.Listen, n.admin),
	}

	var bound []string
	for _, address := range n.host.LibP2P().Network().ListenAddresses() {
		bound = append(bound, address.String())
	}

	for _, address := range settings.P2P.Listen {
		h.peers = append(h.peers, samePeerAddress(address, bound))
	}

	if err := n.life.closeParts(); err != nil {
		n.log.Warn("a part of the node did not close cleanly", "err", err)
	}

	c := n.renew(h)
	n.graph = graph{}
	n.core = c
}

// sameAddress returns the address of a setting with the port of its listener, which can be nil.
func sameAddress(setting string, listener net.Listener) string {
	host, port, err := net.SplitHostPort(setting)
	if err != nil || port != "0" {
		return setting
	}

	_, port, _ = net.SplitHostPort(listener.Addr().String()) // An empty port lets the system choose again.

	return net.JoinHostPort(host, port)
}

// samePeerAddress returns a multiaddr of the settings with the port that is bound for it.
func samePeerAddress(setting string, bound []string) string {
	port := regexp.MustCompile(`/(tcp|udp)/\d+`)
	isSame := func(address string) bool {
		address, _, _ = strings.Cut(address, "/certhash/")

		return port.ReplaceAllString(address, "/$1/0") == setting
	}

	if i := slices.IndexFunc(bound, isSame); i >= 0 {
		return port.ReplaceAllLiteralString(setting, port.FindString(bound[i]))
	}

	return setting
}

// reassemble makes the parts that closeParts has closed. If that fails, it can be called again.
func (n *Node) reassemble(ctx context.Context) error {
	g, err := assemble(ctx, n.core)
	if err != nil {
		err = errors.Join(err, n.life.closeParts())
		n.core = n.renew(n.handover)

		return err
	}

	n.graph = g

	return nil
}

// restart assembles the node again, and reports false if ctx ends first. It never gives up: all members restart at
// once, so one cause could otherwise stop the network until every operator has acted.
func (n *Node) restart(ctx context.Context) bool {
	began := time.Now()

	n.log.Info("the network has adopted an amendment; the node starts again with the new rules")
	n.closeParts()

	var failures failurelog.Failures

	pause := backoff.Pause{First: firstRestartPause, Longest: longestRestartPause}

	for ctx.Err() == nil {
		err := n.reassemble(ctx)
		if err == nil {
			n.log.Info("the node runs with the new rules",
				"amendments", len(n.cfg.File.Amendments), "took", time.Since(began))

			return true
		}

		if _, isNews := failures.Record(time.Now(), err.Error()); isNews && ctx.Err() == nil {
			n.log.Error("the node cannot start with the new rules yet; it tries again", "err", err)
		}

		stop := answerProbes(ctx, n.handover.api, err)
		_ = pause.Wait(ctx) // The loop ends with ctx.

		stop()
	}

	return false
}

// answerProbes answers at the API's address in the place of a node that cannot start, until stop is called.
func answerProbes(ctx context.Context, address string, cause error) (stop func()) {
	why := standby.Reason{
		Detail: "the node cannot start again after an amendment",
		Remedy: "Its log has the cause. It keeps trying by itself.",
	}
	if storage.IsFull(cause) {
		why.Remedy = "Free some space on the volume of the home directory, or enlarge it."
	}

	return standby.Listen(ctx, address, standby.UnhealthyHandler(func() standby.Reason { return why }))
}

// listening returns the settings of the peer host's listeners.
func (c *core) listening() config.P2P {
	s := c.cfg.Settings.P2P
	if c.handover != nil {
		s.Listen = c.handover.peers
	}

	return s
}

// checkRules returns why this member could not start, or not hold a batch, under other rules.
func (g resources) checkRules(rules *network.File) error {
	settings := g.cfg.Settings
	if risk := settings.EndpointRisk(rules); risk != nil {
		return risk
	}

	if err := errors.Join(settings.CheckNetwork(rules), checkFiles(settings), g.store.CheckRoom()); err != nil {
		return err
	}

	if need := uint64(batch.QuotaFactor * rules.Params.MaxBatchBytes); g.store.Spare() < need {
		return fmt.Errorf("one proposal may take %d MiB of the disk, which has %d MiB to spare; free some space",
			need>>20, g.store.Spare()>>20)
	}

	return nil
}

// checkFiles reads the files that the settings name, as a restart does. They may have gone since the node's start.
func checkFiles(settings *config.Config) error {
	_, pinning := settings.IPFS.PinningServices()

	var certificate, secret error
	if s := settings.P2P; s.TLSCert != "" && s.TLSKey != "" {
		_, certificate = p2p.LoadTLSConfig(s.TLSCert, s.TLSKey)
	}

	if settings.Webhook.URL != "" {
		text, err := settings.Webhook.SigningSecret()
		secret = cmp.Or(err, webhook.CheckSecret(text))
	}

	return errors.Join(pinning, certificate, secret)
}
