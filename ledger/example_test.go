package ledger_test

import (
	"encoding/json"
	"fmt"
	"log"
	"os"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// A receipt proves to anyone with the network file that the committee accepted an intent.
func ExampleReceipt_Verify() {
	var sample struct {
		Network network.File   // a program reads it with network.Parse
		Receipt ledger.Receipt // as GET /api/rounds/{height}/proof/{id} returns it
	}
	data, err := os.ReadFile("../docs/spec/vectors/receipt.json")
	if err == nil {
		err = json.Unmarshal(data, &sample)
	}
	if err != nil {
		log.Fatal(err)
	}

	header, err := sample.Receipt.Verify(&sample.Network)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(sample.Network.Name, "accepted it at height", header.Height)
	// Output: ledger-test accepted it at height 2
}
