package cli

import (
	"runtime/debug"
	"strings"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
)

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
