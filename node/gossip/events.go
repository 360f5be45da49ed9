package gossip

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/gagliardetto/solana-go/base58"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
)

// Every node keeps the vault's events, which RPC endpoints prune, and serves them to others by sync/1. The receiver compares their
// hash chain with the vault's account, so it does not have to trust the sender.

const (
	// maxEvents bounds one answer in number, maxEventBytes in size: half of what an answer may have.
	maxEvents     = 1024
	maxEventBytes = 512 << 10
	// maxEventTransactions bounds the transactions of one event: a height of 60,000 balances on full pages takes 84.
	// Of more, the newest are sent. No hash covers them.
	maxEventTransactions = 256
	// eventTime is how long a peer may take per event, beyond the time of one exchange. Its events cannot be
	// checked before the last has come, so one that trickles them would hold up the node for hours.
	eventTime = 10 * time.Millisecond
	// eventRetries is how often a peer that has sent events is asked again after a failure. The more peers share one
	// run, the likelier it is that one of them spoils its hash.
	eventRetries = 2
)

// A wireEvent is an event as it is hashed, and the signatures of the transactions that made it, the last of which completed it.
type wireEvent struct {
	Event        []byte   `cbor:"event"`
	Transactions [][]byte `cbor:"transactions"`
}

func eventToWire(e *ledger.Event) wireEvent {
	texts := e.Signatures
	if len(texts) == 0 && e.Signature != "" {
		texts = []string{e.Signature}
	}
	w := wireEvent{Event: e.Encode(), Transactions: [][]byte{}}
	for _, t := range texts[max(0, len(texts)-maxEventTransactions):] {
		if b, err := base58.Decode(t); err == nil && len(b) == signatureBytes { // Peers refuse any other id.
			w.Transactions = append(w.Transactions, b)
		}
	}
	return w
}

// parseEvents parses an answer, which has the events from a number on without a gap.
func parseEvents(answer []byte, from uint64) ([]ledger.Event, error) {
	var out SyncResponse
	if err := canonical.Decode(answer, &out, streamLimits()); err != nil {
		return nil, fmt.Errorf("decoding the answer: %w", err)
	}
	if len(out.Events) > maxEvents {
		return nil, fmt.Errorf("%d events, at most %d were asked for", len(out.Events), maxEvents)
	}

	list := make([]ledger.Event, len(out.Events))
	for i, w := range out.Events {
		e, err := ledger.ParseEvent(w.Event)
		if err != nil {
			return nil, fmt.Errorf("event %d: %w", from+uint64(i), err)
		}
		if len(w.Transactions) > maxEventTransactions {
			return nil, fmt.Errorf("event %d: %d transactions", from+uint64(i), len(w.Transactions))
		}

		e.Number = from + uint64(i)
		for _, b := range w.Transactions {
			if len(b) != signatureBytes {
				continue // An id of another form is only a hint, and must not lose the page.
			}
			e.Signatures = append(e.Signatures, base58.Encode(b))
			e.Signature = base58.Encode(b)
		}
		if e.Tag != ledger.EventSettled && e.Tag != ledger.EventDropped {
			e.Signatures = nil
		}
		list[i] = e
	}
	return list, nil
}

// signatureBytes is the length of a transaction's signature.
const signatureBytes = 64

// ErrNoEvents is returned when no peer has the events.
var ErrNoEvents = errors.New("no peer has these events of the vault")

// Events passes the vault's events to take. It asks one peer after the other until take accepts all events of one.
func (s *Peers) Events(ctx context.Context, after, to uint64, take func([]ledger.Event) error) error {
	peers := membersFirst(s.shuffled(), s.members())
	if len(peers) == 0 {
		return errors.New("there are no peers")
	}
	for _, who := range peers[:min(len(peers), askedPeers)] {
		ask := func(ctx context.Context, request []byte) ([]byte, error) {
			return s.Host.Request(ctx, who, SyncProtocol(), request)
		}
		err := eventsOf(ctx, ask, after, to, take)
		if err == nil || ctx.Err() != nil {
			return err
		}
		s.Logger.Debug("a peer's events of the vault do not serve", "peer", who, "err", err)
	}
	return ErrNoEvents
}

// eventsOf passes one peer's events to take, for as long as the peer keeps the pace of eventTime.
func eventsOf(
	ctx context.Context, ask func(context.Context, []byte) ([]byte, error),
	after, to uint64, take func([]ledger.Event) error,
) error {
	for first, left := after, streamTime; after < to; {
		request, err := canonical.Encode(SyncRequest{From: after + 1, Max: min(to-after, maxEvents), Events: true})
		if err != nil {
			return fmt.Errorf("encoding a request: %w", err)
		}

		began := time.Now()
		asking, cancel := context.WithTimeout(ctx, left)
		answer, err := ask(asking, request)
		for retries := 0; err != nil && after > first && retries < eventRetries; retries++ {
			if backoff.Sleep(asking, askPatience) == nil {
				answer, err = ask(asking, request)
			}
		}
		cancel()
		if err != nil {
			return err
		}
		left -= time.Since(began)

		page, err := parseEvents(answer, after+1)
		if err != nil {
			return err
		}
		if len(page) == 0 {
			return fmt.Errorf("it has none after %d", after)
		}
		if err := take(page); err != nil {
			return err
		}
		after += uint64(len(page))
		left += time.Duration(len(page)) * eventTime
	}
	return nil
}
