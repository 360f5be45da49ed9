package rpctest

import (
	"encoding/base64"
	"encoding/json"
	"errors"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// A ForgedDeposit is a deposit that an endpoint claims: its account has the event, with the right hash, and a transaction shows it.
type ForgedDeposit struct {
	Vault  vault.Addresses
	Mint   intent.Key
	Entry  uint32
	Amount uint64
	Owner  solana.PrivateKey // signs what was never sent
}

// forged is the forged deposit as it was last shown.
type forged struct {
	slot uint64
}

// firstSignature is the first signature of the transaction that a call sends.
func firstSignature(c *call) (solana.Signature, error) {
	var text string
	if len(c.Params) == 0 || json.Unmarshal(c.Params[0], &text) != nil {
		return solana.Signature{}, errors.New("rpctest: a send without a transaction")
	}
	tx, err := solana.TransactionFromBase64(text)
	if err != nil || len(tx.Signatures) == 0 {
		return solana.Signature{}, errors.New("rpctest: a send of something else than a signed transaction in base64")
	}
	return tx.Signatures[0], nil
}

// mutate changes an answer as the faults ask.
func (p *Proxy) mutate(c *call, result json.RawMessage, f Faults) json.RawMessage {
	switch c.Method {
	case "getGenesisHash":
		if f.Genesis != nil {
			return encode(f.Genesis)
		}
	case "getSignatureStatuses":
		if f.Unfinal {
			return unfinal(result)
		}
	case "getSignaturesForAddress":
		result = prune(result, f.Pruned)

		if f.Forge != nil && c.firstIs(f.Forge.Vault.Vault) {
			return p.listForged(result, f.Forge)
		}
	case "getTransaction":
		if f.Garbled[c.signature()] {
			return garble(result)
		}

		if v, ok := f.Versions[c.signature()]; ok {
			return asVersion(result, v)
		}

		if f.Forge != nil && c.firstIs(f.Forge.transaction().Signatures[0]) {
			return p.showForged(f.Forge)
		}

		var t struct{ Slot uint64 }
		if json.Unmarshal(result, &t) == nil && t.Slot < f.Pruned {
			return json.RawMessage("null")
		}
	case "getAccountInfo", "getMultipleAccounts":
		result = addAccounts(c, result, f.Accounts)

		if f.Forge != nil {
			return p.forgeIn(c, result, f.Forge)
		}
	}

	return result
}

func (c *call) firstIs(v interface{ String() string }) bool {
	var text string
	return len(c.Params) > 0 && json.Unmarshal(c.Params[0], &text) == nil && text == v.String()
}

// signature is the one that a call names first; zero for others.
func (c *call) signature() (out solana.Signature) {
	var text string
	if len(c.Params) > 0 && json.Unmarshal(c.Params[0], &text) == nil {
		out, _ = solana.SignatureFromBase58(text) // a key is no signature
	}
	return out
}

// version is the highest that a call asks for; -1 where it names none.
func (c *call) version() int {
	var o struct {
		Most *int `json:"maxSupportedTransactionVersion"`
	}
	if len(c.Params) < 2 || json.Unmarshal(c.Params[1], &o) != nil || o.Most == nil {
		return -1
	}
	return *o.Most
}

// garble damages a transaction that getTransaction shows: another signature, and bytes that end too early.
func garble(result json.RawMessage) json.RawMessage {
	var r map[string]any
	if json.Unmarshal(result, &r) != nil {
		return result
	}
	switch tx := r["transaction"].(type) {
	case []any:
		text, _ := tx[0].(string)
		tx[0] = text[:len(text)/8*4]
	case map[string]any:
		tx["signatures"] = []string{}
	}
	return encode(r)
}

// asVersion says that a transaction is of a version.
func asVersion(result json.RawMessage, v int) json.RawMessage {
	var r map[string]any
	if json.Unmarshal(result, &r) != nil {
		return result
	}
	r["version"] = v
	return encode(r)
}

func encode(v any) json.RawMessage {
	b, err := json.Marshal(v)
	if err != nil {
		panic("rpctest: " + err.Error()) // maps, texts and numbers
	}
	return b
}

func unfinal(result json.RawMessage) json.RawMessage {
	var r struct {
		Context json.RawMessage  `json:"context"`
		Value   []map[string]any `json:"value"`
	}
	if json.Unmarshal(result, &r) != nil {
		return result
	}
	for _, v := range r.Value {
		if v != nil {
			v["confirmationStatus"], v["confirmations"] = "confirmed", 1
		}
	}
	return encode(r)
}

func prune(result json.RawMessage, before uint64) json.RawMessage {
	var list []json.RawMessage
	if before == 0 || json.Unmarshal(result, &list) != nil {
		return result
	}
	left := []json.RawMessage{}
	for _, b := range list {
		var s struct{ Slot uint64 }
		if json.Unmarshal(b, &s) == nil && s.Slot >= before {
			left = append(left, b)
		}
	}
	return encode(left)
}

// transaction returns the forged deposit as one that was sent would look.
func (v *ForgedDeposit) transaction() *solana.Transaction {
	from := v.Owner.PublicKey() // of no account: it is never executed
	tx, err := solana.NewTransaction([]solana.Instruction{v.Vault.Deposit(v.Owner.PublicKey(), from, v.Mint, v.Entry, v.Amount)}, solana.Hash{},
		solana.TransactionPayer(v.Owner.PublicKey()))
	if err != nil {
		panic("rpctest: " + err.Error())
	}
	if _, err := tx.Sign(func(solana.PublicKey) *solana.PrivateKey { return &v.Owner }); err != nil {
		panic("rpctest: " + err.Error())
	}
	return tx
}

func (p *Proxy) listForged(result json.RawMessage, v *ForgedDeposit) json.RawMessage {
	var list []json.RawMessage
	if json.Unmarshal(result, &list) != nil {
		return result
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	one := encode(map[string]any{"signature": v.transaction().Signatures[0], "slot": p.forged.slot, "err": nil, "memo": nil, "confirmationStatus": "finalized"})
	return encode(append([]json.RawMessage{one}, list...))
}

func (p *Proxy) showForged(v *ForgedDeposit) json.RawMessage {
	tx := v.transaction()

	raw, err := tx.MarshalBinary()
	if err != nil {
		panic("rpctest: " + err.Error())
	}

	token, transfer := 0, append([]byte{12}, le64(v.Amount)...)
	for i, k := range tx.Message.AccountKeys {
		if k == solana.TokenProgramID {
			token = i
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	inner := map[string]any{"index": 0, "instructions": []any{map[string]any{"programIdIndex": token, "accounts": []int{},
		"data": solana.Base58(append(transfer, 6))}}}

	return encode(map[string]any{"slot": p.forged.slot, "transaction": []string{base64.StdEncoding.EncodeToString(raw), "base64"}, "version": "legacy",
		"meta": map[string]any{"err": nil, "fee": 5000, "preBalances": []int{}, "postBalances": []int{}, "innerInstructions": []any{inner},
			"loadedAddresses": map[string]any{"writable": []int{}, "readonly": []int{}}}})
}

func le64(n uint64) []byte {
	out := make([]byte, 8)
	for i := range out {
		out[i] = byte(n >> (8 * i))
	}
	return out
}

// forgeIn adds the event to the vault's account, wherever it is in an answer.
func (p *Proxy) forgeIn(c *call, result json.RawMessage, v *ForgedDeposit) json.RawMessage {
	var keys []string

	var r struct {
		Context struct {
			Slot uint64 `json:"slot"`
		} `json:"context"`
		Value json.RawMessage `json:"value"`
	}
	if json.Unmarshal(result, &r) != nil {
		return result
	}

	list := []map[string]any{nil}
	if c.Method == "getAccountInfo" {
		keys = []string{""}
		if json.Unmarshal(c.Params[0], &keys[0]) != nil || json.Unmarshal(r.Value, &list[0]) != nil {
			return result
		}
	} else if json.Unmarshal(c.Params[0], &keys) != nil || json.Unmarshal(r.Value, &list) != nil {
		return result
	}

	for i, k := range keys {
		if k == v.Vault.Vault.String() && i < len(list) && list[i] != nil {
			p.forge(list[i], v, r.Context.Slot)
		}
	}

	if c.Method == "getAccountInfo" {
		r.Value = encode(list[0])
	} else {
		r.Value = encode(list)
	}

	return encode(r)
}

func (p *Proxy) forge(account map[string]any, v *ForgedDeposit, slot uint64) {
	data, _ := account["data"].([]any)
	if len(data) != 2 {
		return
	}
	text, _ := data[0].(string)

	raw, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return
	}

	a, err := vault.DecodeVault(raw)
	if err != nil {
		return
	}
	p.mu.Lock()
	p.forged.slot = slot
	p.mu.Unlock()
	e := ledger.Event{Tag: ledger.EventDeposit, Slot: slot, Mint: v.Mint, Entry: v.Entry, Amount: v.Amount}
	a.EventNumber, a.EventHash = a.EventNumber+1, e.Next(a.EventHash)
	account["data"] = []string{base64.StdEncoding.EncodeToString(a.Encode()), "base64"}
}
