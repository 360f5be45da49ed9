package localnet_test

import (
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/localnet"
)

// An openChain is a bounded model with a public endpoint, whose clock the test moves.
type openChain struct {
	*localnet.Server

	t       *testing.T
	owner   *rpc.Client
	public  string
	elapsed atomic.Int64
}

func newOpenChain(t *testing.T, dir string, bounds localnet.Bounds) *openChain {
	t.Helper()
	s, err := localnet.Start(t.Context(), localnet.Config{Dir: dir, SlotTime: -1, Bounds: bounds})
	must(t, err)

	c := &openChain{Server: s, t: t, owner: rpc.New(s.URL())}
	now := func() time.Time { return time.Unix(1_800_000_000, c.elapsed.Load()) }
	front := httptest.NewServer(s.PublicHandler([]netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}, now))
	c.public = front.URL

	t.Cleanup(func() {
		front.Close()
		c.owner.Close()
		must(t, s.Close())
	})
	return c
}

func roomy() localnet.Bounds { return localnet.Bounds{Accounts: 32 << 20, History: 32 << 20} }

// from returns the client of a stranger behind the trusted proxy.
func (c *openChain) from(address string) *rpc.Client {
	client := rpc.NewWithHeaders(c.public, map[string]string{"X-Forwarded-For": address})
	c.t.Cleanup(func() { client.Close() })
	return client
}

func (c *openChain) post(address, body string) (int, string) {
	c.t.Helper()
	request, err := http.NewRequest(http.MethodPost, c.public, strings.NewReader(body))
	must(c.t, err)
	request.Header.Set("X-Forwarded-For", address)

	answer, err := http.DefaultClient.Do(request)
	must(c.t, err)
	defer answer.Body.Close()

	text, err := io.ReadAll(answer.Body)
	must(c.t, err)
	return answer.StatusCode, string(text)
}

// create has key 1 pay for an account of some bytes.
func (c *openChain) create(through *rpc.Client, account solana.PrivateKey, bytes uint64) error {
	payer := key(1)
	le := binary.LittleEndian
	data := le.AppendUint64(le.AppendUint64(make([]byte, 4), (bytes+128)*6960), bytes)
	accounts := solana.AccountMetaSlice{
		solana.Meta(payer.PublicKey()).WRITE().SIGNER(), solana.Meta(account.PublicKey()).WRITE().SIGNER(),
	}

	create := solana.NewInstruction(solana.SystemProgramID, accounts, append(data, key(2).PublicKey().Bytes()...))
	tx, err := solana.NewTransaction([]solana.Instruction{create}, hash(c.t, c.owner))
	must(c.t, err)

	_, err = tx.Sign(func(k solana.PublicKey) *solana.PrivateKey {
		if k == payer.PublicKey() {
			return &payer
		}
		return &account
	})
	must(c.t, err)

	_, err = through.SendTransaction(c.t.Context(), tx)
	return err
}

func TestEachAddressHasItsOwnRateOfCalls(t *testing.T) {
	t.Parallel()
	c := newOpenChain(t, "", roomy())
	call := `{"id":1,"method":"getSlot"}`
	batch := "[" + strings.Repeat(call+",", 255) + call + "]"

	served := 0
	for range 10 {
		_, text := c.post("2001:db8::1", batch)
		served += strings.Count(text, `"result"`)
	}
	if served < 1500 || served > 2048 {
		t.Errorf("got %d calls served at once, want 1500 to 2048", served)
	}

	for address, want := range map[string]int{"2001:db8::2": http.StatusTooManyRequests, "192.0.2.1": http.StatusOK} {
		if got, _ := c.post(address, call); got != want {
			t.Errorf("%s: got status %d, want %d", address, got, want)
		}
	}

	c.elapsed.Add(int64(time.Second))
	if got, _ := c.post("2001:db8::1", call); got != http.StatusOK {
		t.Errorf("a second later: got status %d, want 200", got)
	}
}

func TestAirdropsToStrangersAreLimited(t *testing.T) {
	t.Parallel()
	c := newOpenChain(t, "", roomy())
	ask := func(address string, sol uint64) error {
		_, err := c.from(address).RequestAirdrop(t.Context(), key(1).PublicKey(), sol*solana.LAMPORTS_PER_SOL, "")
		return err
	}

	refusal(t, ask("192.0.2.1", 3), "at most 2000000000 lamports")

	for range 10 {
		must(t, ask("192.0.2.1", 2))
	}
	refusal(t, ask("192.0.2.1", 1), "10 airdrops a day")
	must(t, ask("192.0.2.2", 1))

	if got := balance(t, c.owner, key(1).PublicKey(), rpc.CommitmentProcessed); got != 21*solana.LAMPORTS_PER_SOL {
		t.Errorf("got %d lamports, want 21 SOL", got)
	}
}

func TestStrangersCannotFillTheAccounts(t *testing.T) {
	t.Parallel()
	c := newOpenChain(t, "", localnet.Bounds{Accounts: 500_000, History: 32 << 20})
	funded(t, c.Server, c.owner, key(1))

	refusal(t, c.create(c.owner, key(10), 200_000), "at most 131072 bytes")
	must(t, c.create(c.from("192.0.2.1"), key(10), 100_000))
	must(t, c.create(c.from("192.0.2.1"), key(11), 100_000))
	refusal(t, c.create(c.from("192.0.2.1"), key(12), 100_000), "bytes of accounts a day")
	must(t, c.create(c.from("192.0.2.2"), key(12), 100_000))

	// The last quarter is the owner's, and what adds no account goes on.
	refusal(t, c.create(c.from("192.0.2.3"), key(13), 100_000), "is full")
	must(t, c.create(c.owner, key(13), 100_000))
	refusal(t, c.create(c.owner, key(14), 100_000), "is full")

	payment := transfer(t, key(1), key(10).PublicKey(), 1, hash(t, c.owner))
	_, err := c.from("192.0.2.3").SendTransaction(t.Context(), payment)
	must(t, err)
}

func TestNoCallOfAStrangerIsLarge(t *testing.T) {
	t.Parallel()
	c := newOpenChain(t, "", roomy())
	funded(t, c.Server, c.owner, key(1))
	must(t, c.create(c.owner, key(10), 100_000))
	must(t, c.Advance(3))

	large := fmt.Sprintf("%q", key(10).PublicKey())
	call := func(method, params string) string { return fmt.Sprintf(`{"method":%q,"params":[%s]}`, method, params) }
	one := call("getAccountInfo", large+`,{"encoding":"base64"}`)
	filter := `{"memcmp":{"bytes":"` + strings.Repeat("2", 200) + `"}}`

	for n, test := range []struct{ body, want string }{
		{one, `"space":100000`},
		{call("getAccountInfo", large), "too large"},
		{call("getMultipleAccounts", "["+strings.Repeat(large+",", 99)+large+"]"), "too large"},
		{"[" + strings.Repeat(one+",", 99) + one + "]", "too large"},
		{call("getProgramAccounts", large+`,{"filters":[`+filter+`]}`), "too long"},
		{call("getProgramAccounts", large+`,{"filters":[{},{},{},{},{}]}`), "Too many filters"},
		{call("getBalance", `"`+strings.Repeat("2", 40_000)+`"`), "at most 32768 bytes"},
		{strings.Repeat(" ", 70_000), "body too large"},
		{call("accountSubscribe", large), "Method not found"},
	} {
		_, got := c.post(fmt.Sprint("192.0.2.", n), test.body)
		if !strings.Contains(got, test.want) || len(got) > 2<<20+20_000 {
			t.Errorf("%.60s: got %d bytes, %.200s, want at most 2 MiB with %q", test.body, len(got), got, test.want)
		}
	}
}

func TestABoundedLedgerForgetsBlocksAndKeepsAccounts(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	bounds := localnet.Bounds{Accounts: 1 << 20, History: 200_000}
	c := newOpenChain(t, dir, bounds)
	funded(t, c.Server, c.owner, key(1))
	must(t, c.create(c.owner, key(10), 70_000))

	var sent []*solana.Transaction
	for n := range uint64(1000) {
		sent = append(sent, transfer(t, key(1), key(2).PublicKey(), 1_000_000+n, hash(t, c.owner)))
		_, err := c.owner.SendTransaction(t.Context(), sent[n])
		must(t, err)

		if n%20 == 19 && n < 999 {
			must(t, c.Advance(110))
		}
	}
	must(t, c.Close())

	// The transfers alone take 217 kB.
	info, err := os.Stat(filepath.Join(dir, "localnet.journal"))
	must(t, err)
	if info.Size() > 180_000 {
		t.Errorf("got a journal of %d bytes, want at most 180000", info.Size())
	}

	again := newOpenChain(t, dir, bounds)
	if got := balance(t, again.owner, key(2).PublicKey(), rpc.CommitmentFinalized); got != 1_000_499_500 {
		t.Errorf("after a restart: got %d lamports, want 1000499500", got)
	}

	large, err := again.owner.GetAccountInfo(t.Context(), key(10).PublicKey())
	must(t, err)
	if got := large.Value; len(got.Data.GetBinary()) != 70_000 || got.Owner != key(2).PublicKey() {
		t.Errorf("got %d bytes of %s, want the large account as it was", len(got.Data.GetBinary()), got.Owner)
	}

	list, err := again.owner.GetSignaturesForAddress(t.Context(), key(2).PublicKey())
	must(t, err)
	if len(list) < 20 || len(list) > 60 || list[0].Signature != sent[999].Signatures[0] {
		t.Errorf("got %d transactions, want the newest 20 to 60", len(list))
	}

	_, err = again.owner.SendTransaction(t.Context(), sent[999])
	refusal(t, err, "already been processed")
	_, err = again.owner.SendTransaction(t.Context(), sent[0])
	refusal(t, err, "Blockhash not found")
}

func TestATransactionIsRememberedWhileItCouldBeSentAgain(t *testing.T) {
	t.Parallel()
	c := newOpenChain(t, "", localnet.Bounds{Accounts: 1 << 20, History: 20_000})
	funded(t, c.Server, c.owner, key(1))

	send := func(through *rpc.Client, n uint64, h solana.Hash) error {
		_, err := through.SendTransaction(t.Context(), transfer(t, key(1), key(2).PublicKey(), 1_000_000+n, h))
		return err
	}

	first := hash(t, c.owner)
	for n := range uint64(7) {
		must(t, send(c.owner, n, first))
		must(t, c.Advance(1))
	}

	refusal(t, send(c.owner, 0, first), "already been processed")
	refusal(t, send(c.from("192.0.2.1"), 7, first), "is busy")
	must(t, send(c.owner, 7, first))

	must(t, c.Advance(220))
	must(t, send(c.from("192.0.2.1"), 8, hash(t, c.owner)))
}

func FuzzPublicEndpoint(f *testing.F) {
	s, err := localnet.Start(f.Context(), localnet.Config{SlotTime: -1, Bounds: roomy()})
	if err != nil {
		f.Fatal(err)
	}
	defer s.Close()

	f.Add(`[{"id":1,"method":"getBlocks","params":[0]},7]`)
	f.Fuzz(func(t *testing.T, body string) {
		answer := httptest.NewRecorder()
		s.PublicHandler(nil, time.Now).ServeHTTP(answer, httptest.NewRequest(http.MethodPost, "/", strings.NewReader(body)))
		if answer.Code == http.StatusOK && !strings.Contains(answer.Body.String(), `"jsonrpc":"2.0"`) {
			t.Errorf("got %q, want an answer of JSON-RPC", answer.Body)
		}
	})
}

func TestBothEndpointsAnswerABrowser(t *testing.T) {
	c := newOpenChain(t, "", roomy())
	for _, url := range []string{c.public, c.URL()} {
		for method, want := range map[string]int{http.MethodOptions: http.StatusNoContent, http.MethodPost: http.StatusOK} {
			request, err := http.NewRequest(method, url, strings.NewReader(`{"id":1,"method":"getSlot"}`))
			must(t, err)

			answer, err := http.DefaultClient.Do(request)
			must(t, err)
			answer.Body.Close()

			if got := answer.Header.Get("Access-Control-Allow-Origin"); got != "*" || answer.StatusCode != want {
				t.Errorf("%s %s: got status %d for the origin %q, want %d for any", method, url, answer.StatusCode, got, want)
			}
		}
	}
}
