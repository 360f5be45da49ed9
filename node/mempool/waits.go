package mempool

import "slices"

// keptWaits is the number of confirmed intents whose waits are kept: enough for a steady median.
const keptWaits = 256

// recentWaits has the times from the arrival of the last confirmed intents to their confirmation, in milliseconds.
type recentWaits struct {
	ring  [keptWaits]int64
	added uint64
}

func (w *recentWaits) add(wait int64) {
	w.ring[w.added%keptWaits] = max(wait, 1)
	w.added++
}

// ConfirmationWait returns the median time from the arrival of the last confirmed intents to their
// confirmation, in milliseconds. It is 0 until one is confirmed.
func (p *Pool) ConfirmationWait() int64 {
	p.mu.RLock()
	w := p.waits
	p.mu.RUnlock()

	if w.added == 0 {
		return 0
	}

	list := w.ring[:min(w.added, keptWaits)]
	slices.Sort(list)

	return list[len(list)/2]
}
