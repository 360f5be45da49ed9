package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
)

func (n *payingNetwork) testSigningProgram(t *testing.T) {
	d := newDevice(t, filepath.Join(n.home, walletFile))

	rows := make([]string, 17) // Their entries take two transactions.
	for k := range rows {
		rows[k] = fmt.Sprintf("%s,0.01,device %d", payeeOf(1000+k), k)
	}

	payout := []string{"payout", n.sheet("device.csv", rows...), d.flag, "-y"}
	d.reset("[ $n -le 5 ] || { echo rejected on the device >&2; exit 1; }")
	n.says(t, 1, []string{"rejected on the device", "declined", "run the same command again"}, payout...)
	d.wantRequests(6)
	n.says(t, 0, []string{"17 paid"}, payout...)
	n.says(t, 0, []string{"17 were paid before"}, payout...)
	d.wantRequests(14)

	pay := []string{"pay", "1", "TUSD", payeeOf(1000).String(), d.flag, "-y", "--wait=settled"}
	d.reset("exec < /dev/null") // It signs another text.
	n.says(t, 1, []string{"does not verify"}, pay...)
	d.wantRequests(1)
	n.must(pay...)
	d.wantRequests(1)
	n.wantBalance(payeeOf(1000), 1_010_000)
}

func TestSigningProgramsTradeOnceAfterTheyDecline(t *testing.T) {
	t.Parallel()

	n := newPayingNetwork(t)
	bob := n.sessionKey("bob")
	seller := newDevice(t, filepath.Join(n.home, walletFile))
	bidder := newDevice(t, bob.file)
	seal := n.treasury.String() + "/seal"

	// retried runs a command whose last signature is declined, repeats it, and returns its last word.
	retried := func(d *device, signatures int, args ...string) string {
		args = append(args, d.flag, "-y")

		d.reset(fmt.Sprintf("[ $n -lt %d ] || exit 1", signatures))
		n.says(t, 1, []string{"declined"}, args...)
		d.wantRequests(signatures)

		words := strings.Fields(n.must(args...))
		d.wantRequests(signatures)

		return words[len(words)-1]
	}

	n.must("wallet", "open", bob.address, "TUSD", "-y")
	n.must("pay", "20", "TUSD", bob.address, "--wait=confirmed", "-y")
	retried(seller, 1, "intent", "issue", "seal", "--wait=settled")

	lot := retried(seller, 1, "auction", "open", "seal", "5", "TUSD", "--for=15s")
	retried(seller, 1, "auction", "close", lot, retried(bidder, 3, "bid", "place", lot, "7"))
	retried(seller, 1, "bid", "withdraw", retried(seller, 1, "bid", "place", seal, "9", "TUSD"))
	retried(bidder, 1, "bid", "accept", retried(seller, 1, "bid", "place", seal, "8", "TUSD"))

	address, err := intent.ParseKey(bob.address)
	n.good(err)
	n.wantBalance(address, 20e6-7e6-intent.Fee(7e6, n.file.FeeBps)+8e6)
}

func TestASigningProgramWithdrawsWithoutNodes(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	c := newCounter(t)
	c.found()
	c.tokens(10e6)
	c.lamports()

	d := newDevice(t, filepath.Join(c.home, walletFile))
	d.reset("[ $n -eq 1 ] || exec < /etc/group") // It opens the entry, and then signs other bytes.
	c.wallet(1, "did not sign the transaction", "deposit", "5", "TUSD", d.flag, "-y")
	d.wantRequests(2)
	c.wallet(0, "deposited 5 TUSD", "deposit", "5", "TUSD", "--payer=exec:"+d.path, "-y")
	d.wantRequests(1)

	newShell(t).expect(0, "withdrew 5 TUSD", "withdraw", "all", "TUSD", d.flag, "-y",
		"--network", filepath.Join(c.home, "network.json"), "--rpc", c.net.URL())
	d.wantRequests(2)
}

func TestOnlyTheCommandLineNamesAProgram(t *testing.T) {
	needs.Unix(t)

	s := newShell(t)
	t.Chdir(s.home)

	s.expect(2, `program "missing" cannot be run`, "wallet", "address", "--key=exec:missing")
	s.expect(2, "paradox wallet new", "wallet", "address", "--home=exec:missing")

	must(t, os.WriteFile("named", []byte("exec:missing"), 0o600))
	s.expect(2, "is not a Solana keypair", "wallet", "address", "--key=named")

	must(t, os.WriteFile("exec:missing", []byte(seeded('k').String()), 0o600))
	s.expect(0, seeded('k').PublicKey().String(), "wallet", "address", "--key=exec:missing")
}

func TestCommandsThatNeedAKeyFileSaySoFirst(t *testing.T) {
	s := newShell(t)
	for _, command := range []string{
		"wallet new", "network found", "vault settle", "testnet faucet", "vault deploy --rpc=x", "testnet mint --rpc=x",
	} {
		s.expect(2, "cannot use exec:PROGRAM", append(strings.Fields(command), "--key=exec:./sign")...)
	}

	if files, err := os.ReadDir(s.home); len(files) > 0 {
		t.Errorf("got the files %v, %v, want none", files, err)
	}
}

func TestNoCommandRepeatsAPastedSecret(t *testing.T) {
	s := newShell(t)
	t.Chdir(s.home)

	key := seeded('k').String()

	for _, c := range []struct {
		command, says string
		code          int
	}{
		{"wallet address --json --key=" + key, "not shown", exitUsage},
		{"wallet address --key " + testPhrase, "not shown", exitUsage},
		{"wallet new --recover " + key, "not shown", exitUsage},
		{"wallet new --key " + key, "was not imported", 0},
		{"wallet new --key " + key, "nothing was overwritten", exitInUse},
	} {
		code, out, said := s.run(strings.Fields(c.command)...)
		said += out

		leaks := strings.Contains(said, key[:7]) || strings.Contains(said, "abandon")
		if code != c.code || !strings.Contains(said, c.says) || leaks {
			t.Errorf("got exit %d and %s, want %+v without the secret", code, said, c)
		}
	}
}

func TestAKeyFileCanBeNamedByAHash(t *testing.T) {
	s := newShell(t)
	t.Chdir(s.home)

	name := strings.Repeat("5e", 64)

	s.expect(2, "missing.txt", "wallet", "new", "--key", name, "--passphrase-file=missing.txt")
	s.expect(0, name, "wallet", "new", "--key", name)
}

func TestADeclinedWithdrawalSaysWhatItHasTaken(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	c := newCounter(t)
	c.foundAsMember()
	c.tokens(20e6)
	c.lamports()
	c.wallet(0, "", "deposit", "20", "TUSD", "-y")
	c.wallet(0, "", "request", "4", "TUSD", "-y")
	c.certify(intent.Hash{}) // An empty height acknowledges the request.

	d := newDevice(t, filepath.Join(c.home, walletFile))
	d.reset("[ $n -eq 1 ] || exit 1")
	c.wallet(1, "4 TUSD is already withdrawn, so do not repeat", "withdraw", "10", "TUSD", d.flag, "-y", "--json")
	d.wantRequests(2)
	c.wallet(0, "withdrew 6 TUSD", "withdraw", "TUSD", "--wait", d.flag, "-y")
}

func TestADeclinedCancelStopsAnItemsDeposit(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	c := newCounter(t)
	c.found()
	c.lamports()
	c.good(c.client.CreateItem(t.Context(), c.payer, seeded('i'), solana.PublicKey(c.me)))

	mint := signerAddress(seeded('i'))
	node, sent := c.nodeWithOldAsk(mint, 7)
	d := newDevice(t, filepath.Join(c.home, walletFile))
	deposit := []string{"deposit", "--item", mint.String(), "--node", node, d.flag, "-y"}

	d.reset("[ $1 != text ] || exit 1")
	c.wallet(1, "did not sign the text", deposit...)
	d.wantRequests(1)
	c.wallet(0, "deposited item", deposit...)

	if len(sent) != 1 {
		t.Errorf("got %d intents, want the one cancel", len(sent))
	}
}

func TestASigningProgramSignsACatalogue(t *testing.T) {
	needs.Time(t)

	s := newShell(t)
	s.env = []string{"PATH=" + os.Getenv("PATH"), "PARADOX_HOME=" + s.home, "PARADOX_NETWORK=" + s.networkFile()}
	s.expect(0, "", "wallet", "new")

	d := newDevice(t, filepath.Join(s.home, walletFile))
	cards := t.TempDir()
	site := t.TempDir()
	must(t, os.WriteFile(filepath.Join(cards, "cup.json"), []byte(`{"name":"Cup"}`), 0o600))

	for range 2 {
		s.expect(0, "Cup", "catalogue", "build", cards, "--out", site, "--domain=studio.example", d.flag)
		d.wantRequests(1)
	}

	s.expect(0, "no fault", "catalogue", "check", site)
}
