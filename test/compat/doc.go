// Package compat checks the two promises of a release: a program that follows the user docs keeps working, and what
// users have stored opens whole. Its tests have the build tag compat. `make compat` runs them, and builds no release.
//
// # Documented names
//
// names.txt has one fact per line about the last release: its commands, flags, settings, variables, routes, JSON fields
// and metrics, and the signature of each Go, JavaScript and Python name that a user page or an example shows. The
// checkout must have every line. A deliberate break deletes its lines in the commit that adds its upgrade step to
// CHANGELOG.md.
//
// # Stored data
//
// testdata/VERSION has the files that a release has written, and its answers about them (testdata/README.md). The
// checkout must give the same answers, continue the network, and find the stored id for each stored reference. It must
// also read the lists of files_test.go with their sums and round ids, since a sheet with other references is paid
// again.
//
// Frozen payments expire. So the clients first open their outboxes with the clock of the freezing, at a proxy that
// answers as the node did then. Afterwards they repeat each reference with the true clock, and the node must settle it
// once. Budgets and subscriptions expire too, so their checks expect what is right on the day of the run.
//
// `make upgrade` adds what cannot be frozen: it lets the last release of releases.txt store live payments, a
// pending one and an open window, which the checkout then continues.
//
// # At a release
//
// `make freeze VERSION=…` writes names.txt and a new folder, and makes the checkout's commit the last release. Commit
// the folder if a stored format has changed.
package compat
