//go:build race

package admission_test

// allocationSlack multiplies the bounds of allocations. Under the race detector more values escape, and pools of idle values are emptied at random.
const allocationSlack = 5
