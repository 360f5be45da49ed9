package rpctest

import (
	"encoding/base64"
	"encoding/json"

	"github.com/gagliardetto/solana-go"
)

// An Account is one of a program that the chain behind a proxy does not have.
type Account struct {
	Owner solana.PublicKey
	Data  []byte
}

// Squad returns the addresses of a multisig of Squads v4, and both as [Faults.Accounts].
func Squad() (settings, vault solana.PublicKey, accounts map[solana.PublicKey]Account) {
	settings = solana.MustPublicKeyFromBase58("EEPqJbpYrwqisgoPt3Vu74YBqRji8mFrRxQdARVfDuNG")
	vault = solana.MustPublicKeyFromBase58("6soQChwEoXXbAo17wNPdfLFaxzrAjiAxPif9nbJkDXCm")
	program := solana.MustPublicKeyFromBase58("SQDS4ep65T869zMMBKyuUq6aD6EgTu8psMjkvj52pCf")
	discriminator := []byte{224, 116, 121, 186, 68, 161, 79, 236} // It is multisigDiscriminator of Squads' SDK.

	return settings, vault, map[solana.PublicKey]Account{
		settings: {Owner: program, Data: append(discriminator, make([]byte, 190)...)},
		vault:    {Owner: solana.SystemProgramID},
	}
}

// addAccounts puts accounts into a result of getAccountInfo or getMultipleAccounts that names their addresses.
func addAccounts(c *call, result json.RawMessage, accounts map[solana.PublicKey]Account) json.RawMessage {
	var r struct {
		Context json.RawMessage `json:"context"`
		Value   json.RawMessage `json:"value"`
	}

	if len(accounts) == 0 || json.Unmarshal(result, &r) != nil {
		return result
	}

	shown := func(key solana.PublicKey, otherwise json.RawMessage) json.RawMessage {
		a, ok := accounts[key]
		if !ok {
			return otherwise
		}

		data := []string{base64.StdEncoding.EncodeToString(a.Data), "base64"}

		return encode(map[string]any{"lamports": solana.LAMPORTS_PER_SOL, "owner": a.Owner, "data": data})
	}

	var (
		key  solana.PublicKey
		keys []solana.PublicKey
		list []json.RawMessage
	)

	if c.param(0, &keys) && json.Unmarshal(r.Value, &list) == nil && len(list) == len(keys) {
		for i := range list {
			list[i] = shown(keys[i], list[i])
		}

		r.Value = encode(list)
	} else if c.param(0, &key) {
		r.Value = shown(key, r.Value)
	}

	return encode(r)
}
