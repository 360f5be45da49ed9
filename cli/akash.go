package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"time"

	"github.com/phantom-paradox/paradox/akash"
	"github.com/phantom-paradox/paradox/cli/internal/akashkeys"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/node/config"
)

type akashCmd struct {
	Practice akashPracticeCmd `cmd:"" help:"Run a local Console API, to try these commands without an account."`
	SDL      akashSDLCmd      `cmd:"" name:"sdl" help:"Print a deployment file for a node configured like this one."`
	Validate akashValidateCmd `cmd:"" help:"Check a deployment file, and that its node can start."`
	Cost     akashCostCmd     `cmd:"" help:"Calculate what a deployment costs."`
	Deploy   akashDeployCmd   `cmd:"" help:"Create, continue or update the deployment, and start its node."`
	Status   akashStatusCmd   `cmd:"" help:"Show the deployment's state, cost and addresses."`
	Logs     akashLogsCmd     `cmd:"" help:"Show the node's log, read from its provider."`
	Backup   akashBackupCmd   `cmd:"" help:"Write the deployed node's keys, or a whole testnet, to a sealed file."`
	Restore  akashRestoreCmd  `cmd:"" help:"Send a backup to a deployment that waits for keys."`
	Move     akashMoveCmd     `cmd:"" help:"Move a node's keys and state from one deployment to another."`
	Ask      akashAskCmd      `cmd:"" help:"Ask a public testnet to make the deployed node a member."`
	Admit    akashAdmitCmd    `cmd:"" help:"Make a friend's node a member of the deployed testnet."`
	Remove   akashRemoveCmd   `cmd:"" help:"Take a friend's node out of the deployed testnet's committee."`
	Close    akashCloseCmd    `cmd:"" help:"Close the deployment and delete its volume."`
}

// akashFlags are the flags of all commands that call Akash about a home's deployment.
type akashFlags struct {
	Home    string        `help:"The home that remembers the deployment." placeholder:"DIR"`
	Timeout time.Duration `default:"90s" help:"Time limit for each request to the Console API."`
}

// console returns a client of Akash's API. chain is an endpoint of Akash's chain; "" is the default.
func (f akashFlags) console(a *app, c *config.Loaded, chain string) (_ *akash.Console, err error) {
	key := c.Akash.Key
	if key == "" && c.Akash.KeyFile != "" {
		if key, err = firstLine(c.Akash.KeyFile); err != nil {
			return nil, badInput("akash.key_file: %w", err)
		}
	}

	if key == "" {
		return nil, usererr.Advise(badInput("no API key"),
			usererr.Prose("make one at https://console.akash.network under Settings, API Keys, and "+
				"put it in PARADOX_AKASH_KEY or in a file that PARADOX_AKASH_KEY_FILE names"),
			usererr.Command("or practise without an account", "akash", "practice"))
	}

	console, err := akash.NewConsole(akash.ConsoleConfig{
		API: c.Akash.API, Key: key, Timeout: f.Timeout, Chain: chain, Pause: a.akashPause,
	})
	return console, errInput.Wrap(err)
}

// keyKeeper returns the keeper of a home's copy of its deployed node's keys.
func (a *app) keyKeeper(console *akash.Console, home string) akashkeys.Keeper {
	return akashkeys.Keeper{Console: console, Home: home, Note: a.note}
}

const maxKeyFile = 4 << 10 // bytes; a key has some sixty

func firstLine(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	if info, err := f.Stat(); err == nil && info.Mode().IsRegular() && info.Mode().Perm()&0o077 != 0 && runtime.GOOS != "windows" {
		return "", fmt.Errorf("%s can be read by others (%v): chmod 600 %s", path, info.Mode().Perm(), path)
	}
	return userfile.FirstLine(f, maxKeyFile)
}

// usdPerUnit returns the price in US dollars of a millionth of each Akash currency: an ACT is a dollar of compute.
func usdPerUnit(akt float64) map[string]float64 {
	return map[string]float64{"uakt": akt / 1e6, "uact": 1 / 1e6}
}

func readSDL(path string) (*akash.SDL, error) {
	b, err := akash.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, usererr.Remedy(errInput.Wrap(err), "`paradox akash sdl > %s` writes one", path)
	}
	if err != nil {
		return nil, errInput.Wrap(err)
	}

	s, err := akash.Parse(b)
	if err == nil {
		err = s.Validate()
	}
	if err != nil {
		return nil, badInput("%s: %w", path, err)
	}
	return s, nil
}

// parseDeployedRun is the akashstart.RunParser of this program's own command line.
func parseDeployedRun(args []string) (flags map[string]any, getsKeys bool, err error) {
	cmd, flags, err := parseRun(args)
	if err != nil {
		return nil, false, err
	}

	return flags, cmd.Init || cmd.AwaitKeys, nil
}
