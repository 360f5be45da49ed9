package advice

import "testing"

func TestALackOfSOLIsRecognisedInAClustersSentences(t *testing.T) {
	const failed = "sending certify of height 1: Transaction simulation failed: "

	for said, want := range map[string]bool{
		failed + "Transaction results in an account (0) with insufficient funds for rent": true,
		failed + "Insufficient funds for fee":                                             true,
		failed + "Attempt to debit an account but found no record of a prior credit.":     true,
		failed + "Blockhash not found":                                                    false,

		`{"InsufficientFundsForRent":{"account_index":0}}`: true,
		`"ProgramAccountNotFound"`:                         false,
		"Program log: Error: insufficient funds":           false, // The token program says this of tokens.
	} {
		if got := LacksSOL(said); got != want {
			t.Errorf("%s: got %t, want %t", said, got, want)
		}
	}
}
