// Package admission checks intents and adds them to the mempool. It checks each intent once: its bytes, network and signature, then
// whether the newest state allows it. Intents that came over HTTP are packed into bundles, each of which is both a pinned IPFS block and a
// gossip message. Intents that came in a bundle are pooled with it.
//
// A member's [Heartbeat] submits an intent of its own when expired intents wait for a height.
//
// Code belongs here if it runs between the arrival of an intent and its place in the mempool.
// The package knows no peer, no round and no HTTP.
package admission
