package liveness

const (
	// maxLag is by how many heights a node that is in step can be behind, since nodes read the vault at different times.
	maxLag = 2
	// maxAge is by how many seconds its view of Solana can be older than another's. An idle node reads every 20 s.
	maxAge = 45
)

// Progress is how far a node has come. No wall clock enters it, so a failure that strikes all leaves nobody behind.
type Progress struct {
	// Height is the first height that the node does not know to be settled.
	Height uint64
	// Seen is the time of its newest finalised slot, in unix seconds by Solana's clock, or 0 if that is unknown.
	Seen int64
}

// Trails reports whether another node is further than a node in step can be.
func (p Progress) Trails(other Progress) bool {
	isLower := other.Height > p.Height && other.Height-p.Height > maxLag
	isOlder := p.Seen > 0 && other.Seen > p.Seen && other.Seen-p.Seen > maxAge

	return isLower || isOlder
}

// An Answer is a node's statement about itself.
type Answer struct {
	Epoch uint32
	// Height is the height that it is deciding, or 0 while it is catching up.
	Height uint64
	Voting bool
	// Seen is that of its [Progress].
	Seen int64
}

// Progress returns the progress that the answer states.
func (a Answer) Progress() Progress { return Progress{Height: a.Height, Seen: a.Seen} }
