// Package compat checks that the tree keeps its promises to every release in releases.txt: programs
// that were written against a release keep working, and what users stored with it opens.
//
// Nothing of a release is committed but its commit. The tests build it from the git history, ask
// it what it offers, let it store data, and then ask the same of the tree. They also run its own
// tests against the tree. They have the build tag compat, and `make compat` runs them.
package compat
