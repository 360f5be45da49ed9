//go:build linux

package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// hasKeys is the error of a start that has read its keys, if its network file has no endpoint.
const hasKeys = "names no RPC endpoint"

// grantGroup does to a volume what Kubernetes does for a pod with fsGroup (pkg/volume/volume_linux.go).
func grantGroup(t *testing.T, volume string) {
	t.Helper()
	must(t, filepath.Walk(volume, func(path string, info fs.FileInfo, err error) error {
		if err != nil || info.Mode()&fs.ModeSymlink != 0 {
			return err
		}
		mode := info.Mode() | 0o660
		if info.IsDir() {
			mode |= fs.ModeSetgid | 0o110
		}
		return os.Chmod(path, mode)
	}))
}

// withoutEndpoints makes the shell's commands use a network file that has no endpoint.
func (s *shell) withoutEndpoints() (file string) {
	s.t.Helper()
	file = filepath.Join(s.home, "no-endpoints.json")
	must(s.t, os.WriteFile(file, s.someNetwork().JSON(), 0o600))
	s.env = []string{"PARADOX_NETWORK=" + file}
	return file
}

func TestAVolumeWithGroupAccessIsTightened(t *testing.T) {
	s := newShell(t)
	home := filepath.Join(s.home, "volume")
	pass, foreign := filepath.Join(home, "pass"), filepath.Join(home, "database-of-another-program")
	s.expect(exitOK, "is a home", "init", "--network", s.withoutEndpoints(), "--home", home)
	must(t, errors.Join(os.WriteFile(pass, []byte("some words\n"), 0o600), os.WriteFile(foreign, nil, 0o600)))
	must(t, os.Symlink(foreign, filepath.Join(home, "data", "link")))
	s.expect(exitOK, "sealed", "keys", "seal", filepath.Join(home, "keys", keys.MemberFile), "--passphrase-file", pass)
	s.env = append(s.env, "PARADOX_HOME="+home, "PARADOX_PASSPHRASE_FILE="+pass)

	for _, c := range []struct {
		code int
		says string
		args []string
	}{
		{exitUsage, hasKeys, []string{"run", "--init"}},
		{exitUsage, hasKeys, []string{"run", "--await-keys"}},
		{exitUsage, hasKeys, []string{"run"}},
		{exitOK, "member key", []string{"keys", "show"}},
		{exitOK, "BEGIN AGE", []string{"keys", "backup", "--seal", pass}},
		{exitOK, "BEGIN AGE", []string{"move", "out", "-", "--seal", pass, "--yes"}},
	} {
		grantGroup(t, home)
		s.expect(c.code, c.says, c.args...)

		must(t, filepath.Walk(home, func(path string, info fs.FileInfo, err error) error {
			if err == nil && info.Mode()&fs.ModeSymlink == 0 && (info.Mode()&0o020 != 0) != (path == foreign) {
				t.Errorf("%v: got the mode %v of %s, want only the node's files closed", c.args, info.Mode(), path)
			}
			return err
		}))
	}

	must(t, os.Chmod(home, 0o777))
	s.expect(exitUsage, "chmod 0700", "run")
	s.expect(exitUsage, hasKeys, "run", "--init")
}

// killAtChange runs a command, and kills it when the names in its home have been seen to change so
// many times. It reports whether the command had not put keys there by then.
func killAtChange(t *testing.T, cmd *exec.Cmd, home string, changes int) (unfinished bool) {
	t.Helper()
	p := begin(t, cmd)
	var last []string
	for changes > 0 {
		select {
		case <-p.done:
			return false
		default:
		}

		names, _ := filepath.Glob(filepath.Join(home, "*"))
		inside, _ := filepath.Glob(filepath.Join(home, "keys*", "*"))
		if names = append(names, inside...); !slices.Equal(names, last) {
			last, changes = names, changes-1
		}
	}

	cmd.Process.Kill()
	<-p.done
	entries, _ := os.ReadDir(filepath.Join(home, "keys"))
	return len(entries) == 0
}

// voteLoss returns what the vote log of a home's keys lacks.
func voteLoss(t *testing.T, home string) records.Loss {
	t.Helper()
	c := config.Config{Home: home}
	k, err := keys.Load(c.KeyDir(), nil)
	must(t, err)
	public, err := k.Public()
	must(t, err)
	store, err := storage.Open(c.DataDir(), storage.Options{})
	must(t, err)
	defer store.Close()
	log, err := records.OpenVoteLog(store, public.Member)
	must(t, err)
	defer log.Close()
	return log.Loss()
}

func TestAKilledCommandLeavesAHomeFromWhichItGoesOn(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	file, old, pass := s.withoutEndpoints(), filepath.Join(s.home, "old"), filepath.Join(s.home, "pass")
	backup, moved := filepath.Join(s.home, "backup"), filepath.Join(s.home, "node.move")
	must(t, os.WriteFile(pass, []byte("some words\n"), 0o600))
	s.expect(exitOK, "", "keys", "new", "--home", old)
	must(t, os.WriteFile(backup, []byte(s.expect(exitOK, "", "keys", "backup", "--home", old, "--seal", pass)), 0o600))
	s.expect(exitOK, "", "move", "out", moved, "--home", old, "--seal", pass, "--yes")
	endpoint := endpointOf(t, s.someNetwork().Cluster)

	for name, c := range map[string]struct {
		args   []string
		code   int
		says   string
		silent bool
		waiver records.Waiver
	}{
		"init":    {args: []string{"init", "--network", file, "--rpc", endpoint}},
		"run":     {args: []string{"run", "--init"}, code: exitUsage, says: hasKeys},
		"restore": {args: []string{"keys", "restore", backup, "--passphrase-file", pass}, silent: true},
		"move":    {args: []string{"move", "in", moved, "--passphrase-file", pass}, silent: true, waiver: records.Carried},
	} {
		for changes, unfinished := 1, true; unfinished; changes++ {
			home := filepath.Join(s.home, fmt.Sprint(name, changes))
			args := append(slices.Clone(c.args), "--home", home)

			cmd := paradox(t, args...)
			cmd.Env = append(cmd.Env, s.env...)
			if unfinished = killAtChange(t, cmd, home, changes); unfinished {
				s.expect(c.code, c.says, args...)
			}

			if got := voteLoss(t, home); (got.Reason != "") != c.silent || got.Waiver != c.waiver {
				t.Errorf("%s: got the loss %+v, want one: %t, with the waiver %d", home, got, c.silent, c.waiver)
			}
			if name == "init" {
				s.expect(exitOK, fmt.Sprintf("chain.rpc = [%q]", endpoint), "config", "--home", home)
			}
		}
	}
}
