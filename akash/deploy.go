package akash

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// closeFirst is the advice for a deployment that can have no lease.
const closeFirst = "close it, then deploy again"

// Defaults of a Deployer.
const (
	defaultPoll   = 3 * time.Second
	defaultWindow = 30 * time.Second // bids arrive within a minute, the cheap ones not always first
	defaultWait   = 5 * time.Minute
	defaultLost   = 2 * time.Minute // within which a creation whose response was lost becomes visible
	maxLeaseTries = 5               // bids that disappear, or whose providers do not answer
)

// ErrClosed means that the deployment or its lease has ended.
var ErrClosed = usererr.Check.Errorf("the deployment is closed")

// ErrNoSecret means that a file refers to a secret whose value is not known here.
var ErrNoSecret = usererr.Input.Errorf("a secret has no value")

// ErrReclaiming means that the provider wants its resources back: the lease ends soon, and the volume with it.
var ErrReclaiming = usererr.Check.Errorf("the provider takes its resources back")

// ErrNotReady means that the provider has not started the node yet, or that the node does not work.
var ErrNotReady = usererr.Check.Errorf("the provider has not started the node yet")

// errNoProvider means that a bid's provider does not answer, and that another bid can be taken.
var errNoProvider = errors.New("the provider does not answer")

// Operator confirms every step that costs money and receives progress messages. An error from it ends the run and changes nothing.
type Operator interface {
	Create(ctx context.Context, s *SDL, deposit float64) error
	Lease(ctx context.Context, offers []Offer, chosen *Offer) error
	Update(ctx context.Context, dseq string) error
	Note(text string)
}

// Deployer brings a home's deployment to the state that its file describes: it creates the deployment, leases, tells the node its
// addresses, and resumes what an earlier run began.
type Deployer struct {
	Console   *Console
	Home      string
	SDL       string             // as the operator's file has it
	Deposit   float64            // US dollars; Akash's Console ignores it
	Provider  string             // whose bid is accepted; "": the cheapest
	AdoptDSeq string             // the account's deployment that belongs to this home, if that is ambiguous
	Secrets   map[string]string  // values by name; those that the file refers to are needed when the deployment is created
	USD       map[string]float64 // US dollars per millionth of each currency
	Operator  Operator

	// SkipImageCheck sends the file without asking whether its image can be pulled.
	SkipImageCheck bool
	// KeepHome refuses, with ErrFixed, an update after which a node that may be a member would make new keys,
	// because its home is another directory of the volume.
	KeepHome bool
	// CheckTestnet, if set, returns an error unless a testnet that runs with the arguments current can continue with
	// next. networkFile is what it serves as its network file, or nil. The update is then refused with ErrFixed.
	CheckTestnet func(current, next []string, networkFile []byte) error
	// CheckMember, if set, returns an error unless a member can run as next, which has the values of its secrets.
	// It is called before a deployment is created that waits for keys, and before a run first restarts a node from an
	// earlier run that may be a member or waits for keys. networkFile is what that node serves, or nil.
	CheckMember func(ctx context.Context, next Service, networkFile []byte) error
	// BeforeRestart, if set, is called before a run first restarts a node from an earlier run. An error ends the run
	// before the update.
	BeforeRestart func(ctx context.Context, node Survey) error

	Poll       time.Duration // between two requests
	Window     time.Duration // in which bids are collected before one is accepted
	Wait       time.Duration // for the first bid, and for the node to work after each start
	LostWindow time.Duration // see ErrLost
	Now        func() time.Time

	restartsOld bool // restartsOld is set while the next update would be the first to restart an earlier run's node.

	builds map[string]string // builds has the digests that the last check of the images found, by name.
}

func (d *Deployer) defaults() {
	for _, v := range []struct {
		to  *time.Duration
		def time.Duration
	}{{&d.Poll, defaultPoll}, {&d.Window, defaultWindow}, {&d.Wait, defaultWait}, {&d.LostWindow, defaultLost}} {
		if *v.to <= 0 {
			*v.to = v.def
		}
	}
	if d.Now == nil {
		d.Now = time.Now
	}
}

// A Result is a deployment as a run has left it. Its fields are nil as far as the run did not get.
type Result struct {
	State      *State
	Deployment *DeploymentInfo
	Health     *Health
}

// Run is [Deployer.Deploy] for callers that do not need the node's health.
func (d *Deployer) Run(ctx context.Context) (*State, *DeploymentInfo, error) {
	r, err := d.Deploy(ctx)
	return r.State, r.Deployment, err
}

// Deploy continues from the home's recorded stage. It succeeds once the node runs the operator's file,
// announces its addresses, and works or waits for keys. If the node does not get there within Wait, or
// refuses its settings, the error is a [*NodeError], and the lease stays. The result is never nil.
func (d *Deployer) Deploy(ctx context.Context) (*Result, error) {
	d.defaults()
	r := new(Result)
	if err := d.check(); err != nil {
		return r, err
	}

	release, err := lockState(d.Home)
	if err != nil {
		return r, err
	}
	defer release()
	if r.State, err = d.recorded(); err != nil {
		return r, err
	}

	d.restartsOld = r.State.Stage == stageLeased
	for _, step := range []func(context.Context, *State) error{d.checkWaiting, d.create, d.reconcile, d.lease} {
		if err := step(ctx, r.State); err != nil {
			return r, err
		}
	}

	return r, d.await(ctx, r, true)
}

// checkWaiting calls CheckMember for a file that waits for keys, unless it has its lease.
func (d *Deployer) checkWaiting(ctx context.Context, s *State) error {
	_, next, err := (&State{SDL: d.SDL}).service()
	if err != nil || d.CheckMember == nil || s.Stage == stageLeased || !next.AwaitsKeys() {
		return err
	}

	return d.CheckMember(ctx, withValues(next, Service{}, d.Secrets), nil)
}

// leased returns the home's deployment, which must have a lease.
func (d *Deployer) leased() (*State, error) {
	s, err := d.recorded()
	switch {
	case err != nil:
		return nil, err
	case s.Stage == "":
		return nil, ErrNoDeployment
	case s.Stage != stageLeased:
		return nil, usererr.Remedy(fmt.Errorf("%w: there is no lease yet", ErrNotReady),
			"continue with `paradox akash deploy`")
	}

	return s, nil
}

// check checks the operator's file.
func (d *Deployer) check() error {
	sdl, err := Parse([]byte(d.SDL))
	if err != nil {
		return err
	}
	return sdl.Validate()
}

// recorded returns the home's deployment, or an empty state if it has none.
func (d *Deployer) recorded() (*State, error) {
	s, err := LoadState(d.Home)
	if errors.Is(err, ErrNoDeployment) {
		return &State{API: d.Console.base}, nil
	}
	if err == nil && s.API != d.Console.base {
		return nil, fmt.Errorf("the home's deployment was made at %s, and akash.api is %s now", printable(s.API), d.Console.base)
	}
	return s, err
}

// create creates the deployment, unless there is one.
func (d *Deployer) create(ctx context.Context, s *State) error {
	if s.Stage == stageCreating {
		if err := d.findCreated(ctx, s); err != nil || s.Stage == stageCreated {
			return err
		}
	}

	if s.Stage != "" && s.Stage != stageCreating {
		return nil
	}

	sdl, err := Parse([]byte(d.SDL))
	if err != nil {
		return err
	}

	secrets, err := secretsOf(sdl, d.Secrets, nil)
	if err != nil {
		return err
	}
	if err := d.checkImages(ctx); err != nil {
		return err
	}
	for _, text := range sdl.auditorWarnings() {
		d.Operator.Note("warning: " + text)
	}
	if err := d.Operator.Create(ctx, sdl, d.Deposit); err != nil {
		return err
	}

	others, err := d.Console.Deployments(ctx)
	if err != nil {
		return err
	}

	s.Stage, s.Asked, s.Before, s.Suffix = stageCreating, d.Now().Unix(), nil, ""
	s.AskedWith = digest(d.Console.key)
	s.Unconfirmed = true
	for _, l := range others {
		if l.Deployment.State == stateActive {
			s.Before = append(s.Before, l.Deployment.ID.DSeq)
		}
	}

	if len(s.Before) > 0 {
		s.Suffix = newSuffix()
	}
	text, err := withSuffix(d.SDL, s.Suffix)
	if err != nil {
		return err
	}

	s.Builds = d.builds
	s.SDL, s.Sent, s.Digests = storable(d.SDL), storable(text), d.digests(s)
	if err := s.save(d.Home); err != nil {
		return err
	}

	made, err := d.Console.Create(ctx, text, d.Deposit, secrets)
	switch {
	case errors.Is(err, ErrLost) && ctx.Err() == nil:
		d.Operator.Note("The response to the creation is lost; looking for a new deployment in the account.")
		if err := d.findCreated(ctx, s); err != nil || s.Stage == stageCreated {
			return err
		}

		err = usererr.Advise(fmt.Errorf("%w; the account shows no new deployment", err), usererr.Repeat("deploy again"))
		return errors.Join(err, removeState(d.Home))
	case errors.Is(err, ErrLost):
		return err // the next run looks
	case err != nil:
		return errors.Join(err, removeState(d.Home)) // nothing was made
	}

	d.Operator.Note("Deployment " + made.DSeq + " is made.")
	s.Stage, s.DSeq, s.Manifest, s.Before, s.Asked = stageCreated, made.DSeq, made.Manifest, nil, 0
	s.AskedWith = ""
	return s.save(d.Home)
}

// findCreated looks for a deployment whose creation was requested but whose response was lost. If none appears in time the stage
// is unchanged, and the creation can be requested again.
func (d *Deployer) findCreated(ctx context.Context, s *State) error {
	until := time.Unix(s.Asked, 0).Add(d.LostWindow)
	for {
		lots, err := d.Console.Deployments(ctx)
		if err != nil {
			return err
		}

		var found []string
		for _, l := range lots {
			seq := l.Deployment.ID.DSeq
			if l.Deployment.State == stateActive && len(l.Leases) == 0 && !slices.Contains(s.Before, seq) && (d.AdoptDSeq == "" || d.AdoptDSeq == seq) {
				found = append(found, seq)
			}
		}

		if len(found) > 1 {
			return fmt.Errorf("an earlier run asked for a deployment and lost the answer, and the account has several that it could be: %s; name it with --dseq", strings.Join(found, ", "))
		}

		if len(found) == 1 {
			d.Operator.Note("Deployment " + found[0] + " is the one that was asked for; going on with it.")
			s.Stage, s.DSeq, s.Before, s.Asked = stageCreated, found[0], nil, 0
			s.AskedWith = ""
			return s.save(d.Home)
		}

		if !d.Now().Before(until) {
			if d.AdoptDSeq != "" { // not another one in its place, which would be paid for too
				return fmt.Errorf("the account has no deployment %s that could be this home's; leave --dseq out to have a new one made", d.AdoptDSeq)
			}
			return d.checkSameProject(s, lots)
		}

		if err := backoff.Sleep(ctx, d.Poll); err != nil {
			return err
		}
	}
}

// checkSameProject returns ErrNotVisible if a lost creation may be missing from a list only because the key is now that
// of another project. A new key that shows one of the earlier deployments belongs to the same project.
func (d *Deployer) checkSameProject(s *State, lots []DeploymentInfo) error {
	wasThere := func(l DeploymentInfo) bool { return slices.Contains(s.Before, l.Deployment.ID.DSeq) }
	if s.AskedWith == "" || s.AskedWith == digest(d.Console.key) || slices.ContainsFunc(lots, wasThere) {
		return nil
	}

	return notVisible(errors.New("an earlier run asked for a deployment with another key, and lost the answer"))
}

// lease accepts a bid, unless there is a lease.
func (d *Deployer) lease(ctx context.Context, s *State) error {
	if s.Stage == stageLeased {
		return nil
	}

	if s.Stage == stageLeasing {
		if done, err := d.resumeLease(ctx, s); done || err != nil {
			return err
		}
	}

	var silent []string // Providers that the Console cannot reach.
	for range maxLeaseTries {
		o, err := d.chooseBid(ctx, s, silent)
		if err != nil {
			return err
		}

		s.Stage, s.Lease = stageLeasing, &o.ID
		if err := s.save(d.Home); err != nil {
			return err
		}

		again, err := d.acceptBid(ctx, s)
		if errors.Is(err, errNoProvider) {
			d.Operator.Note("Provider " + o.ID.Provider + " does not answer; no lease was made.")
			silent = append(silent, o.ID.Provider)
			continue
		}
		if err != nil || !again {
			return err
		}

		d.Operator.Note("The bid of " + o.ID.Provider + " is gone; looking at the others.")
	}

	return fmt.Errorf("%w: %d bids could not be taken; try again later", ErrNoOffer, maxLeaseTries)
}

// resumeLease completes what an earlier run began: if the chain has a lease, the manifest is sent again.
func (d *Deployer) resumeLease(ctx context.Context, s *State) (done bool, err error) {
	lot, err := d.deployment(ctx, s)
	if err != nil {
		return false, err
	}
	active := lot.ActiveLease()
	if active == nil {
		return false, nil
	}
	s.Lease = &active.ID
	again, err := d.acceptBid(ctx, s)
	return !again, err
}

// acceptBid accepts the bid of the state's lease. It returns again if the bid is gone and another can be chosen.
func (d *Deployer) acceptBid(ctx context.Context, s *State) (again bool, err error) {
	leased, err := d.Console.Lease(ctx, s.Manifest, *s.Lease)
	hideCredentials(err, d.SDL, d.Secrets)
	if err == nil {
		if active := leased.ActiveLease(); active != nil {
			s.Lease = &active.ID // An earlier request, whose answer was lost, may have leased from another provider.
		}

		d.Operator.Note("Leased from " + s.Lease.Provider + ".")
		s.Stage = stageLeased
		return false, s.save(d.Home)
	}

	no, refused := errors.AsType[*Refusal](err)
	if !refused || errors.Is(err, ErrKey) || errors.Is(err, ErrFunds) || no.Status == http.StatusForbidden ||
		ctx.Err() != nil {
		return false, err
	}

	lot, lookErr := d.deployment(ctx, s)
	switch {
	case lookErr != nil:
		return false, errors.Join(err, lookErr)
	case lot.ActiveLease() != nil:
		return false, usererr.Advise(
			fmt.Errorf("the lease exists and is paid for, but the provider has not taken the manifest: %w", err),
			usererr.Repeat("deploy again to try it once more"), usererr.Command("or end it", "akash", "close"))
	case no.Code == codeNoProvider:
		s.Stage, s.Lease = stageCreated, nil
		return false, cmp.Or(s.save(d.Home), errNoProvider)
	case s.Manifest == "" && !errors.Is(err, ErrUnreachable):
		return false, usererr.Advise(fmt.Errorf("no lease, perhaps since the answer with the manifest was lost: %w", err),
			usererr.Command(closeFirst, "akash", "close"))
	}

	bids, lookErr := d.Console.Bids(ctx, s.DSeq)
	if lookErr != nil {
		return false, errors.Join(err, lookErr)
	}

	for _, b := range bids {
		if b.ID == *s.Lease && b.State == stateOpen {
			return false, err // it was not the bid
		}
	}

	s.Stage, s.Lease = stageCreated, nil
	return true, s.save(d.Home)
}

// deployment returns the deployment, and ErrClosed if it has ended.
func (d *Deployer) deployment(ctx context.Context, s *State) (*DeploymentInfo, error) {
	lot, err := d.Console.Deployment(ctx, s.DSeq)
	if err != nil {
		return nil, err
	}
	return lot, d.Console.CheckActive(ctx, lot)
}

// ActiveLease returns the lease that is paid for, or nil. One that the provider reclaims goes on until its window ends.
func (l *DeploymentInfo) ActiveLease() *Lease {
	for i := range l.Leases {
		if s := l.Leases[i].State; s == stateActive || s == stateReclaiming {
			return &l.Leases[i]
		}
	}
	return nil
}

// CheckActive returns ErrClosed if the deployment, or every lease it had, has ended.
func (l *DeploymentInfo) CheckActive() error {
	if l.Deployment.State != stateActive {
		return usererr.Advise(fmt.Errorf("%w: %s is %s", ErrClosed, l.Deployment.ID.DSeq, l.Deployment.State),
			usererr.Command("forget it here", "akash", "close"))
	}
	if len(l.Leases) > 0 && l.ActiveLease() == nil {
		last := l.Leases[len(l.Leases)-1]
		why := "its lease at " + last.ID.Provider + " is " + last.State
		if last.Reason != "" {
			why += " (" + last.Reason + ")"
		}
		return usererr.Advise(fmt.Errorf("%w: %s; the volume is gone with the lease", ErrClosed, why),
			usererr.Command(closeFirst, "akash", "close"))
	}
	return nil
}

// CheckReclaiming returns ErrReclaiming if the provider has announced the end of the lease.
func (l *DeploymentInfo) CheckReclaiming() error {
	lease := l.ActiveLease()
	if lease == nil || lease.State != stateReclaiming {
		return nil
	}
	when := "soon"
	if end := lease.Ends(); !end.IsZero() {
		when = "at " + end.UTC().Format(time.DateTime) + " UTC"
	}
	return fmt.Errorf("%w: it may end the lease %s, and the volume with it; move the node before: docs/akash.md, \"When a provider takes its resources back\"", ErrReclaiming, when)
}

// offers returns the bids that there are for the home's deployment, the best first.
func (d *Deployer) offers(ctx context.Context, s *State) ([]Offer, error) {
	sdl, err := Parse([]byte(s.SDL))
	if err != nil {
		return nil, err
	}
	bids, err := d.Console.Bids(ctx, s.DSeq)
	if err != nil {
		return nil, err
	}

	offers, err := rankBids(sdl, bids, d.USD)
	if _, svc, _ := s.service(); err == nil && svc.AwaitsKeys() && d.Provider == "" {
		err = d.skipOldProviders(ctx, s, offers)
	}

	return offers, err
}

// chooseBid collects bids, chooses one, and asks the operator. It passes over the bids of silent providers.
func (d *Deployer) chooseBid(ctx context.Context, s *State, silent []string) (*Offer, error) {
	begin := d.Now()
	d.Operator.Note("Waiting for bids.")
	for {
		offers, err := d.offers(ctx, s)
		if err != nil {
			return nil, err
		}

		for i := range offers {
			if slices.Contains(silent, offers[i].ID.Provider) {
				offers[i].Lacks = "comes from a provider that does not answer"
			}
		}

		chosen, err := choose(offers, d.Provider)
		waited := d.Now().Sub(begin)
		if err == nil && (waited >= d.Window || d.Provider != "" || len(silent) > 0) {
			return chosen, d.Operator.Lease(ctx, offers, chosen)
		}

		if err != nil && (waited >= d.Wait || slices.Contains(silent, d.Provider)) {
			if _, ended := d.deployment(ctx, s); ended != nil {
				return nil, ended
			}

			sdl, _ := Parse([]byte(s.SDL)) // The offers were ranked by it.
			err = usererr.Advise(err, usererr.Repeat("deploy again to wait longer"),
				usererr.Command("a deployment's price and resources are fixed, so to pay more or ask for less, close it, "+
					"change the file and deploy that", "akash", "close"),
				usererr.Prose("%s", sdl.narrowing()))
			return nil, errors.Join(err, d.Operator.Lease(ctx, offers, nil))
		}

		if err := backoff.Sleep(ctx, d.Poll); err != nil {
			return nil, err
		}
	}
}
