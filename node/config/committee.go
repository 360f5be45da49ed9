package config

import (
	"os"
	"time"

	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/hosted"
)

const (
	// leastAbsence is longer than a night or an upgrade, and gives people time to notice an attack.
	leastAbsence = 24 * time.Hour
	// leastModelAbsence is for trying removals with play money.
	leastModelAbsence = time.Second
)

// Committee has a member's settings for changes of the members.
type Committee struct {
	//nolint:lll // A tag cannot be wrapped.
	RemoveAfter string `koanf:"remove_after" help:"Approve the removal of a member that has been absent for this long, such as 168h. Empty: never." placeholder:"TIME"`
}

// Limit returns the absence from which the node approves a removal, or 0 if it approves none. f is nil if the network
// is not known yet.
func (c *Committee) Limit(f *network.File) (time.Duration, error) {
	if c.RemoveAfter == "" {
		return 0, nil
	}

	fault := &Error{
		Field: "committee.remove_after", Value: c.RemoveAfter,
		Remedy: "Use for example 168h for a week, or nothing to leave removals to people.",
	}

	switch limit, err := time.ParseDuration(c.RemoveAfter); {
	case err != nil:
		fault.Problem = "is not a time in h, m or s"
	case limit != 0 && (limit < leastModelAbsence || (limit < leastAbsence && f != nil && !hosted.OnModel(f))):
		fault.Problem = "is too short: the least is 24h, or 1s on the model chain"
	default:
		return limit, nil
	}

	return 0, fault
}

func (c *Committee) check(f *network.File) error {
	_, err := c.Limit(f)

	return err
}

// knownNetwork returns the home's network file, or nil if it cannot be read.
func (c *Config) knownNetwork() *network.File {
	data, err := os.ReadFile(c.NetworkFile())
	if err != nil {
		return nil
	}

	f, _ := network.Parse(userfile.StoredJSON(data)) // The start reports a bad file.

	return f
}
