package query

import (
	"context"
	"fmt"
	"math"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

// describeOwners adds when and by which intent an item came to each owner, as far as this node still has that.
func (rd *Reader) describeOwners(ctx context.Context, item string, owners []wire.ItemOwner) {
	work := meter{slots: rd.costly}
	defer work.release()

	for i := range owners {
		o := &owners[i]

		header := rd.certifiedHeader(o.Height)
		if header != nil {
			o.Time = header.Time
		}

		list, err := rd.intentsAround(ctx, &work, o, header)
		if err != nil {
			rd.Logger.Debug("the sale of an item could not be read", "item", item, "height", o.Height, "err", err)
		}

		describeSale(item, o, list)
	}
}

// certifiedHeader returns the header of a height, or nil if this node lacks it.
func (rd *Reader) certifiedHeader(height uint64) *ledger.Header {
	cert, err := rd.Records.Certificate(height)
	if err != nil || cert == nil {
		return nil
	}

	header, err := ledger.ParseHeader(cert.Body)
	if err != nil {
		return nil
	}

	return header
}

// intentsAround returns intents of an owner's height, among them the owner's own and the asks that it has bought.
// If the owner has many, it returns the whole batch, which is cached for the other items of that purchase.
func (rd *Reader) intentsAround(
	ctx context.Context, work *meter, o *wire.ItemOwner, header *ledger.Header,
) ([]ledger.BatchIntent, error) {
	var ids []intent.ID

	err := rd.Records.WalletIntents(o.Owner, o.Height, math.MaxUint32, func(_ uint32, id intent.ID) bool {
		ids = append(ids, id)
		return len(ids) <= cheapRead
	})
	if err != nil {
		return nil, fmt.Errorf("reading the intents of %s: %w", o.Owner, err)
	}

	if len(ids) > cheapRead && header != nil && work.spend(ctx, len(ids)) == nil {
		if list, err := rd.batchIntents(ctx, header); err == nil {
			return list, nil
		}
	}

	return rd.recorded().withAsks(ctx, ids), nil
}

// withAsks returns those of some intents that this node still has, and the asks of the buys among them.
func (r *recordedIntents) withAsks(ctx context.Context, ids []intent.ID) []ledger.BatchIntent {
	var list []ledger.BatchIntent

	for _, id := range ids {
		signed := r.find(ctx, id)
		if signed == nil {
			continue
		}

		list = append(list, ledger.BatchIntent{ID: id, Signed: signed})
		if signed.Kind == intent.Buy {
			list = append(list, r.withAsks(ctx, []intent.ID{*signed.Ask})...)
		}
	}

	return list
}

// describeSale adds the intent of a list that brought an item to its owner. An owner can buy an item several times in
// one height, and then the last purchase counts.
func describeSale(item string, o *wire.ItemOwner, list []ledger.BatchIntent) {
	sellers := map[intent.ID]*intent.Key{}

	for _, b := range list {
		switch {
		case b.Signed.Item != item:
		case b.Signed.Kind == intent.Issue:
			o.ID = new(b.ID)
			o.From = &b.Signed.From
		case b.Signed.Kind == intent.Ask:
			sellers[b.ID] = &b.Signed.From
		}
	}

	var last *intent.Signed

	for _, b := range list {
		buy := b.Signed
		if buy.Kind != intent.Buy || buy.From != o.Owner || sellers[*buy.Ask] == nil {
			continue
		}

		if last == nil || isSignedAfter(buy, last) {
			last = buy
			o.ID = new(b.ID)
			o.From = sellers[*buy.Ask]
			o.Mint = buy.Mint
			o.Price = new(buy.Amount)
		}
	}
}

// isSignedAfter compares two intents of one wallet. The nonces of different keys have no order.
func isSignedAfter(a, b *intent.Signed) bool {
	if a.SigningKey() == b.SigningKey() {
		return a.Nonce > b.Nonce
	}

	return a.Created > b.Created
}
