package approval

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/mod/semver"

	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/rulechange"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/setup"
)

// Rules returns the network file as a node serves it, with the amendments of its state. A home's file can lag.
func Rules(ctx context.Context, node *client.Client) (*network.File, error) {
	return setup.Fetch(ctx, &config.Config{Network: node.Address() + "/network.json"})
}

// defaultNotice is how long the old rate stays valid after a raise, in seconds, unless the network needs more.
const defaultNotice = 7 * 24 * 3600

// Prepare returns a node's rules before and after an amendment. If the amendment raises the fee and has no notice,
// Prepare gives it the default one.
func Prepare(ctx context.Context, node *client.Client, a *network.Amendment) (before, after *network.File, err error) {
	before, err = Rules(ctx, node)
	if err != nil {
		return nil, nil, err
	}

	if a.Notice == 0 && a.FeeBps != nil && *a.FeeBps > before.FeeBps {
		a.Notice = max(defaultNotice, before.LeastNotice())
	}

	after, err = preview(before, a)

	return before, after, err
}

// preview returns the rules after an amendment, or the reason why a founding or the committee would refuse them.
func preview(rules *network.File, a *network.Amendment) (*network.File, error) {
	if adopted := rulechange.Find(rules.Amendments, a); adopted != nil {
		return nil, usererr.Input.Errorf("%s has adopted this amendment already, in height %d", rules.Name, adopted.Height)
	}

	after, err := rules.Preview(a)
	if e, ok := errors.AsType[*network.Error](err); ok {
		subject := "the " + strings.Replace(e.Field, "amendment.", "amendment's ", 1)

		return nil, usererr.Advise(usererr.Input.Errorf("%s %s", subject, e.Problem), e.Hint())
	}

	if err != nil {
		return nil, err
	}

	if a.MaxWallets != 0 {
		const remedy = "no amendment changes that time, so choose a successor with"
		if err := ceremony.CheckDropTime(after, remedy); err != nil {
			return nil, usererr.Input.Wrap(err)
		}
	}

	return after, nil
}

// CheckMembers returns an error if a member might stop at an adoption: a node is not connected to it, or it runs an
// earlier release than the given one. The members that without names are not checked.
func CheckMembers(
	ctx context.Context, node *client.Client, members []client.Member, release string, without []string,
) error {
	for _, name := range without {
		if !slices.ContainsFunc(members, func(m client.Member) bool { return m.Name == name }) {
			return usererr.Advise(usererr.Input.Errorf("--without: %q is not a member's name", name),
				usererr.Command("list the members", "network", "members"))
		}
	}

	releases, err := releasesOf(ctx, node)
	if err != nil {
		return err
	}

	var faults, names []string

	for _, m := range members {
		theirs, isSeen := releases[m.Name]

		switch {
		case slices.Contains(without, m.Name):
			continue
		case !isSeen:
			faults = append(faults, "this node is not connected to "+m.Name)
		case isEarlier(theirs, release):
			faults = append(faults, fmt.Sprintf("%s runs release %s, not %s", m.Name, sanitize.Line(theirs), release))
		default:
			continue
		}

		names = append(names, m.Name)
	}

	if len(names) == 0 {
		return nil
	}

	return usererr.Check.Errorf("%s. A member that has not upgraded stops at the adoption, so fewer others can fail. "+
		"Wait until all are upgraded and connected, or pass --without %s",
		strings.Join(faults, ", and "), strings.Join(slices.Concat(without, names), ","))
}

// releasesOf returns the releases of the members that a node is or is connected to, by name.
func releasesOf(ctx context.Context, node *client.Client) (map[string]string, error) {
	status, err := node.Status(ctx)
	if err != nil {
		return nil, err
	}

	peers, err := node.Peers(ctx)
	if err != nil {
		return nil, err
	}

	releases := map[string]string{status.Member: status.Version}
	for _, p := range peers.Peers {
		releases[p.Member] = strings.TrimPrefix(p.Agent, "paradox/")
	}

	return releases, nil
}

// isEarlier reports whether a release may lack rules that ours has. A patch release changes no rules, and a name that
// is not a version proves nothing unless it is ours.
func isEarlier(theirs, ours string) bool {
	if theirs == ours {
		return false
	}

	series := func(release string) string { return semver.MajorMinor("v" + strings.TrimPrefix(release, "v")) }

	return series(ours) == "" || semver.Compare(series(theirs), series(ours)) < 0
}
