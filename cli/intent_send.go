package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

type intentSendCmd struct {
	File        string `arg:"" help:"File with signed intents as JSON, one after the other; - for standard input."`
	submitFlags `embed:""`
}

func (intentSendCmd) Help() string {
	return `Takes what the other commands printed with --offline. Every signature is checked before anything is submitted; nothing is signed.`
}

func (s intentSendCmd) Run(ctx context.Context, a *app) error {
	k, err := s.open(a, false)
	if err != nil {
		return err
	}
	defer k.close()
	list, err := s.read(k)
	if err != nil {
		return err
	}

	show := func(w io.Writer) {
		for _, i := range list {
			text, _ := i.Text(k.net) // cannot fail: the signature was verified over the text
			showText(w, text, &i.Intent)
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

	d := json.NewDecoder(io.LimitReader(in, intent.MaxListLen*intent.MaxJSONBytes))
	var list []*intent.Signed
	for {
		var raw json.RawMessage
		err := d.Decode(&raw)
		if errors.Is(err, io.EOF) {
			break
		}
		if is[*fs.PathError](err) {
			return nil, errInput.Wrap(err)
		}
		if err != nil {
			return nil, badInput("%s: intent %d is not JSON: %w", s.File, len(list)+1, err)
		}

		i, err := k.parseSigned(raw)
		if err != nil {
			return nil, fmt.Errorf("%s: intent %d: %w", s.File, len(list)+1, err)
		}

		list = append(list, i)
	}

	switch {
	case len(list) == 0 && s.File == "-":
		return nil, badInput("standard input has no intents; the other commands print one with --offline")
	case len(list) == 0:
		return nil, badInput("%s has no intents; the other commands print one with --offline", s.File)
	case len(list) > intent.MaxListLen:
		return nil, badInput("%s has %d intents; at most %d can be submitted at once", s.File, len(list), intent.MaxListLen)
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

	k, err := s.open(a, false)
	if err != nil {
		return err
	}
	defer k.close()
	st, err := k.node.IntentAtMembers(ctx, id)
	if err != nil {
		return k.explainUnreachable(err)
	}

	h := submitResult{ID: id}
	k.setStatus(&h, st)
	var failed error
	if s.Wait != "" {
		ctx, cancel := context.WithTimeout(ctx, s.Timeout)
		defer cancel()
		h.Transactions = nil
		failed = k.await(ctx, &h, client.State(s.Wait))
	}

	if i, err := k.fetchIntent(ctx, id); err == nil {
		h.Text, _ = i.Text(k.net) // cannot fail: the signature was verified over the text
		if !a.json {
			fmt.Fprintf(a.out, "%s\n\n%s\n", h.Text, validity(&i.Intent))
		}
	}

	return errors.Join(k.print([]submitResult{h}), failed)
}
