package node

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"net"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/explorer"
	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/descriptors"
	"github.com/phantom-paradox/paradox/internal/jobs"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/storage/pinning"
	"github.com/phantom-paradox/paradox/wire"
)

// What the graph needs between its parts: adapters, and values that several parts take from the settings or the network file.

// chainStore is a bucket as package chain wants it.
type chainStore struct {
	*storage.Bucket
	store *storage.Store
}

// Write is atomic and on disk when it returns. A full disk still takes one that only deletes.
func (c chainStore) Write(changes []ledger.Change) error {
	batch := c.store.FreeingBatch()
	if slices.ContainsFunc(changes, func(ch ledger.Change) bool { return ch.Value != nil }) {
		batch = c.store.Batch()
	}

	for _, ch := range changes {
		if ch.Value == nil {
			batch.Delete(c.Bucket, ch.Key)
		} else {
			batch.Set(c.Bucket, ch.Key, ch.Value)
		}
	}
	return batch.Commit(storage.Durable)
}

// peerStorage keeps the peers from one start to the next. Losing the newest costs nothing.
type peerStorage struct {
	bucket *storage.Bucket
	jobs   *jobs.Board
}

func (m peerStorage) Load() ([]byte, error) { return m.bucket.Get([]byte("last")) }

func (m peerStorage) Save(b []byte) error {
	return m.jobs.Report("saving the peers", m.bucket.Set([]byte("last"), b, storage.Buffered))
}

// storeOptionsOf returns the options of the database. It gets a quarter of the file descriptors, as the HTTP API does.
func storeOptionsOf(cfg Config, log *slog.Logger) storage.Options {
	files, limited := descriptors.Limit()
	if !limited {
		files = math.MaxUint64
	}
	limits := retention.LimitsOf(&cfg.Settings.History)
	return storage.Options{Logger: log, MaxBytes: limits.Bytes, MayGrow: limits.MayGrow, MaxFiles: files / 4}
}

// endpointsOf returns the URLs of the Solana endpoints: those of the settings, or else those of the network file.
func endpointsOf(cfg Config) []string {
	if urls := cfg.Settings.Chain.RPC; len(urls) > 0 {
		return urls
	}
	return cfg.File.RPC
}

// ownEndpoints is endpointsOf without those that the pool has found to belong to another cluster.
func ownEndpoints(cfg Config, pool *rpc.Pool) (urls []string) {
	for i, e := range pool.Endpoints() {
		if !e.WrongCluster() {
			urls = append(urls, endpointsOf(cfg)[i])
		}
	}
	return urls
}

// sourcesOf returns the endpoints as package chain wants them.
func sourcesOf(pool *rpc.Pool) (list []chain.Source) {
	for _, e := range pool.Endpoints() {
		list = append(list, chain.Source{Name: e.Name, RPC: e})
	}
	return list
}

// servicesOf returns the remote pinning services of the settings, with their tokens.
func servicesOf(cfg Config) ([]pinning.Service, error) {
	list, err := cfg.Settings.IPFS.PinningServices()
	out := make([]pinning.Service, len(list))
	for i, s := range list {
		out[i] = pinning.Service{URL: s.URL, Token: s.Token}
	}
	return out, err
}

// explorerOf returns the function that links to the page of a transaction. It is nil if the node invites
// visitors to a cluster that the explorer does not know, because the link would name their own machines.
// It is also nil if no link can name the cluster.
func explorerOf(cfg Config) func(signature string) string {
	if site := explorerSite(cfg); site != nil {
		return site.Page
	}
	return nil
}

// tokenExplorerOf is explorerOf for the page of a mint.
func tokenExplorerOf(cfg Config) func(mint intent.Key) string {
	if site := explorerSite(cfg); site != nil {
		return site.Token
	}
	return nil
}

func explorerSite(cfg Config) *explorer.Site {
	if cfg.Settings.Join.Wallet != "" && !explorer.Public(cfg.File.Cluster) {
		return nil
	}

	endpoint := ""
	if urls := endpointsOf(cfg); len(urls) > 0 {
		endpoint = urls[0]
	}
	if site := explorer.New(cfg.File.Cluster, endpoint); site.ReachesCluster() {
		return &site
	}
	return nil
}

// blockReaderOf gives the gateway the blocks that bitswap serves.
func blockReaderOf(ipfs *storage.IPFS) api.BlockReader {
	return func(ctx context.Context, id cid.Cid) ([]byte, error) {
		data, err := ipfs.Get(ctx, id)
		if errors.Is(err, storage.ErrNotFound) || errors.Is(err, storage.ErrBadCID) {
			return nil, wire.ErrNotFound
		}
		return data, err
	}
}

// chainPoll is how often the vault is read while something is expected: more often where heights are faster.
func chainPoll(f *network.File) time.Duration {
	return min(max(time.Duration(f.Params.Tick)*time.Millisecond/4, 50*time.Millisecond), time.Second)
}

// websocketsOf returns the addresses at which RPC endpoints may serve subscriptions: providers do at
// the endpoint's own, and Solana's validator at the next port.
func websocketsOf(endpoints ...string) (list []string) {
	for _, endpoint := range endpoints {
		u, err := url.Parse(endpoint)
		if err != nil || u.Host == "" {
			continue
		}

		u.Scheme = map[string]string{"https": "wss", "http": "ws"}[u.Scheme]
		list = append(list, u.String())
		if port, err := strconv.ParseUint(u.Port(), 10, 16); err == nil {
			u.Host = net.JoinHostPort(u.Hostname(), strconv.FormatUint(port+1, 10))
			list = append(list, u.String())
		}
	}
	return list
}
