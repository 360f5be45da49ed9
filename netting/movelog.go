package netting

import "encoding/binary"

// A moveLog holds the moves of a case file in a few bytes each until their number is known. A slice
// of moves that grows while the file is read would take three times the memory of the result.
type moveLog struct {
	count   int
	full    []string // full has the finished chunks, to which ids and rare names go on pointing.
	chunk   []byte
	numbers map[string]uint64 // numbers has the index of each shared name.
	names   []string
	latest  [6]uint64 // latest has the index of the latest shared name in each field, which often repeats.
}

const (
	// logChunk is the size from which a chunk is finished.
	logChunk = 256 << 10
	// maxSharedNames bounds the table of names that are stored once. Others stand in the chunks.
	maxSharedNames = 1 << 18
	// minSharedName is the length from which sharing a name is worth a look-up, which misses the cache.
	minSharedName = 20
)

// A packedMove is a move in buffers that are used again.
type packedMove struct {
	id       []byte
	kind     Kind
	negative bool
	names    [6][]byte // names are from, to, asset, signer, item and ask.
	numbers  [5]uint64 // numbers are amount, nonce, fee, quantity and seller nonce.
}

// reset empties the optional fields.
func (m *packedMove) reset() {
	m.negative, m.numbers = false, [5]uint64{}
	for i := range m.names {
		m.names[i] = m.names[i][:0]
	}
}

// add appends a move.
func (l *moveLog) add(m *packedMove) {
	flags := uint64(m.kind) << 1
	if m.negative {
		flags |= 1
	}
	l.chunk = binary.AppendUvarint(l.chunk, flags)
	for _, n := range m.numbers {
		l.chunk = binary.AppendUvarint(l.chunk, n)
	}

	l.addInline(m.id)
	for i, name := range m.names {
		l.addName(name, &l.latest[i])
	}
	if l.count++; len(l.chunk) >= logChunk {
		l.full, l.chunk = append(l.full, string(l.chunk)), l.chunk[:0]
	}
}

// addInline appends twice the length of a text, and the text.
func (l *moveLog) addInline(text []byte) {
	l.chunk = append(binary.AppendUvarint(l.chunk, uint64(len(text))<<1), text...)
}

// addName appends a name as an odd number if it is shared, and inline otherwise.
func (l *moveLog) addName(name []byte, latest *uint64) {
	if len(name) < minSharedName {
		l.addInline(name)
		return
	}

	n, ok := *latest, len(l.names) > 0 && l.names[*latest] == string(name)
	if !ok {
		n, ok = l.numbers[string(name)]
	}
	if !ok && len(l.names) == maxSharedNames {
		l.addInline(name)
		return
	}
	if l.numbers == nil {
		l.numbers = map[string]uint64{}
	}

	if !ok {
		n, l.names = uint64(len(l.names)), append(l.names, string(name))
		l.numbers[l.names[n]] = n
	}
	l.chunk, *latest = binary.AppendUvarint(l.chunk, n<<1|1), n
}

// unpack returns the moves, or nil if there are none.
func (l *moveLog) unpack() []Move {
	if l.count == 0 {
		return nil
	}

	var rest string
	number := func() uint64 {
		if first := rest[0]; first < 0x80 {
			rest = rest[1:]
			return uint64(first)
		}
		n, size := binary.Uvarint([]byte(rest[:min(len(rest), binary.MaxVarintLen64)]))
		rest = rest[size:]
		return n
	}

	text := func() (s string) {
		n := number()
		if n&1 == 1 {
			return l.names[n>>1]
		}
		s, rest = rest[:n>>1], rest[n>>1:]
		return s
	}

	moves := make([]Move, 0, l.count)
	for _, rest = range append(l.full, string(l.chunk)) {
		for rest != "" {
			flags := number()
			moves = append(moves, Move{
				Kind: Kind(flags >> 1), Negative: flags&1 == 1, //nolint:gosec // The flags hold a Kind.
				Amount: number(), Nonce: number(), Fee: number(), Quantity: number(), SellerNonce: number(),
				ID: text(), From: text(), To: text(), Asset: text(), Signer: text(), Item: text(), Ask: text(),
			})
		}
	}
	return moves
}
