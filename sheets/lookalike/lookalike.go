// Package lookalike recognises the references that a spreadsheet has changed.
//
// A spreadsheet takes a reference for a number, a date or a formula if it can, and saves what it has
// made of it: 00123 as 123, 123456789012 as 1.23457E+11, march-1 as 01-Mar.
package lookalike

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	wordOrDigits = regexp.MustCompile(`[a-z]+|[0-9]+`)
	numberText   = regexp.MustCompile(`^[-+]?\$?([0-9]*[.,]?[0-9]+)(e[-+]?[0-9]+)?(%?)$`)
	dateText     = regexp.MustCompile(`^([a-z]+|\d{1,4})[-/.: ]*([a-z]+|\d{1,4})([-/.:, ]+\d{1,4})?\.?( [ap]m)?$`)
	midnight     = regexp.MustCompile(`[ t]0?0:00(:00)?$`)
)

// exactDigits is how many digits of a number a spreadsheet keeps.
const exactDigits = 15

// Fold returns a reference without case, leading zeros and the kind of its punctuation.
func Fold(reference string) string {
	parts := wordOrDigits.FindAllString(strings.ToLower(reference), -1)
	for i, part := range parts {
		parts[i] = strings.TrimLeft(part[:len(part)-1], "0") + part[len(part)-1:]
	}
	return strings.Join(parts, " ")
}

// A reading is what a spreadsheet can take a reference for.
type reading struct {
	// number is set if digits, the count of those that are significant, is not 0.
	number     float64
	digits     int
	scientific bool
	// plain reports whether the reference is a whole number that a spreadsheet keeps as it is.
	plain bool

	// date has the numbers of a date or a time of day, years without their century. shape is its notation.
	date  []int
	shape string

	formula, failure bool
}

func readingOf(reference string) reading {
	text := strings.ToLower(strings.TrimPrefix(reference, "'"))
	var r reading
	r.formula = text != "" && strings.ContainsRune("=+-@", rune(text[0]))
	r.failure = strings.HasPrefix(text, "##") || strings.HasPrefix(text, "err:") ||
		strings.HasPrefix(text, "#") && (strings.ContainsAny(text, "?!") || text == "#n/a")
	r.readNumber(text)
	r.readDate(midnight.ReplaceAllString(text, ""))
	return r
}

func (r *reading) readNumber(text string) {
	m := numberText.FindStringSubmatch(text)
	if m == nil {
		return
	}
	n, err := strconv.ParseFloat(strings.ReplaceAll(m[1], ",", ".")+m[2], 64)
	if err != nil {
		return
	}

	if m[3] != "" {
		n /= 100
	}
	significant := strings.Trim(strings.NewReplacer(".", "", ",", "").Replace(m[1]), "0")
	r.number, r.digits, r.scientific = n, max(len(significant), 1), m[2] != ""
	r.plain = strings.Trim(text, "0123456789") == "" && len(text) <= exactDigits
	if r.scientific {
		r.digits = max(len(m[1])-1, 1)
	}
}

func (r *reading) readDate(text string) {
	// A date that has lost its format is the count of days since the end of 1899.
	const year2000, year2100 = 36526, 73051
	if r.plain {
		if r.number >= year2000 && r.number < year2100 {
			day := time.Date(1899, time.December, 30+int(r.number), 0, 0, 0, 0, time.UTC)
			r.date, r.shape = []int{day.Year() % 100, int(day.Month()), day.Day()}, "days"
		}
		return
	}
	if !dateText.MatchString(text) {
		return
	}

	var date []int
	shape := wordOrDigits.ReplaceAllStringFunc(strings.TrimSuffix(strings.TrimSuffix(text, " am"), " pm"),
		func(part string) string {
			n, kind := datePart(part)
			date = append(date, n)
			return kind
		})
	if len(date) > 1 && !slices.Contains(date, -1) {
		r.date, r.shape = date, shape
	}
}

// datePart returns the number of a month's name, a year or a day, and a letter for which it is. The
// number of anything else is -1.
func datePart(part string) (int, string) {
	n, err := strconv.Atoi(part)
	switch {
	case err == nil && n < 100:
		return n, "d"
	case err == nil && n >= 1900 && n < 2200:
		return n % 100, "y"
	}

	for month := time.January; month <= time.December && len(part) >= 3; month++ {
		if strings.HasPrefix(strings.ToLower(month.String()), part) {
			return int(month), "m"
		}
	}
	return -1, ""
}

// isSpecial reports whether a spreadsheet makes anything but text of the reference.
func (r *reading) isSpecial() bool { return r.digits > 0 || r.date != nil || r.formula || r.failure }

// mayBecome reports whether a spreadsheet can save the reference of r as that of saved.
func (r *reading) mayBecome(saved *reading) bool {
	if r.formula && (saved.failure || r.digits == 0 && saved.digits > 0) {
		return true
	}

	if r.digits > 0 && saved.digits > 0 {
		slack := 0.0
		switch {
		case saved.scientific && saved.digits < r.digits:
			slack = math.Pow(10, math.Floor(math.Log10(saved.number))-float64(saved.digits-1)) * 0.51
		case r.digits > exactDigits && saved.digits <= exactDigits:
			slack = r.number * math.Pow(10, 1-exactDigits)
		}
		if (slack > 0 || max(r.digits, saved.digits) <= exactDigits) && math.Abs(r.number-saved.number) <= slack {
			return true
		}
	}

	if r.date == nil || saved.date == nil || r.shape == saved.shape {
		return r.date != nil && slices.Equal(r.date, saved.date)
	}
	rest := slices.Clone(saved.date)
	for _, n := range r.date {
		at := slices.Index(rest, n)
		if at < 0 {
			return false
		}
		rest = slices.Delete(rest, at, at+1)
	}
	return true
}

// Set finds the values of references that a spreadsheet may have made of another, or the other way round.
type Set[V any] struct {
	// bare has the references without punctuation, such as 1234 for 1,234. marked has those that had some.
	bare, marked map[string]V
	// plain and formatted are apart because two plain numbers are never alike, and most numbers are plain.
	plain, formatted []lookalike[V]
}

type lookalike[V any] struct {
	reading
	value V
}

// squeeze returns a reference in lower case without punctuation, and reports whether it had some.
func squeeze(reference string) (string, bool) {
	text := strings.Join(wordOrDigits.FindAllString(strings.ToLower(reference), -1), "")
	return text, len(text) < len(reference)
}

// Add stores a value under a reference.
func (l *Set[V]) Add(reference string, value V) {
	if l.bare == nil {
		l.bare, l.marked = map[string]V{}, map[string]V{}
	}
	if text, marked := squeeze(reference); marked {
		l.marked[text] = value
	} else {
		l.bare[text] = value
	}

	if r := readingOf(reference); r.plain {
		l.plain = append(l.plain, lookalike[V]{r, value})
	} else if r.isSpecial() {
		l.formatted = append(l.formatted, lookalike[V]{r, value})
	}
}

// Find returns the value of a reference that looks like this one.
func (l *Set[V]) Find(reference string) (value V, found bool) {
	text, marked := squeeze(reference)
	if value, found = l.bare[text]; !found && !marked {
		value, found = l.marked[text]
	}
	if found && text != "" {
		return value, true
	}

	var none V
	r, lists := readingOf(reference), [][]lookalike[V]{l.formatted, l.plain}
	if r.plain {
		lists = lists[:1]
	}
	for _, list := range lists {
		for k := 0; r.isSpecial() && k < len(list); k++ {
			if r.mayBecome(&list[k].reading) || list[k].mayBecome(&r) {
				return list[k].value, true
			}
		}
	}
	return none, false
}

// LooksDamaged reports whether a reference is one that spreadsheets make, and people hardly write.
func LooksDamaged(reference string) bool {
	r := readingOf(reference)
	rounded := r.digits > 0 && r.digits <= exactDigits && r.number >= math.Pow10(exactDigits)
	return r.failure || r.scientific && strings.Contains(reference, "+") || rounded || r.shape == "d-m" ||
		strings.ContainsAny(reference, "?\ufffdÃ")
}

// Originals returns the references from which a spreadsheet or a result file can make this one, as
// far as they can be listed.
func Originals(reference string) []string {
	list := []string{
		strings.ReplaceAll(strings.TrimPrefix(reference, "'"), ";'", ";"), "'" + reference, "+" + reference,
		strings.ToLower(reference), strings.ToUpper(reference),
	}
	if r := readingOf(reference); r.digits > 0 {
		for zeros := "0"; len(zeros+reference) <= exactDigits; zeros += "0" {
			if list = append(list, zeros+reference); strings.ContainsAny(reference, ".,") {
				list = append(list, reference+zeros)
			}
		}
		list = append(list, strings.TrimLeft(reference, "0"))
	}
	return slices.DeleteFunc(list, func(s string) bool { return s == reference || s == "" })
}
