package client

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/internal/epochs"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

// Window is what the committee has confirmed for the height after the last settled one.
type Window = wire.Window

// Void reports that intents which were confirmed in one height and generation did not settle in it.
type Void = wire.Void

// ErrLapsed means that the time of a valid confirmation has passed. Only a receipt counts then.
var ErrLapsed = errors.New("the confirmation no longer counts")

// VerifyConfirmed checks with the network file alone that a quorum has confirmed the intent, and
// returns the slice. The error is ErrLapsed if now is after [ledger.Slice.Until], and otherwise
// ErrUnproven, also for a time that is too far ahead. Compare the ID with the one that you asked for.
// Every past committee passes; [Client.VerifyConfirmed] accepts only the newest.
func (s *IntentStatus) VerifyConfirmed(f *network.File, now time.Time) (*ledger.Slice, error) {
	_, slice, err := s.confirmedSlice(f, new(committees), ledger.Committee{}, now)
	return slice, err
}

// confirmedSlice returns the verified confirmation of a status, and its slice.
func (s *IntentStatus) confirmedSlice(
	f *network.File, k *committees, least ledger.Committee, now time.Time,
) (*ledger.Confirmation, *ledger.Slice, error) {
	s = s.Latest()
	if err := s.CheckReadableBy(f.Intents()); err != nil {
		return nil, nil, err
	}

	c, err := s.confirmation(k.known.Load())
	if err != nil {
		return nil, nil, fmt.Errorf("%s is %s: %w: %w", s.ID, s.State, ErrUnproven, err)
	}

	signers, err := k.verifier.Verify(f, c.Epochs)
	if err != nil {
		return nil, nil, s.unproven(err)
	}

	slice, err := k.certificates.Confirmation(f, c, signers)
	err = cmp.Or(err, c.Epochs.Reach(f, least))
	if err == nil && now.Unix() > 0 { // With the zero time, a caller asks for no check of the time.
		err = slice.CheckAhead(f, now)
	}
	switch {
	case err != nil:
		return nil, nil, s.unproven(err)
	case c.ID != s.ID:
		return nil, nil, s.unproven(fmt.Errorf("the confirmation is of %s", c.ID))
	case now.Unix() >= slice.Until(f):
		return nil, nil, fmt.Errorf("%s: %w", s.ID, ErrLapsed)
	}
	return c, slice, nil
}

func (s *IntentStatus) confirmation(known *epochs.Known) (*ledger.Confirmation, error) {
	if len(s.Confirmed) == 0 {
		return nil, errors.New("the answer has no confirmation")
	}
	c := new(ledger.Confirmation)
	return c, known.Decode(s.Confirmed, c, &c.Epochs)
}

// Voids reports whether the status shows that the confirmation in an earlier status is void. The
// intent may still settle, or be confirmed again. A node that is only behind voids nothing.
func (s *IntentStatus) Voids(earlier *IntentStatus) bool {
	if earlier == nil || bytes.Equal(s.Confirmed, earlier.Confirmed) {
		return false
	}
	was, err := earlier.confirmation(nil)
	if err != nil {
		return false
	}

	if is, err := s.confirmation(nil); err == nil {
		return !bytes.Equal(is.Certificate.Body, was.Certificate.Body)
	}
	if slice, err := ledger.ParseSlice(was.Certificate.Body); err == nil {
		if v := s.Voided; v != nil && v.Height == slice.Height && v.Generation == slice.Generation {
			return true
		}
		if s.Accepted != nil {
			return s.Accepted.Height != slice.Height
		}
	}
	return s.State == Dropped || s.Pending != nil && s.Pending.Code == intent.Undone
}

// AwaitConfirmed waits until an intent has a confirmation that counts, a receipt, or is dropped. It
// verifies either proof as [Client.VerifyConfirmed] and [Client.VerifyReceipt] do, and returns
// ErrUnproven for a false one. On a network without a window it waits for the receipt. seen may be nil;
// it is called with each status.
//
// Like [Client.Await], it keeps asking a node that does not answer.
func (c *Client) AwaitConfirmed(
	ctx context.Context, f *network.File, id intent.ID, seen func(*IntentStatus),
) (*IntentStatus, error) {
	check := func(s *IntentStatus) (bool, error) {
		switch {
		case s.State == Accepted || s.State == Settled:
			_, err := c.VerifyReceipt(ctx, f, s)
			return true, err
		case s.State == Dropped || len(s.Confirmed) == 0:
			return false, nil
		}
		_, err := c.VerifyConfirmed(ctx, f, s, time.Now())
		if errors.Is(err, ErrLapsed) {
			return false, nil
		}
		return true, err
	}

	return c.await(ctx, trailOf(f, id), "confirmed", "?wait=confirmed", seen, check, check)
}
