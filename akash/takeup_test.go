package akash

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/akash/akashtest"
)

// takeUp continues in a new home that takes up a deployment with a file, and returns why that file cannot be sent.
func (w *world) takeUp(dseq, file string) (unfit error) {
	w.Helper()

	w.home = w.TempDir()
	changes := func() int { return w.server.Calls("P") - w.server.Calls("POST /v1/create-jwt-token") }
	before := changes()
	d := w.deployer(file)
	d.AdoptDSeq = dseq

	err := d.TakeUp(w.Context(), func(_ LeaseID, why error) error {
		unfit = why
		return nil
	})
	if err != nil || changes() != before {
		w.Fatalf("got %v and %d requests that change something, want neither", err, changes()-before)
	}

	return unfit
}

func TestALeaseThatWasTakenUpGetsNoFileThatMovesItsHome(t *testing.T) {
	const home, mount, initFlag = "PARADOX_HOME=/data/paradox", "mount: /data", "- --init"

	for name, edits := range map[string][]string{
		"another variable": {home, "PARADOX_HOME=/data/node"},
		"a flag":           {initFlag, initFlag + "\n      - --home=/data/node"},
		"another mount":    {mount, "mount: /data/paradox"},
		"another address":  {"p2p:", "peers:", "ip: p2p", "ip: peers"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			runs := strings.NewReplacer(edits...).Replace(w.file())

			if _, err := w.impatient(runs); err != nil {
				t.Fatal(err)
			}

			wantError(t, w.takeUp("1001", w.file()), ErrFixed, "not sent")

			for _, file := range []string{w.file(), w.withImage("example.com/paradox:2")} {
				_, err := w.impatient(file)
				wantError(t, err, ErrFixed, "not sent")

				_, err = w.deployer(file).Plan(t.Context())
				wantError(t, err, ErrFixed)
			}

			if got := w.one().Updates; got != 1 {
				t.Errorf("got %d updates, want only that of the first home", got)
			}

			r, err := w.impatient(runs)
			if err != nil || r.State.TakenUp != "" || !slices.Contains(w.op.asked, "update") {
				t.Errorf("the right file: got %v after the questions %q, want it confirmed and sent", err, w.op.asked)
			}
		})
	}
}

func TestALeaseThatWasTakenUpGetsNoFileThatPromisesWhatItLacks(t *testing.T) {
	for want, change := range map[string]func(*SDL){
		"min_window": func(s *SDL) { s.Reclamation = &Reclamation{MinWindow: "168h"} },
		"params.tee": func(s *SDL) {
			node := s.Services["node"]
			node.Params.TEE = cpuTEE
			s.Services["node"] = node
		},
	} {
		t.Run(want, func(t *testing.T) {
			w := newWorld(t)
			w.must()

			sdl, err := Parse([]byte(w.file()))
			if err != nil {
				t.Fatal(err)
			}

			change(sdl)

			file, err := sdl.YAML()
			if err != nil {
				t.Fatal(err)
			}

			unfit := w.takeUp("1001", string(file))
			_, err = w.impatient(string(file))

			if got := w.one().Updates; got != 1 {
				t.Errorf("got %d updates, want only that of the first home", got)
			}

			wantError(t, unfit, ErrFixed, want)
			wantError(t, err, ErrFixed, want)

			if _, err := w.impatient(w.file()); err != nil {
				t.Errorf("the right file: got %v, want it sent", err)
			}
		})
	}
}

func TestALeaseIsTakenUpButNotUpdatedWhileItsProviderIsOffline(t *testing.T) {
	w := newWorld(t)
	w.must()
	w.server.Change(func(all []*akashtest.Deployment) { all[0].OfflineSince = time.Now() })

	wantError(t, w.takeUp("1001", w.file()), errNoManifest)

	_, err := w.impatient(w.file())
	wantError(t, err, errNoManifest, "not sent")

	w.server.Change(func(all []*akashtest.Deployment) { all[0].OfflineSince = time.Time{} })
	w.server.Publish([]byte("another certificate"))

	_, err = w.impatient(w.file())
	wantError(t, err, errNoManifest, "has not published")

	if got := w.one().Updates; got != 1 {
		t.Errorf("got %d updates, want only that of the first home", got)
	}
}

func TestALeaseThatWasTakenUpKeepsItsAddressAndItsSecrets(t *testing.T) {
	w := newWorld(t)
	w.must() // The next deployment's address gets a suffix.

	w.home = t.TempDir()
	file := strings.Replace(w.file(), "PARADOX_LOG_FORMAT=json", "PINATA_JWT="+SecretReference("TOKEN"), 1)
	d := w.deployer(file)
	d.Secrets = map[string]string{"TOKEN": "hunter2"}

	first, _, err := d.Run(t.Context())
	if err := errors.Join(err, w.takeUp("1002", file)); err != nil {
		t.Fatal(err)
	}

	record, err := os.ReadFile(filepath.Join(w.home, StateFile))
	if err != nil || strings.Contains(string(record), "hunter2") || !strings.Contains(string(record), first.Announce[0]) {
		t.Errorf("got the record %s, %v, want one with the addresses and without the secret", record, err)
	}

	if _, err := w.impatient(strings.Replace(file, shippedImage, "example.com/paradox:2", 1)); err != nil {
		t.Fatal(err)
	}

	got := w.server.Deployments()[1]
	if !strings.Contains(got.SDL, "paradox:2") || !strings.Contains(got.SDL, "ip: p2p"+first.Suffix) ||
		got.Secrets["TOKEN"] != "hunter2" {
		t.Errorf("got %+v, want the new image, the address p2p%s and the secret", got, first.Suffix)
	}
}

func TestCommandsReachTheHomeThatRuns(t *testing.T) {
	w := newWorld(t)
	if _, err := w.impatient(strings.Replace(w.file(), "- --init", "- --init\n      - --home=/data/a", 1)); err != nil {
		t.Fatal(err)
	}

	wantError(t, w.takeUp("1001", w.file()), ErrFixed)

	node, err := w.deployer("").Container()
	if want := []string{"--home=/data/a"}; err != nil || !slices.Equal(node.flags, want) {
		t.Errorf("got %+v, %v, want the flags %q", node, err, want)
	}
}
