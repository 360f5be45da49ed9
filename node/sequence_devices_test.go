package node

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/json"
	"errors"
	"os/exec"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/memnet"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/network"
)

// orderTimeout bounds one order. A wait that reaches it counts as one that never ends.
const orderTimeout = 2 * time.Minute

// A device is a client with an outbox of its own.
type device func(order) reply

type deviceMaker func(*testing.T, deviceConfig) device

// A deviceConfig is also the first line of input to testdata/device.mjs.
type deviceConfig struct {
	File   *network.File      `json:"file"`
	Node   string             `json:"node"`
	Shop   intent.Key         `json:"shop"`
	Item   string             `json:"item"`
	Wallet ed25519.PrivateKey `json:"wallet"`
	Key    ed25519.PrivateKey `json:"key"`

	memory *memnet.Network
}

// An order is one call of a client. Do names a call, or the state to wait for.
type order struct {
	Do        string    `json:"do"`
	ID        intent.ID `json:"id"`
	Amount    uint64    `json:"amount"`
	Lifetime  int64     `json:"lifetime,omitempty"`
	Reference string    `json:"reference,omitempty"`
	// Share is the part of a payment's or an ask's amount that the owner of the network's fees gets.
	Share uint64 `json:"share,omitempty"`
	// Quantity makes an ask sell so many of the second mint, in place of the item.
	Quantity uint64 `json:"quantity,omitempty"`
	// Behind is how many seconds the device's clock is slow.
	Behind int64 `json:"behind"`
	// Key replaces the device's session key.
	Key ed25519.PrivateKey `json:"key,omitempty"`

	// Link is a lot or a bid, and Bids are the links that the user knows. ByKey has the session key sign.
	Link  string   `json:"link,omitempty"`
	Bids  []string `json:"bids,omitempty"`
	ByKey bool     `json:"byKey,omitempty"`
}

// A reply has the id of an intent, the reason why it is refused, stalled or dropped, or another error.
type reply struct {
	ID    intent.ID    `json:"id"`
	Code  intent.Code  `json:"code"`
	Error string       `json:"error"`
	State client.State `json:"state"`
	// Link is the lot or the bid that was signed, or the bid that has won.
	Link string `json:"link"`
	// Displaced are the intents that the client has cancelled to free its nonces.
	Displaced []displaced `json:"displaced"`

	device       device
	deviceNumber int
	// isRepeat is set if the call was repeated after a lost answer.
	isRepeat bool
}

type displaced struct {
	ID        intent.ID  `json:"id"`
	Successor *intent.ID `json:"successor"`
}

func (r reply) ok() bool { return r.Code == "" && r.Error == "" }

func (r reply) String() string { return cmp.Or(r.Error, string(r.Code), "success") }

// newJSDevice runs the JavaScript client, as it is bundled for the wallet page.
func newJSDevice(t *testing.T, cfg deviceConfig) device {
	t.Helper()
	needs.Program(t, "node", "nodejs")

	cmd := exec.CommandContext(t.Context(), "node", "testdata/device.mjs")
	cmd.Stderr = t.Output()
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()

	if err := errors.Join(inErr, outErr, cmd.Start(), json.NewEncoder(in).Encode(cfg)); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = cmd.Wait() }) // The end of the test kills it.

	replies := json.NewDecoder(out)

	return func(o order) (r reply) {
		if err := errors.Join(json.NewEncoder(in).Encode(o), replies.Decode(&r)); err != nil {
			r.Error = err.Error()
		}

		return r
	}
}

type goDevice struct {
	deviceConfig
	dir  string
	node *client.Client
	box  *client.Outbox
}

func newGoDevice(t *testing.T, cfg deviceConfig) device {
	t.Helper()

	d := &goDevice{deviceConfig: cfg, dir: t.TempDir()}
	if err := d.start(); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(d.stop)

	return func(o order) reply {
		ctx, cancel := context.WithTimeout(memnet.With(t.Context(), cfg.memory), orderTimeout)
		defer cancel()

		r, err := d.obey(ctx, o)
		if why, ok := errors.AsType[*intent.Error](err); ok {
			r.Code = why.Code
		} else if err != nil {
			r.Error = err.Error()
		}

		return r
	}
}

func (d *goDevice) start() (err error) {
	d.node, err = client.New(d.Node)
	if err == nil {
		d.box, err = d.node.OpenOutboxWith(d.dir, client.OutboxOptions{Exempt: true}) // The devices share a key.
	}

	return err
}

func (d *goDevice) stop() {
	_ = d.box.Close() // It only releases a lock.
	d.node.Close()
}

func (d *goDevice) restart(ctx context.Context) error {
	d.stop()

	err := d.start()
	if err == nil {
		_, err = d.box.Resume(ctx)
	}

	return err
}

func (d *goDevice) obey(ctx context.Context, o order) (reply, error) {
	switch o.Do {
	case "restart":
		return reply{}, d.restart(ctx)
	case "lot", "bid", "withdraw", "accept", "close", "bid status", "standing":
		return d.trade(ctx, o)
	case "status":
		return replyOfWait(d.node.Intent(ctx, o.ID))
	case "usable":
		return replyOfWait(d.node.AwaitSession(ctx, d.File, o.ID, nil))
	case "confirmed":
		return replyOfWait(d.node.AwaitConfirmed(ctx, d.File, o.ID, nil))
	case "settled":
		return replyOfWait(d.node.AwaitProven(ctx, d.File, o.ID, client.Settled, nil))
	}

	var reports []displaced

	box := d.box.WithUpkeep(client.Upkeep{Report: func(e client.Displaced) {
		reports = append(reports, displaced{ID: e.ID, Successor: e.Successor})
	}})
	sent := d.send(ctx, box, o)

	return reply{ID: *cmp.Or(sent.ID, &intent.ID{}), Code: sent.Code, State: sent.State, Displaced: reports}, sent.Err
}

func replyOfWait(s *client.IntentStatus, err error) (reply, error) {
	if err != nil {
		return reply{}, err
	}

	return reply{ID: s.ID, State: s.State, Code: cmp.Or(s.Dropped, &client.Reason{}).Code}, nil
}

func (d *goDevice) send(ctx context.Context, box *client.Outbox, o order) client.Sent {
	if o.Key == nil {
		o.Key = d.Key
	}

	as := func(key ed25519.PrivateKey) *client.Owner {
		owner := box.Owner(d.File, func(i *intent.Intent) (*intent.Signed, error) {
			return intent.Sign(key, d.File.Intents(), *i)
		})
		owner.Warn = nil

		return owner
	}

	o.Reference = cmp.Or(o.Reference, rand.Text())
	i := d.draft(o)

	switch o.Do {
	case "pay":
		return as(o.Key).Submit(ctx, o.Reference, i)
	case "spend together":
		return spendTogether(o.Amount, func(amount uint64) client.Sent {
			return d.send(ctx, box, order{Do: "spend", Amount: amount})
		})
	case "end offer":
		i.Kind = intent.Cancel
		return as(d.Wallet).CancelAsk(ctx, o.ID, i)
	case "reprice":
		return as(d.Wallet).ChangePrice(ctx, o.ID, i)
	case "cancel":
		s, err := d.node.Intent(ctx, o.ID)
		if err != nil {
			return client.Sent{Err: err}
		}

		old, err := intent.ParseJSON(s.Intent, d.File.Intents())
		if err != nil {
			return client.Sent{Err: err}
		}

		i.Nonce = old.Nonce
	}

	return as(d.Wallet).SendAs(ctx, o.Reference, i)
}

// spendTogether makes concurrent payments, and returns a failed one if there is any.
func spendTogether(count uint64, spend func(amount uint64) client.Sent) (worst client.Sent) {
	results := make(chan client.Sent)
	for k := range count {
		go func() { results <- spend(k + 1) }()
	}

	for range count {
		if sent := <-results; worst.Err == nil && worst.Code == "" {
			worst = sent
		}
	}

	return worst
}

func (d *goDevice) draft(o order) intent.Intent {
	mint := &d.File.Mints[0].Mint
	key := new(publicOf(o.Key))
	ask := intent.Intent{Kind: intent.Ask, Item: d.Item, Mint: mint, Amount: o.Amount}
	actions := []intent.Action{"buy", "cancel", "pay"}

	if o.Quantity != 0 {
		ask.Item = d.File.Mints[1].Mint.String()
		ask.Quantity = o.Quantity
	}

	i := map[string]intent.Intent{
		"open":    {Kind: intent.Session, To: key, Mint: mint, MaxVolume: o.Amount, Actions: actions},
		"revoke":  {Kind: intent.Revoke, To: key},
		"pay":     {Kind: intent.Pay, Signer: key, To: &d.Shop, Mint: mint, Amount: o.Amount},
		"spend":   {Kind: intent.Pay, To: &d.Shop, Mint: mint, Amount: o.Amount},
		"ask":     ask,
		"reprice": ask,
		"buy":     {Kind: intent.Buy, Ask: &o.ID, Mint: mint, Amount: o.Amount},
		"cancel":  {Kind: intent.Cancel},
	}[o.Do]

	if o.Share != 0 {
		i.Shares = []intent.Share{{To: d.File.FeeOwner, Amount: o.Share}}
	}

	if o.Do == "pay" {
		i.Amount -= o.Share
		i.Fee = intent.Fee(o.Amount, d.File.FeeBps)
	}

	i.Network = d.File.Hash()
	i.From = publicOf(d.Wallet)
	i.Created = time.Now().Unix() - o.Behind
	i.Expires = i.Created + cmp.Or(o.Lifetime, 1800)

	return i
}
