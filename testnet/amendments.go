package testnet

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/inspect"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/forwarded"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// testMintDecimals are those of the usual stablecoins.
	testMintDecimals = 6
	// nodeFileWait bounds the gateway's request to the first node. A friend's node waits 3 s for the answer.
	nodeFileWait = 2 * time.Second
)

// TestMint returns the mint of play money that a testnet makes for a symbol. [AddPurse] creates it.
func TestMint(home, symbol string) (intent.Mint, error) {
	if _, err := foundedHome(home); err != nil {
		return intent.Mint{}, err
	}

	wallets, err := loadWallets(home)
	if err != nil {
		return intent.Mint{}, err
	}

	return intent.Mint{Mint: keyOf(testMintKey(wallets["payer"], symbol)), Symbol: symbol, Decimals: testMintDecimals}, nil
}

// testMintKey derives the key of a test mint, so that a repeated command proposes the same amendment.
func testMintKey(payer ed25519.PrivateKey, symbol string) ed25519.PrivateKey {
	seed := sha256.Sum256(slices.Concat([]byte("paradox/test-mint/1"), payer.Seed(), []byte(symbol)))

	return ed25519.NewKeyFromSeed(seed[:])
}

// AddPurse checks a mint on the chain of a running testnet, and adds its purse to the vault. It creates a [TestMint]
// first. after has the rules that include the mint.
func AddPurse(ctx context.Context, home string, after *network.File, m intent.Mint) error {
	f, err := loadNetwork(home)
	if err != nil {
		return err
	}

	wallets, err := loadWallets(home)
	if err != nil {
		return err
	}

	local := *after
	local.RPC = f.RPC
	b := newBank(&local, wallets, nil)

	if key := testMintKey(wallets["payer"], m.Symbol); keyOf(key) == m.Mint {
		if err := b.client.CreateMintBy(ctx, b.payer, solana.PrivateKey(key), m.Decimals); err != nil {
			return err
		}
	}

	cluster := endpoints.Direct(f.RPC[0])
	defer cluster.Close()

	if err := inspect.CheckMints(ctx, cluster, []intent.Mint{m}); err != nil {
		return usererr.Input.Wrap(err)
	}

	return b.client.AddPurseBy(ctx, b.payer, m.Mint)
}

// StoreAmendments writes all amendments of a testnet into its network file, which its faucet and the host's wallets
// read. It returns that file.
func StoreAmendments(home string, list []network.Adoption) (*network.File, error) {
	f, err := loadNetwork(home)
	if err != nil {
		return nil, err
	}

	if f, err = f.Founding().Amended(list...); err != nil {
		return nil, err
	}

	if err := atomicfile.Write(filepath.Join(home, networkFile), f.JSON(), 0o600); err != nil {
		return nil, fmt.Errorf("writing the network file: %w", err)
	}

	return f, nil
}

// feeLag is how long generated traffic keeps a replaced rate, so that every node has restarted with the new one. Every
// notice is longer.
const feeLag = 30 * time.Second

// feeFollower returns a function that gives n the fee of a testnet's file. It reads that file at most once per feeLag.
func feeFollower(home string, n *intent.Network, now func() time.Time) func() {
	var read time.Time

	return func() {
		if now().Sub(read) < feeLag {
			return
		}

		read = now()

		f, err := loadNetwork(home)
		if err != nil {
			return // The known rate is tried until the next read.
		}

		for _, a := range f.Amendments {
			if a.FeeBps != nil && read.Sub(time.Unix(a.Time, 0)) >= feeLag {
				n.FeeBps = *a.FeeBps
			}
		}
	}
}

// amendedFor returns the founders' file with the amendments of a node, or with those of the testnet's own file while
// that node does not answer.
func (r *running) amendedFor(request *http.Request, node string, founded *network.File) (*network.File, error) {
	f, err := r.gateway.fileOfNode(request, node)
	if err != nil {
		if f, err = loadNetwork(r.home); err != nil {
			return nil, err
		}
	}

	return founded.Amended(f.Amendments...)
}

// fileOfNode asks a node for its network file. The node applies its limits to the client of the request.
func (g *gateway) fileOfNode(request *http.Request, node string) (*network.File, error) {
	ctx, cancel := context.WithTimeout(request.Context(), nodeFileWait)
	defer cancel()

	get, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+node+filePath, nil)
	if err != nil {
		return nil, err
	}

	client, _ := g.proxies.Client(request)
	get.Header.Set(forwarded.Header, client.String())

	answer, err := g.transport.RoundTrip(get)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()

	text, err := io.ReadAll(io.LimitReader(answer.Body, network.MaxFileBytes))
	if err != nil {
		return nil, err
	}

	return network.Parse(text)
}
