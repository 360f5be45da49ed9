package cli

import (
	"errors"
	"io/fs"
	"net"
	"net/http"
	"syscall"

	"github.com/phantom-paradox/paradox/akash"
	"github.com/phantom-paradox/paradox/chain/inspect"
	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/internal/filelock"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/netting/command"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/audit"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/setup"
	"github.com/phantom-paradox/paradox/node/snapshot"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/testnet"
	"github.com/phantom-paradox/paradox/testnet/faucet"
)

// The exit codes. Scripts branch on them, so they never change their meaning. docs/cli.md documents them.
const (
	exitOK          = 0
	exitFailed      = 1 // the operation failed
	exitUsage       = 2 // bad input: a flag, a file, a setting
	exitUnreachable = 3 // the node, or every RPC endpoint, does not answer
	exitUnhealthy   = 4 // the answer reports a problem, or a check found a difference
	exitInUse       = 5 // a home, key or port is taken
)

// errInput marks invalid input to a command.
var errInput = errors.New("bad input")

// errUnhealthy marks an answer that reports a problem.
var errUnhealthy = errors.New("not healthy")

// errMismatch marks a check that found a difference.
var errMismatch = errors.New("check failed")

// codeOf maps an error to its exit code. A flag, a file or a setting that the user can correct is bad input, whichever command
// finds it.
func codeOf(err error) int {
	switch {
	case errors.Is(err, errInterrupted): // whatever was being read
		return exitFailed
	case is[*config.Error](err), is[*network.Error](err), is[*testnet.OptionError](err), errors.Is(err, errInput),
		errors.Is(err, draft.ErrDraft), errors.Is(err, chainrpc.ErrWrongCluster), errors.Is(err, wallet.ErrNoVault), errors.Is(err, wallet.ErrNoWallet),
		errors.Is(err, akash.ErrFixed),
		errors.Is(err, akash.ErrKey), errors.Is(err, akash.ErrNoDeployment), errors.Is(err, akash.ErrNoSecret),
		errors.Is(err, setup.ErrNetworkFile), errors.Is(err, command.ErrInput), errors.Is(err, netting.ErrCase), errors.Is(err, netting.ErrObligations):
		return exitUsage
	case is[*records.NetworkError](err):
		return exitUsage
	case errors.Is(err, akash.ErrClosed), errors.Is(err, akash.ErrNotReady), errors.Is(err, akash.ErrReclaiming):
		return exitUnhealthy
	case errors.Is(err, client.ErrUnreachable), errors.Is(err, audit.ErrNoProgress), errors.Is(err, akash.ErrUnreachable), errors.Is(err, faucet.ErrUnreachable), errors.Is(err, chainrpc.ErrNoEndpoint), errors.Is(err, testnet.ErrNotRunning):
		return exitUnreachable
	case errors.Is(err, setup.ErrUnreachable):
		return exitUnreachable
	case errors.Is(err, errUnhealthy), errors.Is(err, errMismatch), errors.Is(err, inspect.ErrProgram), errors.Is(err, testnet.ErrUnexpected), errors.Is(err, ledger.ErrSnapshot):
		return exitUnhealthy
	case is[*testnet.InUseError](err), errors.Is(err, setup.ErrInitialised), errors.Is(err, akash.ErrBusy), errors.Is(err, keys.ErrExists),
		errors.Is(err, storage.ErrLocked), errors.Is(err, filelock.ErrHeld), errors.Is(err, snapshot.ErrHasState), errors.Is(err, faucet.ErrInUse), errors.Is(err, syscall.EADDRINUSE):
		return exitInUse
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, keys.ErrMissing), errors.Is(err, keys.ErrPermissions), errors.Is(err, keys.ErrDamaged),
		errors.Is(err, keys.ErrSealed), errors.Is(err, keys.ErrPassphrase), errors.Is(err, client.ErrUnknown), errors.Is(err, client.ErrNoNode),
		errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.ENOTDIR), errors.Is(err, syscall.EISDIR), is[*net.AddrError](err), isBadRequest(err):
		return exitUsage
	default:
		return exitFailed
	}
}

// isBadRequest reports whether a node refused what it was asked because of how it was asked.
func isBadRequest(err error) bool {
	p, ok := errors.AsType[*client.Problem](err)
	return ok && p.StatusCode == http.StatusBadRequest
}

func is[T error](err error) bool {
	_, ok := errors.AsType[T](err)
	return ok
}
