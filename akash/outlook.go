package akash

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// leastHours is the least time for which a sound lease is paid. The Console refills a deployment that has less than
// 24 hours (console: AUTO_TOP_UP_LOOK_AHEAD_WINDOW_IN_H), so below this the refill has failed.
const leastHours = 20

// firstRefill is the age by which the Console has refilled a lease. A new one gets only $0.50 or the price of four
// hours, whichever is more, until the hourly refill (akash-network/console#4225).
const firstRefill = 3 * time.Hour

// withdrawalHours is how long a provider usually leaves what it has earned in the deployment's funds.
const withdrawalHours = 24

// ErrEnding means that the account is about to end a lease, and the volume with it.
var ErrEnding = usererr.Check.Errorf("the lease ends soon, and the node's volume is deleted with it")

// An Outlook describes what is about to end a lease.
type Outlook struct {
	// Owed is what the provider has earned and not withdrawn, in the unit of the lease's price. The deployment's
	// funds still include it, and a provider's default is to withdraw once a day.
	Owed float64
	// Threats has an ErrEnding or ErrReclaiming for each cause, with its remedy, or an ErrUnreachable if an outage
	// of the Console may hide that the funds are low.
	Threats []error
	// Unchecked names what the Console has failed to answer.
	Unchecked []string
}

// DeploymentSettings are what the Console, and not the chain, keeps about a deployment.
type DeploymentSettings struct {
	// RuntimeEndsAt is when the Console closes the deployment, as in RFC 3339. It is empty without a runtime limit.
	RuntimeEndsAt string `json:"runtimeEndsAt"`
}

// Outlook finds out whether the provider, the funds, a runtime limit or a trial will soon end a deployment's lease.
func (c *Console) Outlook(ctx context.Context, lot *DeploymentInfo, now time.Time) *Outlook {
	o := new(Outlook)

	lease := lot.ActiveLease()
	if lease == nil {
		return o
	}

	price, _ := lease.Price.Value() // Parsing has checked it.
	funds := lot.funds(lease.Price.Denom)
	blocks, err := c.unpaidBlocks(ctx, lot)
	o.Owed = price * float64(blocks)

	o.add("what the provider has yet to withdraw", err)
	o.add("the provider's notice", lot.CheckReclaiming())
	o.add("since when the provider is offline", c.checkProvider(ctx, lease.ID.Provider, now))
	if left := funds - o.Owed; left <= 0 || !lease.awaitsFirstRefill(lot.settledAt+blocks, err) {
		o.add("the funds", checkFunds(left, price))
	}
	o.add("the runtime limit", c.checkRuntimeLimit(ctx, lease.ID.DSeq, now))
	o.add("whether the account is on trial", c.checkTrial(ctx))

	mayBeLow := checkFunds(funds-withdrawalHours*hourlyCost(price), price) != nil
	if len(o.Threats) == 0 && mayBeLow && errors.Is(err, ErrUnreachable) {
		o.Threats = append(o.Threats, usererr.Remedy(
			fmt.Errorf("cannot tell whether the funds last %d more hours: %w", leastHours, err),
			"run `paradox akash status` again"))
	}

	return o
}

// add records the result of one check.
func (o *Outlook) add(what string, err error) {
	switch {
	case errors.Is(err, ErrEnding), errors.Is(err, ErrReclaiming):
		o.Threats = append(o.Threats, err)
	case err != nil && !lacksRoute(err):
		o.Unchecked = append(o.Unchecked, fmt.Sprintf("could not check %s: %v", what, err))
	}
}

// lacksRoute reports whether the Console does not offer a request, as an older or a newer one may not.
func lacksRoute(err error) bool {
	no, refused := errors.AsType[*Refusal](err)
	return refused && slices.Contains([]int{
		http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusGone, http.StatusNotImplemented,
	}, no.Status)
}

// funds returns what a deployment had of a currency when its provider last withdrew.
func (l *DeploymentInfo) funds(denom string) (sum float64) {
	for _, f := range l.Escrow.State.Funds {
		if amount, err := f.Value(); err == nil && f.Denom == denom {
			sum += amount
		}
	}

	return sum
}

// hourlyCost returns what a price per block adds up to in an hour.
func hourlyCost(price float64) float64 { return price * time.Hour.Seconds() / secondsPerBlock }

// awaitsFirstRefill reports whether a lease is younger than firstRefill at a height. If the Console has failed to tell
// the height, that is too low. The caller reports an outage, and after any other failure no lease counts as new.
func (l *Lease) awaitsFirstRefill(height int64, failure error) bool {
	created, err := l.CreatedAt.Int64()
	if err != nil || (failure != nil && !errors.Is(failure, ErrUnreachable)) {
		return false
	}

	return float64(height-created)*secondsPerBlock < firstRefill.Seconds()
}

// checkFunds returns ErrEnding if the funds that are left do not pay a price per block for leastHours.
func checkFunds(left, price float64) error {
	hourly := hourlyCost(price)
	if hourly == 0 || left >= leastHours*hourly {
		return nil
	}

	return fmt.Errorf("%w: its funds last %.1f more hours, so the Console has not refilled them; add credits at "+
		"https://console.akash.network, and check the project's budget there", ErrEnding, max(left, 0)/hourly)
}

// unpaidBlocks returns the number of blocks since a deployment's funds were last settled.
func (c *Console) unpaidBlocks(ctx context.Context, lot *DeploymentInfo) (int64, error) {
	if lot.settledAt <= 0 {
		return 0, fmt.Errorf("%w: funds without a height", ErrResponse)
	}

	out, err := c.get(ctx, "/v1/blocks?limit=1")
	if err != nil {
		return 0, err
	}

	var blocks []struct{ Height uint32 }
	if json.Unmarshal(out, &blocks) != nil || len(blocks) == 0 {
		return 0, fmt.Errorf("%w: no block", ErrResponse)
	}

	return max(int64(blocks[0].Height)-lot.settledAt, 0), nil
}

// parseSettledAt returns the height at which the funds in the answer about a deployment were true, or 0.
func parseSettledAt(b []byte) int64 {
	var answer struct {
		Escrow struct {
			State struct {
				SettledAt int64 `json:"settled_at,string"`
			}
		} `json:"escrow_account"`
	}
	if envelope(b, &answer) != nil {
		return 0
	}

	return answer.Escrow.State.SettledAt
}

// checkRuntimeLimit returns ErrEnding if the Console closes a deployment within leastHours.
func (c *Console) checkRuntimeLimit(ctx context.Context, dseq string, now time.Time) error {
	lots, err := c.Deployments(ctx)
	if err != nil {
		return err
	}

	for _, lot := range lots {
		end, err := time.Parse(time.RFC3339, lot.Settings.RuntimeEndsAt)
		if err == nil && lot.Deployment.ID.DSeq == dseq && end.Sub(now).Hours() < leastHours {
			return fmt.Errorf("%w: its runtime limit is reached at %s UTC; remove the limit at "+
				"https://console.akash.network", ErrEnding, end.UTC().Format(time.DateTime))
		}
	}

	return nil
}

// checkTrial returns ErrEnding if the account is on trial (console: TRIAL_DEPLOYMENT_CLEANUP_HOURS).
func (c *Console) checkTrial(ctx context.Context) error {
	var user struct{ ID string }
	if err := c.getData(ctx, "/v1/user/me", &user); err != nil {
		return err
	}

	var wallets []struct{ IsTrialing bool }
	if err := c.getData(ctx, "/v1/wallets?userId="+url.QueryEscape(user.ID), &wallets); err != nil {
		return err
	}

	if len(wallets) == 0 || !wallets[0].IsTrialing {
		return nil
	}

	return fmt.Errorf("%w: the account is on trial, so the Console closes it 24 hours after it began; add credits at "+
		"https://console.akash.network", ErrEnding)
}

// getData reads the data of the answer to a GET request into out.
func (c *Console) getData(ctx context.Context, path string, out any) error {
	b, err := c.get(ctx, path)
	if err != nil {
		return err
	}

	return envelope(b, out)
}
