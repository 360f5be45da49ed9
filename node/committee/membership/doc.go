// Package membership lets operators change the members and amend the network's rules. A candidate signs a request to
// join, and operators sign approvals, each of exactly one change of the members or one amendment.
// A node keeps the approvals of all operators until they expire, exchanges them with other nodes, and stays connected to the members of the
// epoch.
//
// An approval is not a vote. The committee votes on headers, and a member prepares a header that changes the members
// or the rules only if its own operator has approved exactly that change. The approvals of others only tell a leader
// when the change can succeed. docs/spec/members.md specifies the formats.
//
// Formats, the approvals and their exchange belong here.
// Only syncer.go knows peers: a command that signs an approval needs none.
package membership
