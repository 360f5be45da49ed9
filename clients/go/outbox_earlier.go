package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// maxEarlierRows is the number of a wallet's payments, and of pages, after which a search ends in a doubt.
	maxEarlierRows = 1000
	// earlierPageSize is the largest page that a node serves.
	earlierPageSize = 200
	// hashPrefix is the number of characters of a network's hash in [OutboxOptions.After].
	hashPrefix = 8
)

// ErrEarlierPayments means that an outbox is new to a key which has paid, or may have. It may lack the references of
// those payments, so nothing is stored or sent. The error is an [*EarlierPaymentsError].
var ErrEarlierPayments = usererr.Input.Errorf("the key has paid without this outbox")

// An EarlierPaymentsError is an [ErrEarlierPayments] that names the payment, and the way to accept it.
type EarlierPaymentsError struct {
	Key intent.Key
	// Payment is the newest payment of the key that the outbox lacks. It is nil if the history is incomplete.
	Payment *intent.ID
	// After is the value of [OutboxOptions.After] that accepts the payments so far. It is empty while Payment has
	// no height.
	After string
	// Outbox is the absolute path of the directory.
	Outbox string

	// doubt is the reason why the history is incomplete.
	doubt string
}

// Unwrap returns ErrEarlierPayments.
func (e *EarlierPaymentsError) Unwrap() error { return ErrEarlierPayments }

// Error names the cause and both remedies.
func (e *EarlierPaymentsError) Error() string {
	cause := "may have paid " + e.doubt
	if e.Payment != nil {
		cause = fmt.Sprintf("has made the payment %s", e.Payment)
	}

	way := fmt.Sprintf("open this one by OpenOutboxWith, with After: %q", e.After)
	if e.After == "" {
		way = "repeat the call once that payment has settled or is cancelled"
	}

	return fmt.Sprintf("the key %s %s, and the outbox %s is new to that key, so it could pay a job again; "+
		"use the outbox that has paid, or check that the wallet's history has none of your open jobs, and %s",
		e.Key, cause, e.Outbox, way)
}

// An acceptedHeight is a parsed [OutboxOptions.After]. The zero value accepts nothing.
type acceptedHeight struct {
	height uint64
	// network is the beginning of the network's hash.
	network string
}

var afterForm = regexp.MustCompile(`^([0-9]{1,19})@([0-9A-Za-z]{` + strconv.Itoa(hashPrefix) + `})$`)

func parseAfter(text string) (acceptedHeight, error) {
	if text == "" {
		return acceptedHeight{}, nil
	}

	parts := afterForm.FindStringSubmatch(text)
	if parts == nil {
		return acceptedHeight{}, usererr.Input.Errorf(
			`the option After is %q; pass the text that the error has named, such as "812@GxWxJQ6H"`, text)
	}

	height, err := strconv.ParseUint(parts[1], 10, 64)

	return acceptedHeight{height: height, network: parts[2]}, err
}

// An earlierSearch looks for a payment of a key that an outbox lacks.
type earlierSearch struct {
	box *Outbox
	net *intent.Network
	key signingKey
	// accepted is the height up to which payments do not count.
	accepted uint64
}

// searchEarlier returns nil if the nodes show no payment of a key that the outbox lacks.
func (c *call) searchEarlier(ctx context.Context, key signingKey) error {
	s := earlierSearch{box: c.Outbox, net: c.net, key: key}

	if s.net == nil {
		f := c.node.fileOf(ctx, key.network)
		if f == nil {
			return cmp.Or(ctx.Err(), fmt.Errorf("%w: it lacks the file of the network %s", ErrNoNode, key.network))
		}

		s.net = f.Intents()
	}

	if c.after.network == s.networkPrefix() {
		s.accepted = c.after.height
	}

	found, err := readAtTwoNodes(ctx, c.node, s.at)
	if len(found) > 0 {
		return found[0]
	}

	if err == nil || errors.Is(err, ErrEarlierPayments) {
		return err
	}

	return fmt.Errorf("looking for earlier payments of the key: %w", err)
}

func (s earlierSearch) networkPrefix() string { return s.key.network.String()[:hashPrefix] }

// stop returns an error that accepts the payments up to a height.
func (s earlierSearch) stop(height uint64, doubt string) *EarlierPaymentsError {
	return &EarlierPaymentsError{
		Key: s.key.signer, After: fmt.Sprintf("%d@%s", height, s.networkPrefix()), Outbox: s.box.dir, doubt: doubt,
	}
}

// at searches at one node. It returns at most one payment. A doubt is its error, so that other nodes can resolve it.
func (s earlierSearch) at(ctx context.Context, node *Client) (found []*EarlierPaymentsError, _ error) {
	status, err := node.Status(ctx)
	if err != nil {
		return nil, err
	}

	var behind, deleted error

	filter := url.Values{"kind": {string(intent.Pay)}, "direction": {Outward}}
	rows := 0
	cursor := ""

	for range maxEarlierRows {
		page, err := node.historyPage(ctx, s.key.wallet, filter, earlierPageSize, cursor)
		if err != nil {
			return nil, err
		}

		if page.Behind { // Its payments count, but it is no witness that there are no others.
			behind = notFoundYet()
		}

		if s.accepted > status.Height {
			return nil, cmp.Or(behind, usererr.Input.Errorf(
				"the option After is above the node's last height, %d; pass the text that the error has named",
				status.Height))
		}

		if last := page.lastMissing(); last > s.accepted {
			deleted = s.stop(status.Height, fmt.Sprintf("in the heights up to %d, which the node lacks", last))
		}

		for _, row := range slices.Concat(page.Unsettled, page.History) {
			if row.State == Settled && row.Height <= s.accepted {
				return nil, cmp.Or(behind, deleted)
			}

			if row.Leg == wire.ShareLeg { // Its payment has a row of its own.
				continue
			}

			if rows++; rows > maxEarlierRows {
				return nil, cmp.Or(behind, error(s.tooMany(status.Height)))
			}

			if isMissing, err := s.isMissing(ctx, node, row); err != nil {
				return nil, err
			} else if isMissing {
				return []*EarlierPaymentsError{s.stopAt(row, status.Height)}, nil
			}
		}

		if cursor = page.Next; cursor == "" {
			return nil, cmp.Or(behind, deleted)
		}
	}

	return nil, cmp.Or(behind, error(s.tooMany(status.Height)))
}

func (s earlierSearch) tooMany(height uint64) *EarlierPaymentsError {
	return s.stop(height, fmt.Sprintf("before the wallet's last %d payments", maxEarlierRows))
}

// stopAt returns the error for a missing payment. height is the node's, from before it has listed the payment.
func (s earlierSearch) stopAt(row Happening, height uint64) *EarlierPaymentsError {
	if row.State == Settled {
		height = max(height, row.Height)
	}

	e := s.stop(height, "")
	e.Payment = row.ID

	if row.Height == 0 || row.Height > height {
		e.After = ""
	}

	return e
}

// isMissing reports whether a row is a payment of the key that is neither accepted nor in the outbox. It checks the
// signature, so that no node can stop a key with a payment that it has made up.
func (s earlierSearch) isMissing(ctx context.Context, node *Client, row Happening) (bool, error) {
	isAccepted := row.Height != 0 && row.Height <= s.accepted
	if row.ID == nil || isAccepted || *cmp.Or(row.Signer, &s.key.wallet) != s.key.signer {
		return false, nil
	}

	if isStored, err := s.isStored(*row.ID, row.Nonce); isStored || err != nil {
		return false, err
	}

	status, err := node.Intent(ctx, *row.ID)
	if err != nil {
		return false, err
	}

	signed, err := status.payment(s.net, *row.ID)
	if err != nil || signingKeyOf(&signed.Intent) != s.key {
		return false, err
	}

	isStored, err := s.isStored(*row.ID, signed.Nonce)

	return !isStored, err
}

// isStored reports whether a record of the outbox has an intent of the key.
func (s earlierSearch) isStored(id intent.ID, nonce uint64) (bool, error) {
	o := s.box
	tag := nonceTag(nonceKey{wallet: s.key.wallet, signer: s.key.signer, nonce: nonce})
	hasID := func(a *intent.Signed) bool { return a.Network == s.key.network && idOf(s.net, &a.Intent) == id }

	open, openErr := o.indexes.open.Find(tag)
	settled, settledErr := o.indexes.settled.Find(tag)

	if err := cmp.Or(openErr, settledErr); err != nil {
		return false, fmt.Errorf("reading an outbox: %w", err)
	}

	for _, file := range slices.Concat(open, settled) {
		for _, dir := range []string{o.dir, filepath.Join(o.dir, settledDir)} { // A record can move meanwhile.
			r, _ := readFile(dir, file) // A damaged record counts as missing.
			if r != nil && slices.ContainsFunc(r.attempts, hasID) {
				return true, nil
			}
		}
	}

	return false, nil
}
