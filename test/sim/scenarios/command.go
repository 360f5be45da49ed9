package scenarios

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/keys"
)

// An Executor runs a command line of paradox in a home.
type Executor func(ctx context.Context, home string, args []string) (exit int, output string)

// Commands returns the cast of the command line. previous may be nil.
func Commands(current, previous Executor) Cast {
	cast := Cast{
		Wishes: []Wish{Invoice, Prize, Invoice, Job, Offer}, Current: current.call, TakesOneNode: true, MarksSettled: true,
		MakesReferences: true,
	}
	if previous != nil {
		cast.Previous = previous.call
	}

	return cast
}

func (execute Executor) call(ctx context.Context, c Call) Outcome {
	key := filepath.Join(c.Home, public(c.Key).String()+".json")
	if _, err := os.Stat(key); err != nil {
		must(0, keys.WriteSolana(key, c.Key))
	}

	args, success := commandLine(c, key)
	exit, output := execute(ctx, c.Home, append(args, "--node="+c.Nodes[0], "--timeout="+Timeout.String(), "--yes"))
	output = strings.Join(strings.Fields(output), " ")

	if exit != 0 {
		_, complaint, _ := strings.Cut(output, "paradox: ")
		return Outcome{End: Failed, Text: complaint}
	}

	if c.Wish == Forget {
		return Outcome{End: success}
	}

	got := Outcome{End: success, Text: output[strings.LastIndex(output, "bafkrei"):]}
	got.ID, _ = intent.ParseID(strings.Fields(got.Text)[0]) // Only that of an offer is needed.

	if strings.Contains(output, unprovenCancel) { // The report precedes the result.
		got.Text += "; an offer " + unprovenCancel
	}

	return got
}

// commandLine returns the arguments of a call, and what its success means.
func commandLine(c Call, key string) (args []string, success End) {
	switch c.Wish {
	case Wait:
		return []string{"intent", "show", intent.ID(c.ID).String()}, Waiting
	case Recheck: // The command pay rechecks by itself.
		c.IsHasty = true
	case Forget:
		return []string{"intent", "forget", c.Reference}, Taken
	case Offer:
		args = []string{"intent", "ask", Goods, Amount, Money, "--quantity=1", "--key=" + key}
		if c.Reference != "" {
			args = append(args, "--reference="+c.Reference)
		}

		return args, Taken
	}

	args = []string{
		"pay", Amount, Money, intent.Key(c.To).String(),
		"--reference=" + c.Reference, "--from=" + intent.Key(c.Wallet).String(), "--key=" + key,
	}

	if c.Sharer != nil {
		args = append(args, "--share="+intent.Key(*c.Sharer).String()+"="+Share)
	}

	if c.Renew {
		args = append(args, "--renew")
	}

	if c.PayAgain {
		args = append(args, "--pay-again")
	}

	if c.IsHasty {
		return args, Taken
	}

	return append(args, "--wait=settled"), Paid
}
