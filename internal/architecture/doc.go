// Package architecture has the tests that draw the import graph for docs/architecture.md.
package architecture
