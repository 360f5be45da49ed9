package pages

import "github.com/phantom-paradox/paradox/intent"

// Who gets what of a payment or a sale with shares.

// A part is what one wallet gets of a payment or a sale. Its role is Payee, Seller, Royalty or Share.
type part struct {
	Role   string
	To     intent.Key
	Amount string
}

// A division has the parts of a payment or an ask with shares, the main payee's first, and their sum.
type division struct {
	Parts []part
	Price string
	// Fee is what the payer or the buyer pays on top of the price, or empty.
	Fee string
}

// Last returns the index of the last part.
func (d *division) Last() int { return len(d.Parts) - 1 }

// divisionOf returns who gets what of a payment or an ask, or nil if it has no shares.
func (l *leaf) divisionOf(i *intent.Intent) *division {
	if len(i.Shares) == 0 {
		return nil
	}

	first := part{Role: "Seller", To: i.From, Amount: l.Money(*i.Mint, i.Proceeds())}
	if i.Kind == intent.Pay {
		first.Role, first.To = "Payee", *i.To
	}

	d := &division{Parts: []part{first}, Price: l.Money(*i.Mint, i.Total())}

	for _, s := range i.Shares {
		role := "Share"
		if isIssuer(s.To, i.Item) {
			role = "Royalty"
		}

		d.Parts = append(d.Parts, part{Role: role, To: s.To, Amount: l.Money(*i.Mint, s.Amount)})
	}

	return d
}

// pageDivision returns who gets what of the page's intent. That of a buy comes from its ask.
func (s *Site) pageDivision(l *leaf) *division {
	i, err := intent.ParseJSON(l.Intent.Intent, s.Network)
	if err != nil {
		return nil
	}

	terms := i
	if l.Purchase != nil {
		terms = l.Purchase.ask
	}

	d := l.divisionOf(&terms.Intent)
	if d != nil && i.Fee > 0 {
		d.Fee = l.Money(*i.Mint, i.Fee)
	}

	return d
}

// royaltyOf returns an item's royalty as a percentage. It is empty if the item has none, or the state cannot be read.
func (s *Site) royaltyOf(item string) string {
	if s.Royalty == nil {
		return ""
	}

	rate, err := s.Royalty(item)
	if err != nil {
		return ""
	}

	return rateOf(rate)
}

// rateOf returns a royalty as a percentage, or "" for none.
func rateOf(royalty uint16) string {
	if royalty == 0 {
		return ""
	}

	return percentOf(uint64(royalty))
}

func isIssuer(wallet intent.Key, item string) bool {
	issuer, _, isItem := intent.ItemIssuer(item)

	return isItem && issuer == wallet
}
