package akash

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// This file lets a home adopt ("take up") a running lease that it did not create. The operator's SDL file may differ
// from what runs, and an update that moves the node's home directory gives the node new keys. So the saved State
// describes the provider's manifest, and State.TakenUp stays set until a file that matches the manifest has been sent.

// TakesUp reports whether [Deployer.TakeUp] applies. AdoptDSeq must be set, and the home must either have no
// deployment, or have taken up this one with the same file and sent nothing since.
func (d *Deployer) TakesUp() bool {
	s, err := d.recorded()

	return d.AdoptDSeq != "" && err == nil &&
		(s.Stage == "" || (s.DSeq == d.AdoptDSeq && s.TakenUp == digest(storable(d.SDL))))
}

// TakeUp makes the running lease of AdoptDSeq the home's deployment, and changes nothing at Akash. It first calls agree
// with the lease, and with the reason why the operator's file cannot be sent to it, if there is one. An error from
// agree leaves the home as it was.
func (d *Deployer) TakeUp(ctx context.Context, agree func(lease LeaseID, unfit error) error) error {
	if err := d.check(); err != nil {
		return err
	}

	info, err := d.deploymentToTakeUp(ctx)
	if err != nil {
		return err
	}

	lease := info.ActiveLease()
	s := &State{
		API: d.Console.base, Stage: stageLeased, DSeq: lease.ID.DSeq, Lease: &lease.ID, SDL: storable(d.SDL),
		TakenUp: digest(storable(d.SDL)), Hosts: lease.Status.hosts(), Reported: lease.Status.generation(),
	}

	unfit := d.readManifest(ctx, s)
	if unfit == nil {
		unfit = d.compareWithRunning(s, info)
	}

	if errors.Is(unfit, errOtherServices) || ctx.Err() != nil {
		return errors.Join(unfit, ctx.Err())
	}
	if err := agree(lease.ID, unfit); err != nil {
		return err
	}

	release, err := lockState(d.Home)
	if err != nil {
		return err
	}
	defer release()

	// Another process may have saved a deployment before the lock was taken.
	if !d.TakesUp() {
		return usererr.Input.Errorf("this home has a deployment already; take the lease up in another home (--home)")
	}

	return s.save(d.Home)
}

// deploymentToTakeUp returns the deployment of AdoptDSeq, which has an active lease.
func (d *Deployer) deploymentToTakeUp(ctx context.Context) (*DeploymentInfo, error) {
	if !dseqShape.MatchString(d.AdoptDSeq) {
		return nil, usererr.Input.Errorf("--dseq %s: give the deployment's number, as the Console shows it", d.AdoptDSeq)
	}

	info, err := d.Console.Deployment(ctx, d.AdoptDSeq)
	if errors.Is(err, ErrGone) {
		return nil, usererr.Input.Errorf("--dseq %s: this API key shows no such deployment. Check the number in the "+
			"Console, and use a key of its project. If you have no deployment yet, leave --dseq out to have one made",
			d.AdoptDSeq)
	}
	if err != nil {
		return nil, err
	}

	switch lease := info.ActiveLease(); {
	case lease == nil, info.Deployment.State != stateActive:
		return nil, d.Console.withStopped(ctx, info, usererr.Check.Errorf("deployment %s is %s, and has no running "+
			"lease to take up; see it at https://console.akash.network", d.AdoptDSeq, info.Deployment.State))
	case d.Provider != "" && d.Provider != lease.ID.Provider:
		return nil, usererr.Input.Errorf("--provider %s: deployment %s is leased from %s; leave --provider out",
			d.Provider, d.AdoptDSeq, lease.ID.Provider)
	default:
		return info, nil
	}
}

// errOtherServices means that the file and the lease have different service names, so they do not belong together.
var errOtherServices = usererr.Input.Errorf("the lease runs other services than the file")

// compareWithRunning makes s describe the containers that the provider runs. It returns an error unless the operator's
// file keeps their homes, their mounts, the names of their leased addresses, and the lease's min_window and tee.
func (d *Deployer) compareWithRunning(s *State, info *DeploymentInfo) error {
	running := s.running

	file, err := Parse([]byte(d.SDL))
	if err != nil {
		return err
	}

	names := sortedKeys(file.Services)
	if !slices.Equal(names, sortedKeys(running)) {
		return fmt.Errorf("%w: it has %.40q, and the file has %q; check the number and the file",
			errOtherServices, sortedKeys(running), names)
	}

	faults := []error{checkSameSafeguards(info.Stored, file)}

	for _, name := range names {
		next := file.Services[name]
		now := d.asRunning(next, running[name])
		file.Services[name] = now

		faults = append(faults, checkSameVolume(running[name], withValues(next, running[name], d.Secrets)))
	}

	suffix, suffixErr := suffixOf(file.Services, running)
	s.Suffix = suffix

	return errors.Join(append(faults, suffixErr, s.recordRunning(file))...)
}

// asRunning returns svc with the image, command, arguments, storage and environment of the running container. An
// environment value that differs from the file's may be a secret, so only its digest is kept. PARADOX_HOME and
// AnnounceEnv stay readable, because the node's home and addresses are read from them.
func (d *Deployer) asRunning(svc, running Service) Service {
	written := variables(svc.Env)

	svc.Image = printable(running.Image)
	svc.Command = running.Command
	svc.Args = running.Args
	svc.Params.Storage = running.Params.Storage
	svc.Env = nil

	for _, entry := range running.Env {
		name, value, _ := strings.Cut(entry, "=")

		switch secret, refers := secretName(written[name]); {
		case refers && d.Secrets[secret] == value:
			entry = name + "=" + written[name]
		case value != written[name] && name != "PARADOX_HOME" && name != AnnounceEnv:
			entry = name + "=" + digest(value)
		}

		svc.Env = append(svc.Env, entry)
	}

	return svc
}

// recordRunning records a file that describes what runs, with the addresses that its node announces.
func (s *State) recordRunning(running *SDL) error {
	sent, err := running.YAML()
	if err != nil {
		return err
	}

	announced := running.announced()
	if name := running.testnet(); name != "" {
		announced, _, _ = strings.Cut(running.Services[name].argument(announceFlag), ",")
	}

	// State.SDL omits the announced addresses, because the deployer derives them from the lease.
	for name, svc := range running.Services {
		svc.Env = slices.DeleteFunc(svc.Env, func(e string) bool { return strings.HasPrefix(e, AnnounceEnv+"=") })
		running.Services[name] = svc
	}

	text, err := running.YAML()
	s.SDL = storable(string(text))
	s.Sent = storable(string(sent))
	s.Announce = strings.FieldsFunc(sanitizeLine(announced), func(r rune) bool { return r == ',' })

	return err
}

// checkSameVolume returns ErrFixed unless next has the mounts and the home of the service that runs.
func checkSameVolume(running, next Service) error {
	if !maps.Equal(running.mounts(), next.mounts()) {
		return fmt.Errorf("%w: the lease has the mounts %q, and the file has %q, where the node may not find its keys; "+
			"the file is not sent: correct its params.storage", ErrFixed, running.mounts(), next.mounts())
	}
	if was := running.homeOnVolume(); was != next.homeOnVolume() {
		return fmt.Errorf("%w: the node's home is %q, and the file has %q, where --init would make new keys; "+
			"the file is not sent: correct its PARADOX_HOME or --home", ErrFixed, was, next.homeOnVolume())
	}

	return nil
}

// checkSameSafeguards returns ErrFixed if the file's min_window or tee differs from the Console's stored copy. An
// update cannot change these settings, so the file would promise what the lease lacks.
func checkSameSafeguards(stored *Definition, file *SDL) error {
	var leased SDL
	if stored == nil || yaml.Unmarshal([]byte(stored.SDL), &leased) != nil || len(leased.Services) == 0 {
		return nil //nolint:nilerr // The Console keeps no readable copy of some deployments.
	}

	const differs = "%w: the lease has the %s %q, and the file has %q; the file is not sent: correct it"

	window := func(s *SDL) string { return cmp.Or(s.Reclamation, &Reclamation{}).MinWindow }
	if window(&leased) != window(file) {
		return fmt.Errorf(differs, ErrFixed, "reclamation.min_window", window(&leased), window(file))
	}

	for _, name := range sortedKeys(file.Services) {
		if was := leased.Services[name].Params.TEE; was != file.Services[name].Params.TEE {
			return fmt.Errorf(differs, ErrFixed, "params.tee", was, file.Services[name].Params.TEE)
		}
	}

	return nil
}

// mounts returns the mount paths of a service's volumes, by volume name.
func (svc Service) mounts() map[string]string {
	out := map[string]string{}
	for name, m := range svc.Params.Storage {
		out[name] = path.Clean(m.Mount)
	}

	return out
}

// suffixOf returns the State.Suffix that turns the names of the file's leased addresses into the names in the running
// lease. It returns ErrFixed if no suffix does.
func suffixOf(file, running map[string]Service) (suffix string, err error) {
	written := addressNames(file)
	leased := addressNames(running)

	if len(written) > 0 && len(leased) > 0 {
		suffix = strings.TrimPrefix(leased[0], written[0])
	}

	if !slices.EqualFunc(written, leased, func(w, l string) bool { return w+suffix == l }) {
		return "", fmt.Errorf("%w: the lease has the leased addresses %.60q, and the file has %q; the file is not sent: "+
			"correct its endpoints", ErrFixed, leased, written)
	}

	return suffix, nil
}

// addressNames returns the sorted names of the addresses that some services lease.
func addressNames(services map[string]Service) []string {
	names := map[string]bool{}

	for _, svc := range services {
		for _, e := range svc.Expose {
			for _, to := range e.To {
				names[to.IP] = true
			}
		}
	}

	delete(names, "")

	return sortedKeys(names)
}
