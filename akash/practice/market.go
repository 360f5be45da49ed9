package practice

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v4"
)

// Traits are the ways in which a provider falls short. The zero value has all that a file can require.
type Traits struct {
	NoAddresses      bool   // NoAddresses keeps it from bidding for a file that leases an IP address.
	WithholdsAddress bool   // WithholdsAddress makes it take such a lease, and never assign the address.
	LacksClass       string // LacksClass is a storage class for which it does not bid.
	SelfSigned       bool   // SelfSigned gives its ingress a name, and a certificate that no browser accepts.
	Unaudited        bool   // Unaudited makes the Console hide its bids (console: bid/services/bid/bid.service.ts:43).
}

// auditor has signed the other providers (console: deployment/config/provider.config.ts).
const auditor = "akash1365yvmc4s7awdyj3n2sav7xfx76adc6dnmlx63"

// SetTraits sets a provider's traits.
func (c *Console) SetTraits(provider string, t Traits) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.traits[provider] = t
}

// An order is what a deployment requires, as far as the providers here differ in it.
type order struct {
	address bool
	classes []string
}

// serves reports whether a provider bids for an order (provider: shouldBid in bidengine/order.go).
func (t Traits) serves(o order) bool {
	if t.NoAddresses && o.address {
		return false
	}

	return t.LacksClass == "" || !slices.Contains(o.classes, t.LacksClass)
}

// orderOf returns the order of a deployment, which may be nil.
func orderOf(d *Deployment) order {
	if d == nil {
		return order{}
	}

	return order{address: len(endpoints(d.SDL)) > 0, classes: classesIn(resources(d.SDL))}
}

// classesIn returns the storage classes in a part of a file, whichever form its volumes have.
func classesIn(value any) (classes []string) {
	switch v := value.(type) {
	case map[string]any:
		if class, ok := v["class"].(string); ok {
			return []string{class}
		}

		for _, inner := range v {
			classes = append(classes, classesIn(inner)...)
		}
	case []any:
		for _, inner := range v {
			classes = append(classes, classesIn(inner)...)
		}
	}

	return classes
}

// A screeningRequest follows console: bid-screening/http-schemas/bid-screening.schema.ts.
type screeningRequest struct {
	Timezone     string
	Requirements struct{ SignedBy struct{ AnyOf []string } }
	Resources    []struct {
		Resource struct {
			Storage   []struct{ Attributes []struct{ Key, Value string } }
			Endpoints []struct{ Kind string }
		}
	}
}

func (r *screeningRequest) order() (o order) {
	for _, unit := range r.Resources {
		for _, e := range unit.Resource.Endpoints {
			o.address = o.address || e.Kind == "LEASED_IP"
		}

		for _, volume := range unit.Resource.Storage {
			for _, a := range volume.Attributes {
				if a.Key == "class" {
					o.classes = append(o.classes, a.Value)
				}
			}
		}
	}

	return o
}

// screen lists the providers that have what an order requires. It needs no key, and has no envelope.
func (c *Console) screen(w http.ResponseWriter, r *http.Request) {
	var in screeningRequest
	if json.NewDecoder(r.Body).Decode(&in) != nil || in.Timezone == "" {
		no(w, http.StatusBadRequest, "BadRequestError", "Validation error")
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	providers := []any{}

	// Only the request's auditors count (console's provider-inventory: bid-screening.repository.ts:144).
	anyOf := in.Requirements.SignedBy.AnyOf

	for _, b := range c.bids {
		t := c.traits[b.Provider]
		signed := len(anyOf) == 0 || (!t.Unaudited && slices.Contains(anyOf, auditor))

		if signed && t.serves(in.order()) {
			providers = append(providers, map[string]any{
				"owner": b.Provider, "hostUri": c.cfg.Provider, "isAudited": !t.Unaudited,
			})
		}
	}

	_ = json.NewEncoder(w).Encode(map[string]any{"providers": providers})
}

// validate answers 200 also for a file with faults (console at 7714e9e: deployment/services/
// deployment-definition-check). Of Akash's rules it knows only the syntax and the references to secrets.
func (c *Console) validate(w http.ResponseWriter, r *http.Request) {
	in, ok := readSDLRequest(w, r)
	if !ok {
		return
	}

	faults := []any{}
	if err := yaml.Unmarshal([]byte(in.Data.SDL), new(map[string]any)); err != nil {
		faults = append(faults, map[string]any{"path": "", "keyword": "yaml", "message": err.Error()})
	}
	if _, err := c.unseal(in.Data.Sealed, in.Data.SDL, in.Data.SDL, nil); err != nil {
		faults = append(faults, map[string]any{"path": "/services", "keyword": "sdl-reference", "message": err.Error()})
	}

	yes(w, http.StatusOK, map[string]any{"valid": len(faults) == 0, "errors": faults, "keptSecrets": []any{}})
}

// withoutAddress is the share of a node's price that is left without a leased address, at the usual prices.
const withoutAddress = 0.37

// bidsFor returns the bids for a deployment, which may be nil. The caller holds c.mu.
func (c *Console) bidsFor(d *Deployment) (bids []Bid) {
	o := orderOf(d)

	for _, b := range c.bids {
		if !c.fixedPrices && !o.address {
			b.Amount = strconv.FormatFloat(b.perBlock()*withoutAddress, 'f', 1, 64)
		}
		if t := c.traits[b.Provider]; t.serves(o) && !t.Unaudited {
			bids = append(bids, b)
		}
	}

	return bids
}
