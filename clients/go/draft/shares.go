package draft

import (
	"math"
	"math/bits"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// wholePrice is 100 %, in hundredths of a percent.
const wholePrice = 10_000

var (
	percentagePattern = regexp.MustCompile(`^([0-9]{1,3})(?:\.([0-9]{1,2}))?%$`)
	zeroPattern       = regexp.MustCompile(`^0+(\.0+)?$`)
)

// A Part is what one wallet gets of a price.
type Part struct {
	To intent.Key
	// Size is a percentage of the price, such as "2.5%", or an amount in the mint's own unit, such as "0.25".
	Size string
}

// Percentage converts a text such as "2.5%" to hundredths of a percent.
func Percentage(text string) (uint64, error) {
	digits := percentagePattern.FindStringSubmatch(text)
	if digits == nil {
		return 0, invalid("%q is not a percentage with at most two decimals, such as 10%% or 2.5%%", text)
	}

	rate, _ := strconv.ParseUint(digits[1]+(digits[2] + "00")[:2], 10, 64) // The pattern has matched digits.
	if rate > wholePrice {
		return 0, invalid("%s is more than the whole price", text)
	}

	return rate, nil
}

// FormatPercentage is the reverse of [Percentage].
func FormatPercentage(rate uint64) string {
	return strconv.FormatFloat(float64(rate)/100, 'f', -1, 64) + "%"
}

// WithShares returns a payment or an ask whose price is divided as docs/spec/request.md describes. The amount of i is
// the price, and the parts come out of it, so the payer pays the same as without them. An ask gets its royalty
// separately, from the client's Owner or from [WithRoyaltyShare].
func WithShares(n *intent.Network, i *intent.Intent, parts ...Part) (*intent.Intent, error) {
	if (i.Kind != intent.Pay && i.Kind != intent.Ask) || i.Mint == nil || len(i.Shares) > 0 {
		return nil, invalid("only a payment or an ask that has no shares yet can be divided")
	}

	payee := i.From
	if i.Kind == intent.Pay && i.To != nil {
		payee = *i.To
	}

	m, _ := n.MintOf(*i.Mint) // The final check reports an unknown mint.

	shares, err := Divide(i.Amount, m, payee, parts...)
	if err != nil {
		return nil, err
	}

	out := *i
	out.Shares = shares

	if issuer, _, isItem := intent.ItemIssuer(i.Item); isItem && out.ShareOf(issuer) > 0 {
		return nil, CommissionForIssuer(issuer)
	}

	if i.Kind == intent.Pay {
		out.Amount -= out.Shared()
	}

	return checked(n, &out)
}

// CommissionForIssuer returns the error for an ask that gives its item's issuer another share than the royalty.
func CommissionForIssuer(issuer intent.Key) error {
	return usererr.Remedy(invalid("%s has issued the item, so its share of a sale must be exactly the royalty", issuer),
		"give the commission to a second wallet")
}

// Divide returns the shares that some parts take of a price in base units. The payee gets the rest.
func Divide(price uint64, m intent.Mint, payee intent.Key, parts ...Part) ([]intent.Share, error) {
	var shares []intent.Share

	left := price

	for _, p := range parts {
		amount, err := p.of(price, m)
		if err != nil {
			return nil, err
		}

		if amount > left {
			return nil, invalid("the shares are more than the price of %s", intent.FormatUnits(price, m))
		}

		left -= amount

		if k := slices.IndexFunc(shares, func(s intent.Share) bool { return s.To == p.To }); k >= 0 {
			shares[k].Amount += amount
		} else if amount > 0 && p.To != payee {
			shares = append(shares, intent.Share{To: p.To, Amount: amount})
		}
	}

	return intent.SortShares(shares), CheckShares(price, m, shares)
}

// of returns the part of a price in base units.
func (p Part) of(price uint64, m intent.Mint) (uint64, error) {
	switch {
	case strings.Contains(p.Size, "%"):
		rate, err := Percentage(p.Size)
		return scale(price, rate, wholePrice), err
	case zeroPattern.MatchString(p.Size):
		return 0, nil
	}

	return Amount(p.Size, m)
}

// CheckShares returns an error if there are too many shares, or if they leave nothing of a price.
func CheckShares(price uint64, m intent.Mint, shares []intent.Share) error {
	if len(shares) > intent.MaxShares {
		return invalid("%d wallets would get a share, and at most %d can, including the issuer for a royalty",
			len(shares), intent.MaxShares)
	}

	if len(shares) > 0 && (&intent.Intent{Shares: shares}).Shared() >= price {
		return invalid("the shares leave nothing of the price of %s", intent.FormatUnits(price, m))
	}

	return nil
}

// CheckOwnPart returns an error if an ask leaves its seller less than the parts that name the seller. An ask does not
// record those parts, so a caller that has given one to [WithShares] calls this once the ask has its royalty.
func CheckOwnPart(n *intent.Network, ask *intent.Intent, parts ...Part) error {
	if ask.Kind != intent.Ask || ask.Mint == nil {
		return invalid("only an ask has a seller")
	}

	m, _ := n.MintOf(*ask.Mint) // WithShares has reported an unknown mint.
	left := ask.Proceeds()

	for _, p := range parts {
		if p.To != ask.From {
			continue
		}

		amount, err := p.of(ask.Amount, m)
		if err != nil {
			return err
		}

		if amount > left {
			return invalid("the royalty and the shares leave the seller %s, which is less than its own part",
				intent.FormatUnits(ask.Proceeds(), m))
		}

		left -= amount
	}

	return nil
}

// WithRoyalty returns an issue whose item pays its issuer a percentage of each resale, such as "5%".
func WithRoyalty(n *intent.Network, issue *intent.Intent, percentage string) (*intent.Intent, error) {
	rate, err := RoyaltyRate(percentage)
	if err != nil {
		return nil, err
	}

	out := *issue
	out.Royalty = rate

	return checked(n, &out)
}

// RoyaltyRate is [Percentage] for a royalty, which is at most 25%.
func RoyaltyRate(percentage string) (uint64, error) {
	rate, err := Percentage(percentage)
	if err == nil && rate > intent.MaxRoyalty {
		return 0, invalid("a royalty is at most %s, not %s", FormatPercentage(intent.MaxRoyalty), percentage)
	}

	return rate, err
}

// WithRoyaltyShare returns an ask in which the share of the item's issuer is the royalty at a rate, in hundredths of a
// percent. At a rate of 0, the issuer has no share.
func WithRoyaltyShare(n *intent.Network, ask *intent.Intent, rate uint64) (*intent.Intent, error) {
	out := *ask
	out.Shares = Commissions(ask)

	issuer, _, isItem := intent.ItemIssuer(ask.Item)
	if due := intent.RoyaltyDue(ask.Amount, rate); isItem && due > 0 {
		out.Shares = intent.SortShares(append(out.Shares, intent.Share{To: issuer, Amount: due}))
	}

	if len(out.Shares) == 0 || out.Mint == nil {
		return &out, nil
	}

	m, _ := n.MintOf(*out.Mint) // The mint only words the error.

	return &out, CheckShares(out.Amount, m, out.Shares)
}

// Commissions returns the shares of an intent without an ask's royalty, or nil if there are none.
func Commissions(i *intent.Intent) (shares []intent.Share) {
	issuer, _, isItem := intent.ItemIssuer(i.Item)

	for _, s := range i.Shares {
		if !isItem || s.To != issuer {
			shares = append(shares, s)
		}
	}

	return shares
}

// CommissionsAt returns the commissions of an ask for a new price. Each keeps its proportion, rounded down.
func CommissionsAt(ask *intent.Intent, price uint64) (shares []intent.Share) {
	for _, s := range Commissions(ask) {
		if amount := scale(price, s.Amount, ask.Amount); amount > 0 {
			shares = append(shares, intent.Share{To: s.To, Amount: amount})
		}
	}

	return shares
}

// scale returns floor(amount × numerator / denominator). It saturates.
func scale(amount, numerator, denominator uint64) uint64 {
	high, low := bits.Mul64(amount, numerator)
	if high >= denominator {
		return math.MaxUint64
	}

	quotient, _ := bits.Div64(high, low, denominator)

	return quotient
}

// checked returns an intent if its form is valid.
func checked(n *intent.Network, i *intent.Intent) (*intent.Intent, error) {
	if i.ShareOf(i.From) > 0 {
		return nil, invalid("a share names %s, the wallet that pays", i.From)
	}

	if err := i.Check(n); err != nil {
		return nil, usererr.Mark(ErrDraft, err)
	}

	return i, nil
}
