package config

// Pool has the settings of the pool of intents.
type Pool struct {
	//nolint:lll // A tag cannot be wrapped.
	Postpone bool `koanf:"postpone" help:"Net intents that keep being refused less often. This saves work under attack, but a loop of unfunded payments can then wait for up to 128 s."`
}
