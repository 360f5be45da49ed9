//go:build linux && upgrade

package cli

import (
	"fmt"
	"net"
	"os/exec"
	"testing"

	"github.com/phantom-paradox/paradox/network"
)

// dropsAbsent stands for a week. It is long enough for a node to start on a busy machine.
const dropsAbsent = "--committee-remove-after 40s"

func founderHome(n int) string { return fmt.Sprint("./net/nodes/member", n) }

// doesWith runs a command of another program, which must succeed.
func (o operators) doesWith(program, format string, args ...any) {
	o.t.Helper()

	begin(o.t, exec.Command(program, o.words(format, args...)...)).awaitEnd()
}

// volunteers makes a home on the loopback with a program, and runs its node.
func (o operators) volunteers(program, name, source, flags string) {
	o.t.Helper()

	_, port, _ := net.SplitHostPort(freeAddress(o.t))
	o.doesWith(program, "init --home ./%s --network %s --hash %s", name, source, o.hash)
	o.saves(name+"/config.toml", fmt.Sprintf(`
api = {listen = %q}
clock = {ntp = []}
p2p = {listen = ["/ip4/127.0.0.1/tcp/%s"], public = false, mdns = false, wallets = true}
`, freeAddress(o.t), port))

	begin(o.t, exec.Command(program, o.words("run --home ./%s %s", name, flags)...))
}

// admits lets the smallest quorum of the newest members approve a volunteer.
func (o operators) admits(name string, members []string) {
	o.t.Helper()

	o.awaits(`"synced":true`, "status --json --home ./%s", name)
	o.does("testnet fund %s --home ./net", valueAfter("fee payer", o.does("keys show --home ./%s", name)))
	o.saves("request", o.does("network join --name %s --home ./%[1]s", name))

	quorum := len(members)*2/3 + 1
	for _, home := range members[len(members)-quorum:] {
		o.awaits(count(len(members), "member")+";", "network members --home %s", home)
		o.does("network admit ./request --home %s", home)
	}

	o.awaits(name+", voting", "status --home ./%s", name)
}

// TestANetworkOutlivesItsFounders has three founders and four volunteers, of whom one runs the last release, and one
// is on Akash.
func TestANetworkOutlivesItsFounders(t *testing.T) {
	released := releasedBinary(t)
	o := newOperators(t, 3, "--network-version 4") // The last release runs no later one.
	members := []string{founderHome(1), founderHome(2), founderHome(3)}

	var founders []*process
	for _, home := range members {
		founders = append(founders, o.starts("run --home %s %s", home, dropsAbsent))
	}

	source := o.addressOf(founderHome(1))
	o.deploys(source, dropsAbsent)
	o.volunteers(released, "olga", source, "")
	o.volunteers(self(t), "vera", source, dropsAbsent)
	o.volunteers(self(t), "walt", source, dropsAbsent)

	for _, name := range []string{"cloud", "olga", "vera", "walt"} {
		o.admits(name, members)
		members = append(members, "./"+name)
	}

	o.awaits("committee   no member is absent", "akash status --home ./cloud")
	shop := o.newWallet("./shop.json")

	for i, founder := range founders {
		name := fmt.Sprint("member", i+1)
		must(t, founder.cmd.Process.Kill())
		<-founder.done

		o.awaits(`"absent":[{"name":"`+name, "network members --json --home ./cloud")

		if i > 0 { // No member is spare now, so the quorum needs the one that approves nothing by itself.
			o.awaits("committee: ", "akash status --home ./cloud")
			o.doesWith(released, "network remove %s --home ./olga", name)
		}

		for _, home := range members[i+1:] {
			o.awaits(count(len(members)-i-1, "member")+";", "network members --home %s", home)
		}
	}

	o.paysWithFileOf(o.addressOf("./vera"), "anna", shop)
	o.paysWithFileOf(valueAfter("api", o.does("akash status --home ./cloud")), "ben", shop)
}

func (o operators) addressOf(home string) string {
	o.t.Helper()

	o.awaits("status page", "status --home %s", home)
	_, out, _ := o.run(o.words("status --home %s", home)...)

	return valueAfter("status page", out)
}

// paysWithFileOf lets a new wallet pay through the peers, with nothing but the file that a node serves.
func (o operators) paysWithFileOf(node, payer, payee string) {
	o.t.Helper()

	file, err := readFileOrURL(o.t.Context(), node+"/network.json", network.MaxFileBytes)
	must(o.t, err)

	o.saves("served.json", string(file))
	o.newWallet("./" + payer + ".json")
	o.gets(exitOK, "settled", "pay 1 TUSD %s --key ./%s.json --home ./%[2]s --network ./served.json --hash %s "+
		"--node peers --wait settled --yes", payee, payer, o.hash)
}
