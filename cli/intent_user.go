package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/cli/internal/paying"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// A payingUser implements [paying.User] for a command whose intent is of a kind.
type payingUser struct {
	k     *intentSubmitter
	flags submitFlags
	kind  intent.Kind
}

// Sign shows each text before it is signed, and asks only about the first.
func (u *payingUser) Sign(ctx context.Context, i *intent.Intent, shown uint64, warning string) (*intent.Signed, error) {
	if u.k.askHasSold { // The retry of a buy does not come here.
		return nil, fmt.Errorf("%w: %s: the ask has just been sold, so no buy was signed", errRefused, intent.AskTaken)
	}

	if i.Nonce == shown {
		return client.SignIntent(u.k.key, u.k.net, *i)
	}

	u.k.warning = warning

	return u.k.confirmAndSign(ctx, u.flags.Yes || shown != 0, i)
}

// SignCancel explains the cancel, and asks about it.
func (u *payingUser) SignCancel(ctx context.Context, cancel *intent.Intent) (*intent.Signed, error) {
	u.Note("%s\n\n", whyCancel(u.kind))

	return u.k.confirmAndSign(ctx, u.flags.Yes, cancel)
}

// whyCancel explains a cancel that precedes an intent of a kind.
func whyCancel(kind intent.Kind) string {
	return map[intent.Kind]string{
		intent.Ask:     "The old ask is cancelled first.",
		intent.Buy:     "An old ask of yours could sell this item again, so it is cancelled first.",
		intent.Revoke:  "A pending session of the key could open after the revoke, so it is cancelled first.",
		intent.Session: "A pending intent stands in the way of the session, so it is cancelled first.",
	}[kind]
}

// Upkeep returns the upkeep of the command's key.
func (u *payingUser) Upkeep(ctx context.Context) client.Upkeep {
	return u.k.a.upkeep(ctx, u.k.file, u.k.key, u.flags.Yes)
}

// Continues asks at a terminal. --yes answers no such question.
func (u *payingUser) Continues(ctx context.Context, earlier *paying.UnfinishedError) (bool, error) {
	a := u.k.a
	if u.flags.Yes || a.readSecret == nil {
		return false, earlier
	}

	fmt.Fprintf(a.err, "Note: %v.\nContinue that one, make another in addition, or stop? [c/a/S] ", earlier)

	line, err := a.readAnswer(ctx)
	if err != nil {
		return false, err
	}

	switch strings.ToLower(strings.TrimSpace(line)) {
	case "c", "continue":
		return true, nil
	case "a", "another":
		return false, nil
	}

	return false, earlier
}

// Retries goes on while a deposit is under way, and with --wait after any refusal that may pass.
func (u *payingUser) Retries(ctx context.Context, i *intent.Intent, refusal, last client.Result) bool {
	switch {
	case u.k.askIsOver:
		return false
	case u.flags.Wait == "":
		return u.k.awaitsEntry(ctx, refusal, i)
	case last.Code != refusal.Code || last.Field != refusal.Field:
		u.k.noteRetry(ctx, refusal, i, u.flags.Timeout.String())
	}

	return true
}

// CheckAsk stops at a cheaper ask.
func (u *payingUser) CheckAsk(ctx context.Context, ask *intent.Intent) error {
	return u.k.checkCheaper(ctx, ask)
}

// WarnOfPrice warns of the seller's lots.
func (u *payingUser) WarnOfPrice(ctx context.Context, seller intent.Key, price client.Price) {
	k := u.k
	dir := outboxDir(k.config.Home, k.net, seller)

	k.warnOfStanding(ctx, &client.Trader{Node: k.node, File: k.file, Dir: dir, Wallet: seller}, price)
}

// Note prints a line for people.
func (u *payingUser) Note(format string, args ...any) { u.k.a.note(format, args...) }
