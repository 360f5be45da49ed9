package cli

import (
	"fmt"
	"io"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/alecthomas/kong"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"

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
	v := map[string]string{"version": a.version, "go": runtime.Version(), "platform": runtime.GOOS + "/" + runtime.GOARCH,
		"protocol": node.ProtocolVersions()}
	build := v["go"] + ", " + v["platform"]
	if a.commit != "" {
		v["commit"] = a.commit
		build += ", commit " + a.commit
	}

	return a.print(v, func(w io.Writer) {
		fmt.Fprintf(w, "paradox %s (%s), node protocol %s\n", v["version"], build, v["protocol"])
	})
}

// shortCommit is the number of hex digits that Go keeps of a commit in a pseudo-version.
const shortCommit = 12

// identify returns the version and the commit of the build that info describes; info may be nil.
// A version that the linker has set wins over a tag. The commit is empty if Go has recorded none.
func identify(linked string, info *debug.BuildInfo) (version, commit string) {
	if info == nil {
		return linked, ""
	}

	version = linked
	if rev, err := module.PseudoVersionRev(info.Main.Version); err == nil {
		commit = rev // `go install …@COMMIT` records the commit only here
	} else if semver.IsValid(info.Main.Version) && strings.HasSuffix(linked, "-dev") {
		if semver.Build(info.Main.Version) == "" { // a tag with local changes ends in +dirty
			version = strings.TrimPrefix(info.Main.Version, "v")
		}
	}

	modified := ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = s.Value[:min(len(s.Value), shortCommit)]
		case s.Key == "vcs.modified" && s.Value == "true":
			modified = "+dirty"
		}
	}
	return version, commit + modified
}
