package node

import (
	"time"

	"github.com/phantom-paradox/paradox/node/monitor/clock"
	"github.com/phantom-paradox/paradox/storage"
)

// The bucket and the key under which a node stores how far Solana's clock lags, as a duration in text.
const (
	clockBucket = "clock"
	lagKey      = "lag"
)

// openGuard returns the node's clock. It works without its stored lag too, so a full disk stops no start.
func openGuard(c *core, store *storage.Store) *clock.Guard {
	cfg := clock.GuardConfig{Read: c.cfg.clocks, Lag: clock.UnknownLag, Remember: func(lag time.Duration) {
		if err := storeLag(store, lag); err != nil {
			c.log.Debug("the lag of Solana's clock could not be stored", "err", err)
		}
	}}
	if cfg.Read == nil {
		cfg.Read = clock.System()
	}

	if lag, err := loadLag(store); err == nil {
		cfg.Lag = lag
	}

	return clock.NewGuard(cfg)
}

func loadLag(store *storage.Store) (time.Duration, error) {
	bucket, err := store.Bucket(clockBucket)
	if err != nil {
		return 0, err
	}

	text, err := bucket.Get([]byte(lagKey))
	if err != nil {
		return 0, err
	}

	return time.ParseDuration(string(text))
}

func storeLag(store *storage.Store, lag time.Duration) error {
	bucket, err := store.Bucket(clockBucket)
	if err != nil {
		return err
	}

	return bucket.Set([]byte(lagKey), []byte(lag.String()), storage.Buffered)
}
