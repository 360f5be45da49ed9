package cli

import (
	"fmt"
	"io"
	"runtime"

	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/node"
)

type versionCmd struct{}

// versionFlag is --version, which people try first.
type versionFlag bool

// BeforeReset prints the version before the parser asks for a command.
func (versionFlag) BeforeReset(k *kong.Kong, a *app) error {
	if err := (versionCmd{}).Run(a); err != nil {
		return err
	}
	k.Exit(exitOK)
	return nil
}

func (versionCmd) Run(a *app) error {
	v := map[string]string{"version": a.version, "go": runtime.Version(), "platform": runtime.GOOS + "/" + runtime.GOARCH, "protocol": node.ProtocolVersions()}
	build := v["go"] + ", " + v["platform"]
	if a.commit != "" {
		v["commit"] = a.commit
		build += ", commit " + a.commit
	}

	return a.print(v, func(w io.Writer) {
		fmt.Fprintf(w, "paradox %s (%s), node protocol %s\n", v["version"], build, v["protocol"])
	})
}
