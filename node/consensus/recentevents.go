package consensus

import "github.com/phantom-paradox/paradox/ledger"

// maxRecentEvents bounds the events in memory, at some 250 bytes each. Memory gives up the older ones first.
const maxRecentEvents = 1 << 14

// recentEvents are a run of the vault's events after the settled state's cut. The loop asks for them many
// times a second, and they change only when the vault shows new ones. The zero value is empty.
type recentEvents struct {
	after uint64 // number of the event before the first
	list  []ledger.Event
}

// read returns the events after one number up to another, as far as the vault knows them, and reads only new ones from it.
func (r *recentEvents) read(v Vault, after, to uint64) ([]ledger.Event, error) {
	if after < r.after || after > r.after+uint64(len(r.list)) {
		*r = recentEvents{after: after}
	}
	if to-r.after > maxRecentEvents {
		r.forget(after)
	}

	from := after - r.after
	if newest := r.after + uint64(len(r.list)); to > newest {
		page, err := v.Events(newest, to)
		if err != nil {
			return nil, err
		}
		if len(r.list)+len(page) > maxRecentEvents {
			return append(r.list[from:len(r.list):len(r.list)], page...), nil
		}
		r.list = append(r.list, page...)
	}

	end := min(to-r.after, uint64(len(r.list)))
	return r.list[from:end:end], nil
}

// forget drops the events up to a number, which the settled state has.
func (r *recentEvents) forget(through uint64) {
	if through > r.after {
		known := min(through-r.after, uint64(len(r.list)))
		*r = recentEvents{after: through, list: append([]ledger.Event(nil), r.list[known:]...)}
	}
}
