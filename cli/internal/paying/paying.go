// Package paying sends a command's intent through the outbox of its wallet, so that no repeat of the command pays
// twice.
//
// [Payer.Send] gives a payment a reference if its user has not, stops at a doubt whether it is paid, and submits it.
// The command words the [Outcome], waits for the intent if it wants to, and then calls [Outcome.Close].
package paying

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

// quietLockWait is how long a command waits for the outbox without saying so.
const quietLockWait = 3 * time.Second

// ErrReadOnly means that the home cannot store what would be signed.
var ErrReadOnly = usererr.Input.Errorf(
	"the home cannot be written, so a repeat could count twice, and nothing was signed")

// A Payer sends intents for a home. All fields are required.
type Payer struct {
	Home string
	Node *client.Client
	File *network.File
	// Others are the home's other networks, of which there may be none.
	Others []networks.Network
	Now    func() time.Time
	// Timeout limits each step that waits for a node, and HeightTimeout each that can wait for a height.
	Timeout, HeightTimeout time.Duration

	User User
}

// A User is the side of a command that asks, signs and reports. No time limit runs while it is asked.
type User interface {
	// Sign signs an order's intent. shown is the nonce under which it has signed that intent before, or 0. warning names
	// an earlier payment that this one may repeat, or is empty.
	Sign(ctx context.Context, i *intent.Intent, shown uint64, warning string) (*intent.Signed, error)
	// SignCancel signs a cancel that makes way for the order.
	SignCancel(ctx context.Context, cancel *intent.Intent) (*intent.Signed, error)
	// Upkeep returns the upkeep of the signing key.
	Upkeep(ctx context.Context) client.Upkeep
	// Continues asks whether the order is the retry of an unfinished one. It returns an error if the user cannot say.
	Continues(ctx context.Context, earlier *UnfinishedError) (bool, error)
	// Retries reports whether to send an intent again whose refusal may pass soon. last is the refusal before, if any.
	Retries(ctx context.Context, i *intent.Intent, refusal, last client.Result) bool

	// CheckAsk returns an error if an ask that the outbox does not have yet must not be signed.
	CheckAsk(ctx context.Context, ask *intent.Intent) error

	// WarnOfPrice is [client.Owner.Warn].
	WarnOfPrice(ctx context.Context, seller intent.Key, price client.Price)
	// Note reports progress or a warning, as a line.
	Note(format string, args ...any)
}

// An Order is what a command wants sent.
type Order struct {
	Intent intent.Intent
	// Reference names a payment or an ask. If it is empty, the payer makes one.
	Reference string
	// Renew signs the reference again if it has ended unpaid.
	Renew bool
	// PayAgain pays in spite of any [DoubtError].
	PayAgain bool
	// Replaces is the ask whose price the intent changes, or nil.
	Replaces *intent.ID
}

// needsReference reports whether the order is named by its user, or else by its command.
func (o *Order) needsReference() bool {
	return o.Intent.Kind == intent.Pay || (o.Intent.Kind == intent.Ask && o.Replaces == nil)
}

// OutboxDir returns the directory in which a home keeps what a wallet has signed.
func OutboxDir(home string, n *intent.Network, wallet intent.Key) string {
	return networks.OutboxDir(home, n.Hash, wallet)
}

// OpenOutbox opens an outbox, and waits up to a limit while another command has it. It notes a long wait.
func OpenOutbox(
	ctx context.Context, node *client.Client, dir string, limit time.Duration, note func(string, ...any),
) (*client.Outbox, error) {
	await := func(limit time.Duration) (*client.Outbox, error) {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()

		return node.AwaitOutbox(ctx, dir, client.OutboxOptions{Exempt: true}) // The commands search the history.
	}

	box, err := await(min(limit, quietLockWait))
	if errors.Is(err, usererr.InUse) && ctx.Err() == nil && limit > quietLockWait {
		note("waiting for another command of this wallet\n")

		box, err = await(limit - quietLockWait)
	}

	if err == nil {
		paymenthistory.MakeFiles(dir)
	}

	return box, err
}

// EndOffer is [client.EndOffer] for a home. One that cannot be written offers nothing again.
func EndOffer(home string, n *intent.Network, wallet intent.Key, nonce uint64) (*intent.Signed, error) {
	latest, err := client.EndOffer(OutboxDir(home, n, wallet), wallet, nonce)
	if isReadOnly(err) {
		return nil, nil
	}

	return latest, err
}

func isReadOnly(err error) bool {
	return errors.Is(err, fs.ErrPermission) || errors.Is(err, platform.ErrReadOnlyVolume)
}

func (p *Payer) dir(wallet intent.Key) string { return OutboxDir(p.Home, p.File.Intents(), wallet) }

func (p *Payer) open(ctx context.Context, wallet intent.Key, limit time.Duration) (*client.Outbox, error) {
	box, err := OpenOutbox(ctx, p.Node, p.dir(wallet), limit, p.User.Note)
	if isReadOnly(err) {
		return nil, fmt.Errorf("%w: %w", ErrReadOnly, err)
	}

	return box, err
}
