//go:build hsm

package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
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
