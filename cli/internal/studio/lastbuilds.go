package studio

import (
	"encoding/json"
	"fmt"
	"path/filepath"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/catalogue"
)

const (
	lastBuildsName = "catalogue-builds.json"
	// maxLastBuildsSize allows for thousands of catalogues.
	maxLastBuildsSize = 1 << 20
)

// LastBuilds is a home's record of the edition that it built last, for each domain and issuer. A stale copy of a site
// is valid in itself, so only this record reveals it. A record that is missing or damaged counts as empty.
type LastBuilds struct {
	Home    string
	Network intent.Hash
}

type lastBuild struct {
	Index   catalogue.CID `json:"index"`
	Created int64         `json:"created"`
}

func (l LastBuilds) path() string { return filepath.Join(l.Home, lastBuildsName) }

func (l LastBuilds) keyOf(s Summary) string {
	return fmt.Sprintf("%s %s %s", l.Network, s.Domain, s.Issuer)
}

func (l LastBuilds) read() (builds map[string]lastBuild) {
	file, err := bounded.ReadFile(l.path(), maxLastBuildsSize)
	if err != nil || json.Unmarshal(file, &builds) != nil || builds == nil {
		return map[string]lastBuild{}
	}

	return builds
}

// Record notes an edition that has just been built.
func (l LastBuilds) Record(s Summary) error {
	builds := l.read()
	builds[l.keyOf(s)] = lastBuild{Index: s.Index, Created: s.Created}

	file, err := json.Marshal(builds)
	if err != nil {
		return err
	}

	return atomicfile.Write(l.path(), file, 0o600)
}

// Stale returns a sentence for each published edition that a later build has replaced.
func (l LastBuilds) Stale(published []Summary) (stale []string) {
	builds := l.read()

	for _, s := range published {
		if last, ok := builds[l.keyOf(s)]; ok && last.Index != s.Index && last.Created >= s.Created {
			stale = append(stale, fmt.Sprintf("The catalogue of %s is stale: this home built a newer one on %s. "+
				"Upload that, or purge the host's cache.", s.Issuer, formatTime(last.Created)))
		}
	}

	return stale
}
