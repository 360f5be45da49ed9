package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
)

// warmBlocks is how many empty blocks precede a run, so that the validators are connected.
const warmBlocks = 3

// A report has the figures of a run.
type report struct {
	// Rate is in payments a second, from the first request until the first validator finds the last payment by its
	// hash. CometBFT stores a block before it executes and indexes it, so the clock must not stop at the last block.
	Rate float64 `json:"rate"`
	// ExecutedRate is Rate until that validator has executed the last payment, before it commits and indexes the block.
	// The form kvstore has none.
	ExecutedRate float64 `json:"executed_rate,omitempty"`
	// Processor is in milliseconds of all validators together per payment, until each finds the last payment.
	Processor float64 `json:"processor_ms"`
	// Generator is in milliseconds of this process per payment, over the same time as Rate.
	Generator float64 `json:"generator_ms"`
	// Verifications is the number of signature checks per payment and validator.
	Verifications float64 `json:"verifications"`
	// Blocks is the number of blocks with payments.
	Blocks int `json:"blocks"`
}

// measure submits the transactions to the validators, and waits until all have executed and indexed them.
func measure(ctx context.Context, l load, validators []*validator, txs [][]byte) (*report, error) {
	first := validators[0].rpc
	if _, err := first.follow(ctx, func(b blockMeta) bool { return b.Header.Height >= warmBlocks }); err != nil {
		return nil, err
	}

	before, err := totalUsage(validators)
	if err != nil {
		return nil, err
	}

	ownBefore := processorTime()
	began := time.Now()
	last, blocks, err := decide(ctx, l, validators, txs)
	if err != nil {
		return nil, err
	}
	if err := first.awaitIndexed(ctx, last); err != nil {
		return nil, err
	}

	took := time.Since(began)
	own := processorTime() - ownBefore

	for _, v := range validators[1:] {
		if err := v.rpc.awaitIndexed(ctx, last); err != nil {
			return nil, err
		}
	}

	after, err := totalUsage(validators)
	if err != nil {
		return nil, err
	}

	executions := len(txs) * len(validators)
	if l.form != formKVStore && after.Paid != executions {
		return nil, fmt.Errorf("the validators executed %d payments together, not %d", after.Paid, executions)
	}

	var executedRate float64

	if l.form != formKVStore {
		u, err := validators[0].usage()
		if err != nil {
			return nil, err
		}

		executedRate = float64(len(txs)) / u.Executed.Sub(began).Seconds()
	}

	return &report{
		ExecutedRate:  executedRate,
		Rate:          float64(len(txs)) / took.Seconds(),
		Processor:     1000 * (after.Processor - before.Processor).Seconds() / float64(len(txs)),
		Generator:     1000 * own.Seconds() / float64(len(txs)),
		Verifications: float64(after.Verified) / float64(executions),
		Blocks:        blocks,
	}, nil
}

// decide submits lists to the validators in turn, until the first has stored all transactions in blocks. It returns
// the last transaction of the last block, and the number of blocks with transactions.
func decide(ctx context.Context, l load, validators []*validator, txs [][]byte) (last []byte, blocks int, err error) {
	first := validators[0].rpc
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(l.callers + 1)
	g.Go(func() error {
		stored := 0
		height, err := first.follow(ctx, func(b blockMeta) bool {
			stored += b.Txs
			blocks += min(b.Txs, 1)
			return stored >= len(txs)
		})
		if err == nil {
			last, err = first.lastTransaction(ctx, height)
		}
		return err
	})

	for i, list := range slices.Collect(slices.Chunk(txs, l.list)) {
		g.Go(func() error { return validators[i%len(validators)].rpc.submit(ctx, list) })
	}

	err = g.Wait()
	return last, blocks, err
}

func totalUsage(validators []*validator) (total usage, err error) {
	for _, v := range validators {
		u, err := v.usage()
		if err != nil {
			return total, err
		}

		total.Verified += u.Verified
		total.Paid += u.Paid
		total.Processor += u.Processor
	}
	return total, nil
}
