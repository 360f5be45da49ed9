//go:build linux

package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/keys"
)

func TestTheGuideToAmendments(t *testing.T) {
	t.Parallel()

	page, err := os.ReadFile("../docs/amendments.md")
	must(t, err)

	r := newReader(t, offline...)
	list := blocks(string(page))
	r.opens(strings.TrimSpace(list[0].commands), list[0].stays)

	// A reader is slower than the last connections between the members.
	commands := `for n in 1 2 3; do
  until paradox peers --home demo/nodes/member$n | grep '3 connected'; do sleep 1; done
done
`
	for _, b := range list[1:] {
		commands += b.commands
	}

	r.types(commands)
	r.hasSaid("Nothing was signed or sent", "Programs that receive payments should upgrade", "has added the purse of EURC",
		"waits         amend mint EURC", "now has 1 amendment", "which an amendment has added as EURC", "is settled",
		"12.5 EURC")

	if got := strings.Count(r.said.String(), "has added the purse"); got != 1 {
		t.Errorf("got %d purses, want one, by the first approval", got)
	}
}

func TestAHostAmendsItsTestnetWithOneCommand(t *testing.T) {
	t.Parallel()

	host, friend, launcher := madePublic(t, "127.0.60.21", 2)
	address := strings.Fields(joinLines.FindStringSubmatch(launcher.said.String())[1])[4]

	host.types("paradox network amend --home demo/nodes/member1 --max-items 5000")

	const proposal = "Raise the limit of items per issuer from 1,024 to 5,000.</b></span><span>It has 1 of the"
	if page := string(getBody(t, address+"/members")); !strings.Contains(page, proposal) {
		t.Errorf("got the page\n%s\nwant the waiting amendment in it", page)
	}

	host.types(`paradox testnet amend --home demo --max-items 5000
paradox testnet amend --home demo --test-mint EURC
paradox testnet amend --home demo --test-mint EURC
paradox testnet amend --home demo --test-mint TUSD || echo twice $?`)
	host.hasSaid("max_items from 1024 to 5000", "mint EURC at", "twice 2")

	if page := string(getBody(t, address+"/members")); !strings.Contains(page, "Added the token EURC at") {
		t.Errorf("got the page\n%s\nwant the adopted mint in it", page)
	}

	// The friend's file is the founders'. It still pays in the old mint, and knows the new one after an update.
	friend.types(`paradox wallet new
paradox wallet new --key bob.json
paradox wallet fund
paradox deposit 5 EURC --yes || echo unknown $?
paradox deposit 5 TUSD --yes
paradox wallet open $(paradox wallet address --key bob.json) TUSD --yes
paradox pay 1 TUSD $(paradox wallet address --key bob.json) --wait settled --yes
cp $PARADOX_HOME/network.json founded.json
paradox network update --yes
sed 's/"decimals": 6/"decimals": 7/;' $PARADOX_HOME/network.json | sed '0,/"decimals": 7/s//"decimals": 6/' > false.json
paradox deposit 5 EURC --yes --network false.json || echo false decimals $?
paradox deposit 7 EURC --yes
paradox wallet open $(paradox wallet address --key bob.json) EURC --yes
paradox pay 2 EURC $(paradox wallet address --key bob.json) --memo A-1 --wait settled --yes --json > paid.json
paradox intent show $(grep -o 'bafkrei[a-z0-9]*' paid.json | head -1) --network founded.json || echo shown $?
paradox receipt verify paid.json --network founded.json || echo verified $?
paradox pay 3 TUSD $(paradox wallet address --key bob.json) --reference B-2 --wait settled --yes --network founded.json
echo "$(paradox wallet address --key bob.json),0.5,C-3" > rows.csv
paradox payout rows.csv --mint TUSD --yes --network founded.json
paradox asks --network founded.json
paradox balance --key bob.json --network founded.json 2>&1 | sed 's/^/balance: /'
paradox withdraw TUSD --key bob.json --yes --network founded.json 2>&1 | sed 's/^/withdraw: /' || true
paradox vault status --network founded.json
paradox history --network founded.json
paradox network members --network founded.json`)
	friend.hasSaid("1000 EURC", "has added it, update the file", "unknown 2", "false decimals 4", "deposited 7 EURC",
		"run `paradox network update`", "shown 1", "verified 1", "balance: warning: this leaves out 2000000 base units",
		"withdraw: warning: this leaves out 2000000 base units")

	late := newFriend(t)
	late.types(strings.Replace(joinLines.FindStringSubmatch(launcher.said.String())[1], "run --init", "init", 1) +
		"\nparadox network show $PARADOX_HOME/network.json")
	late.hasSaid("include 2 amendments")

	// The line that has founded the testnet continues it, and its traffic and its faucet work.
	launcher.stop()
	host.opens("paradox testnet up --home demo --max-items 1024 --intents 5", "the network stays up")
	host.types(`paradox wallet new --home demo/you
paradox testnet fund $(paradox wallet address --home demo/you) --home demo`)
	host.hasSaid("1000 EURC")
}

// TestAnAddedMintOfToken2022 runs on the program's own bytes. The member's home keeps the founders' file.
func TestAnAddedMintOfToken2022(t *testing.T) {
	needs.SVM(t)
	t.Parallel()

	machine, err := filepath.Abs("../program/svm")
	must(t, err)

	n := newPayingNetwork(t, "--chain=svm", "--svm-dir", machine, "--withdraw-delay=8s")
	issuer := seeded('i')
	stranger := seeded('s')
	payer := seeded('p')
	payee := seeded('q')
	mint := intent.Mint{Mint: intent.Key(seeded('m').PublicKey()), Symbol: "EURC", Decimals: 2, Token2022: true}

	after, err := n.file.Preview(&network.Amendment{Mint: &mint})
	must(t, err)

	endpoint := rpc.New(n.file.RPC[0])
	defer endpoint.Close()

	cluster := wallet.New(wallet.Config{RPC: endpoint, Addresses: chain.Addresses(after)})
	must(t, cluster.Airdrop(t.Context(), solana.LAMPORTS_PER_SOL,
		issuer.PublicKey(), stranger.PublicKey(), payer.PublicKey(), payee.PublicKey()))
	must(t, cluster.CreateMintBy(t.Context(), issuer, seeded('m'), mint.Decimals))
	must(t, cluster.Mint(t.Context(), issuer, mint.Mint, []wallet.Grant{{Owner: payer.PublicKey(), Amount: 100_00}}))
	must(t, cluster.AddPurseBy(t.Context(), stranger, mint.Mint))

	member := filepath.Join(filepath.Dir(n.home), "nodes", "member1")
	amend := func(form string) []string {
		return []string{"network", "amend", "--home", member, "--mint", "EURC:" + mint.Mint.String() + form}
	}

	for _, form := range []string{":6:token-2022", ":2"} {
		if out, said := n.outputs(amend(form)...); out != "" || !strings.Contains(said, "mint EURC") {
			t.Fatalf("the form %s: got %q and %q, want a refusal by the mint's account", form, out, said)
		}
	}

	if said := n.must(amend(":2:token-2022")...); strings.Contains(said, "has added the purse") {
		t.Errorf("got\n%s\nwant the stranger's purse to be used", said)
	}

	n.await("the adoption", func() bool {
		net, err := n.node.Network(t.Context())

		return err == nil && len(net.Amendments) == 1
	})

	file := filepath.Join(n.dir, "amended.json")
	must(t, os.WriteFile(file, n.file.JSON(), 0o600))
	n.must("network", "update", "--network", file, "--yes")

	as := func(key solana.PrivateKey, args ...string) {
		path := filepath.Join(t.TempDir(), "key.json")
		must(t, keys.WriteSolana(path, []byte(key)))
		n.must(append(args, "--network", file, "--key", path, "--yes")...)
	}

	as(payer, "deposit", "40", "EURC")
	as(payer, "wallet", "open", payee.PublicKey().String(), "EURC")
	as(payer, "pay", "12.5", "EURC", payee.PublicKey().String(), "--wait", "settled")
	as(payee, "withdraw", "12.5", "EURC")

	if got, err := cluster.TokenBalance(t.Context(), payee.PublicKey(), mint.Mint); err != nil || got != 12_50 {
		t.Errorf("the payee has %d base units (%v), want 1250", got, err)
	}

	for _, line := range []string{
		"status", "peers", "network members", "vault status", "network amend --max-items 5000 --dry-run",
	} {
		n.must(append(strings.Fields(line), "--home", member)...)
	}
}
