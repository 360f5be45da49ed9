package akash

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/akash/akashtest"
)

// deployWith deploys a file whose secret TOKEN has a value, and returns the plan from before.
func (w *world) deployWith(file, token string) *Plan {
	w.Helper()

	d := w.deployer(file)
	d.Secrets = map[string]string{"TOKEN": token}

	plan, err := d.Plan(w.Context())
	if err == nil {
		_, _, err = d.Run(w.Context())
	}

	if err != nil {
		w.Fatal(err)
	}

	return plan
}

func TestADeployUndoesWhatAnotherHomeHasSent(t *testing.T) {
	const variable, password = "PARADOX_LOG_FORMAT=json", "first-password"

	for name, c := range map[string]struct{ old, replacement, token string }{
		"the image":      {shippedImage, "example.com/paradox:2", "one"},
		"an argument":    {"- --init", "- --init\n      - --log-level=warn", "one"},
		"a value":        {variable, "PARADOX_LOG_FORMAT=text", "one"},
		"a new variable": {variable, variable + "\n      - RESTART=1", "one"},
		"a domain":       {"as: 80\n", "as: 80\n        accept: [node.example.org]\n", "one"},
		"a password":     {password, "second-password", "one"},
		"a secret":       {"", "", "two"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			first := w.home
			file := strings.Replace(
				w.withImage(shippedImage+"\n    credentials: {host: ghcr.io, username: you, password: "+password+"}"),
				variable, variable+"\n      - PINATA_JWT="+SecretReference("TOKEN"), 1)

			w.deployWith(file, "one")

			if err := w.takeUp("1001", file); err != nil {
				t.Fatal(err)
			}

			w.deployWith(strings.Replace(file, c.old, c.replacement, 1), c.token)

			w.home = first

			if plan := w.deployWith(file, "one"); !plan.Update || !slices.Contains(plan.Warnings, changedElsewhere) {
				t.Errorf("got the plan %+v, want an update of a lease that has changed", plan)
			}

			if plan := w.deployWith(file, "one"); plan.Update {
				t.Errorf("afterwards: got the plan %+v, want no update", plan)
			}

			got := w.one()
			if got.Updates != 3 || got.Secrets["TOKEN"] != "one" || (c.old != "" && strings.Contains(got.SDL, c.replacement)) {
				t.Errorf("got %+v, want the first file and its secret after 3 updates", got)
			}
		})
	}
}

func TestAStaleRecordDoesNotHideThatAFileMovesTheHome(t *testing.T) {
	w := newWorld(t)
	w.must()
	w.server.Change(func(all []*akashtest.Deployment) {
		all[0].SDL = strings.Replace(all[0].SDL, "=/data/paradox", "=/data/node", 1)
	})

	_, err := w.impatient(w.withImage("example.com/paradox:2"))
	wantError(t, err, ErrFixed, changedElsewhere, "not sent")
}

func TestADeployFailsIfTheProviderDoesNotShowItsManifest(t *testing.T) {
	for _, change := range []func(*akashtest.Deployment){
		func(d *akashtest.Deployment) { d.OfflineSince = time.Now() },
		func(d *akashtest.Deployment) { d.ClusterDown = true },
	} {
		w := newWorld(t)
		w.must()
		w.server.Change(func(all []*akashtest.Deployment) { change(all[0]) })

		_, err := w.impatient(w.file())
		wantError(t, err, errNoManifest, "not compared")

		_, err = w.deployer(w.file()).Plan(t.Context())
		wantError(t, err, errNoManifest)
	}
}

func TestASecretDoesNotHideThatAFileMovesTheHome(t *testing.T) {
	w := newWorld(t)
	file := strings.Replace(w.file(), "=/data/paradox", "="+SecretReference("TOKEN"), 1)
	w.deployWith(file, "/data/paradox")
	w.server.On(http.MethodGet, "/api/status", akashtest.Says(http.StatusOK, `{"voting":"voting"}`))

	d := w.deployer(file)
	d.Secrets = map[string]string{"TOKEN": "/data/node"}
	d.KeepHome = true

	_, _, err := d.Run(t.Context())
	wantError(t, err, ErrFixed, "new keys")
}
