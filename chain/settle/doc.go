// Package settle brings decided heights on chain and never repeats or loses one: the Settler sends the certificate and its
// chunks, and takes a height back that cannot be completed. What it sends it journals first, so that it can be killed at any point.
//
// The rules are a pure machine in chain/internal/settling, and the Settler performs its requests (effects.go).
// The package imports chain and chain/vault, not chain/watch: it declares the Watcher that it needs.
package settle
