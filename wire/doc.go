// Package wire has the types of a node's HTTP API, which the server and the Go client share.
//
// Each struct with JSON tags is the schema of the same name in docs/openapi.json, and docs/api.md
// describes its fields. Amounts, nonces and event numbers are decimal strings: a uint64 with the JSON
// option "string" in an answer, a [Decimal] in a request, and a [Sum] if 64 bits may not be enough.
// Heights, views, slots and times (unix seconds) are numbers. Keys and the network's hash are
// base58, and other digests lower-case hex ([Digest]). An error answer is a [Problem].
//
// The package also has the queries ([Page], [HistoryFilter]) and the errors ([ErrNotFound],
// [PrunedError]) that pass between the server and the node behind it.
package wire
