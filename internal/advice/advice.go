// Package advice has the warnings and amounts that both the commands and the nodes give to people, so that they agree.
package advice

// StaysInVault goes with every offer to open an entry for someone else. An exchange credits only what reaches its
// token account, and its deposit address looks like any other.
const StaysInVault = "What is paid to an entry stays in the vault until its owner withdraws it, " +
	"so an exchange does not get it."

// CountsForNobody goes with the address of a vault.
const CountsForNobody = "Tokens that are sent straight to the vault count for nobody, and are lost; " +
	"use paradox deposit."

// ReceiveOnly returns the reason why a new intent that would debit the entry of a mint is refused. The ledger would let
// it wait, and pay it out of the entry's next income.
func ReceiveOnly(symbol string) string {
	return "the wallet's " + symbol + " entry is receive-only, so it cannot pay"
}

// Requested returns the cause of a shortfall if an amount of the wallet's balance, or all of it, is requested.
func Requested(amount string) string {
	return amount + " of the wallet's balance is requested for withdrawal, and cannot be spent"
}
