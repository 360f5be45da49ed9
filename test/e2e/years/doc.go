// Package years tests real members whose homes are years old. `make years` runs it, and `make bench` its benchmark.
//
// A testnet of one member runs as processes. While it is stopped, the tests add what pruned heights leave among seven
// members to its stores, and move its state and its vault on accordingly. The package lies here because it needs the
// index of events.
package years
