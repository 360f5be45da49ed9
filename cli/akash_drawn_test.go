package cli

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/akash"
	"github.com/phantom-paradox/paradox/akash/akashtest"
	"github.com/phantom-paradox/paradox/akash/practice"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

// maxRemedies bounds the remedies after which a command must have succeeded.
const maxRemedies = 25

// A drawnTenant types drawn commands at a seeded practice server, and follows the remedies that they print.
type drawnTenant struct {
	*shell

	server *akashtest.Console
	flags  []string // flags are those of akash sdl.
	file   string
	wait   string
	// join, if set, joins a node that was called healthy. said is what the command has printed.
	join func(said string)
	// duty, if set, is done in the provider's own shell after each step.
	duty func()
}

func TestDrawnCoursesOnAkash(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	testseed.Each(t, 1, 4, func(t *testing.T, seed uint64) {
		s, server := quickTenant(t)

		d := &drawnTenant{shell: s, server: server, wait: "1ns"}
		if seed%3 == 0 {
			d.flags = []string{"--testnet"}
		}

		d.live(seed, 12)
	})
}

// live deploys a node, takes some drawn steps, and closes the deployment.
func (d *drawnTenant) live(seed uint64, steps int) {
	dice := rand.New(rand.NewPCG(seed, 1))

	d.now = time.Now().Unix() // The server dates a provider's outage by this clock.
	d.server.Seed(seed)
	d.file = d.writeSDL(d.flags...)
	d.insist("deploy")
	d.insist("status")

	for step := range steps {
		command := []string{"deploy", "deploy", "status", "status", "close"}[dice.IntN(5)]

		switch dice.IntN(5) {
		case 0:
			d.types(command) // Nobody reads the answer.
		case 1:
			if len(d.billed()) > 0 {
				d.useKey(practice.OtherKey)
			}

			d.insist(command)
		case 2:
			d.change(fmt.Sprint("--image=registry.example.com/paradox:", step))
			d.insist("deploy")
		default:
			d.insist(command)
		}

		d.visit(dice.IntN(2) == 0)
	}

	d.insist("close")

	if left := d.billed(); len(left) > 0 {
		d.t.Fatalf("after close, deployment %s is active, want none", left[0].DSeq)
	}
}

// visit asks the provider for the log or for a shell. Neither may be refused for the key, or succeed without a node.
func (d *drawnTenant) visit(logs bool) {
	args := []string{"health", "--akash"}
	if logs {
		args = []string{"akash", "logs"}
	} else if slices.Contains(d.flags, "--testnet") {
		args = []string{"akash", "admit"}
	}

	code, out, notes := d.run(args...)
	d.t.Logf("%s: exit %d\n%s", args, code, notes)

	if (code == 0 && out == "") || strings.Contains(notes, "must list deployments") {
		d.t.Fatalf("paradox %s: got exit %d and %q, want an answer or a failure of the provider", args, code, out+notes)
	}
	if d.duty != nil {
		d.duty()
	}
}

// change writes the file anew with one more flag.
func (d *drawnTenant) change(flag string) {
	d.flags = append(d.flags, flag)
	d.writeSDL(d.flags...)
}

// insist repeats a command until it succeeds, and follows its remedy each time.
func (d *drawnTenant) insist(command string, more ...string) {
	for range maxRemedies {
		code, said := d.types(command, more...)
		says := func(text string) bool { return strings.Contains(said, text) }

		switch {
		case code == 0 && says("`paradox akash deploy` tells it"):
			command = "deploy"
		case code == 0, command == "close" && says("has no deployment on Akash"):
			return
		case says("may have expired"), says("use a key of the project") && !d.hasCurrentKey():
			d.useKey(d.server.CurrentKey())
		case says("close --forget") && len(d.billed()) == 0: // The tenant has looked at the Console's website.
			d.insist("close", "--forget")
		case says("forget it here"):
			d.insist("close")
		case says("close it, then deploy again"):
			d.insist("close")
		case says("admit another member"), says("ask the provider"):
			d.server.Change(func(all []*akashtest.Deployment) { // The provider comes back in time.
				all[len(all)-1].OfflineSince = time.Time{}
				all[len(all)-1].ClusterDown = false
			})

			if says("paradox akash deploy") {
				command = "deploy"
			}
		case says("add credits"):
			d.server.Change(func(all []*akashtest.Deployment) { all[len(all)-1].Runway = 0 })
		case says("narrow the choice"):
			d.insist("close")
			d.askForLess(said)
		case code == exitUnreachable:
		case says("paradox akash deploy"), says("a run of deploy was interrupted"):
			command = "deploy"
		default:
			d.t.Fatalf("akash %s: got exit %d, want a remedy that can be followed", command, code)
		}
	}

	d.t.Fatalf("akash %s: still fails after %d remedies", command, maxRemedies)
}

func (d *drawnTenant) hasCurrentKey() bool {
	return slices.Contains(d.env, "PARADOX_AKASH_KEY="+d.server.CurrentKey())
}

// askForLess drops the first requirement that an error names.
func (d *drawnTenant) askForLess(said string) {
	switch {
	case strings.Contains(said, "pass --no-ip"):
		d.change("--no-ip")
	case strings.Contains(said, "another --class"):
		d.change("--class=beta2")
	}
}

// billed returns the deployments that are not closed.
func (d *drawnTenant) billed() []akashtest.Deployment {
	return slices.DeleteFunc(d.server.Deployments(), func(one akashtest.Deployment) bool { return one.State == "closed" })
}

// types runs a command once, and compares what it has done and said with what the server has.
func (d *drawnTenant) types(command string, more ...string) (code int, said string) {
	args := map[string][]string{"deploy": {d.file, "--window=1ns", "--wait=" + d.wait, "--yes"}, "close": {"--yes"}}
	before := d.billed()
	code, out, notes := d.run(slices.Concat([]string{"akash", command}, args[command], more)...)
	said = out + notes
	d.t.Logf("akash %s %s: exit %d\n%s", command, more, code, said)

	if strings.Contains(said, "provider is silent") && strings.Contains(said, "akash close` ends") {
		d.t.Fatal("got an offer to close a lease whose provider is silent, want none")
	}

	after := d.billed()
	if len(after) == 0 {
		return code, said
	}
	if len(after) > 1 {
		d.t.Fatalf("got %d active deployments, want one at most", len(after))
	}

	state, err := akash.LoadState(filepath.Join(d.home, ".paradox"))
	if err != nil || (state.DSeq != "" && state.DSeq != after[0].DSeq) {
		d.t.Fatalf("got the record %+v, %v, want that of the active deployment %s", state, err, after[0].DSeq)
	}

	if code == 0 && len(before) > 0 {
		d.checkSuccess(command, said, &before[0], &after[0])
	}

	return code, said
}

// checkSuccess checks a command that has succeeded, as far as the deployment did not change while it ran.
func (d *drawnTenant) checkSuccess(command, said string, before, after *akashtest.Deployment) {
	lowFunds := before.Runway > 0 && before.Runway == after.Runway
	if lowFunds && command == "status" {
		d.t.Fatalf("got exit 0 with funds for %s, want 4", after.Runway)
	}

	offline := !before.OfflineSince.IsZero() && before.OfflineSince.Equal(after.OfflineSince)
	if offline && d.clock().Sub(after.OfflineSince) > 48*time.Hour && !strings.Contains(said, "could not check since") &&
		command == "status" {
		d.t.Fatalf("got exit 0 with a provider that is offline since %s, want 4", after.OfflineSince)
	}

	changed := before.PortChanges != after.PortChanges || before.LeaseState != after.LeaseState
	if changed || !strings.Contains(said, " healthy, height") {
		return
	}

	if strings.Contains(said, "warning: the provider is silent") { // Its ports are not known.
		return
	}

	if d.join != nil {
		d.join(said)
		return
	}

	// An invented node cannot be dialled, but its file shows what it announces.
	forwarded := fmt.Sprint("/tcp/", 31234+2*after.PortChanges)
	current := strings.Contains(after.SDL, forwarded) || strings.Contains(after.SDL, "198.51.100.7")

	if !current && (command == "deploy" || !strings.Contains(said, "other addresses")) {
		d.t.Fatalf("the node has the file\n%s\nwant the lease's address in it", after.SDL)
	}
}
