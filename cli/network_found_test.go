//go:build linux

package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/programs/system"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/intent"
)

var (
	invitationLine = regexp.MustCompile(`network accept (\S+)`)
	codeLine       = regexp.MustCompile(`code +(\d{4} \d{4} \d{4})\n`)
	feePayerLine   = regexp.MustCompile(`fee payer (\w+) needs 0.1 SOL`)
)

// A garden is a chain, and the directory of its founders' homes.
type garden struct {
	*reader

	rpc string
}

func newGarden(t *testing.T) *garden {
	t.Helper()
	address := freeAddress(t)
	g := &garden{newReader(t, offline...), "http://" + address}
	g.opens("paradox testnet chain --home chain --listen "+address, "networks on it begin with")
	return g
}

func (g *garden) path(name string) string { return filepath.Join(g.dir, name) }

// A dialogue is a command at a terminal, whose user answers its questions.
type dialogue struct {
	*process

	keyboard io.Writer
	cancel   context.CancelFunc
	exit     int
}

// at runs a command of a founder in a terminal.
func (g *garden) at(name, line string) *dialogue {
	keys, keyboard, err := os.Pipe()
	must(g.t, err)

	ctx, cancel := context.WithCancel(g.t.Context())
	p := &process{t: g.t, said: newSpool(), done: make(chan struct{})}
	term := &dialogue{process: p, keyboard: keyboard, cancel: cancel}
	a := &app{
		in: keys, out: p.said, err: p.said, userDir: g.dir, version: testVersion, now: time.Now,
		readSecret: func(string) (string, error) { return "", io.EOF },
	}

	go func() {
		defer close(p.done)

		term.exit = execute(ctx, a, append(strings.Fields(line), "--home", g.path(name)))
	}()
	g.t.Cleanup(func() {
		<-p.done
		keyboard.Close()
		keys.Close()
	})
	return term
}

// answers types a line once the command has said a text.
func (t *dialogue) answers(text, line string) {
	t.t.Helper()
	t.until(text)
	fmt.Fprintln(t.keyboard, line)
}

// ends waits for the end of the command, and checks its exit code and a text.
func (t *dialogue) ends(exit int, text string) string {
	t.t.Helper()
	said := t.until(text)

	<-t.done
	if t.exit != exit {
		t.t.Fatalf("got exit code %d, want %d:\n%s", t.exit, exit, t.said)
	}
	return said
}

func (t *dialogue) invitation() string {
	t.t.Helper()
	return invitationLine.FindStringSubmatch(t.until("network accept "))[1]
}

// found returns alice's command with all parameters.
func (g *garden) found(flags string) string {
	return fmt.Sprintf("network found --from %s --name garden --test-mint TUSD --as alice --address %s "+
		"--gap 2 --cut-margin 2 --tick 1 %s", g.path("chain/template.json"), freeAddress(g.t), flags)
}

func (g *garden) hasVault(home string) bool {
	f, err := readNetwork(g.path(home + "/network.json"))
	must(g.t, err)

	c := rpc.New(g.rpc)
	defer c.Close()

	_, err = c.GetAccountInfoWithOpts(g.t.Context(), chain.Addresses(f).Vault,
		&rpc.GetAccountInfoOpts{Commitment: rpc.CommitmentConfirmed})
	return err == nil
}

// TestFourFoundersRunAfterTenCommands counts the chain, four founders, the faucet and four nodes.
func TestFourFoundersRunAfterTenCommands(t *testing.T) {
	t.Parallel()

	g := newGarden(t)
	alice := g.at("alice", "network found --from "+g.path("chain/template.json")+" --api-listen "+freeAddress(t))

	for _, step := range [][2]string{
		{"network's name", "My Garden"}, {"use 3-32 of", "garden"}, {"The token", "T-USD"}, {"use 1-10 of", "TUSD"},
		{"number of founders", ""}, {"The window", "30m"}, {"can last at most", "2s"},
		{"The fee", "25"}, {"Sessions that sign", "yes"}, {"The balances", "20000"},
		{"The items", "many"}, {"whole number", "2000000"}, {"1048576", "50000"},
		{"Your name", "a lice"}, {`"a lice"`, "alice"}, {"others reach your node", ""}, {"needs an answer", freeAddress(t)},
	} {
		alice.answers(step[0], step[1])
	}

	accept := "network accept " + alice.invitation()
	mallory := g.at("mallory", accept+" --as mallory --address "+freeAddress(t))
	alice.answers("mallory asks", "n")
	mallory.ends(exitFailed, "has not accepted your card")

	founders := map[string]*dialogue{"alice": alice}
	for _, name := range []string{"bob", "carol", "dave"} {
		founders[name] = g.at(name, accept+" --as "+name+" --address "+freeAddress(t)+" --api-listen "+freeAddress(t))
		alice.answers(name+" asks", "y")
	}

	want := codeLine.FindStringSubmatch(alice.until("Compare the code"))[1]
	for name, founder := range founders {
		shown := founder.until("Compare the code")
		if got := codeLine.FindStringSubmatch(shown)[1]; got != want || !strings.Contains(shown, "25/10000") {
			t.Errorf("%s: got\n%s\nwant the fee, and the code %s", name, shown, want)
		}

		for _, line := range []string{"20000 entries; 50000 items", "sign as soon as they are confirmed"} {
			if !strings.Contains(shown, line) {
				t.Errorf("%s: got\n%s\nwant %q", name, shown, line)
			}
		}

		founder.answers("Compare the code", "y")
	}

	alice.answers("Remove absent members after 168h", "yes")
	founders["bob"].until("paradox config set committee.remove_after 168h")

	payers := ""
	for _, founder := range founders {
		payers += " " + feePayerLine.FindStringSubmatch(founder.ends(exitOK, "Next: paradox run"))[1]
	}
	g.types("paradox testnet faucet --home alice" + payers)

	for name := range founders {
		settings, err := os.ReadFile(g.path(name + "/config.toml"))
		if got := strings.Contains(string(settings), "168h"); err != nil || got != (name == "alice") {
			t.Errorf("%s: got %v and\n%s\nwant remove_after only for alice, who said yes", name, err, settings)
		}
	}

	for name := range founders {
		g.opens("paradox run --home "+name, "the HTTP API and the status page")
	}

	g.types(`paradox network verify dave/network.json --signed
paradox wallet new --home bob
paradox testnet faucet --home alice $(paradox wallet address --home bob) $(paradox wallet address --home alice)
paradox deposit 5 TUSD --home alice --yes
paradox deposit 5 TUSD --home bob --yes
until paradox pay 1 TUSD $(paradox wallet address --home alice) --home bob --wait settled --yes; do sleep 1; done
paradox network members --home carol`)
	g.hasSaid("dave             has signed it", "is settled", "epoch 0: 4 members")
}

func TestABrokenOffFoundingIsRepeated(t *testing.T) {
	t.Parallel()

	g := newGarden(t)
	found := g.found("--founders 2")
	alice := g.at("alice", found)
	accept := "network accept " + alice.invitation() + " --as bob --address " + freeAddress(t)

	// First bob declines.
	bob := g.at("bob", accept)
	alice.answers("bob asks", "y")
	alice.answers("Compare the code", "y")
	bob.answers("Compare the code", "n")
	bob.ends(exitFailed, "nothing was signed")
	alice.ends(exitFailed, "bob has declined; the same commands repeat")

	if said := alice.said.String(); !strings.Contains(said, "already landed: transaction") {
		t.Errorf("got\n%s\nwant the transaction of the test mint", said)
	}

	// Then bob signs and is gone, and alice's wallet is empty when the vault is due.
	bob = g.at("bob", accept)
	bob.until("does not answer")

	alice = g.at("alice", found)
	alice.answers("bob asks", "y")
	bob.answers("Compare the code", "y")
	bob.until("Signed.")

	g.emptyWallet("alice")
	alice.answers("Compare the code", "y")
	alice.until("the same command continues")
	<-alice.done
	bob.cancel()
	bob.ends(exitFailed, "interrupted")

	if _, err := os.Stat(g.path("bob/network.json")); err == nil || g.hasVault("alice") {
		t.Fatalf("got a vault or a network file at bob's (%v), want neither", err)
	}

	g.types("paradox testnet mint --home alice --rpc " + g.rpc) // It asks for an airdrop.
	alice = g.at("alice", found)
	alice.answers("have signed garden already", "y")
	g.at("bob", accept).ends(exitOK, "All 2 founders have signed")
	alice.ends(exitOK, "All 2 founders have signed")

	// Repeating a finished founding does no harm, and alice learns that bob has the file.
	alice = g.at("alice", found)
	alice.answers("have signed garden already", "y")
	alice.invitation()
	g.at("bob", accept).ends(exitOK, "Next: paradox run")
	if said := alice.ends(exitOK, "Next: paradox run"); strings.Contains(said, "not confirmed") {
		t.Errorf("got\n%s\nwant nobody missing", said)
	}

	g.at("alice", "network found --name orchard").ends(exitInUse, "belongs to garden")
	if !g.hasVault("bob") {
		t.Error("got no vault, want that of bob's file")
	}
}

// emptyWallet sends all SOL of a home's wallet away.
func (g *garden) emptyWallet(home string) {
	key, err := loadWallet(g.path(home+"/"+walletFile), nil)
	must(g.t, err)

	c := rpc.New(g.rpc)
	defer c.Close()

	payer := solana.PrivateKey(key)
	has, err := c.GetBalance(g.t.Context(), payer.PublicKey(), rpc.CommitmentProcessed)
	must(g.t, err)
	recent, err := c.GetLatestBlockhash(g.t.Context(), rpc.CommitmentFinalized)
	must(g.t, err)

	send := system.NewTransferInstruction(has.Value-5000, payer.PublicKey(), solana.PublicKey{7}).Build()
	tx, err := solana.NewTransaction([]solana.Instruction{send}, recent.Value.Blockhash)
	must(g.t, err)
	_, err = tx.Sign(func(solana.PublicKey) *solana.PrivateKey { return &payer })
	must(g.t, err)
	_, err = c.SendTransaction(g.t.Context(), tx)
	must(g.t, err)
}

func TestScriptsFoundOnlyWithTheKeysThatTheyName(t *testing.T) {
	t.Parallel()

	g := newGarden(t)
	s := newShell(t)

	key := map[string]string{}
	for _, name := range []string{"alice", "bob", "mallory"} {
		key[name] = strings.Fields(s.expect(exitOK, "member key", "keys", "new", "--home", g.path(name)))[2]
	}

	s.expect(exitUsage, "no terminal", strings.Fields(g.found("--home "+g.path("alice")))...)
	g.at("alice", g.found("--yes")).ends(exitUsage, "would accept anyone")
	g.at("alice", g.found("--founders 1 --yes --program-id "+intent.Key{1}.String())).ends(exitUnhealthy, "program")
	g.at("bob", "network accept nonsense").ends(exitUsage, "not an invitation")

	// alice wants mallory too, and bob does not.
	alice := g.at("alice", g.found("--yes --with "+key["bob"]+","+key["mallory"]))
	accept := "network accept " + alice.invitation() + " --yes --with " + key["alice"]
	g.at("bob", "network accept "+alice.invitation()+" --as bob --yes").ends(exitUsage, "would accept anyone")

	mallory := g.at("mallory", accept+","+key["bob"]+" --as mallory")
	g.at("bob", accept+" --as bob").ends(exitUnhealthy, "whom --with does not name")
	mallory.ends(exitFailed, "bob has declined")
	alice.ends(exitFailed, "bob has declined")

	alice = g.at("alice", g.found("--json --yes --with "+key["alice"]+","+key["bob"]))
	invitation := regexp.MustCompile(`"invitation":"(.*?)"`).FindStringSubmatch(alice.until("invitation"))[1]
	accept = "network accept " + invitation + " --yes --with " + key["alice"]

	g.at("mallory", accept+" --as bob").ends(exitFailed, "has not accepted your card")
	g.at("bob", accept+" --as bob --json").ends(exitOK, `"fee_payer_needs":"100000000"`)
	alice.ends(exitOK, `"signed":2`)
}
