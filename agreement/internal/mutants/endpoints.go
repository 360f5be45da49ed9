package main

// endpointMutants weaken the pool of RPC endpoints. Its seeds must find each.
func endpointMutants() []trial {
	weaken := witness{pkg: "chain/rpc", test: "TestSeeds"}.mustFind

	return []trial{
		weaken("rpc-abandoned-trial-blocks", "chain/rpc/endpoint.go", "e.breaker.trying", "false"),
		weaken("rpc-any-cluster", "chain/rpc/pool.go", "got == c.genesis", "true"),
		weaken("rpc-left-out-for-ever", "chain/rpc/pool.go",
			"e.foreign.Store(false", "e.foreign.Store(e.foreign.Load()"),
		weaken("rpc-late-rejection-is-final", "chain/rpc/caller.go", "&& mayHaveArrived(errs)", "&& false"),
		weaken("rpc-gateway-rejects", "chain/rpc/refusal.go", "|| isFromGateway(err)", "|| false"),
		weaken("rpc-retry-after-ignored", "chain/rpc/budget.go", "end.After(b.until)", "false && end.After(b.until)"),
		weaken("rpc-endless-retry-after", "chain/rpc/transport.go", "min(wait, maxRetryAfter)", "wait"),
		weaken("rpc-no-timeout", "chain/rpc/caller.go", "c.cfg.Timeout", "time.Hour"),
	}
}
