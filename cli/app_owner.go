package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/ownership"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/setup"
)

// keepOwner returns a function that gives the home's owner the files that root's command has created there.
func (a *app) keepOwner() (handOver func()) {
	if os.Geteuid() != 0 {
		return func() {}
	}

	c, err := a.load()
	if err != nil {
		return func() {} // No command uses a home without its settings.
	}

	home := ownership.Keep(c.Home)

	// These can be links to other volumes.
	data := ownership.Keep(c.DataDir())
	database := ownership.Keep(filepath.Join(c.DataDir(), "db"))
	keyDir := ownership.Keep(c.KeyDir())

	return func() {
		if err := errors.Join(keyDir(), database(), data(), home()); err != nil {
			a.note("warning: a new file in %s stays root's: %v\n", c.Home, err)
		}
	}
}

// explainOwner adds to the failure of a start which file of the home has a wrong owner, if one has.
func (a *app) explainOwner(failure error) error {
	if os.Geteuid() == 0 {
		return failure
	}

	var cause error

	if c, err := a.load(); err == nil {
		cause = setup.CheckOwner(&c.Config)
	} else if settings, ok := errors.AsType[*config.Error](err); ok && filepath.Ext(settings.Field) == ".toml" {
		home := filepath.Dir(settings.Field)
		cause = ownership.Check(home, home, ownership.Read)
	}

	if cause == nil {
		return failure
	}

	return fmt.Errorf("%w; %w", failure, cause)
}
