package akash

import (
	"context"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/internal/registry"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// imageProgram is the only program of the image, and its entry point.
const imageProgram = "/paradox"

// ErrImage means that a provider could not pull a file's image.
var ErrImage = usererr.Input.Errorf("a provider could not pull the image")

// checkImages returns an error unless a provider can pull the images of the operator's file.
func (d *Deployer) checkImages(ctx context.Context) error {
	if d.SkipImageCheck {
		return nil
	}
	sdl, err := Parse([]byte(d.SDL))
	if err != nil {
		return err
	}

	d.builds, err = d.Console.builds(ctx, sdl, d.Secrets)
	return err
}

// checkUpdate returns an error unless the provider can start the containers of the operator's file in the place of
// those that it runs. A program that is missing loses the keys as an image does that cannot be pulled.
func (d *Deployer) checkUpdate(ctx context.Context, s *State, lot *DeploymentInfo) error {
	name, running, err := s.service()
	if err != nil {
		return err
	}
	_, next, err := (&State{SDL: d.SDL}).service()
	if err != nil {
		return err
	}

	if err := d.checkTestnet(ctx, s, lot, running, next); err != nil {
		return fmt.Errorf("%w: %w; the file was not sent", ErrFixed, err)
	}

	held := s.running[name] // The path of a home may be a secret.
	if err := d.checkHome(ctx, s, lot, withValues(running, held, nil), withValues(next, held, d.Secrets)); err != nil {
		return err
	}
	if p := next.program(); p != imageProgram && p != running.program() && !d.SkipImageCheck {
		return usererr.Mark(ErrImage, fmt.Errorf("the file's command is %q, and the image has only %s; the file "+
			"was not sent: correct it, or pass --skip-image-check if your image has it", p, imageProgram))
	}

	return d.checkImages(ctx)
}

// program returns the program that a service's container runs.
func (svc Service) program() string {
	if len(svc.Command) == 0 {
		return imageProgram
	}

	return svc.Command[0]
}

// checkImages asks the registry of each image. Kubernetes deletes the old pod before it pulls, and never
// replaces a pod that is not ready; the provider then closes the lease, and the keys go with its volume
// (provider: cluster/monitor.go). Practice asks no registry outside this machine.
func (c *Console) checkImages(ctx context.Context, sdl *SDL, secrets map[string]string) error {
	_, err := c.builds(ctx, sdl, secrets)
	return err
}

// builds is checkImages, and also returns the digests of the images by their names.
func (c *Console) builds(ctx context.Context, sdl *SDL, secrets map[string]string) (map[string]string, error) {
	digests := map[string]string{}
	for _, name := range sortedKeys(sdl.Services) {
		svc := sdl.Services[name]
		switch local := registry.OnLoopback(svc.Image); {
		case c.Practice() && !local:
			continue
		case !c.Practice() && local:
			return nil, fmt.Errorf("%w %q: its registry is on this machine", ErrImage, svc.Image)
		}

		login, err := svc.Credentials.login(secrets)
		if err != nil {
			return nil, err
		}

		digests[svc.Image], err = registry.Digest(ctx, svc.Image, sdl.architecture(name), login)
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case errors.Is(err, registry.ErrUnreachable):
			return nil, fmt.Errorf("checking the image %q: %w; the file was not sent: try again", svc.Image, err)
		case err != nil:
			return nil, fmt.Errorf("%w %q: %w; the file was not sent: correct the name, "+
				"or push the image with `make push`", ErrImage, svc.Image, err)
		}
	}

	return digests, nil
}

// architecture returns the processor that a service runs on: amd64, unless its profile asks for another.
func (s *SDL) architecture(service string) string {
	for _, d := range s.Deployment[service] {
		if arch, ok := s.Profiles.Compute[d.Profile].CPUAttributes["arch"].(string); ok {
			return arch
		}
	}

	return "amd64"
}
