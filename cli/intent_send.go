package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

type intentSendCmd struct {
	File        string `arg:"" help:"File with signed intents as JSON, in a row or a list; - for standard input."`
	submitFlags `embed:""`

	offCurveFlag `embed:""`
}

func (intentSendCmd) Help() string {
	return `Takes what the other commands printed with --offline. Every signature is checked before anything is submitted; nothing is signed.`
}

func (s intentSendCmd) Run(ctx context.Context, a *app) error {
	k, err := s.open(ctx, a, false)
	if err != nil {
		return err
	}
	defer k.close()
	list, err := s.read(k)
	if err != nil {
		return err
	}

	for _, i := range list {
		if err := k.checkStays(&i.Intent); err != nil {
			return err
		}
		if err := s.checkRecipient(ctx, k, &i.Intent); err != nil {
			return err
		}
		if err := k.checkNewDebit(ctx, i); err != nil {
			return err
		}
		if err := k.unlessKnown(ctx, i, k.node.CheckSplit(ctx, k.net, &i.Intent)); err != nil {
			return err
		}
	}

	if err := k.checkCheaperOfList(ctx, list); err != nil {
		return k.explainUnreachable(err)
	}

	if a.hasReader(s.Yes) {
		k.readAsks(ctx, list)
	}

	show := func(w io.Writer) {
		for _, i := range list {
			if a.hasReader(s.Yes) {
				k.showGoods(w, &i.Intent)
			}
			if i.Kind == intent.Buy {
				k.showCardOf(ctx, w, &i.Intent)
			}
			text, _ := i.Text(k.net) // cannot fail: the signature was verified over the text
			k.show(w, text, &i.Intent)
			fmt.Fprintln(w)
		}
	}

	if err := a.confirm(ctx, s.Yes, show); err != nil {
		return err
	}

	return s.submitAndWait(ctx, k, list)
}

func (s intentSendCmd) read(k *intentSubmitter) ([]*intent.Signed, error) {
	in := k.a.in
	if s.File != "-" {
		f, err := os.Open(s.File)
		if err != nil {
			return nil, errInput.Wrap(err)
		}
		defer f.Close()
		in = f
	}

	// An indented list in UTF-16 is far larger than the strict JSON of its intents.
	limits := userfile.Limits{Depth: 3, Values: 100 * intent.MaxListLen, String: intent.MaxJSONBytes}
	values, err := userfile.Values(userfile.Limit(in, 8<<20), limits)
	if is[*userfile.Error](err) {
		return nil, badInput("%s: intent %d is not JSON that can be read: %w", s.File, len(values)+1, err)
	}
	if err != nil {
		return nil, errInput.Wrap(err)
	}

	switch {
	case len(values) == 0 && s.File == "-":
		return nil, badInput("standard input has no intents; the other commands print one with --offline")
	case len(values) == 0:
		return nil, badInput("%s has no intents; the other commands print one with --offline", s.File)
	case len(values) > intent.MaxListLen:
		return nil, badInput("%s has %d intents; at most %d can be submitted at once",
			s.File, len(values), intent.MaxListLen)
	}

	list := make([]*intent.Signed, len(values))
	for i, raw := range values {
		if list[i], err = k.parseSigned(raw); err != nil {
			return nil, fmt.Errorf("%s: intent %d: %w", s.File, i+1, err)
		}
	}
	return list, nil
}

type intentShowCmd struct {
	ID          string `arg:"" help:"The intent's id: bafkrei…"`
	submitFlags `embed:""`
}

func (s intentShowCmd) Run(ctx context.Context, a *app) error {
	id, err := intent.ParseID(s.ID)
	if err != nil {
		return errInput.Wrap(err)
	}

	k, err := s.open(ctx, a, false)
	if err != nil {
		return err
	}
	defer k.close()
	k.brief = false // this command is the request for details

	st, err := k.node.ProvenIntent(ctx, k.file, id)
	if err != nil {
		return k.explainUnreachable(explainUnproven(err))
	}

	shown, unread := k.verifyIntent(st, id)
	if unread != nil { // It may be an opening, for which the remedy of a node's code could count twice.
		k.wayOn = func() []usererr.Hint {
			return inProse("it may count all the same, so sign it again only with the same --nonce")
		}
	}

	if errors.Is(unread, client.ErrUnreadable) {
		a.note("Its text is left out: %v.\n", unread)
	}

	h := submitResult{ID: id, opening: asOpening(shown)}
	if shown != nil {
		h.signed = &shown.Intent
	}

	k.setStatus(ctx, &h, st)
	var failed error
	if s.Wait != "" {
		ctx, cancel := context.WithTimeout(ctx, withWindow(s.Timeout, k.file))
		defer cancel()
		h.Transactions = nil
		failed = k.await(ctx, &h, client.State(s.Wait))
	}

	if i, err := k.fetchIntent(ctx, id); err == nil {
		h.Text, _ = i.Text(k.net) // cannot fail: the signature was verified over the text
		if !a.json {
			fmt.Fprintf(a.out, "%s\n\n%s\n", h.Text, validity(&i.Intent))
			printPayees(a.out, k.net, splitBehind(ctx, k.node, k.net, &i.Intent))
		}
	}

	if h.opening != nil && s.Wait == "" && (st.State == client.Dropped || st.Stalled()) {
		defer a.note("That is the node's word: %s.\n", h.adviceForOpening())
	}

	return errors.Join(k.print([]submitResult{h}), failed)
}
