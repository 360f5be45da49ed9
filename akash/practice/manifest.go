package practice

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// manifest answers with a lease's container, mounts and ports (provider: getManifestHandler in gateway/rest/router.go;
// the fields are those of chain-sdk: go/manifest/v2beta3). It has the values of secrets, and not the variables that
// the provider adds.
func (c *Console) manifest(w http.ResponseWriter, r *http.Request) {
	d := c.admit(w, r, "get-manifest")
	if d == nil {
		return
	}
	if d.isOutOfReach() || !d.Sent {
		http.Error(w, "lease not found", http.StatusNotFound)
		return
	}

	running := containerOf(d)
	ports := []any{}

	for _, e := range running.Expose {
		for _, to := range e.To {
			ports = append(ports, map[string]any{
				"port": e.Port, "externalPort": e.As, "proto": strings.ToUpper(e.socket().proto),
				"global": to.Global, "hosts": e.Accept, "ip": to.IP,
			})
		}
	}

	service := map[string]any{
		"name": running.Name, "image": running.Image, "command": running.Command, "args": running.Args,
		"env":    slices.DeleteFunc(running.Env, func(e string) bool { return strings.HasPrefix(e, "AKASH_") }),
		"expose": ports, "count": 1, "params": map[string]any{"storage": mountsOf(d.SDL, running.Name)},
	}

	if login := loginOf(d); login.Host != "" {
		service["credentials"] = map[string]any{"host": login.Host, "username": login.Username, "password": login.Password}
	}

	_ = json.NewEncoder(w).Encode([]any{map[string]any{"services": []any{service}}}) // The client may be gone.
}

// mountsOf returns the volumes of a file's service, as a manifest lists them.
func mountsOf(sdl, service string) (mounts []any) {
	var f struct {
		Services map[string]struct {
			Params struct{ Storage map[string]map[string]any }
		}
	}

	_ = yaml.Unmarshal([]byte(sdl), &f) // A broken file has no mounts.

	for name, m := range f.Services[service].Params.Storage {
		mounts = append(mounts, map[string]any{"name": name, "mount": m["mount"], "readOnly": m["readOnly"] == true})
	}

	return mounts
}
