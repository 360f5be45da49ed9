package wallet_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// hashNotFound is Agave's answer to a send with an unknown blockhash (rpc/src/rpc.rs, send_transaction).
const hashNotFound = `"error":{"code":-32002,"message":"Transaction simulation failed: Blockhash not found",` +
	`"data":{"err":"BlockhashNotFound"}}`

// finality is the number of slots by which a moody endpoint's cluster finalises late, as Solana does.
const finality = 32

// A moody endpoint stands before a cluster whose slots pass only when a status is asked for. The
// cluster has a vault in which the world's owner has an entry.
type moody struct {
	*world
	t       *testing.T
	cluster *localnet.Server
	direct  *rpc.Client // direct bypasses the endpoint.
	through *rpc.Client
	entry   uint32

	mu sync.Mutex
	// answer returns the result or error member that replaces the cluster's, or "". pass asks the cluster.
	answer func(method string, pass func()) string
	stride uint64                // stride is the number of slots that pass with each request for statuses.
	sends  []*solana.Transaction // sends are all that the endpoint was given since the last call of set.
}

func newMoody(t *testing.T) *moody {
	t.Helper()
	t.Parallel()
	config := localnet.Config{SlotTime: -1, Lag: localnet.Lag{Finalized: finality}}
	cluster, err := localnet.Start(context.WithoutCancel(t.Context()), config) // it outlives the last request
	must(t, err)
	m := &moody{t: t, cluster: cluster, direct: rpc.New(cluster.URL()), stride: 2}
	server := httptest.NewServer(m)
	m.through = rpc.New(server.URL)
	t.Cleanup(func() {
		m.through.Close()
		server.Close()
		m.direct.Close()
		must(t, cluster.Close())
	})

	program, f, payer, ctx := localnet.DefaultVaultProgram(), founding(), key(1), t.Context()
	at := vault.NewAddresses(intent.Key(program), f.Hash(program))
	m.world = &world{at: at, owner: key(7), mint: intent.Key(key(2).PublicKey())}
	m.client = wallet.New(wallet.Config{RPC: m.through, Addresses: at})
	must(t, m.client.Airdrop(ctx, 10*solana.LAMPORTS_PER_SOL, payer.PublicKey(), m.owner.PublicKey()))
	must(t, m.client.CreateMintBy(ctx, payer, key(2), 6))
	must(t, m.client.CreateVaultBy(ctx, payer, f))
	must(t, m.client.AddPurseBy(ctx, payer, m.mint))
	must(t, m.client.Mint(ctx, payer, m.mint, []wallet.Grant{{Owner: m.owner.PublicKey(), Amount: 100}}))

	entries, err := m.client.OpenEntriesBy(ctx, payer, m.mint, []intent.Key{m.me()})
	must(t, err)
	m.entry = entries[m.me()]
	m.set(2, nil)
	return m
}

func (m *moody) me() intent.Key { return intent.Key(m.owner.PublicKey()) }

// set changes how the endpoint behaves, and forgets the sends so far.
func (m *moody) set(stride uint64, answer func(method string, pass func()) string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.stride, m.answer, m.sends = stride, answer, nil
}

// sent returns the sends since the last call of set.
func (m *moody) sent() []*solana.Transaction {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.sends
}

func (m *moody) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	m.mu.Lock()
	defer m.mu.Unlock()
	var call struct {
		ID     json.RawMessage
		Method string
		Params []any
	}
	body, err := io.ReadAll(r.Body)
	if err != nil || json.Unmarshal(body, &call) != nil {
		return // the client has gone
	}

	switch call.Method {
	case "getSignatureStatuses":
		m.check(m.cluster.Advance(m.stride))
	case "sendTransaction":
		tx, err := solana.TransactionFromBase64(call.Params[0].(string))
		m.check(err)
		m.sends = append(m.sends, tx)
	}

	pass := func() []byte {
		var answer bytes.Buffer
		post, err := http.NewRequest(http.MethodPost, m.cluster.URL(), bytes.NewReader(body))
		m.check(err)
		post.Close = true
		post.Header.Set("Content-Type", "application/json")
		if resp, err := http.DefaultClient.Do(post); m.check(err) {
			io.Copy(&answer, resp.Body)
			resp.Body.Close()
		}
		return answer.Bytes()
	}

	if m.answer != nil {
		if own := m.answer(call.Method, func() { pass() }); own != "" {
			fmt.Fprintf(w, `{"jsonrpc":"2.0","id":%s,%s}`, call.ID, own)
			return
		}
	}
	w.Write(pass())
}

// check reports whether there is no error. Unlike must, it works on the server's goroutines.
func (m *moody) check(err error) bool {
	if err != nil {
		m.t.Error(err)
	}
	return err == nil
}

// charge makes each of the last 150 blocks cost a price.
func (m *moody) charge(price uint64) {
	block := fmt.Sprintf(`{"slot":1,"prioritizationFee":%d}`, price)
	m.set(2, func(method string, _ func()) string {
		if method != "getRecentPrioritizationFees" {
			return ""
		}
		return `"result":[` + strings.Repeat(block+",", 149) + block + "]"
	})
}

// ten is a deposit of 10 units.
func (m *moody) ten() []wallet.EntryAmount {
	return []wallet.EntryAmount{{Owner: m.owner, Entry: m.entry, Amount: 10}}
}

// move is the same deposit, for a draft.
func (m *moody) move() wallet.Move {
	return wallet.Move{Tag: vault.TagDeposit, Wallet: m.me(), Mint: m.mint, Entry: m.entry, Amount: 10, Extended: true}
}

// holds checks the entry's balance once everything is confirmed.
func (m *moody) holds(want uint64) {
	m.t.Helper()
	must(m.t, m.cluster.Advance(2))
	e, err := wallet.New(wallet.Config{RPC: m.direct, Addresses: m.at}).EntryAt(m.t.Context(), m.mint, m.entry)
	must(m.t, err)
	if e.Available != want {
		m.t.Errorf("the entry holds %d, want %d", e.Available, want)
	}
}
