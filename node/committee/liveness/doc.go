// Package liveness decides who of a committee is present, which changes of the members must wait, and which removals a
// node approves by itself. It has no clock, goroutine or I/O; the packages rollcall and lag drive it.
// docs/spec/members.md has the rules.
//
// The driver repeats one step. [Roll.Begin] takes the facts and returns whom to ask, and [Roll.End] takes the answers.
// Two schedules share those questions:
//
//   - A call comes at a fixed interval, and counts absences. Lengths are sums of calls, so that neither a wrong clock
//     nor a sleeping machine ages an absence.
//   - An inquiry comes when a quorum has approved a change. A member can have died since the last call, so only an
//     inquiry that has asked everybody clears a change.
//
// After each step, [Remover.Decide] turns the counts into approvals and withdrawals.
//
// A [LagDetector] has a schedule of its own, on observers too. It finds out whether this node is the one that is
// behind.
//
// A node never takes one member's word about another.
package liveness
