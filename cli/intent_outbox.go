package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"slices"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

const (
	// quietLockWait is how long a command waits for the outbox without saying so.
	quietLockWait = 3 * time.Second
	// resendPause is the time after which --wait submits a refused intent again.
	resendPause = time.Second
	// reopenWait is how long a command that has given up waits for the outbox.
	reopenWait = 10 * time.Second
	// recheckWait is how long a node may take to deny a settled reference. With --renew, the user doubts that it is
	// paid, so a slow node gets renewalRecheckWait.
	recheckWait        = time.Second
	renewalRecheckWait = 5 * time.Second
)

// outboxDir returns the directory in which a home keeps what a wallet has signed.
func outboxDir(home string, n *intent.Network, wallet intent.Key) string {
	return filepath.Join(home, "outbox", n.Hash.String(), wallet.String())
}

// openOutbox opens an outbox, and waits while another command has it.
func (a *app) openOutbox(
	ctx context.Context, node *client.Client, dir string, limit time.Duration,
) (*client.Outbox, error) {
	await := func(limit time.Duration) (*client.Outbox, error) {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		return node.AwaitOutbox(ctx, dir)
	}

	box, err := await(min(limit, quietLockWait))
	if errors.Is(err, usererr.InUse) && ctx.Err() == nil && limit > quietLockWait {
		a.note("waiting for another command of this wallet\n")
		box, err = await(limit - quietLockWait)
	}
	return box, err
}

// submitOnce signs an intent through the wallet's outbox, which gives it a nonce of its own and
// recognises a retry. It submits the intent, and waits as --wait says.
func (s signFlags) submitOnce(ctx context.Context, k *intentSubmitter, i intent.Intent) error {
	sent := s.sendAsOwner(ctx, k, i)
	switch {
	case s.reference == "" && errors.Is(sent.Err, errNoOutbox):
		return s.submitWithoutOutbox(ctx, k, i)
	case errors.Is(sent.Err, client.ErrUncertain):
		return k.explainUncertain(sent, s.retryLimit(sent.Signed))
	case sent.Err != nil:
		return k.explainUnreachable(sent.Err)
	}

	if sent.Resumed {
		k.a.note("This continues an earlier call, and is not a second %s (%s).\n", i.Kind, validity(&sent.Signed.Intent))
	}
	ctx, cancel := context.WithTimeout(ctx, withWindow(s.Timeout, k.file))
	defer cancel()

	k.wayOn = func() string {
		// The outbox has not looked for the user of the nonce if the payment is dropped only during the wait.
		if s.reference != "" && i.Kind == intent.Pay && sent.State != client.Dropped && sent.Code == "" {
			sent.EqualPayment = k.findEqual(ctx, sent.Signed)
		}
		return s.wayOn(sent)
	}
	err := s.waitAndPrint(ctx, k, []*intent.Signed{sent.Signed}, []client.Result{sent.Result})
	if err == nil && client.State(s.Wait) == client.Settled && s.reference != "" && !isRefund(&i) {
		if err := k.rememberSettled(ctx, s.reference, sent.Signed); err != nil {
			k.a.note("warning: this home has not recorded that it is settled, so repeat the command: %v\n", err)
		}
	}

	// A stalled payment can still settle, and that one is dropped is only the node's word.
	isDropped := errors.Is(err, errDropped) && !sent.Lost
	isStalled := errors.Is(err, client.ErrStalled) && (i.Kind == intent.Pay || i.Quantity != 0)
	if errors.Is(err, errUnfinished) || isDropped || isStalled {
		return s.reopen(ctx, k, sent.Signed, err)
	}
	if err != nil && !sent.Foreign && !sent.Lost && sent.Resumed && (sent.Renewed || sent.Code != "") {
		return usererr.Remedy(err, "it was also sent earlier, so repeat this very command, and make no other")
	}
	return err
}

// wayOn returns what the user can do if a wish ends unpaid, or "" if the usual advice serves.
func (s signFlags) wayOn(sent client.Sent) string {
	switch {
	case sent.EqualPayment != nil:
		return fmt.Sprintf("the equal payment %s has its nonce, and may be this very one from another home; "+
			"only if you owe both, renew this one (see paradox pay --help)", sent.EqualPayment)
	case s.reference != "" && !s.renew:
		return "to pay it, repeat the command with --renew"
	case sent.HeldBy != nil:
		return fmt.Sprintf("an ask has its nonce, so run paradox intent cancel %s --wait settled, and repeat the command",
			sent.HeldBy)
	case s.reference != "":
		return "to pay it, repeat the command"
	case s.replaces != nil && sent.State == client.Dropped:
		return fmt.Sprintf("to offer it again, give %s to paradox intent reprice", sent.ID)
	}
	return ""
}

// adviceIfUnpaid returns the result of wayOn, or "".
func (k *intentSubmitter) adviceIfUnpaid() string {
	if k.wayOn == nil {
		return ""
	}
	return k.wayOn()
}

// findEqual returns an equal payment that the node lists under the nonce of a dropped one, or nil.
func (k *intentSubmitter) findEqual(ctx context.Context, s *intent.Signed) *intent.ID {
	filter := url.Values{"kind": {string(intent.Pay)}, "direction": {client.Outward}, "with": {s.To.String()}}

	page, err := k.node.History(ctx, s.From, filter, historyPage, "")
	if err != nil {
		return nil
	}

	own, _ := s.ID(k.net) // It was signed over its text.

	for _, x := range slices.Concat(page.Unsettled, page.History) {
		if x.ID == nil || *x.ID == own || x.Nonce != s.Nonce || *cmp.Or(x.Signer, &s.From) != s.SigningKey() {
			continue
		}

		if x.Amount != nil && *x.Amount == s.Amount && x.Mint != nil && *x.Mint == *s.Mint && x.Memo == s.Memo {
			return x.ID
		}
	}

	return nil
}

// errUnfinished marks a wait that has ended while its intent may still settle.
var errUnfinished = errors.New("the wait has ended before the intent")

// errDropped marks a wait that has ended because the node reports its intent as dropped.
var errDropped = errors.New("the intent is reported as dropped")

// unfinishedWait returns the error of a wait that the node's answers, or their absence, have ended.
func unfinishedWait(id intent.ID, cause error) error {
	err := fmt.Errorf("%w; %w, and may still settle: paradox intent show %s tells", cause, client.ErrUncertain, id)
	if !errors.Is(cause, errMismatch) {
		err = usererr.Unreachable.Wrap(err)
	}
	return usererr.Mark(errUnfinished, err)
}

// reopen makes a repetition of the command continue an intent whose wait has ended early, and adds that
// to the error of the wait.
func (s signFlags) reopen(ctx context.Context, k *intentSubmitter, signed *intent.Signed, cause error) error {
	if s.reference == "" {
		dir := outboxDir(k.config.Home, k.net, signed.From)
		box, err := k.a.openOutbox(context.WithoutCancel(ctx), k.node, dir, reopenWait)
		if err == nil {
			err = errors.Join(box.Reopen(signed), box.Close())
		}
		if err != nil {
			return usererr.Remedy(cause, "do not repeat the command, which would make a second intent (%v)", err)
		}
	}
	if errors.Is(cause, errDropped) {
		k.concludeNonce(ctx, signed, client.Dropped)
		return usererr.Remedy(cause, "repeating this very command cannot make it count twice")
	}
	return usererr.Remedy(cause, "repeating this very command continues it, and makes no second intent%s",
		s.retryLimit(signed))
}

// retryLimit returns the end of a sentence which says that a command can be repeated.
func (s signFlags) retryLimit(signed *intent.Signed) string {
	if s.reference != "" {
		return ""
	}
	until := client.RetryUntil(signed, time.Now()).UTC().Format(time.DateTime)
	return ", until " + until + " UTC or until intent show reports its end"
}

// sendRetrying sends a wish. It does so again while a deposit is under way, or with --wait while the node may
// soon take what it refuses. Other commands can have the outbox in between. The time limit begins anew after
// the question.
func (s signFlags) sendRetrying(ctx context.Context, k *intentSubmitter, i intent.Intent) (client.Sent, error) {
	limited, cancel := context.WithCancel(ctx)
	defer cancel()
	timeout := withWindow(s.Timeout, k.file) // This command or another may be waiting for the cancels of an upkeep.
	limit := time.AfterFunc(timeout, cancel)
	defer limit.Stop()
	wish := s.wish(ctx, k, i, limit)
	upkeep := k.a.upkeep(ctx, k.file, k.key, s.Yes)
	sign := upkeep.Sign
	upkeep.Sign = func(side *intent.Intent) (*intent.Signed, error) { // Upkeep asks too, and then waits for a height.
		limit.Stop()
		defer limit.Reset(timeout)
		return sign(side)
	}

	for last := (client.Sent{}); ; {
		box, err := k.a.openOutbox(limited, k.node, outboxDir(k.config.Home, k.net, i.From), timeout)
		if err != nil {
			return last, err
		}
		if last.Code == "" {
			if err := s.recheck(limited, k, box); err != nil {
				return last, errors.Join(err, box.Close())
			}
			if err := s.checkPaid(limited, k, &i, limit); err != nil {
				return last, errors.Join(err, box.Close())
			}
		}

		k.markRow(&i)

		sent := box.WithUpkeep(upkeep).SubmitAll(limited, k.net, []client.Wish{wish})[0]
		_ = box.Close()                       // it only releases a lock
		if last.Code != "" && !last.Resumed { // the earlier call was this command's
			sent.Resumed = false
			sent.Result.Resumed = false
		}

		switch {
		case sent.Err != nil && limited.Err() != nil && last.Code != "":
			if errors.Is(sent.Err, client.ErrUncertain) {
				last.Signed = sent.Signed
				last.Err = fmt.Errorf("%s; %w", k.refusalError(last.Result, &i).Error(), client.ErrUncertain)
			}
			return last, nil // the earlier refusal says more than the end of the time
		case k.askIsOver || !sent.Retryable():
			return sent, nil
		case s.Wait == "" && !k.awaitsEntry(limited, sent.Result, &i):
			return sent, nil
		case s.Wait == "" || (last.Code == sent.Code && last.Field == sent.Field): // the user has been told
		default:
			k.noteRetry(limited, sent.Result, &i, s.Timeout.String())
		}

		last = sent
		select {
		case <-time.After(resendPause):
		case <-limited.Done():
			return last, nil
		}
	}
}

// recheck makes the outbox send a settled reference again if the network has undone it.
func (s signFlags) recheck(ctx context.Context, k *intentSubmitter, box *client.Outbox) error {
	switch {
	case s.reference == "":
		return nil
	case s.renew:
		return box.Recheck(ctx, k.net, s.reference, renewalRecheckWait)
	}
	return box.Recheck(ctx, k.net, s.reference, recheckWait)
}

// wish returns the wish for an intent. Each text is shown before it is signed, and the user is asked
// once, during which the timer limit stands still.
func (s signFlags) wish(ctx context.Context, k *intentSubmitter, i intent.Intent, limit *time.Timer) client.Wish {
	w := client.Wish{Reference: s.reference, Wallet: i.From, Signer: i.SigningKey(), RenewUnpaid: s.renew}
	w.Draft = func(nonce uint64) (*intent.Intent, error) {
		i.Nonce = nonce
		return &i, nil
	}

	shown := uint64(0)
	w.Sign = func(i *intent.Intent) (*intent.Signed, error) {
		if k.askHasSold { // The retry of a buy does not come here.
			return nil, fmt.Errorf("%w: %s: the ask has just been sold, so no buy was signed", errRefused, intent.AskTaken)
		}
		if i.Nonce == shown {
			return client.SignIntent(k.key, k.net, *i)
		}
		if shown == 0 && limit.Stop() {
			defer limit.Reset(s.Timeout)
		}
		yes := s.Yes || shown != 0
		shown = i.Nonce
		return k.confirmAndSign(ctx, yes, i)
	}
	return w
}

// confirmAndSign shows the text of an intent, asks unless yes is set, and signs it.
func (k *intentSubmitter) confirmAndSign(ctx context.Context, yes bool, i *intent.Intent) (*intent.Signed, error) {
	text, err := i.Text(k.net)
	if err != nil {
		return nil, errInput.Wrap(err)
	}
	show := func(w io.Writer) {
		if k.a.hasReader(yes) {
			k.showGoods(w, i)
		}
		k.showCardOf(ctx, w, i)
		k.show(w, text, i)
		if k.warning != "" {
			fmt.Fprintf(w, "warning: %s\n", sanitize.Line(k.warning))
		}
	}
	if err := k.a.confirm(ctx, yes, show); err != nil {
		return nil, err
	}
	return client.SignIntent(k.key, k.net, *i)
}

// submitWithoutOutbox serves a home that cannot be written, as in a read-only container.
func (s signFlags) submitWithoutOutbox(ctx context.Context, k *intentSubmitter, i intent.Intent) error {
	k.a.note("%s cannot be written, so a retry or a concurrent command is not recognised.\n\n", k.config.Home)
	n, err := k.node.Nonce(ctx, i.From, i.SigningKey())
	if err != nil {
		return k.explainUnreachable(fmt.Errorf("asking for the next nonce: %w", err))
	}

	if n.Next == 0 {
		return usererr.Remedy(client.ErrNonceWindowFull,
			"if an unsold ask holds the oldest one, free it: paradox intent cancel --nonce %d --wait settled", n.Floor+1)
	}

	i.Nonce = n.Next
	signed, err := k.confirmAndSign(ctx, s.Yes, &i)
	if err != nil {
		return err
	}
	return s.submitAndWait(ctx, k, []*intent.Signed{signed})
}

// explainUncertain returns the error for an intent whose fate is not known, and prints a refusal.
func (k *intentSubmitter) explainUncertain(sent client.Sent, retryLimit string) error {
	k.noteSubmitted(sent.Signed)
	id, err := sent.Signed.ID(k.net)
	if err == nil && sent.Code != "" {
		err = k.print([]submitResult{{ID: id, Code: sent.Code, Detail: sent.Detail, Resumed: sent.Resumed}})
	}
	if sent.Code == "" { // no answer has come from a node, whatever a proxy said
		sent.Err = usererr.Unreachable.Wrap(sent.Err)
	}
	doubt := fmt.Errorf("%w: paradox intent show %s tells. "+
		"Repeating this very command is safe%s; any other would be a second intent", sent.Err, id, retryLimit)
	return errors.Join(err, k.explainUnreachable(doubt))
}
