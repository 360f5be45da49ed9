package consensus

// noteHeldBack makes the height close after its shortest time if its confirmed intents keep a wallet near a limit.
func (e *Engine) noteHeldBack() {
	if w := e.window; w != nil && !w.awaited && !w.union.Closed() && len(w.union.Intents()) > 0 {
		w.awaited = e.Pool.HoldsBack(w.inst.Height)
	}
}
