package param

import (
	"cmp"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/wire"
)

// An AskQuery has the parameters that select and sort asks.
type AskQuery struct {
	Item   string `query:"item" maxLength:"128"`
	Name   string `query:"name" maxLength:"64"`
	Issuer string `query:"issuer"`
	Mint   string `query:"mint"`
	From   string `query:"from"`
	Goods  string `query:"goods" enum:"items,tokens"`
	Order  string `query:"order" enum:"id,price,price_desc"`
	Show   string `query:"show" enum:"buyable,all"`
}

// Filter checks the parameters, and returns their filter.
func (q *AskQuery) Filter() (wire.AskFilter, error) {
	f := wire.AskFilter{Item: q.Item, Name: q.Name, Goods: wire.Goods(q.Goods), All: q.Show == "all"}
	f.Buyable = q.Show == "buyable"
	f.Descending = q.Order == "price_desc"
	f.ByPrice = q.Order == "price" || f.Descending

	if f.ByPrice && q.Goods == "" && (q.Item == "" || q.Mint == "") {
		return f, problem.BadParameter("order", "order="+q.Order+" needs item and mint, or goods",
			"Add them, or leave order out.")
	}

	if len(q.Name) > intent.MaxItemName {
		return f, problem.BadParameter("name", fmt.Sprintf("a name has at most %d ASCII characters", intent.MaxItemName), "")
	}

	var badIssuer, badMint, badSeller error

	f.Issuer, badIssuer = OptionalKey("issuer", q.Issuer)
	f.Mint, badMint = OptionalKey("mint", q.Mint)
	f.From, badSeller = OptionalKey("from", q.From)

	return f, cmp.Or(OneOf("show", q.Show, "buyable", "all"), OneOf("order", q.Order, "id", "price", "price_desc"),
		OneOf("goods", q.Goods, "items", "tokens"), badIssuer, badMint, badSeller)
}
