package pages

import (
	"fmt"
	"html/template"
	"strings"
)

// termMeanings returns the sentences that explain the explorer's terms.
func termMeanings() map[string]string {
	return map[string]string{
		"height": "A <dfn>height</dfn> is one numbered settlement, in which the network records on Solana the payments " +
			"that it has collected.",
		"intent": "An <dfn>intent</dfn> is an instruction that a wallet has signed, such as a payment or an offer.",
		"netting": "<dfn>Netting</dfn> cancels out what each wallet pays against what it receives, so that only the " +
			"difference moves.",
		"member": "The <dfn>members</dfn> are the computers that run the network. Together they are its " +
			"<dfn>committee</dfn>, and more than two thirds of their votes are a <dfn>quorum</dfn>.",
		"leader":  "The <dfn>leader</dfn> is the member that has proposed the height.",
		"chunk":   "A <dfn>chunk</dfn> is a part of a settlement that fits into one Solana transaction.",
		"batch":   "A <dfn>batch</dfn> is the list of a height's intents.",
		"mint":    "A <dfn>mint</dfn> is the address of a token on Solana.",
		"nonce":   "A <dfn>nonce</dfn> is a number that a key can use only once, so that nothing is paid twice.",
		"vault":   "The <dfn>vault</dfn> is the account on Solana that holds all deposits.",
		"session": "A <dfn>session key</dfn> is another key that a wallet lets spend within a budget.",
	}
}

// explainTerms returns a paragraph that explains some terms. Each page has one where it first uses them.
func explainTerms(terms ...string) (template.HTML, error) {
	meanings := termMeanings()
	sentences := make([]string, len(terms))

	for k, term := range terms {
		if sentences[k] = meanings[term]; sentences[k] == "" {
			return "", fmt.Errorf("the term %q has no explanation", term)
		}
	}

	return template.HTML(`<p class="glossary">` + strings.Join(sentences, " ") + "</p>"), nil //nolint:gosec // A constant.
}
