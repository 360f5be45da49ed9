package setup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/internal/httpclient"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/hosted"
)

// ErrUnreachable means that the address of a network file does not answer.
var ErrUnreachable = usererr.Unreachable.Errorf("the address does not answer")

// errBusy marks an ErrUnreachable that a server has answered with a status.
var errBusy = errors.New("try again, or ask another node")

const (
	// networkRoute is the path at which a node describes its network and names its own addresses.
	networkRoute = "/api/network"

	// maxPageDepth is the number of segments in the longest path of a node, that of a proof.
	maxPageDepth = 5

	// servedFile is the path at which a node serves its network file.
	servedFile = "network.json"

	// fetchWait bounds one request, including its body of at most network.MaxFileBytes.
	fetchWait = 30 * time.Second

	// compareWait bounds the requests of a home that has its network file already.
	compareWait = 3 * time.Second

	// maxLearned bounds the addresses that one node adds to the first peers of a fetched file.
	maxLearned = 8
)

// A Source is a fetched network file and where it came from.
type Source struct {
	File *network.File
	// Address is the address that was given or, if that was a page of a node, the node's.
	Address string
	// Node is the address of the node that served the file. It is empty for another web server.
	Node string
}

// Fetch downloads the network file from the address in c.Network, which is that of a node, of one of
// its pages or of the file, and checks it against the settings, among them the hash. If a node has
// served it, the addresses of that node are added to the file's first peers.
//
// The hash covers neither the first peers nor the RPC endpoints: those are the server's word.
func Fetch(ctx context.Context, c *config.Config) (*network.File, error) {
	s, err := FetchSource(ctx, c)
	return s.File, err
}

// FetchSource is Fetch, and also reports where the file came from.
func FetchSource(ctx context.Context, c *config.Config) (Source, error) {
	at, err := url.Parse(c.Network)
	if err != nil {
		return Source{}, badFile("network: the address cannot be parsed")
	}

	// An address with a path is that of the file, that of a node behind a proxy, or that of a page.
	places := []*url.URL{at, at.JoinPath(servedFile)}
	if at.Path == "" || strings.HasSuffix(at.Path, "/") {
		places = places[1:]
	} else if strings.HasSuffix(at.Path, ".json") {
		places = places[:1]
	}
	direct := len(places)
	for _, root := range rootsOfPage(at) {
		places = append(places, root.JoinPath(servedFile))
	}

	var faults []error
	for i, place := range places {
		f, err := fetchFile(ctx, place)
		if err != nil {
			faults = append(faults, fmt.Errorf("fetching %s: %w", config.RedactURL(place.String()), err))
			// The health page of a node that serves its file can have the status 503.
			if errors.Is(err, ErrUnreachable) && (direct == len(places) || !errors.Is(err, errBusy)) {
				break
			}
			continue
		}

		if err := c.CheckNetwork(f); err != nil {
			return Source{}, err
		}

		s := Source{File: f, Address: c.Network}
		if i >= direct {
			s.Address = place.JoinPath("..").String()
		}
		if strings.HasSuffix(place.Path, servedFile) {
			s.Node = askNode(ctx, f, place.JoinPath("..", networkRoute))
		}
		return s, nil
	}
	return Source{}, errors.Join(faults...)
}

// rootsOfPage returns the addresses of the nodes of which an address can be a page, the longest first.
func rootsOfPage(page *url.URL) []*url.URL {
	// These begin the paths that package api serves.
	names := []string{"wallet", "round", "rounds", "intent", "market", "item", "members", "receipt", "health",
		"operator", "find", "api", "metrics", "openapi.json", "llms.txt", "catalogue", "offers"}

	var roots []*url.URL
	parts := strings.Split(strings.TrimRight(page.Path, "/"), "/")
	for i := len(parts) - 1; i >= max(0, len(parts)-maxPageDepth); i-- {
		if slices.Contains(names, parts[i]) {
			path := strings.Join(parts[:i], "/") + "/"
			roots = append(roots, &url.URL{Scheme: page.Scheme, User: page.User, Host: page.Host, Path: path})
		}
	}
	return roots
}

func fetchFile(ctx context.Context, at *url.URL) (*network.File, error) {
	b, _, err := download(ctx, at)
	if err != nil {
		return nil, err
	}

	f, err := founded(b)
	if err != nil {
		return nil, usererr.Mark(ErrNetworkFile, err)
	}
	return f, nil
}

// An origin has the address of a download after redirects, and the header of its answer.
type origin struct {
	url    *url.URL
	header http.Header
}

// download returns the body at an address, and where it came from. Its errors omit the
// address, which may hold a secret.
func download(ctx context.Context, at *url.URL) ([]byte, *origin, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchWait)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, at.String(), nil)
	if err != nil {
		return nil, nil, usererr.Mark(ErrNetworkFile, httpclient.WithoutURL(err))
	}
	req.Close = true

	answer, err := httpclient.Do(req)
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %w", ErrUnreachable, httpclient.WithoutURL(err))
	}
	defer answer.Body.Close()

	switch code := answer.StatusCode; {
	case code >= http.StatusInternalServerError || code == http.StatusTooManyRequests:
		return nil, nil, fmt.Errorf("%w: HTTP status %d; %w", ErrUnreachable, code, errBusy)
	case code != http.StatusOK:
		return nil, nil, badFile("HTTP status %d; give the address of a node or of the file", code)
	}

	b, err := io.ReadAll(io.LimitReader(answer.Body, network.MaxFileBytes+1))
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	if len(b) > network.MaxFileBytes {
		return nil, nil, badFile("a network file has at most %d bytes", network.MaxFileBytes)
	}
	return b, &origin{url: answer.Request.URL, header: answer.Header}, nil
}

// askNode learns the peers of the node that served f, and returns its address. That is the one after
// redirects, which a client could not follow with a payment. For another web server it returns "".
func askNode(ctx context.Context, f *network.File, api *url.URL) string {
	var view struct{ Bootstrap []string }
	b, from, err := download(ctx, api)
	if err != nil || json.Unmarshal(b, &view) != nil {
		return ""
	}
	learnPeers(f, view.Bootstrap, config.IsLoopback(api.Hostname()))

	final := from.url
	root, ok := strings.CutSuffix(final.Path, networkRoute)
	if !ok {
		return ""
	}
	return (&url.URL{Scheme: final.Scheme, User: final.User, Host: final.Host, Path: root}).String()
}

// learnPeers adds the addresses of the node that served f, since the founders' may be gone.
func learnPeers(f *network.File, addresses []string, local bool) {
	most := len(f.Bootstrap) + maxLearned
	for _, text := range addresses {
		if len(f.Bootstrap) == most || slices.Contains(f.Bootstrap, text) || !worthKeeping(text, local) {
			continue
		}

		f.Bootstrap = append(f.Bootstrap, text)
		if f.Validate() != nil { // the list is full, or the address is too long
			f.Bootstrap = f.Bootstrap[:len(f.Bootstrap)-1]
			return
		}
	}
}

// worthKeeping reports whether a peer's address can be dialled from here, also next month: the hash
// of a certificate expires, and a loopback address is only of use on the peer's own machine.
func worthKeeping(text string, local bool) bool {
	m, err := multiaddr.NewMultiaddr(text)
	if err != nil || config.CheckPeers("bootstrap", []string{text}) != nil {
		return false
	}
	return !strings.Contains(text, "/certhash/") && (local || !manet.IsIPLoopback(m))
}

// Settings returns what a home remembers of its source, for Remember.
func (s Source) Settings() map[string][]string {
	settings := map[string][]string{}
	if s.Address != "" {
		settings["network"] = []string{s.Address}
		settings["hash"] = []string{s.File.Hash().String()}
	}
	if s.Node != "" {
		settings["remote_node"] = []string{s.Node}
	}
	return settings
}

// Store writes the network file into a home, which remembers where it came from.
func (s Source) Store(c *config.Config) error {
	// A stored hash would keep later starts from comparing the home with the address that they are given.
	settings := s.Settings()
	if hosted.Host(s.File) == "" {
		settings = map[string][]string{"remote_node": settings["remote_node"]}
		if c.RemoteNode != "" { // A server does not replace the operator's choice.
			settings = nil
		}
	}

	_, err := furnish(c, s.File, false, func() error {
		_ = Remember(c.Home, settings) // A node starts without them, and its config.toml may be mounted read-only.
		return nil
	})
	return err
}

// Resolve decides what a home takes from the address in c.Network, and writes nothing. kept is the home's network
// file, or nil. If the source has no File, the home stays as it is.
//
// Without the setting hash, accept decides on a file that is new to the home. A home that has a file needs no
// answer from the address, and takes only the current addresses of a public testnet.
func Resolve(
	ctx context.Context, c *config.Config, accept func(*network.File) error,
) (s Source, kept *network.File, err error) {
	kept, err = LoadNetwork(c)

	switch {
	case kept != nil && hosted.OnModel(kept) && c.Hash != "" && c.Hash != kept.Hash().String():
		return Source{}, kept, otherTestnet(c, kept)
	case err == nil:
		s, err = movedTestnet(ctx, c, kept)
		return s, kept, err
	case !errors.Is(err, fs.ErrNotExist):
		return Source{}, kept, err
	}

	s, err = FetchSource(ctx, c)
	if err == nil && c.Hash == "" {
		err = accept(s.File)
	}
	if err != nil {
		return Source{}, nil, err
	}
	return s, nil, refuseOtherNetwork(c, s.File)
}

// Join stores what Resolve returns, and does nothing if c.Network is a path.
func Join(ctx context.Context, c *config.Config, accept func(*network.File) error) error {
	if !config.IsURL(c.Network) {
		return nil
	}

	s, _, err := Resolve(ctx, c, accept)
	if err != nil || s.File == nil {
		return err
	}
	return s.Store(c)
}

// movedTestnet returns the source in c.Network if that has other addresses for a home's public testnet. The endpoints
// of any other network decide over real money, so no server replaces them.
//
// Without the setting hash, it returns an error if the address promptly serves another network than
// the home's. An address that is slow, or serves no network file any more, does not stop a start.
func movedTestnet(ctx context.Context, c *config.Config, kept *network.File) (Source, error) {
	if c.Hash != "" && !hosted.OnModel(kept) {
		return Source{}, nil
	}

	ctx, cancel := context.WithTimeout(ctx, compareWait)
	defer cancel()
	expected := *c
	expected.Hash = kept.Hash().String()

	s, err := FetchSource(ctx, &expected)

	switch {
	case err != nil && (c.Hash != "" || errors.Is(err, ErrUnreachable) || errors.Is(err, ErrNetworkFile)):
		return Source{}, nil
	case err != nil || hosted.Host(s.File) == "":
		return Source{}, err
	}

	isNew := func(address string) bool { return !slices.Contains(kept.Bootstrap, address) }
	if slices.Equal(s.File.RPC, kept.RPC) && !slices.ContainsFunc(s.File.Bootstrap, isNew) && c.RemoteNode != "" {
		return Source{}, nil
	}

	s.File, err = s.File.Founding().Amended(kept.Amendments...) // Only `network update` adds amendments.
	return s, err
}

// CheckEndpoints asks the Solana endpoints that a node would use for their cluster, as its start
// does.
func CheckEndpoints(ctx context.Context, c *config.Config, f *network.File) error {
	_, err := EndpointsLeftOut(ctx, c, f)
	return err
}

// EndpointsLeftOut is CheckEndpoints, and returns a sentence for each endpoint that a node would leave out.
func EndpointsLeftOut(ctx context.Context, c *config.Config, f *network.File) ([]string, error) {
	list, err := c.Endpoints(f)
	if err != nil {
		return nil, err
	}

	pool, err := chainrpc.New(ctx, chainrpc.Config{Endpoints: list, Genesis: solana.Hash(f.Cluster)})
	if err != nil {
		return nil, err
	}
	return pool.LeftOut(), pool.Close()
}

// Remember writes settings into the config.toml of a home, by their keys.
func Remember(home string, settings map[string][]string) error {
	for _, f := range config.Fields() {
		if len(settings[f.Key]) == 0 {
			continue
		}
		if _, err := config.Set(config.Sources{Flags: map[string]any{"home": home}}, f.Key, settings[f.Key]); err != nil {
			return err
		}
	}
	return nil
}
