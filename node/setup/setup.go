// Package setup makes an operator's home directory, and reads from it the configuration of a node. It finds faults that a node would only
// notice later, and returns them with the field and the remedy.
//
// It also has the jobs that an operator runs beside a node: a whole audit of a network, and the export of a snapshot. Only these two start
// something, and end it before they return.
package setup

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/attempt"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/symlink"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
)

// ErrInitialised means that a home has keys already.
var ErrInitialised = usererr.InUse.Errorf("this home is initialised already")

// ErrNetworkFile means that a file is not a valid network file.
var ErrNetworkFile = usererr.Input.Errorf("bad input")

func badFile(format string, args ...any) error {
	return usererr.Mark(ErrNetworkFile, fmt.Errorf(format, args...))
}

// A Home describes the home that Init has made.
type Home struct {
	Dir     string      `json:"home"`
	Network string      `json:"network"`
	Hash    intent.Hash `json:"network_hash"`
	Member  bool        `json:"member"`  // whether the network file lists the key; a new one never is
	Signed  int         `json:"signed"`  // founders who have signed the network file: all of Members, or none
	Members int         `json:"members"` // founders
	keys.Public
}

// Init makes a home: keys with their vote log, the network file and a config.toml. It overwrites nothing.
// The keys come last, and until then it can be called again after a failure or a crash.
func Init(c *config.Config, networkFile []byte, bootstrap []string) (*Home, error) {
	return InitWith(c, networkFile, bootstrap, nil)
}

// InitWith is Init, and also writes settings into config.toml, as Remember does.
func InitWith(c *config.Config, networkFile []byte, bootstrap []string, settings map[string][]string) (*Home, error) {
	f, err := founded(networkFile)
	if err != nil {
		return nil, usererr.Mark(ErrNetworkFile, err)
	}
	if err := c.CheckNetwork(f); err != nil {
		return nil, err
	}
	if err := refuseOtherNetwork(c, f); err != nil {
		return nil, err
	}

	if err := CheckLinks(c); err != nil {
		return nil, err
	}
	if err := makeHome(c.Home); err != nil {
		return nil, err
	}

	if err := refuseInitialised(c, f); err != nil {
		return nil, err
	}

	pub, err := furnish(c, f, true, func() error {
		if err := writeConfig(c, bootstrap); err != nil {
			return fmt.Errorf("writing config.toml: %w", err)
		}
		return Remember(c.Home, settings)
	})
	if errors.Is(err, keys.ErrExists) {
		return nil, fmt.Errorf("%w: %w", ErrInitialised, err)
	}
	if err != nil {
		return nil, err
	}

	return describe(c, f, pub), nil
}

// Initialised describes the home that an InitWith for the network f has left. It writes nothing, and returns
// ErrInitialised if the home has keys but is not whole or is of another network.
func Initialised(c *config.Config, f *network.File) (*Home, error) {
	kept, err := LoadNetwork(c)
	if _, missing := os.Lstat(c.File()); err != nil || missing != nil || kept.Hash() != f.Hash() {
		return nil, fmt.Errorf("home: %s is there: %w; take another --home", c.KeyDir(), ErrInitialised)
	}

	k, err := keys.Load(c.KeyDir(), nil)
	if err != nil {
		return nil, err
	}
	pub, err := k.Public()
	if err != nil {
		return nil, err
	}
	return describe(c, f, pub), nil
}

func describe(c *config.Config, f *network.File, pub keys.Public) *Home {
	return &Home{Dir: c.Home, Network: f.Name, Hash: f.Hash(), Member: network.IndexOf(f.Members, pub.Member) >= 0,
		Signed: len(f.Signatures), Members: len(f.Members), Public: pub}
}

// refuseInitialised returns ErrInitialised if a home has files that Init writes, unless an unfinished
// Init for the same network has left them.
func refuseInitialised(c *config.Config, f *network.File) error {
	if keys.Unfinished(c.KeyDir()) {
		if kept, err := LoadNetwork(c); errors.Is(err, fs.ErrNotExist) || err == nil && kept.Hash() == f.Hash() {
			return nil
		}
	}

	for _, path := range []string{c.File(), c.NetworkFile()} {
		if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("home: %s is there: %w; take another --home", path, ErrInitialised)
		}
	}
	return nil
}

// writeConfig writes a new config.toml, or sets the first peers in the one that is there.
func writeConfig(c *config.Config, bootstrap []string) error {
	if _, err := os.Lstat(c.File()); err == nil {
		return Remember(c.Home, map[string][]string{"p2p.bootstrap": bootstrap})
	}
	return atomicfile.Write(c.File(), []byte(tomlOf(bootstrap)), 0o600)
}

// furnish writes a home, for init and run alike: its settings and network file unless f is nil, and new keys with
// their vote log if withKeys is set. The keys appear last, so a home with keys is whole.
func furnish(c *config.Config, f *network.File, withKeys bool, configure func() error) (pub keys.Public, err error) {
	complete := func() error {
		if f == nil {
			return nil
		}
		if err := configure(); err != nil {
			return err
		}
		if err := atomicfile.Write(c.NetworkFile(), f.JSON(), 0o600); err != nil {
			return fmt.Errorf("writing the network file: %w", err)
		}
		return nil
	}

	if err := CheckLinks(c); err != nil {
		return pub, err
	}
	if err := makeHome(c.Home); err != nil {
		return pub, err
	}
	if !withKeys {
		return pub, complete()
	}

	if keys.Unfinished(c.KeyDir()) {
		Tighten(c)
	}

	_, err = keys.Install(c.KeyDir(), func(k *keys.Keys) (err error) {
		if pub, err = k.Public(); err != nil {
			return err
		}
		if err := InitVoteLog(c.Home, pub.Member); err != nil {
			return err
		}
		return complete()
	})
	return pub, err
}

// Ensure makes keys, as Init does, if a home has none: a container's volume is empty at its first start. It reports whether it made keys. It
// never changes an existing key, even a damaged one.
func Ensure(c *config.Config) (made bool, err error) {
	entries, err := os.ReadDir(c.KeyDir())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	if len(entries) > 0 {
		return false, nil
	}
	if err := CheckHome(c); err != nil {
		return false, err
	}

	attempt.Forget(c.KeyDir()) // These keys are not the work of a command that was killed here.
	_, err = furnish(c, nil, true, nil)
	return err == nil, err
}

// makeHome makes the directory of a home, closed to other users, on a volume that may be empty.
func makeHome(home string) error {
	err := os.MkdirAll(home, 0o700)
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("home: %w; give the volume to the user who runs the node: %s",
			err, platform.Here.Grant(filepath.Dir(home), false))
	}
	if err != nil {
		return fmt.Errorf("home: %w", err)
	}
	return tighten(home)
}

// InitVoteLog makes the vote log that belongs to a new member key.
func InitVoteLog(home string, member intent.Key) error {
	c := config.Config{Home: home}
	return records.InitVoteLog(c.DataDir(), member)
}

func tomlOf(bootstrap []string) string {
	var b strings.Builder
	b.WriteString("# `paradox config` prints every key with its meaning and where its value comes from.\n\n[p2p]\nbootstrap = [")
	for n, s := range bootstrap {
		if n > 0 {
			b.WriteString(", ")
		}
		fmt.Fprintf(&b, "%q", s)
	}
	b.WriteString("]\nwallets = true\n")
	return b.String()
}

// NodeConfig returns the configuration of the node in a home. It calls ask for the passphrase of sealed keys.
func NodeConfig(c *config.Config, version string, log io.Writer, ask keys.Passphrase) (node.Config, error) {
	out := node.Config{Settings: c, Version: version}
	if err := cmp.Or(CheckLinks(c), private(c.Home)); err != nil {
		return out, err
	}
	var err error
	if out.File, err = LoadNetwork(c); err != nil {
		return out, err
	}
	if out.Keys, err = keys.Load(c.KeyDir(), ask); err != nil {
		return out, err
	}
	out.LogLevel = new(slog.LevelVar)
	out.Logger = Logger(c.Log, log, out.LogLevel)
	return out, nil
}

// private returns an error if other users can enter a home, which contains the keys, the vote log and the admin's token.
func private(home string) error {
	info, err := os.Stat(home)
	if err != nil || runtime.GOOS == "windows" {
		return nil //nolint:nilerr // the code that reads the home reports a missing one
	}
	if mode := info.Mode().Perm(); mode&0o077 != 0 {
		return &config.Error{Field: "home", Value: home, Problem: fmt.Sprintf("can be entered by other users (mode %04o), and holds keys", mode), Remedy: "Run chmod 0700 " + home + "."}
	}
	return nil
}

// tighten removes other users' access to a directory that becomes a home.
func tighten(home string) error {
	if err := errors.Join(os.Chmod(home, 0o700), platform.Restrict(home)); err != nil {
		return fmt.Errorf("home: close it to other users: %w; take a directory below it, which this user owns", err)
	}
	return nil
}

// LoadNetwork reads the network file of a home. It refuses one that is not that of the home's data.
func LoadNetwork(c *config.Config) (*network.File, error) {
	if err := symlink.Check(c.NetworkFile()); err != nil {
		return nil, fmt.Errorf("network: %w", err)
	}

	b, err := bounded.ReadFile(c.NetworkFile(), network.MaxFileBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, usererr.Remedy(fmt.Errorf("network: %w", err),
			"`paradox init --network FILE` creates a home from a network file")
	}
	if err != nil {
		return nil, fmt.Errorf("network: %w", err)
	}
	f, err := founded(userfile.StoredJSON(b))
	if err != nil {
		return nil, badFile("%s: %w", c.NetworkFile(), err)
	}
	if err := refuseOtherNetwork(c, f); err != nil {
		return nil, err
	}
	return f, c.CheckNetwork(f)
}

// founded parses a network file. It returns an error if only some of its founders have signed it.
func founded(b []byte) (*network.File, error) {
	f, err := network.Parse(b)
	if err != nil {
		return nil, err
	}
	return f, f.CheckFounders()
}

// Logger returns the node's logger. The configuration must be valid.
func Logger(c config.Log, w io.Writer, level *slog.LevelVar) *slog.Logger {
	if err := level.UnmarshalText([]byte(c.Level)); err != nil {
		level.Set(slog.LevelInfo)
	}
	opts := &slog.HandlerOptions{Level: level}
	if c.Format == "json" {
		return slog.New(slog.NewJSONHandler(w, opts))
	}
	return slog.New(slog.NewTextHandler(w, opts))
}
