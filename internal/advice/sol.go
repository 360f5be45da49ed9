package advice

import "strings"

// These are in lamports, at the highest rent that Solana has asked.
const (
	// Reserve is the rent minimum of an account without data. A transaction fails if it leaves less in an account,
	// unless it empties it.
	Reserve = 890_880
	// extensionRent pays for 64 bytes, by which extensions can enlarge a token account of Token-2022.
	extensionRent = 445_440
	// step is what an advised amount is rounded up to: 0.001 SOL.
	step = 1_000_000
)

// EnoughSOL returns a balance with which a payer can spend cost, both in lamports. Costs are upper bounds and a
// smaller balance often works, so this is an amount to advise, and not one to require.
func EnoughSOL(cost uint64) uint64 {
	return (cost + Reserve + extensionRent + step - 1) / step * step
}

// LacksSOL reports whether the error of a transaction, with its log, says that an account has too little SOL.
// The phrases are the names of Solana's TransactionError, its sentences for them, which are all that the settler
// keeps of a failed simulation, and what the System program logs for a transfer.
func LacksSOL(said string) bool {
	for _, phrase := range []string{
		"InsufficientFundsForRent", "InsufficientFundsForFee", `"AccountNotFound"`, "insufficient lamports",
		"insufficient funds for rent", "Insufficient funds for fee", "no record of a prior credit",
	} {
		if strings.Contains(said, phrase) {
			return true
		}
	}

	return false
}
