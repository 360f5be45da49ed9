// Package akash deploys nodes on Akash: it renders, validates and prices deployment descriptions (SDL), and creates deployments
// through Akash's Console API.
//
// It does not import node: an SDL is text.
package akash

import (
	"errors"
	"fmt"
	"math"
	"path"
	"regexp"
	"strings"
)

// SDL is a deployment description, version 2.0 or 2.1. What a node does not need is passed on to Akash, and
// fields that Akash's schema does not have are rejected.
type SDL struct {
	Version     string                           `yaml:"version"`
	Include     []string                         `yaml:"include,omitempty"`
	Reclamation *Reclamation                     `yaml:"reclamation,omitempty"`
	Endpoints   map[string]Endpoint              `yaml:"endpoints,omitempty"`
	Services    map[string]Service               `yaml:"services"`
	Profiles    Profiles                         `yaml:"profiles"`
	Deployment  map[string]map[string]Deployment `yaml:"deployment"`
}

// Reclamation is the notice that a provider must give before it takes its resources back. Only providers that grant it can bid.
type Reclamation struct {
	MinWindow string `yaml:"min_window"` // between the provider's notice and the end of the lease, such as 168h
}

// Endpoint is a leased IP address.
type Endpoint struct {
	Kind string `yaml:"kind"`
}

// Service is a container.
type Service struct {
	Image   string   `yaml:"image"`
	Command []string `yaml:"command,omitempty"`
	Args    []string `yaml:"args,omitempty"`
	Env     []string `yaml:"env,omitempty"`
	Expose  []Expose `yaml:"expose"`
	Params  Params   `yaml:"params,omitempty"`

	Credentials  *Credentials        `yaml:"credentials,omitempty"`
	Dependencies []map[string]string `yaml:"dependencies,omitempty"`
}

// Expose opens a port.
type Expose struct {
	Port  int    `yaml:"port"`
	As    int    `yaml:"as,omitempty"`
	Proto string `yaml:"proto,omitempty"`
	To    []To   `yaml:"to"`

	Accept      []string       `yaml:"accept,omitempty"` // Accept lists the operator's own domains.
	HTTPOptions map[string]any `yaml:"http_options,omitempty"`
}

// To selects who can reach a port.
type To struct {
	Global bool   `yaml:"global,omitempty"`
	IP     string `yaml:"ip,omitempty"`

	Service string `yaml:"service,omitempty"`
}

// Params are how a container runs.
type Params struct {
	Storage map[string]Mount `yaml:"storage,omitempty"`
	TEE     string           `yaml:"tee,omitempty"` // cpu: in a virtual machine whose memory the provider cannot read; empty: it can

	Permissions map[string][]string `yaml:"permissions,omitempty"`
}

// Mount is where a volume is.
type Mount struct {
	Mount    string `yaml:"mount"`
	ReadOnly bool   `yaml:"readOnly,omitempty"`
}

// Profiles are resources and prices.
type Profiles struct {
	Compute   map[string]Compute   `yaml:"compute"`
	Placement map[string]Placement `yaml:"placement"`
}

// Compute is the resources of a service.
type Compute struct {
	Resources struct {
		CPU struct {
			Units float64 `yaml:"units"`
		} `yaml:"cpu"`
		Memory struct {
			Size string `yaml:"size"`
		} `yaml:"memory"`
		Storage []Volume `yaml:"storage"`
	} `yaml:"resources"`

	CPUAttributes map[string]any // CPUAttributes is resources.cpu.attributes.
	GPU           map[string]any // GPU is resources.gpu.
}

// Volume is disk space: the container's own without a name, else a volume.
type Volume struct {
	Name       string `yaml:"name,omitempty"`
	Size       string `yaml:"size"`
	Attributes struct {
		Persistent bool   `yaml:"persistent,omitempty"`
		Class      string `yaml:"class,omitempty"`
	} `yaml:"attributes,omitempty"`
}

// Placement sets the price limits, and selects providers.
type Placement struct {
	Pricing map[string]Price `yaml:"pricing"`

	Attributes map[string]any      `yaml:"attributes,omitempty"` // such as a region
	SignedBy   map[string][]string `yaml:"signedBy,omitempty"`   // who vouches for the attributes
}

// Price is a price limit per block of Akash's chain.
type Price struct {
	Denom  string  `yaml:"denom"`
	Amount float64 `yaml:"amount"`
}

// Deployment places a service.
type Deployment struct {
	Profile string `yaml:"profile"`
	Count   int    `yaml:"count"`
}

// What an SDL for a node is checked against.
var (
	secret = regexp.MustCompile(`(?i)(secret|token|jwt|password|passphrase|mnemonic|private|dsn|_key)$`)
	class  = regexp.MustCompile(`^(beta[123]|default)$`) // of a persistent volume
	denom  = regexp.MustCompile(`^(uakt|uact)$`)
	window = regexp.MustCompile(`^[1-9][0-9]{0,7}[smh]$`) // chain-sdk's pattern, and short enough for a time.Duration
)

// The values of an SDL that have a meaning of their own.
const (
	ramClass = "ram" // the class of a volume in memory
	cpuTEE   = "cpu"
)

// Validate returns all errors at once: broken references, and values that a node cannot run with.
func (s *SDL) Validate() error {
	p := &problems{}
	if s.Version != "2.0" && s.Version != "2.1" {
		p.add("version", "is %q; use \"2.0\"", s.Version)
	}
	if r := s.Reclamation; r != nil && !window.MatchString(r.MinWindow) {
		p.add("reclamation.min_window", "is %q; use a whole number of hours, minutes or seconds, such as 168h", r.MinWindow)
	}

	for name, e := range s.Endpoints {
		if e.Kind != "ip" {
			p.add("endpoints."+name, "is of kind %q; use ip", e.Kind)
		}
	}

	for name, svc := range s.Services {
		s.service(p, "services."+name, name, svc)
	}

	for name, placement := range s.Profiles.Placement {
		for service, price := range placement.Pricing {
			if !denom.MatchString(price.Denom) || price.Amount <= 0 || math.IsNaN(price.Amount) || math.IsInf(price.Amount, 0) {
				p.add("profiles.placement."+name+".pricing."+service, "is %v %q; use an amount of uact, and not of uakt",
					price.Amount, price.Denom)
			}
		}
	}

	for name := range s.Deployment {
		if _, ok := s.Services[name]; !ok {
			p.add("deployment."+name, "names no service")
		}
	}

	return errors.Join(p.list...)
}

type problems struct{ list []error }

func (p *problems) add(field, format string, args ...any) {
	p.list = append(p.list, fmt.Errorf("SDL: %s: %s", field, fmt.Sprintf(format, args...)))
}

// namesFile reports whether a variable of a node holds the path of a secret, and not the secret.
func namesFile(key, value string) bool {
	return key == "PARADOX_P2P_TLS_KEY" && !strings.Contains(value, "PRIVATE KEY") || strings.HasPrefix(value, "file:/")
}

func (s *SDL) service(p *problems, at, name string, svc Service) {
	if _, tag, ok := strings.Cut(path.Base(svc.Image), ":"); !ok || tag == "latest" {
		p.add(at+".image", "%q has no tag of its own; an image that moves cannot be audited", svc.Image)
	}

	if c := svc.Credentials; c != nil && (c.Host == "" || c.Username == "" || len(c.Password) < minPassword) {
		p.add(at+".credentials", "need a host, a username, and a password of at least %d characters", minPassword)
	}

	for _, e := range svc.Env {
		key, value, _ := strings.Cut(e, "=")
		_, refers := secretName(value)
		switch {
		case refers:
		case strings.HasPrefix(value, reservedValue):
			p.add(at+".env", "%s begins with %q, which Akash's Console keeps for references; use %s%s",
				key, reservedValue, secretScheme, key)
		case secret.MatchString(key) && value != "" && !namesFile(key, value):
			p.add(at+".env", "%s looks like a secret, and stands in the clear; use %s=%s%s, or keep it on the volume",
				key, key, secretScheme, key)
		}
	}

	if tee := svc.Params.TEE; tee != "" && tee != cpuTEE {
		p.add(at+".params.tee", "is %q; use cpu: a node has no GPU", tee)
	}

	for n, e := range svc.Expose {
		for _, to := range e.To {
			if _, ok := s.Endpoints[to.IP]; to.IP != "" && !ok {
				p.add(fmt.Sprintf("%s.expose[%d]", at, n), "names the endpoint %q, which is not there", to.IP)
			}
		}
	}

	placed := s.Deployment[name]
	if len(placed) == 0 {
		p.add("deployment."+name, "is missing")
	}

	for place, d := range placed {
		s.placed(p, name, place, d, svc)
	}
}

func (s *SDL) placed(p *problems, name, place string, d Deployment, svc Service) {
	at := "deployment." + name + "." + place
	if d.Count != 1 {
		p.add(at+".count", "is %d; two nodes with one key stop each other: use 1, and a deployment for each node", d.Count)
	}

	if _, ok := s.Profiles.Placement[place].Pricing[d.Profile]; !ok {
		p.add(at, "has no price at profiles.placement.%s.pricing.%s", place, d.Profile)
	}

	c, ok := s.Profiles.Compute[d.Profile]
	if !ok {
		p.add(at+".profile", "names %q, which is not in profiles.compute", d.Profile)
		return
	}

	r := c.Resources
	if _, err := parseGiB(r.Memory.Size); r.CPU.Units <= 0 || err != nil || !strings.HasSuffix(r.Memory.Size, "i") {
		p.add("profiles.compute."+d.Profile, "has %v CPU and %q memory; use for example 1 and 1Gi",
			r.CPU.Units, r.Memory.Size)
	}

	persistent := false
	named := map[string]bool{}
	for _, v := range r.Storage {
		named[v.Name] = true
		if _, err := parseGiB(v.Size); err != nil {
			p.add("profiles.compute."+d.Profile+".storage", "size %q; use for example 10Gi", v.Size)
		}
		if !v.Attributes.Persistent {
			if c := v.Attributes.Class; c != "" && c != ramClass {
				p.add("profiles.compute."+d.Profile+".storage."+v.Name, "class %q is for what lasts; use persistent: true", c)
			}
			continue
		}

		if !class.MatchString(v.Attributes.Class) {
			p.add("profiles.compute."+d.Profile+".storage."+v.Name, "class %q; use beta3", v.Attributes.Class)
		}

		if _, ok := svc.Params.Storage[v.Name]; ok {
			persistent = true
		}
	}

	for volume := range svc.Params.Storage {
		if !named[volume] {
			p.add("services."+name+".params.storage", "mounts %q, which profiles.compute.%s does not have", volume, d.Profile)
		}
	}

	if !persistent {
		p.add("profiles.compute."+d.Profile+".storage", "nothing persistent is mounted; a restart would lose keys and votes")
	}
}
