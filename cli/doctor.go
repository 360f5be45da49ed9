package cli

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/phantom-paradox/paradox/node/doctor"
)

type doctorCmd struct {
	settingFlags `embed:""`
	Timeout      time.Duration `default:"2m" help:"End after so long; what has not answered by then has failed."`
}

// Help returns the text that --help adds.
func (doctorCmd) Help() string {
	return `Checks the home, the network file, keys, clock, disk, ports, every Solana endpoint and every bootstrap address, each
separately, and the node if it runs. Every line is ok, warn or fail, and names the remedy. Nothing is changed.

Run it before the first start, and whenever something seems wrong. It exits with 4 if a line is fail.`
}

func (d doctorCmd) Run(ctx context.Context, a *app) error {
	c, err := a.load()
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()
	list, err := doctor.Examine(ctx, &c.Config, a.version, a.passphrase(ctx, c.PassphraseFile), a.now)
	if err != nil {
		return err
	}

	for i := range list {
		list[i].Detail = errorText(list[i].Detail)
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
