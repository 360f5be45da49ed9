package membership

import (
	"crypto/ed25519"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/network"
)

// A Request is a candidate's request to join, which it sends to operators as JSON: its name and keys, signed with its future voting key.
type Request struct {
	Network intent.Hash      `json:"network"`
	Name    string           `json:"name"`
	Key     intent.Key       `json:"key"`
	VRF     network.VRFKey   `json:"vrf"`
	Sig     intent.Signature `json:"sig"`
}

// maxRequest bounds a request's JSON: it has about 400 bytes.
const maxRequest = 4 << 10

// NewRequest signs a request to join a network.
func NewRequest(key ed25519.PrivateKey, vrf network.VRFKey, net intent.Hash, name string) (*Request, error) {
	m := &network.Member{Name: name, VRF: vrf, Weight: 1}
	copy(m.Key[:], key.Public().(ed25519.PublicKey))
	if err := network.ValidateMembers([]network.Member{*m}); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return &Request{Network: net, Name: name, Key: m.Key, VRF: vrf, Sig: SignJoin(key, net, m)}, nil
}

// ParseRequest reads a request.
func ParseRequest(b []byte) (*Request, error) {
	if len(b) > maxRequest {
		return nil, fmt.Errorf("%w: a request has at most %d bytes", ErrMalformed, maxRequest)
	}
	var r Request
	limits := userfile.Limits{Depth: 5, Values: maxRequest, String: maxRequest}
	if err := userfile.Unmarshal(b, &r, userfile.Options{Limits: limits, Lenient: true, Typed: true}); err != nil {
		return nil, fmt.Errorf("%w: the request to join: %w", ErrMalformed, err)
	}
	if r.Key == (intent.Key{}) || r.Sig == (intent.Signature{}) {
		return nil, usererr.Remedy(fmt.Errorf("%w: this is not a request to join", ErrMalformed),
			"paradox network join prints one, at the candidate's home")
	}
	return &r, nil
}

// AdmissionChange returns the change that admits the candidate with a weight.
func (r *Request) AdmissionChange(net intent.Hash, weight uint16) (*Change, error) {
	if r.Network != net {
		return nil, fmt.Errorf("%w: the request is to join the network %s, and this is %s; "+
			"the candidate makes it in a home with this network's file", ErrMalformed, r.Network, net)
	}
	c := &Change{Admit: &network.Member{Name: r.Name, Key: r.Key, VRF: r.VRF, Weight: weight}, Join: r.Sig}
	return c, c.Check(net)
}
