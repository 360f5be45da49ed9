package setup

import (
	"errors"

	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/records"
)

// CheckHome refuses a home of version 1, one with a broken link, and one whose data belongs to another network than its
// network file. It is for jobs that open the database and need no network file, so it accepts a home without a
// valid one.
func CheckHome(c *config.Config) error {
	if err := CheckLinks(c); err != nil {
		return err
	}

	var f *network.File
	if b, err := bounded.ReadFile(c.NetworkFile(), network.MaxFileBytes); err == nil {
		if f, err = network.Parse(userfile.StoredJSON(b)); errors.Is(err, network.ErrVersion1) {
			return badFile("%s: %w", c.NetworkFile(), err)
		}
	}
	return records.CheckNetwork(c.DataDir(), f)
}

// refuseOtherNetwork returns an error if a home's data is known to belong to another network than f.
// A database that is locked or damaged is reported by the code that opens it, which checks again.
func refuseOtherNetwork(c *config.Config, f *network.File) error {
	if other, ok := errors.AsType[*records.NetworkError](records.CheckNetwork(c.DataDir(), f)); ok {
		return other
	}
	return nil
}
