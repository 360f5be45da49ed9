package cli

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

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

	n.must("intent", "issue", "seal", d.flag, "-y", "--wait=settled")
	n.must("auction", "open", "seal", "5", "TUSD", d.flag, "-y")
	d.wantRequests(2)
}

func TestASigningProgramWithdrawsWithoutNodes(t *testing.T) {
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

func TestNoErrorRepeatsAPastedSecret(t *testing.T) {
	s := newShell(t)
	t.Chdir(s.home)

	key := seeded('k')
	list, _ := json.Marshal([64]byte(key))
	hides := func(secret string, args ...string) {
		code, out, said := s.run(args...)
		if code == 0 || out != "" || !strings.Contains(said, pastedSecret) || strings.Contains(said, secret[:7]) {
			t.Errorf("%q: got exit %d and %s%s, want an error without the secret", args, code, out, said)
		}
	}

	for _, secret := range []string{
		key.String(), key.String()[:80] + "0", hex.EncodeToString(key), base64.StdEncoding.EncodeToString(key),
		string(list), strings.ReplaceAll(string(list), ",", ", "), testPhrase, "exec:" + key.String(),
	} {
		hides(secret, "wallet", "address", "--json", "--key="+secret)
		hides(secret, append([]string{"wallet", "address", "--key"}, strings.Fields(secret)...)...)
		hides(secret, "wallet", "new", "--key", secret)
		hides(secret, "wallet", "new", "--recover", secret)
		hides(secret, "status", "--payer", secret)
	}

	for _, seed := range []string{key[:32].String(), "0x" + hex.EncodeToString(key[:32]), key.String()[:60]} {
		hides(seed, "wallet", "address", "--key", seed)
	}

	for _, name := range []string{key.PublicKey().String() + ".json", strings.Repeat("long/", 20) + "key", "my key"} {
		s.expect(2, name, "wallet", "address", "--key", name)
	}
}

func TestASigningProgramSignsACatalogue(t *testing.T) {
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
