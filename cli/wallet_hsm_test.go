//go:build hsm

package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// setUpSoftHSM follows docs/keys.md, and returns the flag that names its program.
func setUpSoftHSM(t *testing.T) string {
	page, err := os.ReadFile("../docs/keys.md")
	must(t, err)

	block := func(language string) []byte {
		return regexp.MustCompile("(?s)```" + language + "\n(.*?)```").FindSubmatch(page)[1]
	}

	program := filepath.Join(t.TempDir(), "hsm-sign")
	must(t, os.WriteFile(program, block("python"), 0o600))

	setUp := exec.Command("sh", "-ec", string(block("sh"))+"env | grep HSM")
	setUp.Dir = filepath.Dir(program)

	out, err := setUp.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "never extractable") {
		t.Fatalf("got %v and\n%s\nwant a key that cannot be exported", err, out)
	}

	for _, variable := range regexp.MustCompile(`(?m)^(\w*HSM\w*)=(.*)$`).FindAllStringSubmatch(string(out), -1) {
		t.Setenv(variable[1], variable[2])
	}

	return "--key=exec:" + program
}

// runHSMProgram runs the program without a terminal, as cron does.
func runHSMProgram(t *testing.T, key, request string, env ...string) (string, error) {
	cmd := exec.CommandContext(t.Context(), strings.TrimPrefix(key, "--key=exec:"), request)
	cmd.Env = append(os.Environ(), env...)
	cmd.Stdin = strings.NewReader("a message\n")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	out, err := cmd.CombinedOutput()

	return strings.TrimSpace(string(out)), err
}

func TestNoMessageIsTriedAsAPINInSoftHSM(t *testing.T) {
	out, err := runHSMProgram(t, setUpSoftHSM(t), "text", "HSM_PIN=")
	if err == nil || !strings.Contains(out, "set HSM_PIN") {
		t.Errorf("got %v and %q, want a refusal that names HSM_PIN", err, out)
	}

	slots, err := exec.CommandContext(t.Context(), "pkcs11-tool", "--module", os.Getenv("HSM_MODULE"), "-L").Output()
	if err != nil || strings.Contains(string(slots), "count low") {
		t.Errorf("got %v and\n%s\nwant no failed attempt", err, slots)
	}
}

func TestAKeyWithTwoLabelsInSoftHSM(t *testing.T) {
	const relabel = `import os, PyKCS11 as p
m = p.PyKCS11Lib(); m.load(os.environ["HSM_MODULE"])
s = m.openSession(m.getSlotList(tokenPresent=True)[0], p.CKF_RW_SESSION); s.login(os.environ["HSM_PIN"])
s.setAttributeValue(s.findObjects([(p.CKA_CLASS, p.CKO_PRIVATE_KEY)])[0], [(p.CKA_LABEL, "Private key")])`

	key := setUpSoftHSM(t)
	if out, err := exec.CommandContext(t.Context(), "/usr/bin/python3", "-c", relabel).CombinedOutput(); err != nil {
		t.Fatalf("changing the label: %v\n%s", err, out)
	}

	for _, label := range []string{"HSM_KEY=paradox", "HSM_KEY=Private key"} {
		address, _ := runHSMProgram(t, key, "address", label)
		answer, _ := runHSMProgram(t, key, "text", label)
		public, _ := solana.PublicKeyFromBase58(address)
		signature, _ := solana.SignatureFromBase58(answer)

		if public.IsZero() || !signature.Verify(public, []byte("a message\n")) {
			t.Errorf("%s: got %q and %q, want an address and its signature", label, address, answer)
		}
	}
}

func TestAKeyInSoftHSM(t *testing.T) {
	key := setUpSoftHSM(t)
	n := newPayingNetwork(t, "--withdraw-delay=4s", "--drop-time=2s")
	net := filepath.Dir(n.home)
	address := solana.MustPublicKeyFromBase58(strings.TrimSpace(n.must("wallet", "address", key)))

	n.must("testnet", "fund", address.String(), "--home", net)
	n.must("deposit", "100", "TUSD", key, "-y")
	n.must("pay", "1", "TUSD", n.treasury.String(), key, "-y", "--wait=settled")

	rows := make([]string, 20) // Their entries fill a transaction.
	for k := range rows {
		rows[k] = fmt.Sprintf("%s,2,salary %d", payeeOf(k), k)
	}

	payout := []string{"payout", n.sheet("salaries.csv", rows...), key, "-y"}
	n.says(t, 0, []string{"20 paid"}, payout...)
	n.says(t, 0, []string{"20 were paid before"}, payout...)
	n.says(t, 0, []string{"withdrew 10 TUSD"}, "withdraw", "10", "TUSD", key, "-y")

	for k := range rows {
		n.wantBalance(payeeOf(k), 2e6)
	}

	n.process.stop()
	begin(t, paradox(t, "testnet", "chain", "--home", net)).until("no node runs")

	cluster := wallet.New(wallet.Config{RPC: rpc.New(n.file.RPC[0]), Addresses: chain.Addresses(n.file)})
	before, err := cluster.Account(t.Context(), intent.Key(address), n.file.Mints[0].Mint)
	must(t, err)

	n.home = filepath.Join(n.dir, "no home")
	alone := []string{"TUSD", "--network", filepath.Join(net, "network.json"), "--rpc", n.file.RPC[0], key, "-y"}
	n.must(append([]string{"wallet", "request", "all"}, alone...)...)
	n.must(append([]string{"withdraw", "--wait"}, alone...)...)

	want := before.Tokens + 49e6 - intent.Fee(1e6, n.file.FeeBps) - 20*intent.Fee(2e6, n.file.FeeBps)
	if got, err := cluster.TokenBalance(t.Context(), address, n.file.Mints[0].Mint); got != want {
		t.Errorf("got %d base units outside the vault, %v, want %d", got, err, want)
	}
}
