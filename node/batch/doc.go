// Package batch builds and verifies proposals: it nets the mempool over an opening of the state, packs the outcome into a header
// and a batch, re-executes the batches of others, and fetches what is missing, within a quota for each leader.
//
// Code belongs here if it depends only on an opening, the mempool and the blocks: the package holds no state of a round and makes no
// decisions. Blocks come through an interface. It knows no agreement, no chain and no peer.
package batch
