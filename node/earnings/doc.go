// Package earnings looks after a member's pay for settling. An [Opener] opens the entries without which the network
// cannot pay the node's fee payer, and the [Books] keep what the node has earned and spent.
package earnings
