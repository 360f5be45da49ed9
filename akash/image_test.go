package akash

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/akash/akashtest"
	"github.com/phantom-paradox/paradox/internal/registry/registrytest"
)

const shippedImage = "ghcr.io/phantom-paradox/paradox:0.13.0"

func (w *world) withImage(image string) string {
	return strings.Replace(w.file(), shippedImage, image, 1)
}

func (w *world) withPrivateImage(r *registrytest.Registry, password string) string {
	return w.withImage(fmt.Sprintf("%s\n    credentials: {host: %q, username: %s, password: %q}",
		r.Push("private/paradox:1", "amd64"), r.Host, registrytest.Username, password))
}

func TestAnImageThatCannotBePulledIsNotSent(t *testing.T) {
	w, r := newWorld(t), registrytest.New(t)
	refused := func() {
		t.Helper()
		for _, image := range []string{r.Host + "/paradox:0.1.l", r.Push("paradox:laptop", "arm64")} {
			_, _, err := w.deployer(w.withImage(image)).Run(t.Context())
			wantError(t, err, ErrImage, image)
			_, err = w.deployer(w.withImage(image)).Plan(t.Context())
			wantError(t, err, ErrImage, image)
		}
	}

	refused()
	if all := w.server.Deployments(); len(all) > 0 || len(w.op.asked) > 0 {
		t.Fatalf("got the deployments %+v and the questions %q, want none", all, w.op.asked)
	}

	s := w.must()
	refused()
	_, err := w.client.Update(t.Context(), s.DSeq, w.withImage(r.Host+"/paradox:0.1.l"))
	wantError(t, err, ErrImage)
	if got := w.one().Updates; got != 1 {
		t.Errorf("got %d updates, want only that of the first run", got)
	}

	good := r.Push("paradox:0.13.1", "arm64", "amd64")
	if _, _, err := w.deployer(w.withImage(good)).Run(t.Context()); err != nil || !strings.Contains(w.one().SDL, good) {
		t.Errorf("got %v and the file\n%s\nwant %s in it", err, w.one().SDL, good)
	}
}

func TestNewAddressesAreNotSentWithAnImageThatIsGone(t *testing.T) {
	w, r := newWorld(t), registrytest.New(t)
	image := r.Push("paradox:1", "amd64", "arm64")
	if _, _, err := w.deployer(w.withImage(image)).Run(t.Context()); err != nil {
		t.Fatal(err)
	}

	r.Prune(image)
	w.server.Running(akashtest.Status("198.51.100.8", 4001, 4001))
	_, _, err := w.deployer(w.withImage(image)).Run(t.Context())
	wantError(t, err, ErrImage)
}

func TestARealProviderDoesNotReachThisMachinesRegistry(t *testing.T) {
	sdl := &SDL{Services: map[string]Service{"node": {Image: registrytest.New(t).Push("paradox:1", "amd64")}}}
	wantError(t, client(t, DefaultAPI, "key").checkImages(t.Context(), sdl, nil), ErrImage, "on this machine")
}

func TestCredentialsReachTheProviderAndNothingElse(t *testing.T) {
	w, r := newWorld(t), registrytest.New(t)
	_, _, err := w.deployer(w.withPrivateImage(r, "mistyped")).Run(t.Context())
	wantError(t, err, ErrImage, "refuses the credentials")

	file := w.withPrivateImage(r, registrytest.Password)
	quoting := akashtest.Says(http.StatusInternalServerError, `{"message":"near `+registrytest.Password+`"}`)
	w.server.On(http.MethodPost, "/v1/deployments", quoting)
	_, _, err = w.deployer(file).Run(t.Context())
	if err == nil || strings.Contains(err.Error(), registrytest.Password) {
		t.Errorf("got %v, want an error without the password", err)
	}

	w.op.no = "lease " + akashtest.Cheap // The next run has no manifest.
	_, _, err = w.deployer(file).Run(t.Context())
	wantError(t, err, errNo)
	state, err := os.ReadFile(filepath.Join(w.home, StateFile))
	if err != nil || strings.Contains(string(state), registrytest.Password) {
		t.Errorf("got the state %s, %v, want one without the password", state, err)
	}

	w.op.no = ""
	for range 2 {
		if _, _, err := w.deployer(file).Run(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if d := w.one(); d.Updates != 1 || !strings.Contains(d.SDL, registrytest.Password) {
		t.Errorf("got %d updates and the file\n%s\nwant 1, with the password", d.Updates, d.SDL)
	}

	d := w.deployer(w.withPrivateImage(r, SecretReference("TOKEN")))
	_, _, err = d.Run(t.Context())
	wantError(t, err, ErrNoSecret, "TOKEN")
	d.Secrets = map[string]string{"TOKEN": registrytest.Password}
	if _, _, err := d.Run(t.Context()); err != nil || w.one().Secrets["TOKEN"] != registrytest.Password {
		t.Errorf("got %v and the secrets %v, want the password sealed", err, w.one().Secrets)
	}
}

func TestFaultsInCredentialsDoNotQuoteThem(t *testing.T) {
	for _, credentials := range []string{
		"{password:hunter2}", "{password: *hunter2}", "{password: !!int hunter2}", "{password: [hunter2]}", "hunter2",
		"{hunter2: a, hunter2: b}", "{password: hunter2: x}", "{password: @hunter2}", "{password: hunter2}",
	} {
		s, err := Parse([]byte("services: {node: {credentials: " + credentials + "}}"))
		if err == nil {
			err = s.Validate()
		}
		if err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want an error without the password", credentials, err)
		}
	}
}

func TestAFailureBeforeARestartKeepsTheContainer(t *testing.T) {
	w := newWorld(t)
	deploy := func(tag string, answer error) (calls int, err error) {
		d := w.deployer(w.withImage("example.com/paradox:" + tag))
		d.BeforeRestart = func(context.Context, Survey) error { calls++; return answer }
		_, _, err = d.Run(t.Context())

		return calls, err
	}

	if calls, err := deploy("1", errNo); calls != 0 || err != nil {
		t.Errorf("a new node: got %d calls, %v, want none", calls, err)
	}

	before := w.one().Updates
	_, err := deploy("2", errNo)
	wantError(t, err, errNo)
	if got := w.one().Updates; got != before {
		t.Errorf("after a failure: got %d updates, want %d", got, before)
	}
	if calls, err := deploy("2", nil); calls != 1 || err != nil {
		t.Errorf("an update: got %d calls, %v, want 1", calls, err)
	}
}

func TestAnUpdateThatIsStuckIsReportedInTime(t *testing.T) {
	w := newWorld(t)
	w.must()
	w.server.Running(map[string]any{"services": map[string]any{"node": map[string]any{"total": 1}}})

	d, now := w.deployer(w.withImage("example.com/paradox:2")), time.Now()
	d.Wait, d.Now = defaultWait, func() time.Time { now = now.Add(10 * time.Second); return now }
	_, _, err := d.Run(t.Context())
	wantError(t, err, ErrNotReady, stuckAdvice)
	if strings.Contains(err.Error(), "corrected file") || !slices.Contains(w.op.notes, stuckAdvice+".") {
		t.Errorf("got %v after the notes %q, want an early warning and no advice to send a file", err, w.op.notes)
	}
}

func TestALongPasswordIsHiddenInARefusalThatIsCutShort(t *testing.T) {
	w, token := newWorld(t), strings.Repeat("hunter2-", maxMessage)
	quoting := akashtest.Says(http.StatusBadRequest, `{"message":"near `+token+`"}`)
	w.server.On(http.MethodPost, "/v1/deployments", quoting)
	file := w.withImage(shippedImage + "\n    credentials: {host: ghcr.io, username: you, password: " + token + "}")
	if _, _, err := w.deployer(file).Run(t.Context()); err == nil || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("got %v, want an error without the password", err)
	}
}

func TestCredentialsDoNotMakeAFileDifferFromItself(t *testing.T) {
	for _, extra := range []string{"attributes: {}", "signedBy: {}", "attributes: {tier: 1.0}"} {
		w := newWorld(t)
		file := strings.Replace(w.withPrivateImage(registrytest.New(t), registrytest.Password),
			"      pricing:", "      "+extra+"\n      pricing:", 1)
		if _, _, err := w.deployer(file).Run(t.Context()); err != nil || !strings.Contains(file, extra) {
			t.Errorf("%s: got %v, want a lease", extra, err)
		}
	}
}

func TestAnUpdateToAProgramThatTheImageLacksIsNotSent(t *testing.T) {
	w := newWorld(t)
	w.must()
	deployer := func(program string) *Deployer {
		return w.deployer(strings.Replace(w.file(), "- /paradox\n", "- "+program+"\n", 1))
	}

	_, _, err := deployer("paradox").Run(t.Context())
	wantError(t, err, ErrImage, "/paradox")
	_, err = deployer("paradox").Plan(t.Context())
	wantError(t, err, ErrImage, "/paradox")
	if got := w.one().Updates; got != 1 {
		t.Errorf("got %d updates, want only that of the first run", got)
	}

	own := deployer("/bin/paradox")
	own.SkipImageCheck = true
	upgrade := w.deployer(strings.Replace(own.SDL, "paradox:0.13.0", "paradox:0.13.1", 1))
	for _, d := range []*Deployer{own, upgrade, deployer("/paradox")} {
		if _, _, err := d.Run(t.Context()); err != nil {
			t.Errorf("got %v for the file\n%s\nwant it sent", err, d.SDL)
		}
	}
}

func TestARefusalDoesNotQuoteTheUsername(t *testing.T) {
	for _, c := range []struct{ username, message, want string }{
		{"acme-puller", "near username: acme-puller, line 4", "near username: …, line 4"},
		{"in", "invalid login 'in'", "invalid login '…'"},
		{"acme-puller", strings.Repeat(".", maxMessage-4) + "acme-puller", "..…"},
	} {
		w := newWorld(t)
		quoting := akashtest.Says(http.StatusBadRequest, `{"message":"`+c.message+`"}`)
		w.server.On(http.MethodPost, "/v1/deployments", quoting)
		file := w.withImage(shippedImage +
			"\n    credentials: {host: ghcr.io, password: hunter2, username: " + c.username + "}")
		if _, _, err := w.deployer(file).Run(t.Context()); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want an error with %q", err, c.want)
		}
	}
}
