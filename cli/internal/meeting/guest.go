package meeting

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/host"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// pollEvery is how often a guest asks, and redialEvery how often while the host does not answer.
	pollEvery   = 200 * time.Millisecond
	redialEvery = time.Second
	// maxDrafts bounds the codes that a dishonest host can draw from one command.
	maxDrafts = 8
)

// errBrokenOff means that the host no longer has the draft that it has sent.
var errBrokenOff = errors.New("the first founder has started again")

// A Guest is a founder who has got an invitation.
type Guest struct {
	Key        ed25519.PrivateKey
	Card       *network.Card
	Invitation *Invitation

	// Signed is the draft that an earlier attempt has signed, or nil. The host may have finished it.
	Signed *network.File
	// Agree shows the draft and its code. If it returns nil, the draft is signed; it must be stored by then.
	Agree func(draft *network.File, code string) error
	// Store gets the network file with all signatures.
	Store func(*network.File) error
	// Unreachable is told why the host does not answer, once until it answers again.
	Unreachable func(error)
}

// A visit is one attempt of a guest.
type visit struct {
	*Guest

	peer    host.Host
	request request
	draft   []byte // draft is the first one that the host has sent.
}

// Attend takes part in the meeting until the network file is stored. It waits for a host that does not answer.
func (g *Guest) Attend(ctx context.Context) error {
	h, err := newPeer(g.Key)
	if err != nil {
		return err
	}
	defer h.Close()

	for range maxDrafts {
		if err = g.attendDraft(ctx, h); !errors.Is(err, ErrCorrected) {
			break
		}
	}
	return err
}

// attendDraft takes part with a new nonce, for one draft.
func (g *Guest) attendDraft(ctx context.Context, h host.Host) error {
	nonce := newNonce()
	v := &visit{Guest: g, peer: h}
	v.request = request{Secret: g.Invitation.secret, Card: g.Card.JSON(), Commitment: commit(g.Card.Key, nonce)}

	a, err := v.poll(ctx, func(a *answer) bool { return a.Draft != nil })
	if err != nil {
		return err
	}

	signed := g.Signed
	if a.Signatures == nil {
		if signed, err = v.sign(ctx, a, nonce); err != nil {
			// An interrupted guest may come back with another card.
			if !errors.Is(err, ErrCorrected) && !errors.Is(ctx.Err(), context.Canceled) {
				v.request.Declined = true
				v.part(ctx)
			}
			return err
		}
		if a, err = v.poll(ctx, func(*answer) bool { return false }); err != nil {
			return err
		}
	}

	f, err := complete(signed, a.Signatures)
	if err != nil {
		return err
	}
	if err := g.Store(f); err != nil {
		return err
	}

	v.request.Done = true
	v.part(ctx)
	return nil
}

// Confirm tells a host that still waits for it that the holder of a key has the network file.
func (i *Invitation) Confirm(ctx context.Context, key ed25519.PrivateKey) error {
	h, err := newPeer(key)
	if err != nil {
		return err
	}

	_, _ = exchange(ctx, h, i.host, &request{Secret: i.secret, Done: true}) // The host has usually ended.
	return h.Close()
}

// part sends the last request. The host may be gone, and is then not waited for.
func (v *visit) part(ctx context.Context) {
	_, _ = exchange(context.WithoutCancel(ctx), v.peer, v.Invitation.host, &v.request)
}

// poll repeats the request until an answer is enough, or has the signatures.
func (v *visit) poll(ctx context.Context, enough func(*answer) bool) (*answer, error) {
	for reached := true; ; {
		pause := pollEvery
		a, err := exchange(ctx, v.peer, v.Invitation.host, &v.request)

		switch {
		case err != nil:
			if pause = redialEvery; reached && ctx.Err() == nil {
				v.Unreachable(err)
			}
		case a.Refusal != "":
			return nil, fmt.Errorf("the first founder answers: %.300q", a.Refusal)
		case a.Again:
			return nil, ErrCorrected
		case a.Signatures == nil && v.draft != nil && !bytes.Equal(a.Draft, v.draft):
			return nil, errBrokenOff
		case a.Signatures != nil || enough(a):
			return a, nil
		}

		reached = err == nil
		if err := backoff.Sleep(ctx, pause); err != nil {
			return nil, err
		}
	}
}

// sign reveals the nonce for a proposal, and puts the signature into the request if the user agrees.
func (v *visit) sign(ctx context.Context, proposal *answer, nonce intent.Hash) (*network.File, error) {
	f, err := v.check(proposal)
	if err != nil {
		return nil, usererr.Check.Errorf("the first founder's draft %s; nothing was signed", err.Error())
	}

	v.draft = proposal.Draft
	v.request.Nonce = nonce

	a, err := v.poll(ctx, func(a *answer) bool { return a.Nonces != nil })
	if err != nil {
		return nil, err
	}

	for i, m := range f.Members {
		if len(a.Nonces) != len(f.Members) || commit(m.Key, a.Nonces[i]) != proposal.Commitments[i] {
			return nil, usererr.Check.Errorf("the first founder has changed what the code is made of; nothing was signed")
		}
	}
	if err := v.Agree(f, codeOf(v.draft, a.Nonces)); err != nil {
		return nil, err
	}

	v.request.Signature = f.Sign(v.Key).JSON()
	return f, nil
}

// check returns the draft of a proposal, if it has this guest as it has asked, and the host.
func (v *visit) check(proposal *answer) (*network.File, error) {
	f, _, err := network.ParseDraft(proposal.Draft)
	if err != nil {
		return nil, fmt.Errorf("is not valid: %w", err)
	}

	own := network.IndexOf(f.Members, v.Card.Key)
	unlisted := func(address string) bool { return !slices.Contains(f.Bootstrap, address) }

	switch {
	case own < 0 || f.Members[own] != v.Card.Member || slices.ContainsFunc(v.Card.Addresses, unlisted):
		return nil, errors.New("does not have your card as you have sent it")
	case network.IndexOf(f.Members, v.Invitation.key) < 0:
		return nil, errors.New("does not have the key of the invitation")
	case len(proposal.Commitments) != len(f.Members) || proposal.Commitments[own] != v.request.Commitment:
		return nil, errors.New("does not come with your commitment")
	}
	return f, nil
}

// complete adds the host's signatures to the draft that this guest has signed. It takes nothing else from
// the host, which could otherwise change the fields that no signature covers.
func complete(signed *network.File, signatures [][]byte) (*network.File, error) {
	if signed == nil {
		return nil, usererr.Remedy(
			usererr.Check.Errorf("the first founder has finished a network whose draft this home does not have"),
			"ask for its network.json, and check it with `paradox network verify`")
	}

	f := *signed
	f.Signatures = nil

	for _, text := range signatures {
		s, err := network.ParseSignature(text)
		if err == nil {
			err = f.AddSignature(s)
		}
		if err != nil {
			return nil, usererr.Check.Errorf("the first founder's signatures do not fit your draft: %s", err.Error())
		}
	}

	if len(f.Signatures) != len(f.Members) {
		return nil, usererr.Check.Errorf("the first founder has not sent the signatures of all founders")
	}
	return &f, nil
}
