// Package obligations adds up a list of debts, and reads the funds of its parties, for `paradox netting run`. Package
// openitems reads the rows, and package netting nets the sums.
package obligations
