package pages

import (
	"bytes"
	"net/http"
	"strings"
)

// maxDepth is the deepest path that gets relative addresses. No page is deeper than three levels,
// and each level makes every link longer.
const maxDepth = 16

// Root returns the address of the node's root as the answer to a request must write it.
//
// A reverse proxy may serve the node under a path prefix. The address is therefore relative for
// browsers, and for all clients of a proxy that announces a prefix. Other programs get "/", since
// they may append an address to the node's without resolving it.
func Root(r *http.Request) string {
	depth := strings.Count(r.URL.EscapedPath(), "/") - 1
	switch {
	case depth > maxDepth || !Wanted(r) && r.Header.Get("X-Forwarded-Prefix") == "":
		return "/"
	case depth < 1:
		return "./"
	}
	return strings.Repeat("../", depth)
}

// rebase makes the addresses of a page that begin at the node's root begin at root. Quotation marks
// in texts are escaped, so only attributes match.
func rebase(page []byte, root string) []byte {
	for _, attribute := range []string{` href="`, ` src="`, ` action="`} {
		page = bytes.ReplaceAll(page, []byte(attribute+"/"), []byte(attribute+root))
	}
	return page
}
