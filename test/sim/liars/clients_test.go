package liars

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/clients/go/peers"
	"github.com/phantom-paradox/paradox/intent"
)

// A call is one run of the user's program. Its home has network.json, wallet.json and the outbox.
type call struct {
	Wish      string   `json:"wish"`
	Home      string   `json:"home"`
	Nodes     []string `json:"nodes,omitempty"` // Without Nodes, the peers of the network file are asked.
	To        string   `json:"to"`
	Amount    string   `json:"amount"`
	Reference string   `json:"reference,omitempty"`
	ID        string   `json:"id,omitempty"` // ID is the order to refund, or the ask to reprice or buy.
	Lot       string   `json:"lot,omitempty"`
	Bids      []string `json:"bids,omitempty"`
	Renew     bool     `json:"renew,omitempty"`
	PayAgain  bool     `json:"-"`
	Seconds   int      `json:"seconds"`

	// Shares has the parts of a payment's other payees.
	Shares map[string]string `json:"shares,omitempty"`
	// Crowd has pending intents for which the program waits in the background, from before its wish until it ends.
	Crowd []string `json:"crowd,omitempty"`
}

// An outcome is what the program learns from a call.
type outcome struct {
	End  string
	ID   string
	Text string
}

// The ends of a call.
const (
	paid    = "paid"
	unpaid  = "unpaid"  // The client calls the failure final.
	offered = "offered" // A node has taken the new ask.
	waiting = "waiting" // A node has taken the payment, and the wait for it has ended without a result.
	failed  = "failed"
)

// requestTimeout is how long the Go client waits for one answer. The drivers have the same.
const requestTimeout = 10 * time.Second

func (s *story) place(c call) outcome {
	switch s.client {
	case "js":
		return s.drive("node", "../../../clients/js/test/liar-driver.js", c)
	case "python":
		return s.drive("python3", "../../../clients/python/tests/liar_driver.py", c)
	case "cli":
		return s.command(c)
	default:
		return s.callGo(c)
	}
}

func (s *story) drive(program, driver string, c call) (got outcome) {
	ctx, cancel := context.WithTimeout(s.t.Context(), timeout)
	defer cancel()

	var complaints strings.Builder

	text, _ := json.Marshal(c) // It has only texts and numbers.
	cmd := exec.CommandContext(ctx, program, driver, string(text))
	cmd.Stderr = &complaints

	if said, err := cmd.Output(); err != nil || json.Unmarshal(said, &got) != nil {
		s.t.Fatalf("the driver ended with %v, want an outcome: %s%s", err, said, &complaints)
	}

	return got
}

func (s *story) command(c call) outcome {
	limit := timeout
	if s.readsEndlessly() {
		limit = time.Duration(c.Seconds)*time.Second + requestTimeout
	}

	ctx, cancel := context.WithTimeout(s.t.Context(), limit)
	defer cancel()

	success := paid
	args := []string{"pay", c.Amount, "TUSD", c.To, "--reference=" + c.Reference, "--wait=settled"}

	for wallet, size := range c.Shares {
		args = append(args, "--share="+wallet+"="+size)
	}

	if c.Renew {
		args = append(args, "--renew")
	}

	if c.PayAgain {
		args = append(args, "--pay-again")
	}

	switch c.Wish {
	case "reprice":
		success = offered
		args = []string{"intent", "reprice", c.ID, "2"}
	case "payout":
		path := filepath.Join(c.Home, "wages.csv")
		sheet := fmt.Appendf(nil, "address,amount,reference\n%s,%s,%s\n", c.To, c.Amount, c.Reference)
		check(s.t, os.WriteFile(path, sheet, 0o600))

		args = []string{"payout", path, "--mint=TUSD", fmt.Sprintf("--retry-failed=%t", c.Renew)}
	}

	node := "peers"
	if c.Nodes != nil {
		node = c.Nodes[0]
	}

	args = append(args, "--node="+node, fmt.Sprintf("--timeout=%ds", c.Seconds), "--yes")

	output, err := paradox(ctx, c.Home, args...).CombinedOutput()
	if err == nil {
		return outcome{End: success}
	}

	if ctx.Err() != nil && s.readsEndlessly() {
		return outcome{End: failed, Text: "killed"}
	}

	at := strings.LastIndex(string(output), "paradox: ")
	if at < 0 || ctx.Err() != nil {
		s.t.Fatalf("the command ended with %v, want an error message: %s", err, output)
	}

	return outcome{End: failed, Text: strings.Join(strings.Fields(string(output[at:])), " ")}
}

func (s *story) callGo(c call) outcome {
	var node *client.Client

	if c.Nodes == nil {
		p, err := peers.Connect(s.t.Context(), s.fileOfWallet)
		check(s.t, err)

		defer p.Close()

		node = p.Client()
	} else {
		node, _ = client.New(c.Nodes[0], c.Nodes[1:]...) // These are the URLs of servers.
	}

	node = node.WithTimeout(requestTimeout)
	defer node.Close()

	box, err := node.OpenOutbox(filepath.Join(c.Home, "outbox"))
	check(s.t, err)

	defer box.Close()

	ctx, cancel := context.WithTimeout(s.t.Context(), time.Duration(c.Seconds)*time.Second)
	defer cancel()

	defer s.waitForCrowd(ctx, node, c.Crowd)()

	if c.Wish == "lot" {
		return s.closeWithGo(ctx, node, c)
	}

	sent := s.sendWithGo(ctx, box, c)
	if sent.Lost {
		return outcome{End: unpaid}
	}

	if sent.Err != nil || sent.Code != "" || sent.State == client.Dropped {
		return outcome{End: failed, Text: fmt.Sprintln(sent.Err, sent.State, sent.Code, sent.Detail, sent.Remedy)}
	}

	if c.Wish == "reprice" {
		return outcome{End: offered}
	}

	switch status, err := node.AwaitProven(ctx, s.file, *sent.ID, client.Settled, nil); {
	case errors.Is(err, client.ErrStalled):
		return outcome{End: failed, Text: err.Error()}
	case err != nil:
		return outcome{End: waiting, ID: sent.ID.String(), Text: err.Error()}
	case status.State == client.Dropped:
		return outcome{End: failed, Text: "it is dropped"}
	default:
		return outcome{End: paid}
	}
}

func (s *story) sendWithGo(ctx context.Context, box *client.Outbox, c call) client.Sent {
	id, _ := intent.ParseID(c.ID) // A payment has none.
	sign := func(i *intent.Intent) (*intent.Signed, error) { return intent.Sign(s.key, s.net, *i) }
	builder := func(nonce uint64) *draft.Builder {
		return &draft.Builder{From: s.address, Signer: s.address, Nonce: nonce, Now: time.Now()}
	}

	switch c.Wish {
	case "refund":
		return box.Refund(ctx, s.file, s.key, id, 0)
	case "reprice":
		ask, err := builder(1).Ask(s.net, "TUSD", c.Amount, "2", "GEM", "")
		check(s.t, err)

		return box.Owner(s.file, sign).ChangePrice(ctx, id, *ask)
	case "open-session", "buy", "issue":
		unnamed, err := s.draftUnnamed(builder(1), c)
		check(s.t, err)

		return box.Owner(s.file, sign).Send(ctx, *unnamed)
	default:
		pay := func(nonce uint64) (*intent.Intent, error) {
			i, err := builder(nonce).Pay(s.net, c.Amount, "TUSD", c.To)
			if err != nil || c.Shares == nil {
				return i, err
			}

			return draft.WithShares(s.net, i, draft.Part{To: s.file.FeeOwner, Size: c.Shares[s.file.FeeOwner.String()]})
		}
		wish := client.Wish{Reference: c.Reference, Wallet: s.address, Signer: s.address, Draft: pay, Sign: sign}

		return box.SubmitAll(ctx, s.net, []client.Wish{wish})[0]
	}
}
