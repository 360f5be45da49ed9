package akash

import (
	"context"
	"fmt"
	"maps"
	"strings"
)

// A provider does not pull a name that it has pulled before, not even when the node restarts. So a build that is pushed
// under an old tag runs only once the file names its digest.

// maxBuilds bounds the names whose digests a home keeps. Earlier names matter when an operator returns to one.
const maxBuilds = 64

// recordBuilds records the digests of the names that are new to the provider.
func (s *State) recordBuilds(found map[string]string) {
	if len(s.Builds) >= maxBuilds {
		maps.DeleteFunc(s.Builds, func(image, _ string) bool { return found[image] == "" })
	}

	if s.Builds == nil {
		s.Builds = map[string]string{}
	}

	for image, build := range found {
		if !s.hasSent(image) {
			s.Builds[image] = build
		}
	}
}

// hasSent reports whether the provider was given the name of an image.
func (s *State) hasSent(image string) bool {
	_, running, _ := s.service() // A record without a file has sent none.

	return s.Builds[image] != "" || running.Image == image
}

// ImageWarnings describes the tags in the operator's file under which the provider may keep running another build than
// the registry has now. It changes nothing.
func (d *Deployer) ImageWarnings(ctx context.Context) (warnings []string) {
	s, unread := d.recorded()
	sdl, invalid := Parse([]byte(d.SDL))

	if unread != nil || invalid != nil || d.SkipImageCheck || s.Stage != stageLeased {
		return nil // Deploy reports the errors.
	}

	maps.DeleteFunc(sdl.Services, func(_ string, svc Service) bool {
		return strings.Contains(svc.Image, "@") || !s.hasSent(svc.Image)
	})

	found, err := d.Console.builds(ctx, sdl, d.Secrets)
	if err != nil {
		return []string{"the registry does not show the image from here, so it is not known whether its tag has moved"}
	}

	for _, image := range sortedKeys(found) {
		remedy := fmt.Sprintf("To run the registry's build, write `image: %s@%s` in the file, and deploy it",
			image, found[image])

		switch sent := s.Builds[image]; sent {
		case found[image]:
		case "":
			warnings = append(warnings, "this home has no record of the build that runs under the image's tag. "+remedy)
		default:
			warnings = append(warnings, fmt.Sprintf("the image's tag has moved, but the provider keeps the build that "+
				"it has pulled, %s. %s", printable(sent), remedy))
		}
	}

	return warnings
}
