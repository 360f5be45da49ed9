package cli

import (
	"crypto/ed25519"
	"path/filepath"
	"testing"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/ledger"
)

// foundAsMember founds a vault whose only member is c.payer.
func (c *counter) foundAsMember() {
	c.file.Members[0].Key = signerAddress(c.payer)
	c.write("network.json", string(c.file.JSON()), 0o600)
	c.client = wallet.New(wallet.Config{RPC: rpc.New(c.net.URL()), Addresses: chain.Addresses(c.file)})
	c.found()
}

// certify has the member c.payer begin the first height.
func (c *counter) certify(head intent.Hash) {
	v, _, err := c.client.Vault(c.t.Context())
	c.good(err)

	certificate := &vault.Certificate{Instance: ledger.Instance{Height: 1}, Cut: v.Floor, Head: head}
	signature := ed25519.Sign(ed25519.PrivateKey(c.payer), certificate.Message(c.file.Hash()))
	certificate.Signed = []vault.MemberSignature{{Signature: intent.Signature(signature)}}
	c.good(c.client.SendSigned(c.t.Context(), c.payer, nil, chain.Addresses(c.file).Certify(certificate)))
}

// abandonHeight has the member c.payer debit entry 1, credit the entries 2 to 601 in one large chunk, and stop.
func (c *counter) abandonHeight() {
	mint := c.file.Mints[0].Mint
	debits := vault.Chunk{Kind: vault.ChunkDebits, Mint: mint, Pairs: []vault.Pair{{Entry: 1, Amount: 1e6}}}
	credits := vault.Chunk{Kind: vault.ChunkCredits, Mint: mint}

	for n := range uint32(600) {
		credits.Pairs = append(credits.Pairs, vault.Pair{Entry: 2 + n, Amount: 1000})
	}

	chunks := [][]byte{debits.Encode(), credits.Encode(), credits.Encode()}
	heads := vault.Heads(chunks)
	c.certify(heads[0])

	for i, chunk := range chunks[:2] {
		ix, err := chain.Addresses(c.file).Apply(chunk, heads[i+1])
		c.good(err)
		c.good(c.client.SendSigned(c.t.Context(), c.payer, nil, ix))
	}
}

func TestAnyKeyClearsTheWayOutOfALargeVault(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	c := newCounter(t)
	d := newDevice(t, filepath.Join(c.home, walletFile))
	c.file.DropTime = 1200
	c.file.WithdrawDelay = 1200
	c.foundAsMember()
	c.tokens(10e6)
	c.lamports()
	c.wallet(0, "", "deposit", "10", "TUSD", "-y")

	later := make([]intent.Key, vault.PageEntries)
	for i := range later {
		later[i] = intent.Key{1, byte(i), byte(i >> 8)}
	}

	_, err := c.client.OpenEntriesBy(t.Context(), c.payer, c.file.Mints[0].Mint, later)
	c.good(err)
	c.abandonHeight()
	c.wallet(0, "", "request", "5", "TUSD", d.flag, "-y")

	rollback := []string{"vault", "rollback", "--home", c.home, "-y", "--key", c.write("any", c.payer.String(), 0o600)}
	c.expect(1, "it can be rolled back from", rollback...)
	c.good(c.net.Advance(3600))

	c.wallet(1, "paradox vault rollback", "withdraw", "TUSD", "--for", c.me.String())
	c.wallet(1, "that hardware wallets sign", "withdraw", "TUSD", d.flag, "-y")
	c.wallet(1, "\nhint: paradox vault rollback --key FILE", "withdraw", "TUSD", d.flag, "-y")
	c.expect(0, "transaction ", rollback...)
	c.expect(0, `{"height":0,"transactions":[]}`, append(rollback, "--json")...)
	c.wallet(0, "withdrew 5 TUSD", "withdraw", "TUSD", d.flag, "-y")
}
