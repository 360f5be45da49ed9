package backend

import (
	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/backend/query"
)

// OpenWindow returns what is confirmed and not settled. It is nil without a window, while the node
// catches up, and once the confirmations have lapsed.
func (be *Backend) OpenWindow() api.WindowEvent {
	s := be.Engine.Status()
	if s.Union == nil || !s.Synced {
		return nil
	}
	if slice := s.Union.Newest(); slice != nil && be.Clock().Unix() >= slice.Until(be.File) {
		return nil
	}
	return query.NewWindowEvent(be.queries, s.Union)
}
