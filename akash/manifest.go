package akash

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// errNoManifest means that a provider has not shown what it runs.
var errNoManifest = usererr.Unreachable.Errorf("the provider does not show what the lease runs")

// runningServices returns the services of a lease as its provider runs them, by name (provider: getManifestHandler in
// gateway/rest/router.go). Unlike the Console's copy they have the values of variables, also of secret ones.
func (c *Console) runningServices(ctx context.Context, of LeaseID) (map[string]Service, error) {
	host, err := c.providerURL(ctx, of.Provider)
	if err != nil {
		return nil, err
	}

	s := stream{lease: of, scope: "get-manifest", life: shellTokenLife}

	token, err := c.token(ctx, s)
	if err != nil {
		return nil, err
	}

	address := fmt.Sprintf("https://%s/lease/%s/%d/%d/manifest", host.Host, of.DSeq, of.GSeq, of.OSeq)

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, fmt.Errorf("making the request: %w", err)
	}

	req.Close = true
	req.Header.Set("Authorization", "Bearer "+token)

	transport := c.client.Transport.(*http.Transport).Clone() // NewConsole has made it.
	transport.TLSClientConfig = c.providerTLS(ctx, s, host)

	client := *c.client
	client.Transport = transport

	resp, err := client.Do(req)
	if err != nil {
		return nil, fmt.Errorf("%w: %s", errNoManifest, printable(err.Error()))
	}
	defer resp.Body.Close()

	body, err := bounded.ReadAll(resp.Body, maxManifest)
	if err != nil || resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%w: it answers %d, and no manifest", errNoManifest, resp.StatusCode)
	}

	return parseManifest(body)
}

// parseManifest returns a manifest's containers, mounts, ports and credentials (chain-sdk: go/manifest/v2beta3).
func parseManifest(b []byte) (map[string]Service, error) {
	var groups []struct {
		Services []struct {
			Name, Image        string
			Command, Args, Env []string
			Credentials        *Credentials
			Expose             []struct {
				To
				Port, ExternalPort int
				Proto              string
				Hosts              []string
			}
			Params struct {
				Storage []struct {
					Name string
					Mount
				}
			}
		}
	}
	if json.Unmarshal(b, &groups) != nil || len(groups) != 1 || len(groups[0].Services) == 0 {
		return nil, fmt.Errorf("%w: its manifest is unreadable", errNoManifest)
	}

	services := map[string]Service{}

	for _, s := range groups[0].Services {
		mounts := map[string]Mount{}
		for _, volume := range s.Params.Storage {
			mounts[volume.Name] = volume.Mount
		}

		var ports []Expose
		for _, e := range s.Expose {
			ports = append(ports, Expose{Port: e.Port, As: e.ExternalPort, Proto: e.Proto, Accept: e.Hosts, To: []To{e.To}})
		}

		services[s.Name] = Service{
			Image: s.Image, Command: s.Command, Args: s.Args, Env: s.Env,
			Expose: ports, Params: Params{Storage: mounts}, Credentials: s.Credentials,
		}
	}

	return services, nil
}
