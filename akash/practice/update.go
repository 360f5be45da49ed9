package practice

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

// version stands for the hash of the deployment's manifest, which has the values of its secrets.
func (d *Deployment) version() string {
	digest := sha256.Sum256(fmt.Append(nil, containerOf(d)))
	return base64.StdEncoding.EncodeToString(digest[:])
}

// update is the deprecated PUT. It takes secrets from the request alone, and refuses other resources
// (console*: updateByUserIdAndDseq in deployment/services/deployment-writer/deployment-writer.service.ts).
func (c *Console) update(w http.ResponseWriter, r *http.Request) {
	in, ok := readSDLRequest(w, r)
	if !ok {
		return
	}

	c.with(w, r, r.PathValue("dseq"), func(d *Deployment) bool {
		secrets, err := c.unseal(in.Data.Sealed, in.Data.SDL, in.Data.SDL, nil)
		switch {
		case err != nil:
			no(w, http.StatusBadRequest, "BadRequestError", err.Error())
			return false
		case !reflect.DeepEqual(resources(d.SDL), resources(in.Data.SDL)):
			refuse(w, http.StatusUnprocessableEntity, "UnprocessableEntityError", "deployment_resources_changed",
				"The resources of a deployment cannot change")
			return false
		}

		return c.replace(w, d, in.Data.SDL, secrets)
	})
}

// resources returns the compute profiles of a file.
func resources(sdl string) any {
	var f struct {
		Profiles struct{ Compute any }
	}
	_ = yaml.Unmarshal([]byte(sdl), &f) // as in endpoints
	return plainForm(f.Profiles.Compute)
}

// plainForm removes differences of form that the chain does not see: quotes, thousandths, and a list of one
// (chain-sdk: go/sdl/units.go and storage.go).
func plainForm(value any) any {
	switch v := value.(type) {
	case map[string]any:
		for key := range v {
			v[key] = plainForm(v[key])
		}
		return v
	case []any:
		for i := range v {
			v[i] = plainForm(v[i])
		}
		if len(v) == 1 {
			return v[0]
		}
		return v
	}

	text := fmt.Sprint(value)
	if digits, ok := strings.CutSuffix(text, "m"); ok {
		if n, err := strconv.ParseFloat(digits, 64); err == nil {
			return fmt.Sprint(n / 1000)
		}
	}

	return text
}

// A servicePatch is what can change in a service, as far as clients here ask for it (console*:
// PatchServiceSchema in deployment/http-schemas/deployment.schema.ts).
type servicePatch struct {
	Image   *string            `json:"image"`
	Command json.RawMessage    `json:"command"`
	Args    json.RawMessage    `json:"args"`
	Env     map[string]*string `json:"env"`

	Credentials json.RawMessage `json:"credentials"`
}

// patch changes the stored file and keeps the stored secrets (console*: patchByUserIdAndDseq in
// deployment/services/deployment-writer/deployment-writer.service.ts).
func (c *Console) patch(w http.ResponseWriter, r *http.Request) {
	var in struct {
		Data struct {
			Services map[string]servicePatch `json:"services"`
			Sealed   string                  `json:"sealedSecrets"`
		} `json:"data"`
	}
	if json.NewDecoder(r.Body).Decode(&in) != nil || len(in.Data.Services) == 0 && in.Data.Sealed == "" {
		no(w, http.StatusBadRequest, "BadRequestError", "Validation error")
		return
	}

	c.with(w, r, r.PathValue("dseq"), func(d *Deployment) bool {
		if c.older {
			no(w, http.StatusNotFound, "NotFoundError", "This deployment has no SDL recorded by the console")
			return false
		}

		var secrets map[string]string
		sdl, err := patched(d.SDL, in.Data.Services)
		if err == nil {
			secrets, err = c.unseal(in.Data.Sealed, d.SDL, sdl, d.Secrets)
		}
		if err != nil {
			no(w, http.StatusBadRequest, "BadRequestError", err.Error())
			return false
		}

		if c.replace(w, d, sdl, secrets) {
			answer := c.shape(d, true)
			delete(answer, "consoleSettings")
			answer["manifestVersion"] = d.version()
			yes(w, http.StatusOK, answer)
		}

		return false
	})
}

// patched returns a file with patches applied. A variable that is written moves to the end of the list.
func patched(sdl string, patches map[string]servicePatch) (string, error) {
	var f struct {
		Services map[string]struct {
			Env  []string       `yaml:"env,omitempty"`
			Rest map[string]any `yaml:",inline"`
		} `yaml:"services"`
		Rest map[string]any `yaml:",inline"`
	}
	if err := yaml.Unmarshal([]byte(sdl), &f); err != nil {
		return "", err
	}

	for name, p := range patches {
		s, ok := f.Services[name]
		if !ok || s.Rest == nil {
			return "", fmt.Errorf("the stored SDL has no service %q", name)
		}
		if p.Image != nil {
			s.Rest["image"] = *p.Image
		}

		for key, raw := range map[string]json.RawMessage{"command": p.Command, "args": p.Args} {
			var words []string
			if raw == nil {
				continue
			}
			if err := json.Unmarshal(raw, &words); err != nil {
				return "", err
			}
			if s.Rest[key] = words; len(words) == 0 {
				delete(s.Rest, key)
			}
		}

		if err := patchCredentials(s.Rest, p.Credentials); err != nil {
			return "", err
		}

		for _, key := range slices.Sorted(maps.Keys(p.Env)) {
			s.Env = slices.DeleteFunc(s.Env, func(e string) bool { return e == key || strings.HasPrefix(e, key+"=") })
			if value := p.Env[key]; value != nil {
				s.Env = append(s.Env, key+"="+*value)
			}
		}

		f.Services[name] = s
	}

	b, err := yaml.Marshal(f)
	return string(b), err
}

// patchCredentials merges credentials into those of a service, or removes them for a null (console*:
// applyCredentials in deployment/services/sdl-patch/sdl-patch.service.ts).
func patchCredentials(service map[string]any, patch json.RawMessage) error {
	if patch == nil {
		return nil
	}

	var fields map[string]string
	if err := json.Unmarshal(patch, &fields); err != nil {
		return err
	}
	if fields == nil {
		delete(service, "credentials")
		return nil
	}

	merged := map[string]any{}
	if was, ok := service["credentials"].(map[string]any); ok {
		merged = was
	}
	for _, key := range []string{"host", "username", "password"} {
		value, ok := fields[key]
		if !ok {
			return fmt.Errorf("the credentials lack %s", key)
		}
		merged[key] = value
	}
	service["credentials"] = merged

	return nil
}

// replace stores a deployment's new file and sends its manifest. It reports whether it has.
func (c *Console) replace(w http.ResponseWriter, d *Deployment, sdl string, secrets map[string]string) bool {
	if d.State != "active" {
		no(w, http.StatusBadRequest, "BadRequestError", "Deployment closed")
		return false
	}

	d.SDL, d.Secrets, d.Updates = sdl, secrets, d.Updates+1
	c.note("Deployment %s: has a new file, and would start %s anew on its volume.", d.DSeq, image(d.SDL))
	if d.Sent {
		c.deliver(d)
	}

	return true
}

// An sdlRequest is the body of a request that creates or updates a deployment.
type sdlRequest struct {
	Data struct {
		SDL    string `json:"sdl"`
		Sealed string `json:"sealedSecrets"`
	} `json:"data"`
}

// readSDLRequest reads a request's body, or answers that it is not valid.
func readSDLRequest(w http.ResponseWriter, r *http.Request) (in sdlRequest, ok bool) {
	if ok = json.NewDecoder(r.Body).Decode(&in) == nil && in.Data.SDL != ""; !ok {
		no(w, http.StatusBadRequest, "BadRequestError", "Validation error")
	}
	return in, ok
}
