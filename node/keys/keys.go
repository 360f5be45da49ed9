// Package keys reads and writes key files, which only their owner can read and which can be sealed with a passphrase. A node has three keys:
// the member key, which votes and is the libp2p identity; the VRF key, which draws leaders; and the fee payer, which pays for transactions
// and never votes.
//
// The package signs nothing.
package keys

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/symlink"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/network"
)

// The files, within the key directory. Member and fee payer are Solana keypair files: the 64 bytes of seed and public key
// as a JSON list, so that solana-keygen and others read them. The VRF key is its secret in hex.
const (
	MemberFile   = "member.json"
	VRFFile      = "vrf.hex"
	FeePayerFile = "fee-payer.json"
)

// ErrMissing means that a key does not exist, ErrExists that it does already, ErrPermissions that users other than its owner can read it, and
// ErrDamaged that the file contains no key.
var (
	ErrMissing     = usererr.Unusable.Errorf("no key")
	ErrExists      = usererr.InUse.Errorf("a key is there already")
	ErrPermissions = usererr.Unusable.Errorf("open to others")
	ErrDamaged     = usererr.Unusable.Errorf("damaged")
)

// ErrForm means that a file has a key, but not in a form that can be read.
var ErrForm = usererr.Unusable.Errorf("a key in another form")

// maxFile bounds a key file or a backup, which has about a kilobyte.
const maxFile = 64 << 10

// Keys are a node's keys.
type Keys struct {
	Member   ed25519.PrivateKey
	VRF      *leader.SecretKey
	FeePayer ed25519.PrivateKey
}

// Public has the public halves of Keys.
type Public struct {
	Member   intent.Key     `json:"member"`
	Peer     string         `json:"peer"` // the libp2p identity that follows from Member
	VRF      network.VRFKey `json:"vrf"`
	FeePayer intent.Key     `json:"fee_payer"`
}

// Public returns the public halves.
func (k *Keys) Public() (Public, error) {
	p := Public{VRF: k.VRF.Public()}
	copy(p.Member[:], k.Member.Public().(ed25519.PublicKey))
	copy(p.FeePayer[:], k.FeePayer.Public().(ed25519.PublicKey))
	id, err := PeerID(p.Member)
	p.Peer = id.String()
	return p, err
}

// PeerID returns the libp2p identity of a member key.
func PeerID(member intent.Key) (peer.ID, error) {
	pub, err := crypto.UnmarshalEd25519PublicKey(member[:])
	if err != nil {
		return "", fmt.Errorf("member key: %w", err)
	}
	id, err := peer.IDFromPublicKey(pub)
	if err != nil {
		return "", fmt.Errorf("peer id of the member key: %w", err)
	}
	return id, nil
}

// Create makes the key directory and new keys in it. It returns ErrExists instead of overwriting a key.
func Create(dir string) (*Keys, error) {
	if err := symlink.Check(dir); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("making the directory: %w", err)
	}

	for _, name := range []string{MemberFile, VRFFile, FeePayerFile} {
		if _, err := os.Lstat(filepath.Join(dir, name)); !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("%s: %w; a key that has voted must not be replaced: take another home",
				filepath.Join(dir, name), ErrExists)
		}
	}

	_, member, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("making the member key: %w", err)
	}

	_, payer, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("making the fee payer: %w", err)
	}

	secret, vrf, err := newVRF()
	if err != nil {
		return nil, err
	}

	err = errors.Join(
		WriteSolana(filepath.Join(dir, MemberFile), member),
		write(filepath.Join(dir, VRFFile), []byte(hex.EncodeToString(secret[:])+"\n")),
		WriteSolana(filepath.Join(dir, FeePayerFile), payer),
	)

	if err != nil {
		return nil, err
	}

	return &Keys{Member: member, VRF: vrf, FeePayer: payer}, nil
}

// newVRF draws until the secret is below the curve's order: all but one in four billion are.
func newVRF() (secret [32]byte, k *leader.SecretKey, err error) {
	for range 8 {
		if _, err = rand.Read(secret[:]); err != nil {
			return secret, nil, fmt.Errorf("making the VRF key: %w", err)
		}
		if k, err = leader.NewKey(secret); err == nil {
			return secret, k, nil
		}
	}
	return secret, nil, fmt.Errorf("making the VRF key: %w", err)
}

// Load reads the keys. It refuses files that users other than their owner can read, and asks for the passphrase of sealed ones.
func Load(dir string, ask Passphrase) (*Keys, error) {
	if err := private(dir, 0o700); err != nil {
		return nil, err
	}

	k := &Keys{}
	var err error
	if k.Member, err = LoadSolana(filepath.Join(dir, MemberFile), ask); err != nil {
		return nil, err
	}
	if k.FeePayer, err = LoadSolana(filepath.Join(dir, FeePayerFile), ask); err != nil {
		return nil, err
	}
	if k.Member.Equal(k.FeePayer) {
		return nil, fmt.Errorf("%s and %s are the same key; the key that votes must not pay: make a new fee payer",
			MemberFile, FeePayerFile)
	}

	k.VRF, err = loadVRF(filepath.Join(dir, VRFFile), ask)
	return k, err
}

func loadVRF(path string, ask Passphrase) (*leader.SecretKey, error) {
	b, err := open(path, ask)
	if err != nil {
		return nil, err
	}
	return parseVRF(path, b)
}

// open reads a private file and opens it if it is sealed.
func open(path string, ask Passphrase) ([]byte, error) {
	b, err := read(path)
	if err != nil {
		return nil, err
	}
	return unseal(path, b, ask, maxWork)
}

func parseVRF(path string, b []byte) (*leader.SecretKey, error) {
	var secret [32]byte
	text := keyText(b)
	if _, err := parseKeypair(b); err == nil {
		return nil, fmt.Errorf("%s: %w: it is a Solana keypair, and a VRF key has 64 hex digits", path, ErrForm)
	}
	if n, err := hex.Decode(secret[:], []byte(text[:min(len(text), 64)])); err != nil || n != 32 || len(text) != 64 {
		return nil, fmt.Errorf("%s: %w: it is not 64 hex digits; restore it from your backup", path, ErrDamaged)
	}
	k, err := leader.NewKey(secret)
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %w; restore it from your backup", path, ErrDamaged, err)
	}
	return k, nil
}

// LoadSolana reads a Solana keypair file, which must be private to its owner, and may be sealed. It takes the JSON list of
// solana-keygen, the base58 text that browser wallets export, and the same bytes in hex or base64.
func LoadSolana(path string, ask Passphrase) (ed25519.PrivateKey, error) {
	b, err := open(path, ask)
	if err != nil {
		return nil, err
	}

	key, err := parseKeypair(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return key, nil
}

// WriteSolana writes a Solana keypair file, 0600, and overwrites nothing.
func WriteSolana(path string, key ed25519.PrivateKey) error { return write(path, solanaText(key)) }

// WriteSealed writes a Solana keypair file that is sealed with a passphrase. work is SealWork except in tests.
func WriteSealed(path string, key ed25519.PrivateKey, passphrase string, work int) error {
	b, err := seal(solanaText(key), passphrase, work)
	if err != nil {
		return err
	}
	return write(path, b)
}

func solanaText(key ed25519.PrivateKey) []byte {
	b := []byte{'['}
	for i, n := range key {
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendUint(b, uint64(n), 10)
	}
	return append(b, ']', '\n')
}
