package akash

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// ErrFixed means that a file changes what Akash's chain fixes when a deployment is created.
var ErrFixed = usererr.Input.Errorf("a deployment cannot change this")

// errOnlyPatches means that the Console no longer takes a whole file for a deployment that exists.
var errOnlyPatches = errors.New("the Console no longer replaces a deployment's whole file (PUT), and nothing has " +
	"changed. It can only patch the image, command, arguments, variables and credentials of a file that it has " +
	"stored. Undo any other change; otherwise " + moveAdvice)

// checkFixed returns ErrFixed if the file next differs from the file first in what providers bid on.
func checkFixed(first, next string) error {
	a, err := parseRewritten(first)
	if err != nil {
		return err
	}
	b, err := parseRewritten(next)
	if err != nil {
		return err
	}

	var changed []string
	compare := func(what string, x, y any) {
		if !reflect.DeepEqual(x, y) {
			changed = append(changed, what)
		}
	}

	compare("the price", a.prices(), b.prices())
	compare("the resources", a.Profiles.Compute, b.Profiles.Compute)
	compare("reclamation.min_window", a.Reclamation, b.Reclamation)
	compare("the leased address", sortedKeys(a.Endpoints), sortedKeys(b.Endpoints))
	compare("the placement", a.Deployment, b.Deployment)

	for _, name := range sortedKeys(a.Profiles.Placement) {
		was, now := a.Profiles.Placement[name], b.Profiles.Placement[name]
		compare("the placement's attributes", was.Attributes, now.Attributes)
		compare("signedBy", was.SignedBy, now.SignedBy)
	}
	for _, name := range sortedKeys(a.Services) {
		compare("params.tee", a.Services[name].Params.TEE, b.Services[name].Params.TEE)
	}
	if len(changed) == 0 {
		return nil
	}

	return fmt.Errorf("%w: the file changes %s. Undo that, or deploy the file from another home (--home): with "+
		"--await-keys in it, %s", ErrFixed, strings.Join(changed, " and "), moveAdvice)
}

// parseRewritten parses a file as it is after being written anew, which drops empty mappings and respells numbers.
// The state keeps a file with credentials in that form.
func parseRewritten(text string) (*SDL, error) {
	s, err := Parse([]byte(text))
	if err != nil {
		return nil, err
	}
	b, err := s.YAML()
	if err != nil {
		return nil, err
	}

	return Parse(b)
}

// prices returns the price limits by placement and profile. Their denominations are left out, because
// the Console replaces them all with its own.
func (s *SDL) prices() map[string]float64 {
	out := map[string]float64{}
	for place, p := range s.Profiles.Placement {
		for profile, price := range p.Pricing {
			out[place+"."+profile] = price.Amount
		}
	}

	return out
}

// Update gives a deployment a new SDL with the same resources: the provider restarts the container on
// its volume. The secrets that the Console stores for the deployment stay. It returns ErrImage, and sends
// nothing, if a provider could not pull the image.
func (c *Console) Update(ctx context.Context, dseq, sdl string) (*DeploymentInfo, error) {
	var file SDL
	if err := yaml.Unmarshal([]byte(sdl), &file); err != nil {
		return nil, fmt.Errorf("reading the new file: %w", err)
	}
	if err := c.checkImages(ctx, &file, nil); err != nil {
		return nil, err
	}

	lot, err := c.Deployment(ctx, dseq)
	if err != nil {
		return nil, err
	}

	return c.update(ctx, lot, sdl, nil)
}

// update patches the definition that the Console stores, which keeps the stored secrets. A patch
// cannot express every change, and needs a stored definition. The deprecated PUT covers the rest, but
// drops the stored secrets and so needs all their values.
func (c *Console) update(
	ctx context.Context, lot *DeploymentInfo, text string, values map[string]string,
) (*DeploymentInfo, error) {
	var sdl, stored SDL
	if err := yaml.Unmarshal([]byte(text), &sdl); err != nil {
		return nil, fmt.Errorf("reading the new file: %w", err)
	}

	method, data, boundTo := http.MethodPut, map[string]any{"sdl": text}, text
	var held []string
	if lot.Stored != nil && yaml.Unmarshal([]byte(lot.Stored.SDL), &stored) == nil && patchable(&stored, &sdl) {
		method, data, boundTo = http.MethodPatch, map[string]any{"services": patchOf(&stored, &sdl)}, ""
		held = stored.SecretNames()
	}

	secrets, err := secretsOf(&sdl, values, held)
	if err != nil {
		return nil, err
	}
	if len(sdl.SecretNames()) > 0 { // Without a seal, even an empty one, the Console seals every value it is sent.
		if data["sealedSecrets"], err = c.seal(ctx, secrets, boundTo); err != nil {
			return nil, err
		}
	}

	dseq := lot.Deployment.ID.DSeq
	after, err := c.deploymentInfo(ctx, dseq, request{
		method: method, path: "/v1/deployments/" + url.PathEscape(dseq), idempotent: true,
		body: map[string]any{"data": data},
	})
	hideCredentials(err, text, values)

	if method == http.MethodPut && lacksRoute(err) { // The deployment has just been read, so it is not what is missing.
		return nil, errOnlyPatches
	}

	return after, err
}

// secretsOf returns the values of the secrets that a file refers to. Only those that the Console
// holds already may be missing.
func secretsOf(sdl *SDL, values map[string]string, held []string) (map[string]string, error) {
	out := map[string]string{}
	var missing []string
	for _, name := range sdl.SecretNames() {
		if values[name] != "" {
			out[name] = values[name]
		} else if !slices.Contains(held, name) {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		return nil, fmt.Errorf("%w: the file refers to %s; set the environment variable of that name, "+
			"or the setting that it stands for", ErrNoSecret, strings.Join(missing, ", "))
	}

	return out, nil
}

// patchable reports whether two files differ in nothing but images, commands, arguments, variables and credentials.
// A patch has no field for the credentials' e-mail address.
func patchable(a, b *SDL) bool {
	rest := func(s *SDL) []any {
		out := []any{s.prices(), s.Profiles.Compute, s.Reclamation, s.Deployment}
		for _, name := range sortedKeys(s.Services) {
			svc := s.Services[name]
			email := cmp.Or(svc.Credentials, &Credentials{}).Email
			out = append(out, name, svc.Expose, svc.Params, email, svc.Dependencies)
		}

		return out
	}

	return reflect.DeepEqual(rest(a), rest(b))
}

// patchOf returns the patch that turns the stored file's services into those of next. It always names
// the image, so that a repeated patch is never empty and sends the manifest again.
func patchOf(stored, next *SDL) map[string]any {
	out := map[string]any{}
	for name, svc := range next.Services {
		env, was := map[string]any{}, variables(stored.Services[name].Env)
		for key := range was {
			env[key] = nil // A null removes the variable.
		}

		for key, value := range variables(svc.Env) {
			env[key] = value
			if old, ok := was[key]; ok && old == value {
				delete(env, key)
			}
		}

		var credentials map[string]string // A null removes them.
		if c := svc.Credentials; c != nil {
			credentials = map[string]string{"host": c.Host, "username": c.Username, "password": c.Password}
		}

		out[name] = map[string]any{
			"image": svc.Image, "command": svc.Command, "args": svc.Args, "env": env, "credentials": credentials,
		}
	}

	return out
}

// variables returns a service's environment by name. The last entry of a name counts.
func variables(env []string) map[string]string {
	out := map[string]string{}
	for _, e := range env {
		name, value, _ := strings.Cut(e, "=")
		out[name] = value
	}

	return out
}

// sameContainers reports whether two valid files start the same containers, so that a provider
// replaces no pod when it goes from one to the other.
func sameContainers(a, b string) bool {
	containers := func(text string) (out []any) {
		s, err := Parse([]byte(text))
		if err != nil {
			return []any{text}
		}

		for _, name := range sortedKeys(s.Services) {
			svc := s.Services[name]
			out = append(out, svc.Image, svc.Command, svc.Args, svc.Env, svc.Params, svc.Credentials != nil)
		}

		return out
	}

	return reflect.DeepEqual(containers(a), containers(b))
}
