package client

import (
	"regexp"
	"strings"
)

// linkPattern matches the data of a lot or a bid, up to the first character that no link has. It also matches the
// rest of a bid that has lost its beginning.
var linkPattern = regexp.MustCompile(`(?:#(?:lot|bid):|(?:lot|bid):network=|&bid_nonce=)[\w=&./:-]*`)

// linkEnd matches the data of a link up to its last signature. A signature has at least 64 characters, so a word
// after a full stop is not taken for one.
var linkEnd = regexp.MustCompile(`^(?:lot:.*?&sig=[[:alnum:]]+|bid:.*?&buys=[[:alnum:]]+(?:\.[[:alnum:]]{64,})*)`)

// FindLinks returns the links of lots and bids in a text, such as a message or a web page, in their order and without
// their pages. It includes damaged ones, which [ParseLot] and [ParseBid] then refuse.
func FindLinks(text string) (links []string) {
	unescape := strings.NewReplacer(
		"&amp;", "&", `\u0026`, "&", `\/`, "/", `\_`, "_", "%23", "#", "%26", "&", "%2F", "/", "%3A", ":", "%3D", "=",
	)

	for _, data := range linkPattern.FindAllString(unescape.Replace(text), -1) {
		data = strings.TrimPrefix(data, "#")
		if whole := linkEnd.FindString(data); whole != "" {
			data = whole
		}

		links = append(links, "#"+data)
	}

	return links
}
