package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/setup"
	"github.com/phantom-paradox/paradox/testnet"
)

// succeed founds another network on the testnet's chain, with one member and the same mints, and runs its node. It returns its network file and the node's
// address.
func (p *person) succeed(name string) (path, api string) {
	p.t.Helper()
	dir := filepath.Join(p.home, name)
	k, err := keys.Create(filepath.Join(dir, "keys"))
	must(p.t, err)
	public, err := k.Public()
	must(p.t, err)
	must(p.t, setup.InitVoteLog(dir, public.Member))
	f, err := readNetwork(filepath.Join(p.home, "network.json"))
	must(p.t, err)

	f.Version, f.Name, f.Bootstrap = network.Version, name, nil
	f.Members = []network.Member{{Name: "next", Key: public.Member, VRF: public.VRF, Weight: 1}}
	path = filepath.Join(dir, "network.json")
	must(p.t, os.WriteFile(path, f.JSON(), 0o600))
	ports, err := testnet.FreePorts(p.t.Context(), 2)
	must(p.t, err)
	api = fmt.Sprintf("127.0.0.1:%d", ports[0])
	config := fmt.Sprintf("[api]\nlisten = %q\n\n[p2p]\nlisten = [\"/ip4/127.0.0.1/tcp/%d\"]\npublic = false\n\n[clock]\nntp = []\n", api, ports[1])
	must(p.t, os.WriteFile(filepath.Join(dir, "config.toml"), []byte(config), 0o600))

	p.does(0, "", "testnet", "fund", public.FeePayer.String(), "--home", p.home)
	p.does(0, "the vault of "+name+" stands", "vault", "init", "--network", path, "--key", filepath.Join(p.home, "wallets", "payer.json"), "-y")
	node := begin(p.t, paradox(p.t, "run", "--home", dir))
	c, err := client.New(api)
	must(p.t, err)
	defer c.Close()

	tick, late := time.NewTicker(50*time.Millisecond), time.NewTimer(patience)
	defer tick.Stop()
	defer late.Stop()
	for c.Ready(p.t.Context()) != nil {
		select {
		case <-tick.C:
		case <-late.C:
			p.t.Fatalf("the successor's node is not ready after %s:\n%s", patience, node.said)
		}
	}
	return path, api
}

// announces has the operators of these members name the successor, each at their own home, and waits until the node of another member tells of it.
func (p *person) announces(next string, members ...string) {
	p.t.Helper()
	files := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { http.ServeFile(w, r, next) }))
	p.t.Cleanup(files.Close)
	for _, name := range members {
		p.does(2, "no successor is announced", "wallet", "move", "--key", p.key("alice"), "-y")
		home := filepath.Join(p.home, "nodes", name)
		p.does(0, "successor succeeds testnet-local", "network", "successor", next, "--url", files.URL+"/next.json", "--home", home)
	}

	tick, late := time.NewTicker(50*time.Millisecond), time.NewTimer(patience)
	defer tick.Stop()
	defer late.Stop()
	for !strings.Contains(p.does(0, "", "status"), "successor     successor") {
		select {
		case <-tick.C:
		case <-late.C:
			p.t.Fatalf("after %s the node of another member does not tell of the successor", patience)
		}
	}

	p.does(0, "successor     successor", "wallet", "balance", "--key", p.key("alice"))
}

// TestAWalletMovesWhileBothNetworksRun: a committee announces its successor, and a wallet with money of two mints, an item and a session moves. The command is killed in the middle and repeated. The
// session's key then pays in the successor. The old network is of version 2, and its successor of the latest.
func TestAWalletMovesWhileBothNetworksRun(t *testing.T) {
	t.Parallel()

	p := &person{t: t, home: t.TempDir()}
	p.up("--members", "4", "--observers", "0", "--intents=-1", "--rate", "5", "--network-version", "2",
		"--withdraw-delay", "1h") // only a settled height gives the money in time
	p.wallets("alice", "bob")
	var gift struct{ Item intent.Key }
	must(t, json.Unmarshal([]byte(p.does(0, "", "testnet", "fund", p.address("alice"), "--home", p.home, "--item", "--json")), &gift))
	alice, wait := []string{"--key", p.key("alice"), "-y"}, []string{"--timeout", patience.String()}
	p.does(0, "", append([]string{"wallet", "deposit", "3", "GEM"}, alice...)...)
	p.does(0, "", append([]string{"wallet", "deposit", "--item", gift.Item.String()}, alice...)...)
	p.does(0, "", "wallet", "new", "--key", p.key("phone"))
	phone := p.address("phone")
	p.does(0, "is settled", append(append([]string{"session", "open", phone, "10", "TUSD", "--action", "pay", "--wait", "settled"}, alice...), wait...)...)

	next, api := p.succeed("successor")
	p.announces(next, "member2", "member3", "member4")
	move := append([]string{"wallet", "move", "--key", p.key("alice"), "-y"}, wait...)
	first := begin(t, p.cmd(append(move, "--session", phone)...))
	first.until("waits for ")
	must(t, first.cmd.Process.Kill())
	<-first.done

	p.does(0, "has moved from testnet-local to successor", move...)
	p.does(0, "has moved", append([]string{"wallet", "move", "--to", next, "--key", p.key("bob"), "-y"}, wait...)...)
	var b balances
	must(t, json.Unmarshal([]byte(p.does(0, "", "wallet", "balance", "--json", "--network", next, "--key", p.key("alice"))), &b))
	for i, want := range []string{"100000000", "3"} {
		if b.Mints[i].Balance != want {
			t.Errorf("the wallet has %s of %s in the successor's vault, want %s", b.Mints[i].Balance, b.Mints[i].Symbol, want)
		}
	}
	p.does(0, "no entry", "wallet", "balance", "--key", p.key("alice"))
	p.does(0, "items       1", "vault", "status", "--network", next)

	pay := []string{"intent", "pay", "2", "TUSD", p.address("bob"), "--from", p.address("alice"), "--key", p.key("phone"), "-y", "--network", next, "--node", api, "--wait", "settled"}
	p.does(0, "is settled", append(pay, wait...)...)
	p.does(0, "102 TUSD", "wallet", "balance", "--network", next, "--key", p.key("bob"))
	p.does(0, "in step", "status")
}
