package cli

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/akash/akashtest"
	"github.com/phantom-paradox/paradox/akash/practice"
)

// quickTenant is a tenant whose commands do not pause between requests.
func quickTenant(t *testing.T) (*shell, *akashtest.Console) {
	t.Helper()

	s, server := tenant(t)
	s.akashPause = time.Millisecond

	return s, server
}

// useKey replaces a tenant's API key.
func (s *shell) useKey(key string) { s.env[1] = "PARADOX_AKASH_KEY=" + key }

// writeSDL writes the file of `akash sdl` with some flags, and returns its path.
func (s *shell) writeSDL(flags ...string) string {
	s.t.Helper()

	path := filepath.Join(s.home, "node.yaml")
	must(s.t, os.WriteFile(path, []byte(s.expect(0, "", append([]string{"akash", "sdl"}, flags...)...)), 0o600))

	return path
}

// outage fails a request as often as a command repeats it.
func outage() []akashtest.Fault {
	return slices.Repeat([]akashtest.Fault{akashtest.Says(http.StatusBadGateway, "")}, 5)
}

func TestAkashForgetsOnlyWhatItHasSeenClosed(t *testing.T) {
	s, server := quickTenant(t)
	s.expect(0, "runs", deployArgs("--yes")...)

	s.useKey(practice.OtherKey)

	for _, args := range [][]string{{"akash", "close", "--yes"}, {"akash", "status"}, deployArgs("--yes")} {
		s.expect(4, "may still cost money", args...)
	}

	s.useKey(practice.Key)
	server.On(http.MethodDelete, "/v1/deployments", akashtest.Says(http.StatusOK, `{"data":{"success":true}}`))
	s.expect(1, "does not show it as closed", "akash", "close", "--yes", "--forget")
	s.expect(0, "Deployment 1001 is closed", "akash", "close", "--yes", "--forget")

	s.expect(0, "runs", deployArgs("--yes")...)
	s.useKey(practice.OtherKey)
	s.expect(0, "forgotten deployment 1002, and has not closed it", "akash", "close", "--yes", "--forget")
	s.expect(2, "has no deployment", "akash", "status")
}

func TestAkashKeepsALostCreationUnderAnotherKey(t *testing.T) {
	s, server := quickTenant(t)
	server.On(http.MethodPost, "/v1/deployments", server.After(func(w http.ResponseWriter, r *http.Request) bool {
		server.On(http.MethodGet, "/v1/deployments", outage()...)
		return akashtest.Drop(w, r)
	}))
	s.expect(3, "502", deployArgs("--yes")...)

	s.useKey(practice.OtherKey)
	s.expect(4, "with another key", deployArgs("--yes")...)
	s.expect(4, "with another key", "akash", "close", "--yes")

	s.useKey(server.RenewKey())
	s.expect(0, "Deployment 1001 is closed", "akash", "close", "--yes")
}

func TestAkashStatusFailsBeforeALeaseEnds(t *testing.T) {
	s, server := quickTenant(t)
	s.expect(0, "runs", deployArgs("--yes")...)

	for _, c := range []struct {
		runway, unsettled, limit int // in hours
		trial                    bool
		code                     int
		says                     string
	}{
		{21, 23, 21, false, 0, "0.9 days"},
		{19, 0, 99, false, 4, "last 19.0 more hours"},
		{2, 23, 99, false, 4, "last 2.0 more hours"},
		{48, 0, 3, false, 4, "remove the limit"},
		{48, 0, 99, true, 4, "on trial"},
	} {
		server.SetTrial(c.trial)
		server.Change(func(all []*akashtest.Deployment) {
			all[0].Runway = time.Duration(c.runway) * time.Hour
			all[0].Unsettled = time.Duration(c.unsettled) * time.Hour
			all[0].RuntimeEnds = s.clock().Add(time.Duration(c.limit) * time.Hour)
		})
		s.expect(c.code, c.says, "akash", "status")
	}

	s.expect(0, "warning: the lease ends soon", deployArgs("--yes")...)
	server.On(http.MethodGet, "/v1/wallets", outage()...)
	s.expect(0, "could not check whether the account is on trial", "akash", "status")
}

func TestANewLeaseMayWaitForItsFirstRefill(t *testing.T) {
	s, server := quickTenant(t)
	s.expect(0, "runs", deployArgs("--yes")...)

	for age, code := range map[time.Duration]int{time.Minute: 0, 179 * time.Minute: 0, 181 * time.Minute: 4} {
		server.Change(func(all []*akashtest.Deployment) {
			all[0].LeaseAge = age
			all[0].Unsettled = age
			all[0].Runway = 4*time.Hour - age
		})
		s.expect(code, "", "akash", "status")
	}

	server.On(http.MethodGet, "/v1/blocks", outage()...)
	s.expect(exitUnreachable, "cannot tell whether the funds last", "akash", "status")
}

func TestAkashNamesWhatKeepsProvidersFromBidding(t *testing.T) {
	s, server := quickTenant(t)
	server.SetTraits(practice.Cheap, practice.Traits{NoAddresses: true})
	server.SetTraits(practice.Dear, practice.Traits{LacksClass: "beta3"})

	s.expect(0, "pass --no-ip", deployArgs("--dry-run")...)
	s.expect(0, "knows 1 provider ", "akash", "deploy", s.writeSDL("--no-ip"), "--dry-run")
	s.expect(0, "knows 2 providers", "akash", "deploy", s.writeSDL("--no-ip", "--class=beta2"), "--dry-run")

	server.On(http.MethodPost, "/v1/deployments/validate", akashtest.Says(http.StatusNotFound, ""),
		akashtest.Says(http.StatusOK, `{"data":{"errors":[{"keyword":"sdl-reference"},{"path":"/a","message":"b"}]}}`))
	s.expect(0, "has not validated", deployArgs("--dry-run")...)
	s.expect(2, "would refuse the file: /a b", deployArgs("--dry-run")...)

	file := s.writeSDL("--min-window=168h", "--tee=cpu")
	for _, flag := range []string{"--no-ip", "--class", "--min-window", "--tee", "--price"} {
		s.expect(1, flag, "akash", "deploy", file, "--wait=1ns", "--yes")
	}
}

func TestAkashStatusDoesNotPassFundsThatItCouldNotCheck(t *testing.T) {
	s, server := quickTenant(t)
	s.expect(0, "runs", deployArgs("--yes")...)

	for runway, code := range map[time.Duration]int{2 * time.Hour: exitUnreachable, 48 * time.Hour: 0} {
		server.Change(func(all []*akashtest.Deployment) {
			all[0].Runway = runway
			all[0].Unsettled = 23 * time.Hour
		})
		server.On(http.MethodGet, "/v1/blocks", outage()...)
		s.expect(code, "502", "akash", "status")
	}
}
