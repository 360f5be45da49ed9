package wallet

import (
	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// derivedPages bounds the pages of a purse that [OwnAddresses] derives. They hold the first 65,536 entries.
const derivedPages = 64

// OwnAddresses returns the addresses of a network's vault that follow from its file alone. Nobody can withdraw
// what one of them gets.
func OwnAddresses(f *network.File) map[intent.Key]bool {
	at := chain.Addresses(f)
	own := map[intent.Key]bool{f.ProgramID: true, intent.Key(programData(at.Program)): true, intent.Key(at.Vault): true}

	for _, m := range f.Mints {
		purse, _ := at.Purse(m.Mint)
		tokens, _ := at.Tokens(purse)
		own[intent.Key(purse)] = true
		own[intent.Key(tokens)] = true

		for index := range uint32(derivedPages) {
			page, _ := at.Page(purse, index)
			own[intent.Key(page)] = true
		}
	}

	return own
}
