package userfile

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/currency"
)

// A Unit is what a table says, in one place, that an amount counts: a currency, a token or a scale.
type Unit struct {
	Name string
	// Column is the title of the column that has it. It is empty for a unit beside the number.
	Column string
	// Guess means that the word or its place may mean something else. It is no reason to refuse a row.
	Guess bool
}

// currencies are the codes of common currencies and tokens, which count in any case. Codes that are
// also words or names, such as ALL, TRY and BOB, are left out.
const currencies = " usd eur jpy gbp chf cad aud nzd cny rmb hkd sgd inr krw brl mxn ars clp sek nok dkk pln czk huf" +
	" rub uah zar ngn kes aed sar ils thb idr myr vnd twd usdc usdt eurc pyusd wsol btc eth "

// currencyNames are also the names of people and companies, so they count only where a unit must stand.
const currencyNames = " dollar dollars euro euros francs rupees pesos yen yuan sterling rubles roubles baht pounds" +
	" rand naira shillings kwacha quetzales lira zloty kronor kroner ringgit rupiah dirhams reais bitcoin ether "

// notCodes are words in capitals that stand where codes do, and mean something else.
const notCodes = " all top cup kgs pen ytd mtd qtd gst hst pst ttc est tbd tbc final open new old bonus paid owed" +
	" net gross due vat tax incl excl fee fees rent usa spl nft "

// scales are the words by which a number counts parts or multiples of a currency.
const scales = " cent cents ct ¢ pence lamport lamports sats satoshi satoshis wei gwei raw atomic micro k m mn bn" +
	" dozens hundreds lakh lakhs crore crores tausend millionen milliers miles" +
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

// isCurrency reports whether a whole word is a common currency's code or sign, or one of the table's own tokens.
func (t *Table) isCurrency(word string) bool {
	return isAmong(currencies, word) || word == "SOL" || word != "" && strings.TrimFunc(word, isSign) == "" ||
		slices.Contains(t.amountColumn().Tokens, word)
}

// isKnownUnit reports whether a word that stands where units do is a currency, a token or a scale.
func (t *Table) isKnownUnit(word string) bool {
	isToken := func(token string) bool { return strings.EqualFold(token, word) }

	return t.isCurrency(word) || isCurrencyCode(word) || isAmong(currencyNames, word) || IsScale(word) ||
		codesOfSigns(strings.ToLower(word)) != "" || slices.ContainsFunc(t.amountColumn().Tokens, isToken)
}

// isCurrencyCode reports whether a word is a code of ISO 4217, in capitals.
func isCurrencyCode(word string) bool {
	if len(word) != len("USD") || word != strings.ToUpper(word) || isAmong(notCodes, word) {
		return false
	}

	_, err := currency.ParseISO(word)

	return err == nil
}

// looksLikeCode reports whether a word has the form of a token's symbol, as BONK and mSOL do.
func looksLikeCode(word string) bool {
	const shortest, longest = 3, 6

	capitals := strings.TrimLeftFunc(word, unicode.IsLower)

	return len(capitals) >= shortest && len(capitals) <= longest && !isAmong(notCodes, word) &&
		!isAmong(notUnits, word) && strings.Trim(capitals, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == ""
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
