// Package intent defines what a wallet signs: the fields of an intent, the text that a person reads in the wallet's window,
// the canonical dag-cbor that travels, the JSON of the API, ids, and the network's only signature rule. The specification is
// docs/spec/intent.md.
//
// To make an intent, fill in an [Intent] and call [Sign]. To check one, call [Decode] or
// [ParseJSON], and then [Signed.Verify].
//
// It is also the home of the base types that all packages share: a Key is any 32-byte address (a wallet, a mint, a member), a Hash any
// SHA-256, a Signature 64 bytes.
//
// The package is pure: no network, disk, clock or global state. Checks that depend on the ledger's state or on the time
// (nonces, balances, sessions, expiry) belong to package ledger or to the node.
package intent
