package cli

import (
	"context"
	"fmt"
	"io"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/monitor/doctor"
)

type healthCmd struct {
	nodeFlags `embed:""`

	deployedFlags `embed:""`
}

func (h healthCmd) Run(ctx context.Context, a *app) error {
	c, err := h.connectOwn(a)
	if err != nil {
		return err
	}
	defer c.Close()
	health, err := c.Health(ctx)
	if err != nil {
		return h.explainUnreachable(err)
	}

	err = a.print(health, func(w io.Writer) {
		fmt.Fprintln(w, health.Status)
		for _, check := range health.Checks {
			a.printFinding(w, findingOf(check))
		}
	})
	if err == nil && health.Status == client.Unhealthy {
		err = fmt.Errorf("%w: %s", errUnhealthy, c.Address())
	}

	return err
}

type doctorCmd struct {
	settingFlags `embed:""`
	Timeout      time.Duration `default:"2m" help:"Time limit; checks that have not answered by then fail."`

	deployedFlags `embed:""`
}

func (doctorCmd) Help() string {
	return `Checks the home, the network file, keys, clock, disk, database, ports, every Solana endpoint and every
bootstrap address, each separately, and the node if it runs. Every line is ok, warn or fail, and names the remedy.
Nothing is changed.

Run it before the first start, and whenever something seems wrong. It exits with 4 if a line is fail.`
}

func (d doctorCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	ctx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()
	c.API.Listen = ownAddress(c)
	list, err := doctor.Examine(ctx, &c.Config, a.version, a.passphrase(ctx, c.PassphraseFile), a.now)
	if err != nil {
		return err
	}

	worst := doctor.Worst(list)
	view := struct {
		Status   doctor.Status    `json:"status"`
		Findings []doctor.Finding `json:"findings"`
	}{worst, list}

	err = a.print(view, func(w io.Writer) {
		for _, f := range list {
			a.printFinding(w, f)
		}
	})
	if err == nil && worst == doctor.Fail {
		err = fmt.Errorf("%w: fix what fails, from the top", errUnhealthy)
	}

	return err
}
