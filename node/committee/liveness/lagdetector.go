package liveness

import (
	"cmp"
	"maps"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// Tick is the interval between two calls of [LagDetector.Tick].
	Tick = 5 * time.Second
	// stillTicks and movingTicks lie between two questions of a node that stands still or is left behind, and of
	// any other. The longer pause keeps a node in step below 0.5 GB a month, with its answers to others.
	stillTicks  = 2
	movingTicks = 4
	// grace is how long a node has to catch up with what it was shown.
	grace = 15 * time.Second
)

// A Position is what a node knows of itself when it uses its detector.
type Position struct {
	// Now is a monotonic time.
	Now time.Duration
	Own Progress
	// Settled is the newest height that the node's own view of the vault shows settled.
	Settled uint64

	Members []network.Member
	// Linked reports whether there is a connection to a key.
	Linked func(intent.Key) bool
}

// A Finding is what a detector has proved about its node. The zero value is that of a node in step.
type Finding struct {
	// Trails is set while members with more than a third of the weight are ahead of the node.
	Trails bool
	// Lacks is set while a height is settled that the node does not have.
	Lacks bool
}

// A sample is the progress of the members and of the vault that a node has known since a time.
type sample struct {
	at time.Duration
	// front is what more than a third of the weight, and so an honest member, has reached.
	front   Progress
	settled uint64
}

// A LagDetector finds out whether the network has gone on without a node. Silence proves nothing to it. It is not safe
// for concurrent use.
type LagDetector struct {
	self intent.Key
	// answers has each member's last answer, however old. Age can only make it understate that member's progress.
	answers map[intent.Key]Progress
	// samples is in the order of time and never empty. Only the first can be older than grace at the last note.
	samples []sample
	// seen is the node's own time at the last tick that had one.
	seen int64
	// trailed is Finding.Trails at the last note.
	trailed bool

	// turn selects the next member to ask.
	turn int
	// ticks counts those since the last turn, at which the node's progress was askedAt.
	ticks   int
	askedAt Progress
	// polled is set if all members were asked since the last tick. polledAt is the node's progress at the last poll.
	polled   bool
	polledAt Progress
}

// NewLagDetector returns a detector that has no evidence, and asks at its first tick.
func NewLagDetector(self intent.Key) *LagDetector {
	return &LagDetector{
		self: self, answers: map[intent.Key]Progress{}, samples: []sample{{}},
		turn: int(self[0]), ticks: movingTicks,
	}
}

// Tick notes a position, and returns whom to ask: one member when a turn is due.
func (d *LagDetector) Tick(p Position) []intent.Key {
	if p.Own.Seen != 0 && p.Own.Seen < d.seen {
		d.forgetTimes()
	}

	d.seen = cmp.Or(p.Own.Seen, d.seen)
	d.note(p, d.Front())

	d.polled = false
	d.ticks++

	if d.ticks < stillTicks || (d.ticks < movingTicks && p.Own != d.askedAt && !d.trailed) {
		return nil
	}

	linked := d.linked(p, d.self)
	if len(linked) == 0 {
		return nil
	}

	d.turn++
	d.ticks = 0
	d.askedAt = p.Own

	return []intent.Key{linked[d.turn%len(linked)]}
}

// forgetTimes is for a node that has taken back an endpoint's false time, which the members may have stated too.
func (d *LagDetector) forgetTimes() {
	for key, a := range d.answers {
		d.answers[key] = Progress{Height: a.Height}
	}

	for i := range d.samples {
		d.samples[i].front.Seen = 0
	}
}

// Take notes a member's answer, and returns whom to ask: all others if it raises a new doubt. So neither a node that
// stands still nor a member that keeps boasting causes more than one question per turn.
func (d *LagDetector) Take(p Position, from intent.Key, a Progress) []intent.Key {
	was := d.answers[from]

	// A member that has just restarted knows no progress yet, which takes nothing back.
	a = Progress{Height: cmp.Or(a.Height, was.Height), Seen: cmp.Or(a.Seen, was.Seen)}
	d.answers[from] = a

	maps.DeleteFunc(d.answers, func(key intent.Key, _ Progress) bool { return network.IndexOf(p.Members, key) < 0 })

	front := d.reached(p.Members)
	d.note(p, front)

	isNews := func(shows func(Progress) bool) bool { return shows(a) && !shows(was) && !shows(front) }
	isHigher := func(other Progress) bool { return other.Height > p.Own.Height }
	isDoubt := isNews(p.Own.Trails) || (p.Own.Trails(front) && isNews(isHigher))

	// A node that follows at a distance would overtake the old answers.
	isFollowing := d.trailed && p.Own != d.polledAt && p.Own.Trails(a)

	if d.polled || (!isDoubt && !isFollowing) {
		return nil
	}

	d.polled = true
	d.polledAt = p.Own

	return d.linked(p, from)
}

// Front returns the progress that more than a third of the weight has stated.
func (d *LagDetector) Front() Progress { return d.samples[len(d.samples)-1].front }

// Find returns what is proved at a time about a node that has some progress.
func (d *LagDetector) Find(now time.Duration, own Progress) Finding {
	due := d.samples[d.due(now)]
	front := d.Front()

	// A node that was left behind gets no new grace, or one that follows at a distance would keep changing its claim.
	isCatchingUp := d.trailed && (own.Trails(front) || own.Height < due.front.Height)
	trails := own.Trails(due.front) || isCatchingUp

	isShown := due.settled > 0 && due.settled >= own.Height

	return Finding{Trails: trails, Lacks: isShown || (trails && front.Height > own.Height)}
}

// due returns the index of the newest sample whose grace has passed.
func (d *LagDetector) due(now time.Duration) (i int) {
	for i+1 < len(d.samples) && now-d.samples[i+1].at >= grace {
		i++
	}

	return i
}

func (d *LagDetector) note(p Position, front Progress) {
	d.trailed = d.Find(p.Now, p.Own).Trails
	d.samples = d.samples[d.due(p.Now):]

	if last := d.samples[len(d.samples)-1]; last.front != front || last.settled != p.Settled {
		d.samples = append(d.samples, sample{at: p.Now, front: front, settled: p.Settled})
	}
}

// reached returns the highest height and the latest time that the answers of more than a third of the weight reach.
func (d *LagDetector) reached(members []network.Member) (front Progress) {
	total := network.Total(members)

	for _, a := range d.answers {
		var byHeight, bySeen uint32

		for _, m := range members {
			other := d.answers[m.Key]
			if other.Height >= a.Height {
				byHeight += uint32(m.Weight)
			}

			if other.Seen >= a.Seen {
				bySeen += uint32(m.Weight)
			}
		}

		if 3*byHeight > total {
			front.Height = max(front.Height, a.Height)
		}

		if 3*bySeen > total {
			front.Seen = max(front.Seen, a.Seen)
		}
	}

	return front
}

// linked returns the other members to which there is a connection, except one.
func (d *LagDetector) linked(p Position, except intent.Key) (keys []intent.Key) {
	for _, m := range p.Members {
		if m.Key != d.self && m.Key != except && p.Linked(m.Key) {
			keys = append(keys, m.Key)
		}
	}

	return keys
}
