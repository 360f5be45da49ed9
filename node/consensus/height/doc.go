// Package height has the rules of a height: when it is due, what its leader proposes, what a member
// prepares, what a decision means, and how a node restores it (docs/spec/round.md, docs/spec/slices.md).
//
// A [Machine] is pure. Its host gives it inputs with the time, and performs the effects that it returns,
// in their order. Slow work is an effect too, and its result comes back as an input. After each input the
// host calls [Machine.Advance] with fresh [Facts] until that returns no effect, and then sleeps until
// the next input or the wake-up that Advance has named.
//
// A height is a series of rounds, each an instance of package agreement. Without a window its only round
// decides the header. With one, rounds decide slices until one is the last, and then the header. What
// differs between the two is behind the interface subject, and newRound chooses once.
//
// Everything that depends on time is a duty: a function that returns when it is due and changes
// nothing, and a function that does it. The wake-up is the earliest duty, so no wait can lack one.
package height
