package userfile

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
)

// A Unit is what a table says, in one place, that an amount counts: a currency, a token or a scale.
type Unit struct {
	Name string
	// Column is the title of the column that has it. It is empty for a unit beside the number.
	Column string
}

// currencies are the common currencies and tokens. Codes that are also words or names, such as ALL,
// TRY and BOB, are left out, because the list is searched in free text.
const currencies = " usd eur jpy gbp chf cad aud nzd cny rmb hkd sgd inr krw brl mxn ars clp sek nok dkk pln czk huf" +
	" rub uah zar ngn kes aed sar ils thb idr myr vnd twd usdc usdt eurc pyusd wsol btc eth" +
	" dollar dollars euro euros francs rupees pesos yen yuan sterling rubles roubles baht "

// scales are the words by which a number counts parts or multiples of a currency.
const scales = " cent cents ct ¢ pence lamport lamports sats satoshi satoshis wei gwei raw atomic micro k m mn bn" +
	" hundreds lakh lakhs crore crores tausend millionen milliers miles" +
	" tsd mio mrd thousand thousands million millions billion billions 000 000s teur keur kusd meur musd "

// codesOfSigns lists the currencies for which a sign can stand.
func codesOfSigns(sign string) string {
	switch sign {
	case "$":
		return " usd us$ usdc usdt cad c$ ca$ aud a$ nzd hkd hk$ sgd mxn ars clp twd "
	case "us$", "dollar", "dollars":
		return " usd $ "
	case "€", "euro", "euros":
		return " eur eurc € "
	}
	for pair := range strings.SplitSeq("£ gbp,¥ jpy cny rmb,円 jpy,yen jpy,元 cny rmb,₹ inr,₩ krw,₽ rub,₴ uah,₺ try,₪ ils,"+
		"₦ ngn,฿ thb,₫ vnd,₱ php,₿ btc,r$ brl,a$ aud,c$ cad,ca$ cad,hk$ hkd,kr sek nok dkk isk,zł pln,kč czk,ft huf", ",") {
		if codes, ok := strings.CutPrefix(pair, sign+" "); ok {
			return " " + codes + " "
		}
	}
	return ""
}

// isAmong reports whether a list of words between spaces has a word, in any case.
func isAmong(list, word string) bool {
	const longest = 12
	return word != "" && len(word) <= longest && !strings.Contains(word, " ") &&
		strings.Contains(list, " "+strings.ToLower(word)+" ")
}

// SameUnit reports whether two names can mean the same unit, as EUR, eur and € do.
func SameUnit(a, b string) bool {
	return strings.EqualFold(a, b) ||
		isAmong(codesOfSigns(strings.ToLower(a)), b) || isAmong(codesOfSigns(strings.ToLower(b)), a)
}

// IsScale reports whether a unit is a part or a multiple of a currency, such as cents or thousands.
func IsScale(unit string) bool {
	return isAmong(scales, unit) || len(unit) > len("units") && hasSuffixFold(unit, " units")
}

// isScaleInText is [IsScale] for the words that mean nothing else in free text, unlike Wei or Mio.
func isScaleInText(word string) bool {
	return isAmong(" cents lamports thousands millions billions lakhs crores tausend teur keur kusd ", word) ||
		strings.EqualFold(word, "base units")
}

func hasSuffixFold(s, suffix string) bool {
	return len(s) >= len(suffix) && strings.EqualFold(s[len(s)-len(suffix):], suffix)
}

// isCurrency reports whether a whole word is a currency, or one of the table's own tokens.
func (t *Table) isCurrency(word string) bool {
	isSign := func(r rune) bool { return unicode.Is(unicode.Sc, r) }
	return isAmong(currencies, word) || word == "SOL" || word != "" && strings.TrimFunc(word, isSign) == "" ||
		slices.Contains(t.amountColumn().Tokens, word)
}

// UnitsIn returns the currencies and scales that a free text names, such as a title above the header.
func (t *Table) UnitsIn(text string) (units []string) {
	if strings.Contains(strings.ToLower(text), "base units") {
		units = append(units, "base units")
	}
	for _, r := range text {
		if unicode.Is(unicode.Sc, r) {
			units = append(units, string(r))
		}
	}

	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for word := range strings.FieldsFuncSeq(text, isSeparator) {
		if t.isCurrency(word) || isScaleInText(word) {
			units = append(units, word)
		}
	}
	return append(units, unitsByPlace(text)...)
}

// titleUnit returns the unit in the brackets of the amount's title, or "".
func titleUnit(cell string) string {
	at := strings.IndexAny(cell, "([")
	if at <= 0 {
		return ""
	}

	words := strings.FieldsFunc(cell[at:], func(r rune) bool { return IsBlank(r) || strings.ContainsRune("()[]*:,_", r) })
	return strings.Join(slices.DeleteFunc(words, func(word string) bool {
		return isAmong(" in net gross total due required incl. incl excl. excl vat tax ", word)
	}), " ")
}

// A role is what the title of a column that is not read suggests about its cells.
type role uint8

const (
	// unrelated cells count only if they are a currency, a scale or an address.
	unrelated role = iota
	// party cells are like unrelated ones, and an address in them is not that of a mint.
	party
	// mayBeUnit cells count unless the row states its unit elsewhere, as beside "invoice currency".
	mayBeUnit
	// isUnitOfAmount cells always count.
	isUnitOfAmount
)

// roleOf returns the role of a column with a title.
func roleOf(title string) role {
	const units = " currency ccy curr cur mint token asset coin symbol ticker unit denomination denom cents" +
		" währung waehrung devise moneda moeda valuta "
	words := strings.FieldsFunc(title, func(r rune) bool { return !unicode.IsLetter(r) })
	joined := strings.Join(words, "")
	for _, suffix := range []string{"address", "symbol", "code", "mint"} {
		if isAmong(units, strings.TrimSuffix(joined, suffix)) || isAmong(units, joined) {
			return isUnitOfAmount
		}
	}

	names := func(word string) bool { return word != "unit" && isAmong(units+"decimals ", word) }
	if slices.ContainsFunc(words, names) && !isAmong(" price rate balance account ", words[len(words)-1]) {
		return mayBeUnit
	}

	const parties = " wallet account from to sender payer payee recipient receiver owner debtor creditor lender borrower" +
		" signer authority user customer vendor supplier employee source destination multisig treasury ata "
	isParty := func(word string) bool { return isAmong(parties, word) }
	if slices.ContainsFunc(words, isParty) || isAmong(" address pubkey publickey key ", joined) {
		return party
	}
	return unrelated
}

// TitleUnit returns the unit in the title of the amount in the latest header, as in "Amount (EUR)".
func (t *Table) TitleUnit() string { return t.unit }

// Units returns everything that the latest row and its header say about the unit of its amount, also
// in columns that are not read. The caller must check that each is the unit it means. The slice is
// valid until the next call.
func (t *Table) Units(a Amount) []Unit {
	t.units = t.units[:0]
	if a.Unit != "" {
		t.units = append(t.units, Unit{Name: a.Unit})
	}
	for i, c := range t.columns {
		switch {
		case c.Amount && t.unit != "":
			t.units = append(t.units, Unit{t.unit, t.titles[t.at[i]]})
		case c.Unit && t.cells[i] != "":
			t.units = append(t.units, Unit{t.cells[i], t.titles[t.at[i]]})
		}
	}

	t.addIgnored(func(r role, cell string) bool {
		return r == isUnitOfAmount || isScaleInText(cell) ||
			r != party && isAddress(cell) && !slices.Contains(t.cells, cell)
	})
	if len(t.units) == 0 {
		t.addIgnored(func(r role, cell string) bool {
			return r == mayBeUnit && !isAmong(" spl spl-token token token-2022 fungible ", cell) || t.isCurrency(cell)
		})
	}
	return t.units
}

// isAddress reports whether a cell looks like an address of Solana or of Ethereum.
func isAddress(cell string) bool {
	const shortest, longest = 42, 44 // Few addresses are shorter, and many ids are.
	if len(cell) < shortest || len(cell) > longest {
		return false
	}
	if digits, isHex := strings.CutPrefix(cell, "0x"); isHex {
		return strings.Trim(digits, "0123456789abcdefABCDEF") == ""
	}
	return strings.Trim(cell, "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz") == ""
}

// addIgnored adds the cells of the latest row that are not read, and count as its unit.
func (t *Table) addIgnored(counts func(r role, cell string) bool) {
	for k, cell := range t.rows.cells {
		if k < len(t.roles) && cell != "" && !slices.Contains(t.at, k) && counts(t.roles[k], cell) {
			t.units = append(t.units, Unit{cell, cmp.Or(t.titles[k], "without a title")})
		}
	}
}
