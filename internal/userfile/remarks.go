package userfile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// These lists give a title's words their meaning for unitsByPlace.
const (
	// amountWords show that a title speaks of the amounts.
	amountWords = " amount amounts value values figure figures sum sums number numbers total totals price prices" +
		" expressed stated denominated betrag beträge betraege werte angaben summe summen zahlen montant montants" +
		" importe monto montos valor valores importo importi bedrag bedragen "
	// unitLabels are followed by a unit if they begin a title.
	unitLabels = " currency unit units scale token mint denomination währung einheit devise moneda moeda valuta "
	// fillers can stand around a unit without changing it.
	fillers = " in en em all alle are is the of whole unit units net gross incl excl vat tax only "
	// notUnits are the words after "in" that are known to be harmless.
	notUnits = " january february march april may june july august september october november december" +
		" jan feb mar apr jun jul aug sep oct nov dec januar februar märz mai juni juli oktober dezember" +
		" q1 q2 q3 q4 h1 h2 week month quarter year full total advance arrears order this column "
)

// factor matches a power of ten that is written as a factor: x1000, in 100s, '000, 000s or 10^3.
var factor = regexp.MustCompile(`(?i)(?:^|[^\pL\d])(?:(?:x|in|en|per|times|of|by|[×*/÷]) ?1(?:[ ,.'’]?0){2,}s?\b|` +
	`1(?:[,.'’]?0){2,}['’]?s\b|10\^\d|1e\d\b)|×\s*10+|(?:^|[^\d,. '’]|(?:^|\D)[,. '’])(000s?)\b`)

// UnitsIn returns the currencies and scales that a free text, such as a title above the header, names
// in a place where units stand.
func (t *Table) UnitsIn(text string) (units []string) {
	if strings.Contains(strings.ToLower(text), "base units") {
		units = append(units, "base units")
	}
	if found := factor.FindStringSubmatch(text); found != nil {
		units = append(units, strings.Trim(cmp.Or(found[1], found[0]), " ([,;:#"))
	}

	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !isSign(r) }
	words := strings.FieldsFunc(text, isSeparator)
	for k, word := range words {
		endsPhrase := k+1 == len(words) || isAmong(amountWords+"payroll payout payouts payments ", words[k+1]) ||
			strings.Contains(text, word+")") || strings.Contains(text, word+"]") || strings.Contains(text, word+",") ||
			strings.Contains(text, word+";")
		followsIn := k > 0 && isAmong(" in en em ", words[k-1])

		if isScaleInText(word) || (endsPhrase && t.IsCode(word)) || (followsIn && t.isCurrency(word)) ||
			(followsIn && endsPhrase && isAmong(currencyNames, word)) {
			units = append(units, word)
		}
	}

	hasCase := text != strings.ToUpper(text)
	for _, word := range unitsByPlace(text, words) {
		if t.isKnownUnit(word) || (hasCase && looksLikeCode(word)) || isAddress(word) {
			units = append(units, word)
		}
	}

	for k, unit := range units {
		units[k] = t.currency(unit)
	}
	return units
}

// unitsByPlace returns the words of a title that stand where a unit does, whatever they mean.
func unitsByPlace(text string, words []string) (units []string) {
	speaks, opening := false, true
	for k, word := range words {
		switch rest := words[k+1:]; {
		case k == 0 && isAmong(unitLabels, word):
			units = append(units, unitPhrase(rest)...)
		case !isAmong(" in en em ", word):
		case speaks || opening || strings.Contains(text, "("+word+" ") || strings.Contains(text, "["+word+" "):
			units = append(units, unitPhrase(rest)...)
		case len(rest) > 0 && isCurrencyCode(rest[0]):
			units = append(units, rest[0])
		}
		speaks, opening = speaks || isAmong(amountWords, word), opening && isAmong(fillers, word)
	}

	for _, m := range labelled.FindAllStringSubmatch(text, -1) {
		if isAmong(amountWords, m[1]) {
			units = append(units, unitPhrase(strings.Fields(m[2]))...)
		}
	}
	return units
}

// labelled matches a word and the words that follow it in brackets or after a colon.
var labelled = regexp.MustCompile(`(\pL+) ?[(\[:=] ?(\pL[\pL\d ]*)`)

// unitPhrase returns the unit with which some words begin, if any, and a scale that follows it.
func unitPhrase(words []string) []string {
	at := slices.IndexFunc(words, func(word string) bool { return !isAmong(fillers, word) })
	if at < 0 || isAmong(notUnits, words[at]) || strings.Trim(words[at], "0123456789") == "" {
		return nil
	}
	if at+1 < len(words) && IsScale(words[at+1]) {
		return words[at : at+2]
	}
	return words[at : at+1]
}
