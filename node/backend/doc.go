// Package backend answers the HTTP API from the parts of a running node.
//
// [New] puts a [Backend] together from one package per job, and gives each only the parts
// that it needs: query (intents, rounds, wallets), overview (status, peers, committee), draft
// (transactions with the vault), admin (the operator's calls), health and samples (metrics).
// The calls that store what a wallet or an operator has signed are in this package itself; acknowledge.go
// lists them.
package backend
