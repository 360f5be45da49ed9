package network_test

import (
	"fmt"

	"github.com/phantom-paradox/paradox/network"
)

// A quorum has more than two thirds of the weight, so one of four equal members may fail.
func ExampleIsQuorum() {
	members := []network.Member{{Weight: 1}, {Weight: 1}, {Weight: 1}, {Weight: 1}}
	fmt.Println(network.IsQuorum(2, members), network.IsQuorum(3, members))
	// Output: false true
}
