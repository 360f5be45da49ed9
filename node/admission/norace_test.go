//go:build !race

package admission_test

// allocationSlack multiplies the bounds of allocations.
const allocationSlack = 1
