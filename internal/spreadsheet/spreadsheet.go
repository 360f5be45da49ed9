// Package spreadsheet writes a wallet's movements as CSV for people who open it in a spreadsheet.
package spreadsheet

import (
	"encoding/csv"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/phantom-paradox/paradox/internal/sanitize"
)

// A Movement is one line: a payment, a sale, a deposit or a withdrawal as one wallet sees it. Amounts are base units; nil ones are empty
// cells.
type Movement struct {
	Time         int64 // unix seconds; 0: unknown
	Height       uint64
	State        string
	Kind         string
	Out          bool // the wallet pays
	Amount, Fee  *uint64
	Balance      *uint64
	Mint         Mint
	Counterparty string
	Item, Memo   string
	ID           string // of the intent
	Transaction  string
	Signer       string // the session key that has signed the intent; empty if a wallet's own key has
}

// Mint is the token of a movement's amounts. A whole unit is 10^Decimals base units.
type Mint struct {
	Symbol   string
	Decimals uint8
}

// Incomplete returns the line that ends a table which lacks movements. Its state is "incomplete",
// its memo the notice, and it has no amount.
func Incomplete(notice string) Movement { return Movement{State: "incomplete", Memo: notice} }

const titles = "time (UTC),height,state,kind,amount,fee,mint,balance,counterparty,item,memo,intent,transaction,signer\n"

// Write writes the movements under a line of titles. Texts from the network cannot become formulas.
func Write(w io.Writer, list []Movement) error {
	if _, err := io.WriteString(w, titles); err != nil {
		return err
	}
	return Append(w, list)
}

// Append continues a table that Write began.
func Append(w io.Writer, list []Movement) error {
	out := csv.NewWriter(w)
	for i := range list {
		m := &list[i]
		when, height := "", ""
		if m.Time != 0 {
			when = time.Unix(m.Time, 0).UTC().Format("2006-01-02 15:04:05")
		}

		if m.Height != 0 {
			height = strconv.FormatUint(m.Height, 10)
		}

		_ = out.Write([]string{when, height, text(m.State), text(m.Kind), amount(m.Amount, m.Mint, m.Out), amount(m.Fee, m.Mint, true), text(m.Mint.Symbol),
			amount(m.Balance, m.Mint, false), text(m.Counterparty), text(m.Item), text(m.Memo), text(m.ID),
			text(m.Transaction), text(m.Signer)})
	}

	out.Flush()
	return out.Error()
}

// Cell returns a text as a cell that no spreadsheet takes for a formula.
func Cell(s string) string { return text(s) }

// text returns a cell that no spreadsheet takes for a formula. In much of Europe, spreadsheets split
// lines at semicolons, whatever the quotes say, so each part behind one must be safe too.
func text(s string) string {
	parts := strings.Split(sanitize.Line(s), ";")
	for i, part := range parts {
		start := strings.TrimLeftFunc(part, func(r rune) bool { return unicode.IsSpace(r) || r == '"' || r == '\ufffd' })
		if first, _ := utf8.DecodeRuneInString(start); strings.ContainsRune("=+-@＝＋－＠", first) {
			parts[i] = "'" + part
		}
	}
	return strings.Join(parts, ";")
}

// amount returns base units as a decimal number of whole units, without the symbol, so that a spreadsheet can sum it.
func amount(base *uint64, m Mint, negative bool) string {
	if base == nil {
		return ""
	}

	digits := fmt.Sprintf("%0*d", int(m.Decimals)+1, *base)
	point := len(digits) - int(m.Decimals)
	whole := strings.TrimSuffix(digits[:point]+"."+strings.TrimRight(digits[point:], "0"), ".")
	if negative && *base > 0 {
		return "-" + whole
	}
	return whole
}
