// Package architecture has the tests that check the import graph and draw it for docs/architecture.md.
package architecture
