// Package api is a node's HTTP API and its status page: JSON types, limits, errors, and the files for browsers.
//
// The data comes from a Backend, which the node implements. The package knows intents and JSON; it must not use keys, connections to
// peers, the disk or the ledger. It changes no package-level state, so many nodes serve from one process.
//
// Of the node's packages it may import only outcome.
package api
