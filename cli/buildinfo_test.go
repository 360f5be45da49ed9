package cli

import (
	"runtime/debug"
	"testing"
)

func TestABuildNamesItsVersionAndCommit(t *testing.T) {
	const revision = "0123456789abcdef0123456789abcdef01234567"
	installed := func(version string) *debug.BuildInfo {
		return &debug.BuildInfo{Main: debug.Module{Version: version}}
	}
	checkout := func(version, modified string) *debug.BuildInfo {
		info := installed(version)
		info.Settings = []debug.BuildSetting{{Key: "vcs.revision", Value: revision}, {Key: "vcs.modified", Value: modified}}
		return info
	}

	for name, c := range map[string]struct {
		linked          string
		info            *debug.BuildInfo
		version, commit string
	}{
		"no information":      {"0.1.0-dev", nil, "0.1.0-dev", ""},
		"without git":         {"0.1.0-dev", installed("(devel)"), "0.1.0-dev", ""},
		"installed by commit": {"0.1.0-dev", installed("v0.0.0-20261225000000-0123456789ab"), "0.1.0-dev", "0123456789ab"},
		"installed by tag":    {"0.1.0-dev", installed("v0.2.0"), "0.2.0", ""},
		"a release":           {"0.3.0", checkout("v0.2.0", "false"), "0.3.0", "0123456789ab"},
		"a changed tag":       {"0.1.0-dev", checkout("v0.2.0+dirty", "true"), "0.1.0-dev", "0123456789ab+dirty"},
	} {
		if version, commit := identify(c.linked, c.info); version != c.version || commit != c.commit {
			t.Errorf("%s: got %q and %q, want %q and %q", name, version, commit, c.version, c.commit)
		}
	}
}
