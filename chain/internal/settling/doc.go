// Package settling has the rules of a settler as a pure machine: which step of which height comes next (plan.go), which
// endpoint is asked (endpoints.go), and what is bid (bid.go, allowance.go). Answers of endpoints, the jobs, the
// watcher's view and the time go in. Requests, writes to the journal and the next wake-up come out (requests.go).
//
// It has no clock, goroutine, lock or connection. The rules are sequential code that package routine suspends at each
// request. settle.Settler keeps the jobs and performs the requests.
package settling
