// Package geometry describes how a vault's entries lie on pages, and how many pages a settlement may change. The
// program fixes these numbers. Tests and the simulator use smaller ones, so that a few wallets reach them. The package
// is internal, so no other program can.
package geometry

// A Vault has the bounds on pages. All are at least 1.
type Vault struct {
	// PageEntries is the number of entries of a page.
	PageEntries uint32
	// ChunkPages bounds the pages of a chunk.
	ChunkPages int
	// Accounts bounds the pages and items that a batch changes.
	Accounts int
}
