package akash

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/akash/akashtest"
)

func TestSecretsOutliveUpdates(t *testing.T) {
	w := newWorld(t)
	file := strings.Replace(w.file(), "PARADOX_LOG_FORMAT=json", "PINATA_JWT="+SecretReference("PINATA_JWT"), 1)
	deploy := func(values map[string]string, want string) {
		t.Helper()
		d := w.deployer(file)
		d.Secrets = values
		if _, _, err := d.Run(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(w.one().Secrets); got != want {
			t.Errorf("the Console holds %s, want %s", got, want)
		}
	}

	deploy(map[string]string{"PINATA_JWT": "one"}, "map[PINATA_JWT:one]")
	file = strings.Replace(file, "paradox:0.13.0", "paradox:0.13.1", 1)
	deploy(nil, "map[PINATA_JWT:one]")

	file = strings.Replace(file, "    env:\n", "    env:\n      - SENTRY_DSN="+SecretReference("SENTRY_DSN")+"\n", 1)
	_, _, err := w.deployer(file).Run(t.Context())
	wantError(t, err, ErrNoSecret, "SENTRY_DSN")
	deploy(map[string]string{"SENTRY_DSN": "two"}, "map[PINATA_JWT:one SENTRY_DSN:two]")
	if n := w.server.Calls("PUT"); n != 0 {
		t.Errorf("got %d deprecated updates, want none", n)
	}

	// A patch cannot move a volume, so the whole file goes out, with all values.
	file = strings.Replace(file, "mount: /data", "mount: /data/paradox", 1)
	deploy(map[string]string{"PINATA_JWT": "new", "SENTRY_DSN": "two"}, "map[PINATA_JWT:new SENTRY_DSN:two]")
	if got := w.one().SDL; !strings.Contains(got, "mount: /data/paradox") {
		t.Errorf("the provider has\n%s\nwant the new mount", got)
	}
}

func TestAnUpdateRemovesVariablesAndChangesArguments(t *testing.T) {
	for _, older := range []bool{false, true} {
		w := newWorld(t)
		if older {
			w.server.Older()
		}

		w.must()
		file := strings.NewReplacer("      - PARADOX_LOG_FORMAT=json\n", "", "- --init", "- --await-keys").Replace(w.file())
		if _, _, err := w.deployer(file).Run(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := w.one().SDL; strings.Contains(got, "LOG_FORMAT") || !strings.Contains(got, "--await-keys") {
			t.Errorf("without a stored definition %v: the provider has\n%s\nwant the changed file", older, got)
		}
	}
}

func TestAPatchAddsChangesAndRemovesCredentials(t *testing.T) {
	w := newWorld(t)
	w.must()

	for _, password := range []string{"the-first", "the-second", ""} {
		file := w.file()
		if password != "" {
			file = w.withImage(shippedImage + "\n    credentials: {host: ghcr.io, username: you, password: " + password + "}")
		}
		if _, _, err := w.deployer(file).Run(t.Context()); err != nil {
			t.Fatal(err)
		}

		got := w.one().SDL
		if !strings.Contains(got, password) || strings.Contains(got, "credentials:") != (password != "") {
			t.Errorf("the provider has\n%s\nwant the password %q", got, password)
		}
	}

	if n := w.server.Calls("PUT"); n != 0 {
		t.Errorf("got %d deprecated updates, want none", n)
	}
}

func TestWhatProvidersBidOnCannotChange(t *testing.T) {
	w := newWorld(t)
	w.must()
	for says, change := range map[string][2]string{
		"the price":     {"amount: 38", "amount: 50"},
		"the resources": {"size: 10Gi", "size: 20Gi"},
		"min_window":    {"\nservices:", "\nreclamation:\n  min_window: 168h\nservices:"},
		"params.tee":    {"    params:\n", "    params:\n      tee: cpu\n"},
	} {
		d := w.deployer(strings.Replace(w.file(), change[0], change[1], 1))
		_, _, err := d.Run(t.Context())
		wantError(t, err, ErrFixed, says)
		_, err = d.Plan(t.Context())
		wantError(t, err, ErrFixed, says)
	}

	if n := w.one().Updates; n != 1 || len(w.op.asked) != 2 {
		t.Errorf("got %d updates and the questions %q, want only those of the first run", n, w.op.asked)
	}
}

func TestAnOverdrawnDeploymentCanBeSeenAndClosed(t *testing.T) {
	w := newWorld(t)
	w.must()
	w.server.Change(func(all []*akashtest.Deployment) { all[0].Overdrawn = 0.25 })
	_, lot, err := w.deploy()
	if err != nil {
		t.Fatal(err)
	}
	if got, err := lot.Escrow.State.Funds[0].Value(); got != -250_000 || err != nil {
		t.Errorf("got funds of %v, %v, want -250000", got, err)
	}

	other := w.deployer(w.file())
	other.Home = t.TempDir()
	if _, _, err := other.Run(t.Context()); err != nil {
		t.Errorf("a second deployment in the account: got %v, want success", err)
	}
	if _, err := w.deployer("").Close(t.Context()); err != nil || w.server.Deployments()[0].State != "closed" {
		t.Errorf("got %v, want it closed", err)
	}
}

func TestCloseEndsALeaseWhoseStatusIsUnreadable(t *testing.T) {
	w := newWorld(t)
	w.must()
	w.server.On(http.MethodGet, "/v1/deployments/", akashtest.Says(http.StatusOK, `{"data":{"leases":7}}`))
	if _, err := w.deployer("").Close(t.Context()); err != nil || w.one().State != "closed" {
		t.Errorf("got %v and a deployment that is %s, want it closed", err, w.one().State)
	}
}

func TestCloseAtAnotherAPIForgetsNothing(t *testing.T) {
	w := newWorld(t)
	w.must()
	d := w.deployer("")
	_, d.Console = newServer(t)
	if _, err := d.Close(t.Context()); err == nil {
		t.Error("got success, want an error")
	}
	if _, err := LoadState(w.home); err != nil {
		t.Errorf("got %v, want the home to remember its deployment", err)
	}
}

func TestAnUnreachableProviderIsPassedOver(t *testing.T) {
	w := newWorld(t)
	w.server.Silence(akashtest.Cheap)
	d := w.deployer(w.file())
	d.Provider = akashtest.Cheap
	s, _, err := d.Run(t.Context())
	wantError(t, err, ErrNoOffer, "does not answer")
	if s.Lease != nil {
		t.Errorf("the home remembers the lease %+v, want none", s.Lease)
	}

	w.must()
	if got, asked := w.one().Lease, w.server.Calls("POST /v1/leases"); got != akashtest.Dear || asked != 3 {
		t.Errorf("got a lease of %s after %d requests, want %s after 3", got, asked, akashtest.Dear)
	}
}

func TestAFileInAKTGetsBidsInACT(t *testing.T) {
	w := newWorld(t)
	if _, err := w.impatient(strings.Replace(w.file(), "denom: uact", "denom: uakt", 1)); err != nil {
		t.Errorf("got %v, want a lease", err)
	}
}

func TestA403NamesItsCause(t *testing.T) {
	s, c := newServer(t)
	for code, want := range map[string]struct {
		says       string
		key, funds bool
	}{
		"project_budget_exceeded":  {"monthly budget", false, true},
		"fair_use_policy_required": {"Fair Use Policy", false, false},
		"forbidden":                {"a trial has limits", false, false},
		"organization_forbidden":   {"look at the key", true, false},
	} {
		s.On(http.MethodPost, "/v1/deployments", akashtest.Says(http.StatusForbidden, `{"code":"`+code+`"}`))
		_, err := c.Create(t.Context(), "sdl", 5, nil)

		if err == nil || !strings.Contains(err.Error(), want.says) ||
			errors.Is(err, ErrKey) != want.key || errors.Is(err, ErrFunds) != want.funds {
			t.Errorf("%s: got %v, want %+v", code, err, want)
		}
	}
}

func TestANewValueOfASecretIsSentWithAnUnchangedFile(t *testing.T) {
	for _, file := range []*strings.Replacer{
		strings.NewReplacer("PARADOX_LOG_FORMAT=json", "PINATA_JWT="+SecretReference("TOKEN")),
		strings.NewReplacer(shippedImage,
			shippedImage+"\n    credentials: {host: ghcr.io, username: you, password: '"+SecretReference("TOKEN")+"'}"),
	} {
		w := newWorld(t)
		for i, value := range []string{"the first", "the second", "the second", ""} {
			d := w.deployer(file.Replace(w.file()))
			d.Secrets = map[string]string{"TOKEN": value}

			if p, err := d.Plan(t.Context()); err != nil || p.Update != (i == 1) {
				t.Errorf("run %d: got the plan %+v, %v, want an update only for a new value", i, p, err)
			}
			if _, _, err := d.Run(t.Context()); err != nil {
				t.Fatal(err)
			}
		}

		if d := w.one(); d.Secrets["TOKEN"] != "the second" || d.Updates != 2 {
			t.Errorf("got the secrets %v after %d updates, want the second value after 2", d.Secrets, d.Updates)
		}
	}
}
