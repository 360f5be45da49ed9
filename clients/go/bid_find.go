package client

import (
	"regexp"
	"strconv"
	"strings"
)

// linkPattern matches the data of a lot or a bid, up to the first character that no link has. It also matches the
// rest of a bid that has lost its beginning.
var linkPattern = regexp.MustCompile(`(?:#(?:lot|bid):|(?:lot|bid):network=|&bid_nonce=)[\w=&./:-]*`)

// linkEnd matches the data of a link up to its last signature. A signature has at least 64 characters, so a word
// after a full stop is not taken for one.
var linkEnd = regexp.MustCompile(`^(?:lot:.*?&sig=[[:alnum:]]+|bid:.*?&buys=[[:alnum:]]+(?:\.[[:alnum:]]{64,})*)`)

// escapePattern matches an ASCII character as URLs, JSON and HTML escape it: in hexadecimal, or else in decimal.
var escapePattern = regexp.MustCompile(`(?i)(?:%|\\u00|&#x0*)([2-5][\da-f]);?|&#0*(\d\d);`)

// escapeDepth allows for a link in a redirect, in another redirect, on a web page.
const escapeDepth = 3

// unescape undoes the escapes of a link's punctuation.
func unescape(text string) string {
	named := strings.NewReplacer("&amp;", "&", `\/`, "/", `\_`, "_", `\&`, "&")

	for range escapeDepth {
		text = escapePattern.ReplaceAllStringFunc(named.Replace(text), punctuationOf)
	}

	return text
}

// punctuationOf returns the character of an escape if that can be part of a link's syntax, and else the escape.
func punctuationOf(escape string) string {
	digits := escapePattern.FindStringSubmatch(escape)

	code, err := strconv.ParseInt(digits[1], 16, 8)
	if err != nil {
		code, _ = strconv.ParseInt(digits[2], 10, 8) // The pattern has matched two digits.
	}

	if !strings.ContainsRune("#%&-./:;=_", rune(code)) {
		return escape
	}

	return string(rune(code))
}

// FindLinks returns the links of lots and bids in a text, such as a message or a web page, in their order and without
// their pages. It includes damaged ones, which [ParseLot] and [ParseBid] then refuse.
func FindLinks(text string) (links []string) {
	for _, data := range linkPattern.FindAllString(unescape(text), -1) {
		data = strings.TrimPrefix(data, "#")
		if whole := linkEnd.FindString(data); whole != "" {
			data = whole
		}

		links = append(links, "#"+data)
	}

	return links
}
