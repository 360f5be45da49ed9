//go:build unix

// Command backend pays at a steady rate, waits until each payment has settled, and prints a report for
// .ci/bench-backends.mjs. It also builds with the client of the last release.
//
//	backend HOME NODE PAYEE OUTBOX RATE SECONDS KEY-FILE...
package main

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// grace is how long the last payments have to settle.
const grace = 90 * time.Second

type report struct {
	Done        int     `json:"done"`
	Failed      int     `json:"failed"`
	Error       string  `json:"error"`
	Seconds     float64 `json:"seconds"`
	ProcessorMS float64 `json:"processor_ms"`
}

type backend struct {
	node   *client.Client
	outbox *client.Outbox
	file   *network.File
	net    *intent.Network
	payee  string
	keys   []ed25519.PrivateKey
}

func main() {
	home, address, payee, dir := os.Args[1], os.Args[2], os.Args[3], os.Args[4]
	rate, seconds := must(strconv.ParseFloat(os.Args[5], 64)), must(strconv.ParseFloat(os.Args[6], 64))

	file := must(network.ParseAny(must(os.ReadFile(filepath.Join(home, "network.json")))))
	b := backend{node: must(client.New(address)), file: file, net: file.Intents(), payee: payee}
	b.outbox = must(b.node.OpenOutbox(dir))

	for _, path := range os.Args[7:] {
		var key ed25519.PrivateKey

		check(json.Unmarshal(must(os.ReadFile(path)), &key))
		b.keys = append(b.keys, key)
	}

	check(json.NewEncoder(os.Stdout).Encode(b.run(rate, seconds)))
}

func (b *backend) run(rate, seconds float64) report {
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(seconds*float64(time.Second))+grace)
	defer cancel()

	var (
		mu   sync.Mutex
		jobs sync.WaitGroup
	)

	r := report{Seconds: seconds}
	began, before := time.Now(), processorMS()

	for k := range int(rate * seconds) {
		time.Sleep(time.Until(began.Add(time.Duration(float64(k) / rate * float64(time.Second)))))

		jobs.Go(func() {
			submitted, err := b.pay(ctx, k)

			mu.Lock()
			defer mu.Unlock()

			r.Seconds = max(r.Seconds, submitted.Sub(began).Seconds())
			if err == nil {
				r.Done++
			} else {
				r.Failed++
				r.Error = cmp.Or(r.Error, err.Error())
			}
		})
	}

	jobs.Wait()
	r.ProcessorMS = processorMS() - before

	return r
}

// pay makes one payment, and returns when a node had it.
func (b *backend) pay(ctx context.Context, k int) (time.Time, error) {
	key := b.keys[k%len(b.keys)]
	wallet := intent.Key(key[ed25519.SeedSize:])

	wish := client.Wish{Reference: fmt.Sprint("prize ", k), Wallet: wallet, Signer: wallet}
	wish.Sign = func(i *intent.Intent) (*intent.Signed, error) { return intent.Sign(key, b.net, *i) }
	wish.Draft = func(nonce uint64) (*intent.Intent, error) {
		builder := draft.Builder{From: wallet, Signer: wallet, Nonce: nonce, Now: time.Now()}
		return builder.Pay(b.net, "0.01", "TUSD", b.payee)
	}

	sent := b.outbox.SubmitAll(ctx, b.net, []client.Wish{wish})[0]
	if sent.Err != nil {
		return time.Time{}, sent.Err
	}

	if sent.Code != "" {
		return time.Time{}, fmt.Errorf("refused with %s: %s", sent.Code, sent.Detail)
	}

	submitted := time.Now()

	status, err := b.node.AwaitProven(ctx, b.file, *sent.ID, client.Settled, nil)
	if err == nil && status.State != client.Settled {
		err = fmt.Errorf("%s is %s", status.ID, status.State)
	}

	return submitted, err
}

func processorMS() float64 {
	var u syscall.Rusage

	check(syscall.Getrusage(syscall.RUSAGE_SELF, &u))

	return float64(u.Utime.Nano()+u.Stime.Nano()) / 1e6
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
