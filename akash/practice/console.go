// Package practice answers as Akash's Console API, its chain and a provider do, and runs each lease's
// node as a process on this machine. Nothing is rented and nothing is paid, so people can try the
// commands of `paradox akash` without an account, and tests can use the same server.
//
// Each answer names its source in github.com/akash-network, with paths below these roots:
//
//	console:   console/apps/api/src at d84c9e9 (August 2026)
//	console*:  the same at f276ee8 and c560cbf, for what came later
//	provider:  provider at afc4dd7
//	chain-sdk: chain-sdk at 55f1c68
//
// A source from another commit names that commit.
//
// Without an executable in its [Config] the server runs nothing and invents a healthy node, which
// suits tests of the client alone.
package practice

import (
	"cmp"
	"crypto/rand"
	"crypto/rsa"
	"encoding/json"
	"fmt"
	mathrand "math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.yaml.in/yaml/v4"
)

// Key is the API key of the account.
const Key = "practice-key"

// The account and the providers have addresses as the chain makes them.
const (
	Owner = "akash1owner00000000000000000000000000000000000"
	Cheap = "akash1cheap00000000000000000000000000000000000"
	Dear  = "akash1dear000000000000000000000000000000000000"
)

const (
	maxBody        = 4 << 20 // bytes of a request; an SDL has some 2 kB
	maxDeployments = 1_000   // of the account, which forgets none until the server ends
	deposit        = 5       // US dollars; the Console's own setting DEPLOYMENT_DEFAULT_DEPOSIT
	blockTime      = 6117 * time.Millisecond
)

// A Deployment is one, as the chain has it.
type Deployment struct {
	DSeq, State, SDL, Manifest string
	Lease                      string // the provider; empty: none
	LeaseState                 string
	Sent                       bool // the provider has the manifest
	Updates                    int
	Ends                       int64             // unix seconds; when the provider may end a lease that it reclaims
	Secrets                    map[string]string // by name
	Overdrawn                  float64           // US dollars by which the funds are below zero; 0: they are not

	Runway      time.Duration // Runway is how long the funds last; 0 while the account refills them.
	Unsettled   time.Duration // Unsettled is the time since the provider has last withdrawn.
	LeaseAge    time.Duration // LeaseAge is the time since the lease began; 0 for a lease of many weeks.
	RuntimeEnds time.Time     // RuntimeEnds is when a runtime limit is reached; zero without one.
	PortChanges int           // PortChanges counts how often the provider has forwarded other ports.
	Foreign     bool          // Foreign is set if OtherKey has made the deployment.

	// OfflineSince is when the Console last reached the lease's provider. It is zero while the provider is online.
	OfflineSince time.Time
	// ClusterDown is set while the provider's API answers, but cannot reach the cluster that runs the node.
	ClusterDown bool

	pod    *pod // nil: no process runs for it
	price  Bid
	leased time.Time
	reason string // reason is why the lease was closed (chain-sdk: LeaseClosedReason), unless Change has closed it.

	failedChecks int // failedChecks counts the monitor's checks in a row without an available pod.
	silentFor    int // silentFor is the number of further requests for its status that the provider does not answer.
}

// A Bid is a provider's.
type Bid struct {
	Provider, State, Denom, Amount string
	CPU, Memory, Disk, Class       string // of the offer; all empty: the offer says nothing
}

// perBlock returns the price of a block as a number; 0 if it is none.
func (b Bid) perBlock() float64 {
	price, err := strconv.ParseFloat(b.Amount, 64)
	if err != nil {
		return 0
	}
	return price
}

// Config is everything that New needs.
type Config struct {
	Provider string                           // the URL at which the handler of Provider answers
	Node     string                           // HOST:PORT of the node that a lease runs: the server itself has one that invents its answers
	Note     func(format string, args ...any) // of what would have happened; nil: no one is told
	Now      func() time.Time

	// Executable is the program that stands for /paradox in every image; "": no node runs.
	Executable string
	// Dir is where the containers' files are kept, one directory for each lease.
	Dir string
	// Environ is the environment that the nodes get besides that of their files.
	Environ []string
	// Pull makes an image in a registry on this machine run its own program instead of Executable.
	Pull bool
	// Seed is passed to [Console.Seed].
	Seed uint64
}

// Console is the API with one account. It keeps its deployments in memory.
type Console struct {
	cfg     Config
	mux     *http.ServeMux
	streams sync.WaitGroup // of logs, which the HTTP server does not wait for

	mu      sync.Mutex
	all     []*Deployment
	bids    []Bid
	status  func(*Deployment) any // of a lease, as its provider reports it
	next    int
	said    []string // what the provider streams
	refused bool
	older   bool
	silent  []string // Providers that do not answer.
	cert    []byte   // The providers' certificate as the chain has it, in DER.
	closed  bool     // No further node starts.

	traits      map[string]Traits // by provider
	fixedPrices bool              // fixedPrices is set if the bids do not depend on the file.
	trial       bool
	limitedKey  bool // limitedKey is set if the API key is limited to a project.
	expiredKeys int
	dice        *mathrand.Rand // dice is nil without a seed.
	fault       fault          // fault is the latest one that was drawn.
	lastRequest string
	repeats     int // repeats counts how often lastRequest has come again.

	signing []byte // The key of the tokens.
	pods    sync.WaitGroup

	sealing sync.Once // makes private, or noKey
	private *rsa.PrivateKey
	noKey   error
}

// New returns an API with an empty account, and two providers that bid for every deployment.
func New(cfg Config) *Console {
	c := &Console{cfg: cfg, mux: http.NewServeMux(), next: 1001, said: logLines(), bids: []Bid{
		{Provider: Dear, State: "open", Denom: "uact", Amount: "30.5"},
		{Provider: Cheap, State: "open", Denom: "uact", Amount: "18.500000000000000000"},
	}}

	c.traits = map[string]Traits{}
	c.Seed(cfg.Seed)

	c.signing = []byte(rand.Text())
	c.status = func(d *Deployment) any {
		if d.pod != nil {
			return d.pod.status()
		}
		return c.inventedStatus(d)
	}

	for pattern, answer := range map[string]http.HandlerFunc{
		"POST /v1/deployments":          c.create,
		"GET /v1/deployments":           c.list,
		"GET /v1/deployments/{dseq}":    c.get,
		"PUT /v1/deployments/{dseq}":    c.update,
		"PATCH /v1/deployments/{dseq}":  c.patch,
		"DELETE /v1/deployments/{dseq}": c.remove,
		"GET /v1/sdl-secrets-context":   c.secretsContext,
		"GET /v1/bids":                  c.listBids,
		"POST /v1/leases":               c.lease,
		"POST /v1/create-jwt-token":     c.token,
		"POST /v1/deployments/validate": c.validate,
		"GET /v1/user/me":               user,
		"GET /v1/wallets":               c.wallets,
	} {
		c.mux.HandleFunc(pattern, c.withKey(answer))
	}

	c.mux.HandleFunc("POST /v1/bid-screening", c.screen)
	c.mux.HandleFunc("GET /v1/blocks", blocks)
	c.mux.HandleFunc("GET /v1/providers/{address}", c.provider)
	c.mux.HandleFunc("GET /akash/cert/v1/certificates/list", c.certificates)
	if cfg.Executable == "" {
		handleNode(c.mux)
	}

	return c
}

// Stop ends all nodes and deletes their files. It returns when they have ended.
func (c *Console) Stop() {
	c.mu.Lock()
	c.closed = true
	for _, d := range c.all {
		d.pod.stop()
	}
	c.mu.Unlock()

	c.pods.Wait()
}

// ServeHTTP answers a request to the API, or to the node that a lease would run.
func (c *Console) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, maxBody)
	if strings.HasPrefix(r.URL.Path, "/v1/") {
		if f, fails := c.draw(r); fails {
			c.fail(w, r, f)
			return
		}

		c.closeAbandoned()
	}

	c.mux.ServeHTTP(w, r)
}

func (c *Console) note(format string, args ...any) {
	if c.cfg.Note != nil {
		c.cfg.Note(format, args...)
	}
}

// image returns the image that a deployment file runs.
func image(sdl string) string {
	var f struct {
		Services map[string]struct{ Image string } `yaml:"services"`
	}
	_ = yaml.Unmarshal([]byte(sdl), &f) // as in endpoints
	for _, s := range f.Services {
		return s.Image
	}
	return "no image"
}

// Deployments returns the account's deployments.
func (c *Console) Deployments() (out []Deployment) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, d := range c.all {
		out = append(out, *d)
	}
	return out
}

// Change lets f change the deployments, as the chain and its providers may at any time.
func (c *Console) Change(f func(all []*Deployment)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f(c.all)
}

// Bidding sets the bids for every deployment.
func (c *Console) Bidding(b ...Bid) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.bids = b
	c.fixedPrices = true
}

// Silence makes these providers, and no others, unreachable for the Console.
func (c *Console) Silence(providers ...string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.silent = providers
}

// Publish puts a certificate, in DER, on the chain as that of every provider.
func (c *Console) Publish(certificate []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cert = certificate
}

// Running sets the lease status that the provider reports; nil means none. Each update of a deployment
// adds one to its generation, and a service without an ingress gets that of the invented node.
func (c *Console) Running(status any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.status = func(*Deployment) any { return status }
}

// Saying sets the log lines that the provider streams.
func (c *Console) Saying(frames ...string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.said = frames
}

// RefuseManifests makes the provider refuse manifests from now on, or accept them again.
func (c *Console) RefuseManifests(yes bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refused = yes
}

// Older makes the API one that keeps no definitions: each lease must bring its manifest, and nothing
// can be patched.
func (c *Console) Older() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.older = true
}

// Status is a lease's with an address of its own; with an empty one the provider forwards ports of its own
// (provider: leaseStatusHandler in gateway/rest/router.go).
func Status(ip string, tcp, udp int, uris ...string) any {
	services := map[string]any{"node": map[string]any{"name": "node", "available": 1, "total": 1, "uris": uris,
		"observed_generation": 1, "replicas": 1, "updated_replicas": 1, "ready_replicas": 1, "available_replicas": 1}}
	if ip != "" {
		return map[string]any{"services": services, "forwarded_ports": map[string]any{}, "ips": map[string]any{"node": []any{
			map[string]any{"IP": ip, "Port": 4001, "ExternalPort": tcp, "Protocol": "TCP"},
			map[string]any{"IP": ip, "Port": 4001, "ExternalPort": udp, "Protocol": "UDP"},
		}}}
	}
	return map[string]any{"services": services, "ips": map[string]any{}, "forwarded_ports": map[string]any{"node": []any{
		map[string]any{"host": "provider.example.com", "port": 4001, "externalPort": tcp, "proto": "TCP", "available": 1, "name": "node"},
		map[string]any{"host": "provider.example.com", "port": 4001, "externalPort": udp, "proto": "UDP", "available": 1, "name": "node"},
	}}}
}

// inventedStatus returns the status of a lease without a process.
func (c *Console) inventedStatus(d *Deployment) any {
	hasAddress := len(endpoints(d.SDL)) > 0 && !c.traits[d.Lease].WithholdsAddress
	firstForwarded := 31234 + 2*d.PortChanges

	if running := containerOf(d); slices.Contains(running.Args, "testnet") {
		return c.testnetStatus(running, hasAddress, firstForwarded)
	}
	if hasAddress {
		return Status(inventedIP, 4001, 4001, c.cfg.Node)
	}

	return Status("", firstForwarded, firstForwarded+1, c.cfg.Node)
}

// inventedIP is from a range that is reserved for documentation.
const inventedIP = "198.51.100.7"

// testnetStatus is Status for a container with one TCP port per node.
func (c *Console) testnetStatus(running container, hasAddress bool, firstForwarded int) any {
	var ips, forwarded []any

	for k, e := range slices.DeleteFunc(running.Expose, expose.behindIngress) {
		ips = append(ips, map[string]any{"IP": inventedIP, "Port": e.Port, "ExternalPort": e.Port, "Protocol": "TCP"})
		forwarded = append(forwarded, map[string]any{
			"host": "provider.example.com", "port": e.Port, "externalPort": firstForwarded + k, "proto": "TCP",
		})
	}

	status, _ := Status("", 0, 0, c.cfg.Node).(map[string]any)
	status["forwarded_ports"] = map[string]any{"node": forwarded}

	if hasAddress {
		status["ips"] = map[string]any{"node": ips}
	}

	return status
}

// reported returns the provider's status of a deployment's lease. An invented one follows the updates.
func (c *Console) reported(d *Deployment) any {
	status := c.status(d)
	var copied map[string]any
	if b, err := json.Marshal(status); err != nil || json.Unmarshal(b, &copied) != nil || copied == nil {
		return status
	}
	if c.addressWithheld(d) || c.traits[d.Lease].WithholdsAddress {
		delete(copied, "ips")
	}
	if d.pod != nil {
		return copied
	}

	services, _ := copied["services"].(map[string]any)
	for _, s := range services {
		if service, ok := s.(map[string]any); ok {
			if n, ok := service["observed_generation"].(float64); ok {
				service["observed_generation"] = n + float64(d.Updates)
			}
			if service["uris"] == nil {
				service["uris"] = []string{c.cfg.Node}
			}
		}
	}

	return copied
}

// no writes an error whose code follows from its status.
func no(w http.ResponseWriter, status int, name, message string) {
	refuse(w, status, name, cmp.Or(map[int]string{
		http.StatusBadRequest: "bad_request", http.StatusUnauthorized: "unauthorized", http.StatusNotFound: "not_found",
	}[status], "unknown_error"), message)
}

// refuse writes an error (console: core/services/hono-error-handler/hono-error-handler.service.ts).
func refuse(w http.ResponseWriter, status int, name, code, message string) {
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]any{"error": name, "code": code, "message": message})
}

func yes(w http.ResponseWriter, status int, data any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]any{"data": data})
}

// create ignores the request's deposit (console*: create in deployment/services/deployment-writer/
// deployment-writer.service.ts, and CreateDeploymentRequestSchema in deployment/http-schemas).
func (c *Console) create(w http.ResponseWriter, r *http.Request) {
	in, ok := readSDLRequest(w, r)
	if !ok {
		return
	}

	secrets, err := c.unseal(in.Data.Sealed, in.Data.SDL, in.Data.SDL, nil)
	if err != nil {
		no(w, http.StatusBadRequest, "BadRequestError", err.Error())
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.all) == maxDeployments {
		no(w, http.StatusPaymentRequired, "PaymentRequiredError", "Insufficient balance: this account has had its "+strconv.Itoa(maxDeployments)+" deployments")
		return
	}
	d := &Deployment{
		DSeq: strconv.Itoa(c.next), State: "active", SDL: in.Data.SDL, Manifest: fmt.Sprintf("[manifest %d]", c.next),
		Secrets: secrets, Foreign: ofOtherProject(r),
	}
	if login := loginOf(d); login.Password != "" { // A manifest has them (chain-sdk: ImageCredentials).
		d.Manifest += fmt.Sprint(login)
	}

	c.next++
	c.all = append(c.all, d)
	c.note("Deployment %s: made; $%.2f would be set aside for it.", d.DSeq, float64(deposit))
	yes(w, http.StatusCreated, map[string]any{"dseq": d.DSeq, "manifest": d.Manifest, "signTx": map[string]any{"code": 0, "transactionHash": "AB", "rawLog": "[]"}})
}

func (c *Console) find(dseq string) *Deployment {
	for _, d := range c.all {
		if d.DSeq == dseq {
			return d
		}
	}
	return nil
}

// shape is a deployment as the API shows it (console*: DeploymentResponseSchema in deployment/
// http-schemas/deployment.schema.ts). Funds can be negative (chain-sdk: go/node/escrow/types/v1/
// balance.pb.go).
func (c *Console) shape(d *Deployment, detail bool) map[string]any {
	leases := []any{}
	if d.Lease != "" {
		price := map[string]any{"denom": d.price.Denom, "amount": d.price.Amount}
		l := map[string]any{"id": c.id(d.DSeq, d.Lease), "state": d.LeaseState, "price": price, "created_at": "92", "closed_on": ""}
		if d.LeaseAge > 0 {
			l["created_at"] = strconv.Itoa(height - int(d.LeaseAge/blockTime))
		}
		if d.LeaseState == "closed" {
			l["reason"] = cmp.Or(d.reason, "lease_closed_provider")
		}

		if d.Ends > 0 {
			l["reclamation"] = map[string]any{"window": "604800s", "started_at": "93", "deadline": strconv.FormatInt(d.Ends, 10), "reason": "lease_closed_reason_unspecified"}
		}
		if detail {
			l["status"] = nil
			if d.Sent && d.LeaseState != "closed" && c.reaches(d) {
				l["status"] = c.reported(d)
			}
		}
		leases = append(leases, l)
	}

	funds, account := deposit-c.spent(d), "open"
	if d.Runway > 0 {
		funds = d.price.perBlock() / 1e6 * float64((d.Runway+d.Unsettled)/blockTime)
	}
	if d.Overdrawn > 0 {
		funds, account = -d.Overdrawn, "overdrawn"
	}

	var stored any
	if detail && !c.older {
		stored = map[string]any{"sdl": d.SDL, "manifestVersion": d.version()}
	}

	var settings any
	if !detail && !d.RuntimeEnds.IsZero() {
		settings = map[string]any{"runtimeEndsAt": d.RuntimeEnds.UTC()}
	}

	settled := strconv.Itoa(height - int(d.Unsettled/blockTime))
	left := strconv.FormatFloat(funds*1e6, 'f', 18, 64)
	return map[string]any{
		"consoleSettings": stored, "settings": settings,

		"deployment": map[string]any{"id": map[string]any{"owner": Owner, "dseq": d.DSeq}, "state": d.State, "hash": "aGFzaA==", "created_at": "92"}, "leases": leases,
		"escrow_account": map[string]any{"id": map[string]any{"scope": "deployment", "xid": Owner + "/" + d.DSeq}, "state": map[string]any{
			"owner": Owner, "state": account, "transferred": []any{}, "settled_at": settled, "deposits": []any{},
			"funds": []any{map[string]any{"denom": "uact", "amount": left}},
		}},
	}
}

// reaches reports whether a provider answers one request for a lease's status. If not, the status is null, although the
// node runs (console: deployment/services/deployment-reader/deployment-reader.service.ts:88).
func (c *Console) reaches(d *Deployment) bool {
	if d.silentFor > 0 {
		d.silentFor--
		return false
	}

	return !slices.Contains(c.silent, d.Lease) && d.OfflineSince.IsZero() && !d.ClusterDown
}

// spent returns how much of a deployment's deposit its lease has used, in US dollars.
func (c *Console) spent(d *Deployment) float64 {
	if d.leased.IsZero() {
		return 0
	}
	return min(d.price.perBlock()/1e6*float64(c.cfg.Now().Sub(d.leased)/blockTime), deposit)
}

func (c *Console) id(dseq, provider string) map[string]any {
	return map[string]any{"owner": Owner, "dseq": dseq, "gseq": 1, "oseq": 1, "provider": provider, "bseq": 92}
}

// list has the active deployments, unless others are asked for (console*: ListDeploymentsQuerySchema
// and ListDeploymentsResponseSchema in deployment/http-schemas/deployment.schema.ts).
func (c *Console) list(w http.ResponseWriter, r *http.Request) {
	skip, _ := strconv.Atoi(r.URL.Query().Get("skip"))   // 0
	limit, _ := strconv.Atoi(r.URL.Query().Get("limit")) // 0
	c.mu.Lock()
	defer c.mu.Unlock()
	state := cmp.Or(r.URL.Query().Get("state"), "active")
	all := slices.DeleteFunc(slices.Clone(c.all), func(d *Deployment) bool {
		return d.State != state || d.Foreign != ofOtherProject(r)
	})
	skip = max(skip, 0)
	end := max(min(skip+max(limit, 0), len(all)), 0)
	page := []any{}
	for _, d := range all[min(skip, end):end] {
		page = append(page, c.shape(d, false))
	}
	yes(w, http.StatusOK, map[string]any{"deployments": page, "pagination": map[string]any{
		"total": len(all), "skip": skip, "limit": limit, "hasMore": end < len(all),
	}})
}

// with changes a deployment and answers with it, or with 404 if the key has none (console:
// deployment/services/deployment-reader/deployment-reader.service.ts).
func (c *Console) with(w http.ResponseWriter, r *http.Request, dseq string, change func(*Deployment) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := c.find(dseq)
	if d == nil || d.Foreign != ofOtherProject(r) {
		no(w, http.StatusNotFound, "NotFoundError", "Deployment not found")
		return
	}
	if change(d) {
		yes(w, http.StatusOK, c.shape(d, true))
	}
}

func (c *Console) get(w http.ResponseWriter, r *http.Request) {
	c.with(w, r, r.PathValue("dseq"), func(*Deployment) bool { return true })
}

// remove closes a deployment, also twice (console: close in deployment/services/deployment-writer/
// deployment-writer.service.ts). The lease's volume goes with it.
func (c *Console) remove(w http.ResponseWriter, r *http.Request) {
	c.with(w, r, r.PathValue("dseq"), func(d *Deployment) bool {
		if d.State != "closed" {
			c.note("Deployment %s: closed; $%.4f of the $%.2f would go back to the account.",
				d.DSeq, deposit-c.spent(d), float64(deposit))
		}

		d.pod.stop()
		d.State = "closed"
		if d.Lease != "" {
			d.LeaseState = "closed"
			d.reason = cmp.Or(d.reason, "lease_closed_owner")
		}
		yes(w, http.StatusOK, map[string]any{"success": true})
		return false
	})
}

// listBids follows console: bid/http-schemas/bid.schema.ts. Bids are in uact whatever the file says
// (console: generateManifest in deployment/services/sdl/sdl.service.ts).
func (c *Console) listBids(w http.ResponseWriter, r *http.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	dseq := r.URL.Query().Get("dseq")
	out := []any{}

	for _, b := range c.bidsFor(c.find(dseq)) {
		offer := []any{}
		if b.CPU != "" {
			offer = append(offer, map[string]any{"count": 1, "resources": map[string]any{
				"cpu": map[string]any{"units": map[string]any{"val": b.CPU}, "attributes": []any{}}, "gpu": map[string]any{"units": map[string]any{"val": "0"}, "attributes": []any{}},
				"memory": map[string]any{"quantity": map[string]any{"val": b.Memory}, "attributes": []any{}}, "endpoints": []any{map[string]any{"kind": "LEASED_IP", "sequence_number": 2}},
				"storage": []any{
					map[string]any{"name": "default", "quantity": map[string]any{"val": "536870912"}, "attributes": []any{}},
					map[string]any{"name": "data", "quantity": map[string]any{"val": b.Disk}, "attributes": []any{map[string]any{"key": "class", "value": b.Class}, map[string]any{"key": "persistent", "value": "true"}}},
				},
			}})
		}

		out = append(out, map[string]any{"bid": map[string]any{"id": c.id(dseq, b.Provider), "state": b.State, "price": map[string]any{"denom": b.Denom, "amount": b.Amount}, "created_at": "92", "resources_offer": offer},
			"escrow_account": map[string]any{"id": map[string]any{"scope": "bid", "xid": "1"}, "state": map[string]any{"owner": b.Provider, "state": "open"}}})
	}
	yes(w, http.StatusOK, out)
}

// lease makes a lease unless there is one, and sends the manifest (console*: deployment/services/lease/
// lease.service.ts; the chain's refusals are in console: billing/services/chain-error).
func (c *Console) lease(w http.ResponseWriter, r *http.Request) {
	var in struct {
		Manifest string `json:"manifest"`
		Leases   []struct {
			DSeq     string `json:"dseq"`
			GSeq     int    `json:"gseq"`
			OSeq     int    `json:"oseq"`
			Provider string `json:"provider"`
		} `json:"leases"`
	}
	if json.NewDecoder(r.Body).Decode(&in) != nil || len(in.Leases) != 1 || in.Leases[0].GSeq != 1 || in.Leases[0].OSeq != 1 {
		no(w, http.StatusBadRequest, "BadRequestError", "Validation error")
		return
	}

	l := in.Leases[0]
	c.with(w, r, l.DSeq, func(d *Deployment) bool {
		bids := c.bidsFor(d)
		bid := slices.IndexFunc(bids, func(b Bid) bool { return b.Provider == l.Provider && b.State == "open" })
		switch {
		case in.Manifest != d.Manifest && (in.Manifest != "" || c.older):
			no(w, http.StatusUnprocessableEntity, "UnprocessableEntityError", "No manifest to send for lease")
			return false
		case d.State != "active":
			no(w, http.StatusBadRequest, "BadRequestError", "Failed to create lease: Deployment closed")
			return false

		case d.Lease == "" && bid < 0:
			no(w, http.StatusBadRequest, "BadRequestError", "Cannot create lease: The selected bid is no longer open. Please refresh and select an available bid.")
			return false
		case d.Lease == "" && slices.Contains(c.silent, l.Provider):
			refuse(w, http.StatusBadGateway, "BadGatewayError", "provider_unreachable", "The provider is unreachable")
			return false
		}

		if d.Lease == "" {
			d.Lease, d.LeaseState, d.price, d.leased = l.Provider, "active", bids[bid], c.cfg.Now()
			c.note("Deployment %s: would be leased from %s for %g %s a block, to run %s.", d.DSeq, l.Provider, d.price.perBlock(), d.price.Denom, image(d.SDL))
		}
		if c.refused {
			refuse(w, http.StatusUnprocessableEntity, "UnprocessableEntityError", "manifest_not_delivered",
				"The lease for deployment "+d.DSeq+" exists, but provider "+d.Lease+" did not receive its manifest.")
			return false
		}
		d.Sent = true
		c.deliver(d)
		return true
	})
}
