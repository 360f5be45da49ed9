package akash

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// This file has what can be known of a file's chances before it is deployed. Neither request creates anything
// (console: deployment-definition-check.service.ts at 7714e9e, and bid-screening.service.ts at d84c9e9).

// consoleAuditor vouches for the providers that the Console leases from. The Console adds it to every signedBy.anyOf,
// and hides the bids of providers that it has not signed (console at d84c9e9: provider.config.ts:3, sdl.service.ts:94
// and bid.service.ts:43). So in effect it replaces that list.
const consoleAuditor = "akash1365yvmc4s7awdyj3n2sav7xfx76adc6dnmlx63"

// auditorWarnings names the lists of auditors that the Console makes void.
func (s *SDL) auditorWarnings() (warnings []string) {
	for _, name := range sortedKeys(s.Profiles.Placement) {
		anyOf := s.Profiles.Placement[name].SignedBy["anyOf"]
		if len(anyOf) > 0 && !slices.Contains(anyOf, consoleAuditor) {
			warnings = append(warnings, "profiles.placement."+name+".signedBy.anyOf excludes no provider, because "+
				"Akash's Console adds its own auditor to it; use allOf to require an auditor")
		}
	}

	return warnings
}

// errInvalid means that the Console would refuse a file.
var errInvalid = usererr.Input.Errorf("Akash's Console would refuse the file")

// screen adds the Console's opinion of the operator's file to a plan. A check that does not run is only a warning.
func (d *Deployer) screen(ctx context.Context, p *Plan) error {
	sdl, err := Parse([]byte(d.SDL))
	if err != nil {
		return err
	}

	p.Warnings = append(p.Warnings, sdl.auditorWarnings()...)

	switch err := d.Console.validate(ctx, d.SDL); {
	case errors.Is(err, errInvalid):
		return err
	case err != nil:
		p.Warnings = append(p.Warnings, "the Console has not validated the file: "+err.Error())
	}

	count, err := d.Console.countProviders(ctx, sdl)
	if err != nil {
		p.Warnings = append(p.Warnings, "the Console has not counted the providers that could bid: "+err.Error())
		return ctx.Err()
	}

	p.Candidates = &count
	if count == 0 {
		p.Warnings = append(p.Warnings, "expect no bid. "+sdl.narrowing())
	}

	return nil
}

// validate asks whether the Console would take a file. It sends neither credentials nor the values of secrets.
func (c *Console) validate(ctx context.Context, text string) error {
	out, err := c.do(ctx, request{
		method: http.MethodPost, path: "/v1/deployments/validate", idempotent: true,
		body: map[string]any{"data": map[string]any{"sdl": storable(text)}},
	})
	if err != nil {
		return err
	}

	return parseValidation(out)
}

// parseValidation returns errInvalid with the Console's findings, except those about the secrets that it was not sent.
func parseValidation(b []byte) error {
	var answer struct {
		Errors []struct{ Path, Keyword, Message string }
	}
	if err := envelope(b, &answer); err != nil {
		return err
	}

	var faults []string

	for _, e := range answer.Errors {
		if e.Keyword != "sdl-reference" && len(faults) < maxFaults {
			faults = append(faults, printable(strings.TrimSpace(e.Path+" "+e.Message)))
		}
	}

	if len(faults) == 0 {
		return nil
	}

	return fmt.Errorf("%w: %s", errInvalid, strings.Join(faults, "; "))
}

// countProviders returns how many audited providers have the capacity for the scarcest service of a valid file. They
// need not bid: the Console does not know their prices.
func (c *Console) countProviders(ctx context.Context, s *SDL) (int, error) {
	least := maxBids

	for service, places := range s.Deployment {
		for place := range places {
			out, err := c.do(ctx, request{
				method: http.MethodPost, path: "/v1/bid-screening", idempotent: true, anonymous: true,
				body: s.screeningRequest(service, place),
			})
			if err != nil {
				return 0, err
			}

			var answer struct{ Providers []struct{} }
			if json.Unmarshal(out, &answer) != nil || answer.Providers == nil {
				return 0, fmt.Errorf("%w: no list of providers", ErrResponse)
			}

			least = min(least, len(answer.Providers))
		}
	}

	return least, nil
}

// An object is a JSON object of a request.
type object = map[string]any

// screeningRequest returns the order that the chain would get for a service (console: BidScreeningRequestSchema).
func (s *SDL) screeningRequest(service, place string) object {
	placed := s.Deployment[service][place]
	placement := s.Profiles.Placement[place]

	required := object{}
	maps.Copy(required, placement.Attributes)

	if tee := s.Services[service].Params.TEE; tee != "" {
		required["tee/type"] = tee
	}

	signedBy := object{"allOf": append([]string{}, placement.SignedBy["allOf"]...), "anyOf": []string{consoleAuditor}}

	body := object{
		"timezone":     "UTC",
		"requirements": object{"attributes": attributeList(required), "signedBy": signedBy},
		"resources": []object{{
			"resource": s.Profiles.Compute[placed.Profile].resource(len(s.Endpoints)),
			"count":    placed.Count,
			"price":    object{"denom": consoleDenom, "amount": wholeText(placement.Pricing[placed.Profile].Amount)},
		}},
	}

	if s.Reclamation != nil {
		notice, _ := time.ParseDuration(s.Reclamation.MinWindow) // The file is valid.
		body["reclamationWindow"] = int64(notice.Seconds())
	}

	return body
}

// resource returns a valid profile, with a number of leased addresses, in the chain's form. A node needs no GPU.
func (c Compute) resource(addresses int) object {
	size := func(text string) quantity {
		gibibytes, _ := parseGiB(text)
		return quantity{Val: wholeText(gibibytes * bytesPerGiB)}
	}

	var storage []object

	for _, v := range c.Resources.Storage {
		attributes := object{}
		if v.Attributes.Class != "" {
			attributes = object{"class": v.Attributes.Class, "persistent": v.Attributes.Persistent}
		}

		storage = append(storage, object{
			"name": cmp.Or(v.Name, "default"), "quantity": size(v.Size), "attributes": attributeList(attributes),
		})
	}

	endpoints := []object{}
	for n := range addresses {
		endpoints = append(endpoints, object{"kind": "LEASED_IP", "sequenceNumber": n + 1})
	}

	thousandths := quantity{Val: wholeText(c.Resources.CPU.Units * 1000)}

	return object{
		"id":        1,
		"cpu":       object{"units": thousandths, "attributes": attributeList(c.CPUAttributes)},
		"memory":    object{"quantity": size(c.Resources.Memory.Size)},
		"gpu":       object{"units": quantity{Val: "0"}},
		"storage":   storage,
		"endpoints": endpoints,
	}
}

func wholeText(f float64) string { return strconv.FormatFloat(math.Round(f), 'f', 0, 64) }

func attributeList(attributes object) []object {
	list := []object{}
	for _, key := range sortedKeys(attributes) {
		list = append(list, object{"key": key, "value": fmt.Sprint(attributes[key])})
	}

	return list
}

// narrowing lists what a file requires that some providers lack, each with the way to ask for less.
func (s *SDL) narrowing() string {
	var lines []string

	add := func(required bool, format string, args ...any) {
		if line := printable(fmt.Sprintf(format, args...)); required && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}

	add(len(s.Endpoints) > 0, "a leased IP address, which few providers have: pass --no-ip")
	add(s.Reclamation != nil, "notice before the lease ends: shorten --min-window, or leave it out")

	for _, svc := range s.Services {
		add(svc.Params.TEE != "", "confidential computing: leave out --tee")
	}

	for _, name := range sortedKeys(s.Profiles.Compute) {
		c := s.Profiles.Compute[name]
		for _, v := range c.Resources.Storage {
			add(v.Attributes.Persistent, "a volume of %s and class %s: pass a smaller --disk, or another --class "+
				"(beta2 is SSD, beta3 is NVMe)", v.Size, v.Attributes.Class)
		}

		add(true, "%g CPU and %s of memory: lower --cpu or --memory", c.Resources.CPU.Units, c.Resources.Memory.Size)
		add(len(c.CPUAttributes) > 0, "a kind of processor: remove cpu.attributes from the file")
		add(len(c.GPU) > 0, "a GPU: remove gpu from the file")
	}

	for _, name := range sortedKeys(s.Profiles.Placement) {
		p := s.Profiles.Placement[name]
		add(len(p.Attributes) > 0, "a provider with %s: remove attributes from the file",
			strings.Join(sortedKeys(p.Attributes), ", "))
		add(len(p.SignedBy["allOf"]) > 0, "a provider that others vouch for: remove signedBy from the file")

		for _, profile := range sortedKeys(p.Pricing) {
			add(true, "a price of at most %g a block: raise --price", p.Pricing[profile].Amount)
		}
	}

	return "These requirements narrow the choice of providers (the flags are those of `paradox akash sdl`):\n  " +
		strings.Join(lines, "\n  ")
}
