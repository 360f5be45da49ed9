package testnet

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/forwarded"
	"github.com/phantom-paradox/paradox/internal/httpclient"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
)

const (
	// requestsFile has the requests to become a member, in the testnet's home.
	requestsFile = "requests.json"
	// requestLife is how long a request is kept. maxKeptRequests bounds them, and addressRequests those
	// of one address, so that one stranger leaves room for the others.
	requestLife     = 7 * 24 * time.Hour
	maxKeptRequests = 256
	addressRequests = 8
	// maxRequestText bounds a request, which has about 400 bytes, and the answer to it.
	maxRequestText = 4 << 10
)

// A keptRequest is a request to become a member, with where and when it came.
type keptRequest struct {
	Request *membership.Request `json:"request"`
	From    netip.Prefix        `json:"from"`
	Time    time.Time           `json:"time"`
}

// A requestBox takes the requests to become a member, for the host to read. It admits nobody.
type requestBox struct {
	home    string
	network intent.Hash
	proxies forwarded.Proxies
	now     func() time.Time
	say     func(format string, args ...any)

	mu sync.Mutex // mu guards the file.
}

var errTooManyRequests = usererr.Remedy(errors.New("too many requests wait"),
	"send the host what `paradox network join` prints")

func (b *requestBox) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	request, err := b.read(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	client, _ := b.proxies.Client(r)

	switch err := b.keep(keptRequest{request, forwarded.Household(client), b.now()}); {
	case errors.Is(err, errTooManyRequests):
		http.Error(w, err.Error(), http.StatusTooManyRequests)
	case err != nil:
		http.Error(w, "the testnet cannot store the request", http.StatusInternalServerError)
	default:
		w.WriteHeader(http.StatusAccepted)
	}
}

// read returns a request that its key has signed for this network.
func (b *requestBox) read(body io.Reader) (*membership.Request, error) {
	text, err := bounded.ReadAll(body, maxRequestText)
	if err != nil {
		return nil, err
	}

	request, err := membership.ParseRequest(text)
	if err != nil {
		return nil, err
	}

	_, err = request.AdmissionChange(b.network, 1)
	return request, err
}

// keep stores a request, unless it is there already.
func (b *requestBox) keep(next keptRequest) error {
	b.mu.Lock()
	defer b.mu.Unlock()

	list, err := loadRequests(b.home, next.Time)
	if err != nil {
		return err
	}

	own := 0
	for _, kept := range list {
		if kept.Request.Key == next.Request.Key && kept.Request.Name == next.Request.Name {
			return nil
		}
		if kept.From == next.From {
			own++
		}
	}
	if own >= addressRequests || len(list) >= maxKeptRequests {
		return errTooManyRequests
	}

	text, err := json.Marshal(append(list, next))
	if err != nil {
		return err
	}
	if err := atomicfile.Write(filepath.Join(b.home, requestsFile), text, 0o600); err != nil {
		return err
	}

	b.say("%s asks to become a member. If that is the key that your friend names:\n  paradox testnet admit %s --home %s",
		next.Request.Name, next.Request.Key, b.home)
	return nil
}

// loadRequests returns the requests that have not expired, the oldest first.
func loadRequests(home string, now time.Time) (list []keptRequest, err error) {
	path := filepath.Join(home, requestsFile)
	text, err := bounded.ReadFile(path, maxKeptRequests*maxRequestText)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &list)
	}
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", path, err)
	}

	expired := func(k keptRequest) bool { return k.Request == nil || now.Sub(k.Time) > requestLife }
	return slices.DeleteFunc(list, expired), nil
}

// Requests returns the requests to become a member that a testnet has received, the oldest first, and
// the homes of the members that the testnet runs itself.
func Requests(home string, now time.Time) (requests []*membership.Request, homes []string, err error) {
	s, err := foundedHome(home)
	if err != nil {
		return nil, nil, err
	}

	for _, n := range s.Nodes[:s.members()] {
		homes = append(homes, filepath.Join(home, nodeDir, n.Name))
	}

	list, err := loadRequests(home, now)
	for _, kept := range list {
		requests = append(requests, kept.Request)
	}
	return requests, homes, err
}

// Ask sends a request to become a member to the public testnet that has served a network file.
func Ask(ctx context.Context, f *network.File, request *membership.Request) error {
	const remedy = "send its operators what `paradox network join` prints"
	if len(f.RPC) != 1 || !strings.HasSuffix(f.RPC[0], rpcPath) {
		return usererr.Input.Errorf("the network file of %s does not come from a public testnet; %s", f.Name, remedy)
	}

	text, err := json.Marshal(request)
	if err != nil {
		return fmt.Errorf("encoding the request: %w", err)
	}

	address := strings.TrimSuffix(f.RPC[0], rpcPath) + requestPath
	post, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(text))
	if err != nil {
		return usererr.Input.Wrap(err)
	}

	post.Close = true
	answer, err := httpclient.Do(post)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNotRunning, err)
	}
	defer answer.Body.Close()

	if answer.StatusCode != http.StatusAccepted {
		why, _ := io.ReadAll(io.LimitReader(answer.Body, maxRequestText)) // The status says enough without it.
		return fmt.Errorf("the testnet refuses the request with status %d: %s", answer.StatusCode, bytes.TrimSpace(why))
	}
	return nil
}
