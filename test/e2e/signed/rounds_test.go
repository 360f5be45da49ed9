package signed

import (
	"crypto/ed25519"
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/consensus/sigcache"
	"github.com/phantom-paradox/paradox/node/gossip"
	"github.com/phantom-paradox/paradox/p2p"
)

// founded is when the network of the samples began, in unix seconds.
const founded = 1_800_000_000

// A committee signs samples. Its network has four members and a window.
type committee struct {
	file *network.File
	net  intent.Hash
	keys []consensustest.Member
	// verify remembers the signatures of the samples, as a node's cache does.
	verify func(intent.Key, []byte, intent.Signature) bool
}

func newCommittee(t *testing.T) *committee {
	f, keys := consensustest.NewNetwork(t, 4, func(f *network.File) {
		f.Time = founded
		f.Params.SetWindow(time.Second, 4)
	})
	return &committee{file: f, net: f.Hash(), keys: keys, verify: sigcache.New().Verify}
}

func (c *committee) signer(member int) func([]byte) intent.Signature {
	return func(message []byte) intent.Signature {
		return intent.Signature(ed25519.Sign(c.keys[member].Key, message))
	}
}

func (c *committee) vote(member int, v agreement.Vote) agreement.Vote {
	v.From = c.file.Members[member].Key
	v.Sig = c.signer(member)(v.SigningBytes(c.net))
	return v
}

// quorum returns the signatures of a vote by the first three members.
func (c *committee) quorum(v agreement.Vote) (out []ledger.MemberSignature) {
	for member := range 3 {
		signed := c.vote(member, v)
		out = append(out, ledger.MemberSignature{Member: signed.From, Sig: signed.Sig})
	}
	return out
}

// messages returns a message of every shape about a header or a slice.
func (c *committee) messages(inst ledger.Instance, body []byte, digest intent.Hash) []*agreement.Message {
	about := func(kind agreement.Kind, view uint32) agreement.Vote {
		return agreement.Vote{Kind: kind, Instance: inst, View: view, Digest: digest}
	}
	lock := about(agreement.RoundChange, 1)
	lock.Locked = true
	noLock := agreement.Vote{Kind: agreement.RoundChange, Instance: inst, View: 1}
	prepared := &agreement.PreparedCertificate{Digest: digest, Signatures: c.quorum(about(agreement.Prepare, 0))}
	changes := []agreement.Vote{c.vote(0, lock), c.vote(1, noLock), c.vote(2, noLock)}

	return []*agreement.Message{
		{Vote: c.vote(0, about(agreement.Propose, 0)), Body: body},
		{Vote: c.vote(0, about(agreement.Propose, 1)), Body: body, Changes: changes, Prepared: prepared},
		{Vote: c.vote(0, about(agreement.Prepare, 0))},
		{Vote: c.vote(0, about(agreement.Commit, 0)), Attempt: 1},
		{Vote: c.vote(0, noLock)},
		{Vote: c.vote(0, lock), Body: body, Prepared: prepared},
		agreement.NewDecided(inst, digest, &ledger.Certificate{Body: body, Signatures: c.quorum(about(agreement.Commit, 0))}),
	}
}

func roundForms(t *testing.T) []form {
	c := newCommittee(t)
	batch := ledger.BlockCID(nil)
	header := &ledger.Header{
		Network: c.net, Instance: ledger.Instance{Height: 2}, Time: founded, Batch: batch, Members: c.file.Members[:1],
	}
	slice := &ledger.Slice{
		Network: c.net, Instance: ledger.Instance{Height: 2, Slice: 1}, Time: founded,
		Bundles: []ledger.BundleRef{{Bundle: batch, Bitmap: []byte{1}}},
	}
	ofHeader := c.messages(header.Instance, header.Body(), header.Digest())
	ofSlice := c.messages(slice.Instance, slice.Body(), slice.Digest())

	var messages, envelopes [][]byte
	for _, m := range append(ofHeader, ofSlice...) {
		messages = append(messages, m.Encode())
	}

	for _, m := range []*agreement.Message{ofHeader[3], ofSlice[0]} {
		seq := agreement.SequenceAt(time.Unix(founded, 0))
		envelopes = append(envelopes, agreement.SignEnvelope(c.net, m.From, seq, m, c.signer(0)).Encode())
	}

	packages := []string{"agreement", "ledger"}
	return []form{
		{
			name: "a round message", codec: asCBOR, packages: packages, samples: messages, read: c.readMessage,
			uncovered: map[string]string{"Attempt": "the envelope signs it, and it only asks for the decision"},
		},
		{name: "an envelope", codec: asCBOR, packages: packages, samples: envelopes, read: c.admit(t)},
		{name: "evidence", codec: asCBOR, packages: packages, samples: c.contradictions(ofSlice), read: c.admit(t)},
		{
			name: "the certificate of a header", codec: asCBOR, packages: packages,
			samples: [][]byte{ofHeader[6].Certificate.Encode()}, file: c.file.JSON(),
			read: readCertificate(c, ledger.ParseCertificate, (*ledger.Certificate).Verify),
		},
		{
			name: "the certificate of a slice", codec: asCBOR, packages: packages,
			samples: [][]byte{ofSlice[6].Certificate.Encode()},
			read:    readCertificate(c, ledger.ParseSliceCertificate, (*ledger.Certificate).VerifySlice),
		},
	}
}

// contradictions returns true evidence with each vote of some messages.
func (c *committee) contradictions(messages []*agreement.Message) (out [][]byte) {
	commit := messages[3].Vote
	for _, m := range messages[1:6] {
		other := m.Vote
		other.Digest[0]++
		if m.Kind == agreement.RoundChange && !m.Locked {
			other = commit
		}

		out = append(out, new(agreement.NewEvidence(&m.Vote, new(c.vote(0, other)))).Encode())
	}
	return out
}

// readMessage reads what a member can put into an envelope of its own.
func (c *committee) readMessage(sample, data []byte) (any, error) {
	m, err := agreement.DecodeMessage(data)
	if err != nil {
		return nil, err
	}

	checker := agreement.NewChecker(agreement.Config{
		Network: c.net, Instance: m.Instance, Members: c.file.Members,
		Parse: consensus.ParserOf(m.Instance), Verify: c.verify,
	})
	withSample := agreement.NewEvidence(&must(agreement.DecodeMessage(sample)).Vote, &m.Vote)
	return map[string]any{"Message": m, "Contradicts": withSample.Verify(c.net, c.verify) == nil}, checker.Check(m)
}

// admit returns the reader of what any peer sends on the round topic, to a node at height 1.
func (c *committee) admit(t *testing.T) func(_, data []byte) (any, error) {
	t.Helper()

	status := consensus.NewLatestStatus()
	status.Publish(&consensus.Status{Opening: must(must(ledger.Load(c.file, &ledger.MemStore{})).Open(nil))})

	return func(_, data []byte) (any, error) {
		value, verdict := gossip.NewRoundFilter(gossip.FilterConfig{
			Network: c.net, Status: status.Status, Verify: c.verify,
			Known: func(*agreement.Evidence) bool { return false },
			Clock: func() time.Time { return time.Unix(founded, 0) },
		}).Admit(data)
		if verdict != p2p.Accept {
			return nil, errors.New("the filter refuses it")
		}

		envelope, _ := agreement.DecodeEnvelope(data) // nil for evidence
		return map[string]any{"Admitted": value, "Envelope": envelope}, nil
	}
}

func readCertificate[Body any](
	c *committee, parse func([]byte) (*ledger.Certificate, error),
	verify func(*ledger.Certificate, intent.Hash, []network.Member) (Body, error),
) func(_, data []byte) (any, error) {
	return func(_, data []byte) (any, error) {
		cert, err := parse(data)
		if err != nil {
			return nil, err
		}

		body, err := verify(cert, c.net, c.file.Members)
		return map[string]any{"Certificate": cert, "Body": body}, err
	}
}
