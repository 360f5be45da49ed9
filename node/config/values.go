package config

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/network"
)

// A numberRange has the values that a setting can have, and what the reference adds about them.
type numberRange struct {
	least, most int64
	note        string
}

// rangeOf returns the range of a setting that is a number.
func rangeOf(key string) (numberRange, bool) {
	r, ok := map[string]numberRange{
		"api.rate":              {1, 1e9, ""},
		"p2p.conns_per_address": {0, maxConnsPerAddress, " 0: the default."},
		"chain.reads":           {1, maxReads, ""},
		"chain.max_price":       {0, maxPrice, " 0: the default."},
		"chain.rescue_price":    {0, maxPrice, " 0: the default."},
		"history.heights":       {0, 1e12, ""},
		"history.days":          {0, int64(math.MaxInt64 / (24 * time.Hour)), ""}, // what a time.Duration holds
		"expect.min_intents":    {0, network.MaxIntents, ""},
		"expect.max_intents":    {0, network.MaxIntents, ""},
		"expect.batch_window":   {0, network.MaxMillis / 1000, ""},
	}[key]
	return r, ok
}

// checkRange returns an *Error if a number is outside the range of its setting.
func checkRange(key string, n int) error {
	r, _ := rangeOf(key)
	remedy := fmt.Sprintf("Use a whole number from %d to %d.", r.least, r.most)
	switch {
	case int64(n) < r.least:
		return &Error{key, strconv.Itoa(n), fmt.Sprintf("is less than %d", r.least), remedy}
	case int64(n) > r.most:
		return &Error{key, strconv.Itoa(n), fmt.Sprintf("is more than %d", r.most), remedy}
	}
	return nil
}

// convert returns a value of a source in the field's type. It refuses what it would have to round
// or guess.
func (f *Field) convert(v any) (any, *Error) {
	var out any
	var problem string
	switch f.typ.Kind() {
	case reflect.Int:
		out, problem = wholeNumber(v)
	case reflect.Bool:
		out, problem = boolean(v)
	case reflect.Slice:
		out, problem = f.list(v)
	default:
		out, problem = f.text(v)
	}
	if problem == "" {
		return out, nil
	}

	e := &Error{Field: f.Key, Problem: problem, Remedy: f.Help}
	if kind := reflect.ValueOf(v).Kind(); f.redact == "" && kind != reflect.Map && kind != reflect.Slice {
		e.Value = fmt.Sprint(v)
	}
	return nil, e
}

// wholeNumber reads a number. A leading zero does not make it octal.
func wholeNumber(v any) (n int, problem string) {
	text := userfile.Trim(fmt.Sprint(v))
	const exact = 1 << 53 // Larger floats have been rounded.
	if x, ok := v.(float64); ok && math.Abs(x) < exact {
		text = strconv.FormatFloat(x, 'f', -1, 64)
	}

	n, err := userfile.ParseInt[int](text)
	if err != nil {
		return 0, err.Error()
	}
	return n, ""
}

// boolean reads true or false.
func boolean(v any) (b bool, problem string) {
	b, err := strconv.ParseBool(userfile.Trim(fmt.Sprint(v)))
	if err != nil {
		return false, "is not true or false"
	}
	return b, ""
}

// text reads a string. A number stands for its digits, as in a size.
func (f *Field) text(v any) (s, problem string) {
	switch v := v.(type) {
	case string:
		if f.file && strings.ContainsFunc(v, unicode.IsControl) {
			return "", "has a control character; put a path with backslashes into single quotes"
		}
		return v, ""
	case int64:
		return strconv.FormatInt(v, 10), ""
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64), ""
	}
	return "", "is not a text in quotes"
}

// list reads a list of strings. One string stands for a list of one, and an empty one for none.
func (f *Field) list(v any) (list []string, problem string) {
	elements := reflect.ValueOf(v)
	if elements.Kind() != reflect.Slice {
		elements = reflect.ValueOf([]any{v})
	}

	list = []string{}
	for i := range elements.Len() {
		s, ok := elements.Index(i).Interface().(string)
		if !ok {
			return nil, "is not a list of texts in quotes"
		}

		// Commas separate elements as in a variable, unless they belong to a secret or an address.
		parts, _ := f.parse(s).([]string)
		notURL := func(part string) bool { return !IsURL(part) }
		if f.redact == redactAll || f.redact == redactURL && slices.ContainsFunc(parts, notURL) {
			parts = []string{s}
		}
		list = append(list, parts...)
	}
	return list, ""
}
