package akash

import "context"

// A Plan describes the first action that Deployer.Run would take.
type Plan struct {
	DSeq     string  // the home's deployment; empty: one would be made
	Lost     bool    // first the one would be looked for whose creation had no answer
	Provider string  // of its lease; empty: a bid would be accepted
	Offers   []Offer // the bids that there are for a deployment without a lease, the best first
	Chosen   *Offer  // the one that would be accepted now; nil: Run would wait for others
	Update   bool    // the provider would get a new file

	// Candidates is the number of providers with the capacity for a new deployment; nil if it is not known.
	Candidates *int
	// Warnings name the checks that did not run, why no bid may come, a tag that has moved, and a changed lease.
	Warnings []string
}

// Plan finds out what Run would do first. It reads the account, so that a wrong key is noticed, checks
// the image of a new or changed file, has the Console validate and screen a new one, and changes nothing.
func (d *Deployer) Plan(ctx context.Context) (*Plan, error) {
	d.defaults()
	if err := d.check(); err != nil {
		return nil, err
	}
	s, err := d.recorded()
	if err != nil {
		return nil, err
	}
	if err := d.checkWaiting(ctx, s); err != nil {
		return nil, err
	}
	if s.DSeq == "" {
		_, err := d.Console.Deployments(ctx)
		if err == nil {
			err = d.checkImages(ctx)
		}

		p := &Plan{Lost: s.Stage == stageCreating}
		if err != nil {
			return p, err
		}

		return p, d.screen(ctx, p)
	}

	lot, err := d.deployment(ctx, s)
	if err != nil {
		return nil, err
	}
	if err := d.reconcile(ctx, s); err != nil {
		return nil, err
	}

	changed := d.differs(s)
	if changed {
		if err := d.checkUpdate(ctx, s, lot); err != nil {
			return nil, err
		}
	}
	if changed && s.Stage == stageLeased && d.CheckMember != nil {
		if _, err := d.checkRestart(ctx, s, lot); err != nil {
			return nil, err
		}
	}
	if lease := lot.ActiveLease(); lease != nil {
		p := &Plan{DSeq: s.DSeq, Provider: lease.ID.Provider, Update: changed, Warnings: d.ImageWarnings(ctx)}
		if s.drifted {
			p.Warnings = append(p.Warnings, changedElsewhere)
		}

		return p, nil
	}

	offers, err := d.offers(ctx, s)
	if err != nil {
		return nil, err
	}
	chosen, err := choose(offers, d.Provider)
	if err != nil {
		chosen = nil // others may come
	}
	return &Plan{DSeq: s.DSeq, Offers: offers, Chosen: chosen}, nil
}
