package p2p

// Leave closes all connections, and makes or accepts no more until the host is closed. It frees the host's key for
// another process, while the parts that use the host go on as they do without peers.
func (h *Host) Leave() {
	h.gater.hasLeft.Store(true)

	for _, id := range h.host.Network().Peers() {
		_ = h.host.Network().ClosePeer(id) // A connection that fails to close is broken already.
	}
}
