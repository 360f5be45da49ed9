// Package duties names the settings of a node whose absence loses something without an error: calls of a webhook,
// pins, old heights. A move compares those of the old home with the settings of the new one (docs/spec/move.md).
//
// A duty has the name of its setting, and never its value, which may be a secret or an address of the old machine.
package duties

import (
	"errors"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/config"
)

// ErrLacking means that a new home lacks a duty of the old one.
var ErrLacking = errors.New("the new home lacks settings that the node has had")

// The duties that a home's content can show.
const (
	webhookURL       = "webhook.url"
	webhookConfirmed = "webhook.confirmed"
	pinning          = "ipfs.pinning"
	pinata           = "ipfs.pinata_jwt"
	archive          = "history.archive"
	catalogueSites   = "api.catalogues"
)

// pinataHost is the service to which ipfs.pinata_jwt belongs.
const pinataHost = "api.pinata.cloud"

// A duty is a setting, as one configuration has it.
type duty struct {
	name  string
	isSet bool
	// isReplaced is set if another setting or value does the same job, or shows that the operator has decided.
	isReplaced bool
}

func dutiesOf(c *config.Config) []duty {
	history := &c.History
	isPinata := func(service string) bool { return strings.Contains(service, "//"+pinataHost+"/") }

	return []duty{
		{name: webhookURL, isSet: c.Webhook.URL != ""},
		{name: webhookConfirmed, isSet: c.Webhook.URL != "" && c.Webhook.Confirmed},
		{name: pinning, isSet: len(c.IPFS.Pinning) > 0},
		{name: pinata, isSet: c.IPFS.PinataJWT != "", isReplaced: slices.ContainsFunc(c.IPFS.Pinning, isPinata)},
		{name: archive, isSet: history.Archive},
		{name: "history.url", isSet: history.Archive && history.URL != ""},
		{name: "history.size", isSet: keepsMoreThanUsual(history), isReplaced: history.Archive || !history.IsAuto()},
		{name: catalogueSites, isSet: len(c.Catalogues.Sites) > 0},
		{name: "committee.remove_after", isSet: c.Committee.RemoveAfter != ""},
		{name: "sentry.dsn", isSet: c.Sentry.DSN != ""},
	}
}

// keepsMoreThanUsual reports whether the default size could delete heights that a node keeps, which is no archive.
func keepsMoreThanUsual(h *config.History) bool {
	usual := config.History{Size: "auto"}

	return !h.Archive && (h.Bytes() == 0 || h.Bytes() > usual.Bytes())
}

// A List has the names of some duties.
type List []string

// Of returns the duties of a configuration. The list is never nil.
func Of(c *config.Config) List {
	list := List{}

	for _, d := range dutiesOf(c) {
		if d.isSet {
			list = append(list, d.name)
		}
	}

	return list
}

// With returns the duties of both lists, sorted. The result is never nil.
func (l List) With(other List) List {
	all := append(append(List{}, l...), other...)
	slices.Sort(all)

	return slices.Compact(all)
}

// LackingIn returns the duties that a configuration does not fulfil. That includes those of a later release.
func (l List) LackingIn(c *config.Config) List {
	present := dutiesOf(c)

	return slices.DeleteFunc(slices.Clone(l), func(name string) bool {
		return slices.ContainsFunc(present, func(d duty) bool { return d.name == name && (d.isSet || d.isReplaced) })
	})
}

// Check returns ErrLacking, followed by a remedy, unless a configuration fulfils all duties.
func (l List) Check(c *config.Config, remedy string) error {
	lacking := l.LackingIn(c)
	if len(lacking) == 0 {
		return nil
	}

	return usererr.Input.Errorf("%w: %s; %s", ErrLacking, lacking, remedy)
}

func (l List) String() string { return strings.Join(l, ", ") }
