package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
)

func TestShortNamesAreTheSameCommands(t *testing.T) {
	k, err := newParser(new(cli))
	must(t, err)
	types := map[string]string{}
	for _, n := range k.Model.Leaves(false) {
		types[n.Path()] = n.Target.Type().String()
	}

	var found []string
	for _, n := range k.Model.Children {
		if long := n.Tag.Get("short-for"); long != "" {
			found = append(found, n.Name)
			if types[n.Name] != types[long] {
				t.Errorf("%s: got %s, want %s, as %s has", n.Name, types[n.Name], types[long], long)
			}
		}
	}
	if got, want := strings.Join(found, " "), "pay balance deposit withdraw"; got != want {
		t.Errorf("got the short names %q, want %q", got, want)
	}
}

func TestHelpIsACommand(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	for line, same := range map[string]string{
		"help": "", "help help": "", "help --help": "", "help pay": "pay", "help testnet chain": "testnet chain",
		"wallet help": "wallet", "wallet help deposit": "wallet deposit",
	} {
		want := s.expect(exitOK, "Usage:", append(strings.Fields(same), "--help")...)
		if got := s.expect(exitOK, "", strings.Fields(line)...); got != want {
			t.Errorf("%s: got\n%s\nwant\n%s", line, got, want)
		}
	}

	s.expect(exitUsage, "nonsense", "help", "nonsense")
	s.expect(exitUsage, "unexpected argument help", "pay", "1", "USD", "bob", "help")
}

// frontOf serves a scripted node under a prefix, with its network file and pages.
func frontOf(t *testing.T, d *scriptedNode, prefix string) *httptest.Server {
	t.Helper()
	mux := http.NewServeMux()
	mux.HandleFunc("/api/", d.serve)
	mux.HandleFunc("/api/faucet", http.NotFound)
	mux.HandleFunc("/network.json", func(w http.ResponseWriter, _ *http.Request) { w.Write(d.founder.file.JSON()) })
	mux.HandleFunc("/api/network", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"hash":%q}`, d.founder.file.Hash())
	})
	mux.HandleFunc("/health", func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
	})
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<!doctype html>") })

	server := httptest.NewServer(http.StripPrefix(prefix, mux))
	t.Cleanup(server.Close)
	return server
}

func TestInitTakesAnyPageOfANode(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	d := newScriptedNode(t)
	for _, prefix := range []string{"", "/market/eu"} {
		host := frontOf(t, d, prefix).URL
		node := host + prefix
		for _, page := range []string{
			"", "/#top", "/network.json", "/wallet", "/wallet/", "/wallet?try", "/wallet#pay?amount=5", "/round/7",
			"/wallet/" + d.me.String() + "/7", "/item/" + d.me.String() + "/a.json", "/rounds?after=3", "/health",
		} {
			s := newShell(t)
			s.expect(exitOK, "this home asks "+host, "init", "--network", node+page, "--hash", d.net.Hash.String())

			settings, err := os.ReadFile(filepath.Join(s.home, ".paradox", "config.toml"))
			if want := "remote_node = '" + node + "'"; !strings.Contains(string(settings), want) {
				t.Errorf("%s: got the settings %s, %v, want %s", page, settings, err, want)
			}
		}

		newShell(t).expect(exitUsage, "another hash", "init", "--network", node+"/wallet", "--hash", intent.Hash{1}.String())
	}
}

func TestInitRemembersOnlyANodeAndFollowsItsRedirect(t *testing.T) {
	d := newScriptedNode(t)
	node := frontOf(t, d, "").URL
	moved := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, node+r.URL.Path, http.StatusMovedPermanently)
	}))
	defer moved.Close()
	files := serveTexts(t, map[string]string{"/network.json": string(d.founder.file.JSON())})

	for address, want := range map[string]string{moved.URL: node, files.URL: ""} {
		s := newShell(t)
		s.expect(exitOK, "", "init", "--network", address, "--yes")
		s.expect(exitOK, fmt.Sprintf("remote_node = %q", want), "config")
	}
	newShell(t).expect(exitUsage, "not an http or https address", "config", "set", "remote_node", "ftp://127.0.0.1",
		"--home", t.TempDir())
}

func TestAHomePaysThroughItsRemoteNodeUnlessItsOwnRuns(t *testing.T) {
	d := newScriptedNode(t)
	remote := frontOf(t, d, "")
	home := filepath.Join(d.home, "payer")
	d.expect(exitOK, "", "init", "--home", home, "--network", remote.URL, "--yes")

	// The port of the home's own node has a node of its network, or of another.
	var ours atomic.Bool
	var posts atomic.Int32
	own := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			posts.Add(1)
		}
		if ours.Load() {
			remote.Config.Handler.ServeHTTP(w, r)
			return
		}
		fmt.Fprintf(w, `{"hash":%q}`, intent.Hash{1})
	}))
	defer own.Close()
	d.env = []string{"PARADOX_HOME=" + home, "PARADOX_API_LISTEN=" + own.Listener.Addr().String()}

	pay := func(when string, wantOwn, wantAll int32) {
		t.Helper()
		d.expect(exitOK, "pending", "pay", fmt.Sprint(wantAll), "USD", intent.Key{9}.String(), "--key", d.key, "--yes",
			"--nonce", fmt.Sprint(wantAll))
		if posts.Load() != wantOwn || d.taken.Load() != wantAll {
			t.Errorf("%s: got %d of %d payments at the home's port, want %d of %d",
				when, posts.Load(), d.taken.Load(), wantOwn, wantAll)
		}
	}
	pay("with another network at the port", 0, 1)
	ours.Store(true)
	pay("while its node runs", 1, 2)
	own.Close()
	pay("after its node has stopped", 1, 3)

	// Another node's state is no answer to these, and --node is never replaced.
	for _, line := range []string{"status", "health", "peers", "asks --node " + own.URL} {
		d.expect(exitUnreachable, own.URL, strings.Fields(line)...)
	}

	remote.Close()
	d.expect(exitUnreachable, remote.URL, "asks")
	d.env = append(d.env, "PARADOX_REMOTE_NODE="+strings.Replace(remote.URL, "//", "//me:secret@", 1))
	if code, _, said := d.run("asks"); code != exitUnreachable || strings.Contains(said, "secret") {
		t.Errorf("got exit %d and %q, want %d and no password", code, said, exitUnreachable)
	}
}
