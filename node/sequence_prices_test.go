package node

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
)

// withSeveralPrices lets a device ask more for an item than an open ask does. A client stops at that, unless its node
// has not seen the other ask yet, so the order is repeated at such a node.
func (s *sequence) withSeveralPrices(d device) device {
	return func(o order) reply {
		if r := d(o); !strings.Contains(r.Error, "cheaper ask") {
			return r
		}

		s.hidesAsks.Store(true)
		defer s.hidesAsks.Store(false)

		return d(o)
	}
}

// hideAsks answers a seller's request for its own prices with an empty list if that is due, and reports whether it has.
func (s *sequence) hideAsks(w http.ResponseWriter, r *http.Request, submitted []*intent.Signed) bool {
	if len(submitted) > 0 {
		s.hidesAsks.Store(false)
	}

	query := r.URL.Query()
	isForOwnPrices := r.URL.Path == "/api/asks" && query.Has("from") && query.Has("item") && !query.Has("show")

	if !s.hidesAsks.Load() || !isForOwnPrices {
		return false
	}

	w.Header().Set("Content-Type", "application/json")
	fmt.Fprint(w, `{"asks": []}`)

	return true
}
