package akash

import (
	"encoding/json"
	"fmt"
	"math"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// The API's responses, as far as they are used. Unknown fields are ignored, since the API grows. The shapes are those of its
// documentation and schemas (see docs/decisions/0010-akash.md).

// Created is a new deployment.
type Created struct {
	DSeq     string `json:"dseq"`
	Manifest string `json:"manifest"` // what the provider receives
}

// LeaseID identifies a lease, and the bid that it came from.
type LeaseID struct {
	DSeq     string `json:"dseq"`
	GSeq     uint32 `json:"gseq"`
	OSeq     uint32 `json:"oseq"`
	Provider string `json:"provider"`
}

// Coin is an amount of a currency of the chain, in millionths.
type Coin struct {
	Denom  string `json:"denom"`
	Amount string `json:"amount"`
}

// Value returns the amount as a number. The funds of an overdrawn deployment are negative.
func (c Coin) Value() (float64, error) {
	f, err := strconv.ParseFloat(c.Amount, 64)
	if err != nil || math.IsInf(f, 0) || math.IsNaN(f) {
		return 0, fmt.Errorf("%w: the amount %q", ErrResponse, printable(c.Amount))
	}
	return f, nil
}

// DeploymentInfo is a deployment of the account.
type DeploymentInfo struct {
	Deployment struct {
		ID struct {
			DSeq string `json:"dseq"`
		} `json:"id"`
		State string `json:"state"`
	} `json:"deployment"`
	Leases []Lease `json:"leases"`
	Escrow struct {
		State struct {
			Funds []Coin `json:"funds"`
		} `json:"state"`
	} `json:"escrow_account"`

	// Stored is the definition that the Console keeps and patches; nil if it has none.
	Stored *Definition `json:"consoleSettings"`
	// Version identifies the manifest that a patch has made. Only the answer to a patch has it.
	Version string `json:"manifestVersion"`
	// Settings are only in the list of deployments.
	Settings DeploymentSettings `json:"settings,omitzero"`

	settledAt int64 // settledAt is the height at which the funds were true; 0 if it is not known.
}

// A Definition is a deployment's file as the Console stores it, with references in place of secrets.
type Definition struct {
	SDL     string `json:"sdl"`
	Version string `json:"manifestVersion"`
}

func (l *DeploymentInfo) storedVersion() string {
	if l.Stored == nil {
		return ""
	}

	return l.Stored.Version
}

// A Lease is a provider's word, and what it says of the container.
type Lease struct {
	ID     LeaseID      `json:"id"`
	State  string       `json:"state"`
	Price  Coin         `json:"price"` // for a block
	Reason string       `json:"reason"`
	Status *LeaseStatus `json:"status"` // nil: the provider was not asked, or did not say

	// CreatedAt is the height at which the lease began.
	CreatedAt json.Number `json:"created_at,omitempty"`

	// Reclamation is nil without a negotiated window, and where the API leaves it out.
	Reclamation *struct {
		Deadline json.Number `json:"deadline"` // unix seconds, as text; 0: the provider has not begun
	} `json:"reclamation"`
}

// Ends returns when the provider may end a lease that it reclaims; the zero time if that is not known.
func (l *Lease) Ends() time.Time {
	if l.Reclamation == nil {
		return time.Time{}
	}
	if at, err := l.Reclamation.Deadline.Int64(); err == nil && at > 0 && at <= maxUnix {
		return time.Unix(at, 0)
	}
	return time.Time{}
}

// LeaseStatus is a provider's report on a lease.
type LeaseStatus struct {
	Services map[string]ServiceStatus   `json:"services"`
	Ports    map[string][]ForwardedPort `json:"forwarded_ports"`
	IPs      map[string][]LeasedIP      `json:"ips"`
}

// ServiceStatus is a provider's report on one service.
type ServiceStatus struct {
	Available int      `json:"available"`
	Total     int      `json:"total"`
	URIs      []string `json:"uris"`

	Ready      int   `json:"ready_replicas"`      // Ready counts the pods whose process runs.
	Updated    int   `json:"updated_replicas"`    // Updated counts the pods of the newest generation.
	Generation int64 `json:"observed_generation"` // Generation rises with each change of the container.
}

// ForwardedPort is a port of the provider's that leads to one of the container's.
type ForwardedPort struct {
	Host     string `json:"host"`
	Port     uint16 `json:"port"`
	External uint16 `json:"externalPort"`
	Proto    string `json:"proto"` // TCP, UDP, or not said
}

// LeasedIP is a port of an address of the lease's own.
type LeasedIP struct {
	IP       string `json:"IP"`
	Port     uint16 `json:"Port"`
	External uint16 `json:"ExternalPort"`
	Proto    string `json:"Protocol"`
}

// A Bid is a provider's offer.
type Bid struct {
	ID    LeaseID `json:"id"`
	State string  `json:"state"`
	Price Coin    `json:"price"` // for a block
	Offer []struct {
		Resources offered `json:"resources"`
		Count     uint32  `json:"count"`
	} `json:"resources_offer"`
}

type quantity struct {
	Val string `json:"val"`
}

type offered struct {
	CPU struct {
		Units quantity `json:"units"`
	} `json:"cpu"`
	Memory struct {
		Quantity quantity `json:"quantity"`
	} `json:"memory"`
	Storage []struct {
		Name       string   `json:"name"`
		Quantity   quantity `json:"quantity"`
		Attributes []struct {
			Key   string `json:"key"`
			Value string `json:"value"`
		} `json:"attributes"`
	} `json:"storage"`
}

// States that the chain has words for.
const (
	stateActive, stateOpen, stateReclaiming = "active", "open", "reclaiming"
	stateClosed                             = "closed"
)

// What an answer is held against before anything of it is used in a path, shown or kept.
var (
	dseqShape     = regexp.MustCompile(`^[0-9]{1,20}$`)
	providerShape = regexp.MustCompile(`^akash1[0-9a-z]{38,58}$`)
	wordShape     = regexp.MustCompile(`^[a-z_]{0,32}$`)
	denomShape    = regexp.MustCompile(`^[A-Za-z0-9/:._-]{1,128}$`)
	tokenShape    = regexp.MustCompile(`^[A-Za-z0-9_.=-]+$`)
)

const (
	maxManifest = 1 << 20
	maxUnix     = 253402300799 // the last second of the year 9999
	maxToken    = 8 << 10
	maxBids     = 1_000 // Akash has some hundred providers
	maxLeases   = 16
	maxPorts    = 64
)

// envelope reads {"data": …} into out.
func envelope(b []byte, out any) error {
	var e struct {
		Data json.RawMessage `json:"data"`
	}
	if err := json.Unmarshal(b, &e); err != nil {
		return fmt.Errorf("%w: %s", ErrResponse, printable(err.Error()))
	}
	if len(e.Data) == 0 || string(e.Data) == "null" {
		return fmt.Errorf("%w: no data", ErrResponse)
	}
	if err := json.Unmarshal(e.Data, out); err != nil {
		return fmt.Errorf("%w: %s", ErrResponse, printable(err.Error()))
	}
	return nil
}

func parseCreated(b []byte) (*Created, error) {
	c := new(Created)
	if err := envelope(b, c); err != nil {
		return nil, err
	}
	if !dseqShape.MatchString(c.DSeq) || c.Manifest == "" || len(c.Manifest) > maxManifest {
		return nil, fmt.Errorf("%w: a new deployment without number or manifest", ErrResponse)
	}
	return c, nil
}

func parseDeploymentInfo(b []byte, dseq string) (*DeploymentInfo, error) {
	l := new(DeploymentInfo)
	if err := envelope(b, l); err != nil {
		return nil, err
	}
	if l.Deployment.ID.DSeq != dseq {
		return nil, fmt.Errorf("%w: another deployment than was asked for", ErrResponse)
	}
	l.settledAt = parseSettledAt(b)
	return l, l.check()
}

func parseDeploymentInfos(b []byte) (lots []DeploymentInfo, more bool, err error) {
	var list struct {
		Deployments []DeploymentInfo `json:"deployments"`
		Pagination  struct {
			HasMore bool `json:"hasMore"`
		} `json:"pagination"`
	}

	if err := envelope(b, &list); err != nil {
		return nil, false, err
	}

	for i := range list.Deployments {
		if err := list.Deployments[i].check(); err != nil {
			return nil, false, err
		}
	}

	return list.Deployments, list.Pagination.HasMore, nil
}

func (l *DeploymentInfo) check() error {
	if !dseqShape.MatchString(l.Deployment.ID.DSeq) || !wordShape.MatchString(l.Deployment.State) || len(l.Leases) > maxLeases {
		return fmt.Errorf("%w: a deployment without number or state", ErrResponse)
	}
	for _, f := range l.Escrow.State.Funds {
		if err := f.check(); err != nil {
			return err
		}
	}
	for i := range l.Leases {
		if err := l.Leases[i].check(l.Deployment.ID.DSeq); err != nil {
			return err
		}
	}
	return nil
}

func (c Coin) check() error {
	if !denomShape.MatchString(c.Denom) {
		return fmt.Errorf("%w: money called %q", ErrResponse, printable(c.Denom))
	}
	_, err := c.Value()
	return err
}

// checkPrice checks an amount that cannot be negative.
func (c Coin) checkPrice() error {
	if v, err := c.Value(); err == nil && v < 0 {
		return fmt.Errorf("%w: the price %q", ErrResponse, printable(c.Amount))
	}

	return c.check()
}

func (l *Lease) check(dseq string) error {
	if err := l.ID.check(dseq); err != nil {
		return err
	}
	if !wordShape.MatchString(l.State) {
		return fmt.Errorf("%w: a lease without state", ErrResponse)
	}

	l.Reason = printable(l.Reason)
	if l.Status == nil {
		return l.Price.checkPrice()
	}

	for name, s := range l.Status.Services {
		for i, u := range s.URIs {
			s.URIs[i] = printable(u)
		}

		if len(s.URIs) > maxPorts || len(name) > maxMessage {
			return fmt.Errorf("%w: too many addresses", ErrResponse)
		}
	}

	ports := 0
	for _, p := range l.Status.Ports {
		ports += len(p)
	}

	for _, p := range l.Status.IPs {
		ports += len(p)
	}

	if ports > maxPorts {
		return fmt.Errorf("%w: %d ports", ErrResponse, ports)
	}

	return l.Price.checkPrice()
}

func (id LeaseID) check(dseq string) error {
	if id.DSeq != dseq || id.GSeq == 0 || id.OSeq == 0 || !providerShape.MatchString(id.Provider) {
		return fmt.Errorf("%w: a lease or bid that is not this deployment's, or of no provider", ErrResponse)
	}
	return nil
}

func parseBids(b []byte, dseq string) ([]Bid, error) {
	var list []struct {
		Bid Bid `json:"bid"`
	}
	if err := envelope(b, &list); err != nil {
		return nil, err
	}
	if len(list) > maxBids {
		return nil, fmt.Errorf("%w: %d bids", ErrResponse, len(list))
	}

	var out []Bid
	for _, e := range list {
		if err := e.Bid.ID.check(dseq); err != nil {
			return nil, err
		}

		if err := e.Bid.Price.checkPrice(); err != nil {
			return nil, err
		}
		if !wordShape.MatchString(e.Bid.State) {
			return nil, fmt.Errorf("%w: a bid without state", ErrResponse)
		}

		out = append(out, e.Bid)
	}

	return out, nil
}

func parseRemoved(b []byte) error {
	var done struct {
		Success bool `json:"success"`
	}
	if err := envelope(b, &done); err != nil {
		return err
	}
	if !done.Success {
		return fmt.Errorf("%w: the deployment is not closed, it says, and not why", ErrResponse)
	}
	return nil
}

// parseProvider parses the one response that has no envelope.
func parseProvider(b []byte) (*url.URL, error) {
	var p struct {
		HostURI string `json:"hostUri"`
	}
	if err := json.Unmarshal(b, &p); err != nil {
		return nil, fmt.Errorf("%w: %s", ErrResponse, printable(err.Error()))
	}
	u, err := url.Parse(p.HostURI)
	if err != nil || u.Scheme != "https" || u.Host == "" || u.User != nil {
		return nil, fmt.Errorf("%w: the provider's address %q", ErrResponse, printable(p.HostURI))
	}
	return u, nil
}

func parseToken(b []byte) (string, error) {
	var t struct {
		Token string `json:"token"`
	}
	if err := envelope(b, &t); err != nil {
		return "", err
	}
	if len(t.Token) > maxToken || !tokenShape.MatchString(t.Token) {
		return "", fmt.Errorf("%w: no token", ErrResponse)
	}
	return t.Token, nil
}

// parseError parses an error of the API; both results are "" if it is not readable.
func parseError(b []byte) (code, message string) {
	var e struct {
		Error   string `json:"error"`
		Message string `json:"message"`
		Code    string `json:"code"`
		Data    struct {
			ErrorCode string `json:"errorCode"`
		} `json:"data"`
	}

	_ = json.Unmarshal(b, &e) // data has several shapes; what was read counts
	if e.Data.ErrorCode != "" {
		e.Code = e.Data.ErrorCode
	}
	if e.Message == "" {
		e.Message = e.Error
	}

	return printable(e.Code), printable(e.Message)
}

// printable makes one line of text from outside safe for a terminal.
func printable(s string) string { return printableUpTo(s, maxMessage) }

func printableUpTo(s string, limit int) string {
	s = strings.ToValidUTF8(s, "?")
	if len(s) > limit {
		s = strings.ToValidUTF8(s[:limit], "") + "…"
	}
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\t':
			return ' '
		case unicode.IsControl(r) || unicode.In(r, unicode.Cf):
			return -1
		}
		return r
	}, s)
}
