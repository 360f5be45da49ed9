package client

import "time"

// These names keep programs compiling that were written against commit f02a454 (docs/upgrade.md).

// Change is another name for [MemberChange].
//
// Deprecated: Use [MemberChange].
type Change = MemberChange

// Entry is another name for [Account].
//
// Deprecated: Use [Account].
type Entry = Account

// Transactions is another name for [Settlement].
//
// Deprecated: Use [Settlement].
type Transactions = Settlement

// Why is another name for [Reason].
//
// Deprecated: Use [Reason].
type Why = Reason

// Within is another name for [Client.WithTimeout].
//
// Deprecated: Use [Client.WithTimeout].
func (c *Client) Within(wait time.Duration) *Client { return c.WithTimeout(wait) }
