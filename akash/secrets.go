package akash

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"time"
)

// An SDL can refer to a secret that Akash's Console holds, instead of containing it. The scheme is the Console's own: chain-sdk's schema
// has no word on it, and takes a reference for any text.
const (
	secretScheme  = "ac-secret://"
	reservedValue = "ac-" // the Console refuses values that begin so and are no reference
)

var secretReference = regexp.MustCompile(`^` + secretScheme + `([A-Za-z_][A-Za-z0-9_]{0,63})$`)

// SecretReference returns what stands in an SDL for the secret of that name.
func SecretReference(name string) string { return secretScheme + name }

// secretName returns the name of the secret that a whole value refers to.
func secretName(value string) (name string, ok bool) {
	m := secretReference.FindStringSubmatch(value)
	if m == nil {
		return "", false
	}
	return m[1], true
}

// SecretNames returns the names of the secrets that the SDL refers to, each once.
func (s *SDL) SecretNames() []string {
	var out []string
	for _, svc := range s.Services {
		for _, e := range svc.Env {
			_, value, _ := strings.Cut(e, "=")
			if name, ok := secretName(value); ok {
				out = append(out, name)
			}
		}

		for _, field := range svc.Credentials.confidential() {
			if name, ok := secretName(*field); ok {
				out = append(out, name)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

const (
	sealLife   = 5 * time.Minute // the Console takes a seal for at most 15
	minKeyBits = 2048
	sealKey    = "RSA-OAEP-256"
	sealCipher = "A256GCM"
)

// A sealingKey is the Console's public key for secrets, and the account that they are sealed for.
type sealingKey struct {
	ID      string `json:"kid"`
	Subject string `json:"sub"`
	Key     struct {
		Type     string `json:"kty"`
		Modulus  string `json:"n"`
		Exponent string `json:"e"`
	} `json:"jwk"`
}

func parseSealingKey(b []byte) (*sealingKey, error) {
	k := new(sealingKey)
	if err := envelope(b, k); err != nil {
		return nil, err
	}
	if _, err := k.public(); err != nil {
		return nil, err
	}
	return k, nil
}

func (k *sealingKey) public() (*rsa.PublicKey, error) {
	n, errN := base64.RawURLEncoding.DecodeString(k.Key.Modulus)
	e, errE := base64.RawURLEncoding.DecodeString(k.Key.Exponent)
	if errN != nil || errE != nil || k.Key.Type != "RSA" || k.ID == "" || k.Subject == "" || len(e) == 0 || len(e) > 4 {
		return nil, fmt.Errorf("%w: no key to seal secrets with", ErrResponse)
	}
	key := &rsa.PublicKey{N: new(big.Int).SetBytes(n), E: int(new(big.Int).SetBytes(e).Int64())}
	if key.N.BitLen() < minKeyBits {
		return nil, fmt.Errorf("%w: the key to seal secrets with has %d bits, at least %d are safe", ErrResponse, key.N.BitLen(), minKeyBits)
	}
	return key, nil
}

// seal encrypts secrets for the Console, as a compact JWE (RFC 7516) that is valid with this SDL alone.
// With an empty SDL it is valid with any.
func (k *sealingKey) seal(secrets map[string]string, sdl string, now time.Time) (string, error) {
	key, err := k.public()
	if err != nil {
		return "", err
	}

	digest := sha256.Sum256([]byte(sdl))
	encode := base64.RawURLEncoding.EncodeToString
	claims := map[string]any{
		"alg": sealKey, "enc": sealCipher, "kid": k.ID, "sub": k.Subject, "exp": now.Add(sealLife).Unix(),
	}
	if sdl != "" {
		claims["sdlHash"] = encode(digest[:])
	}

	header, err := json.Marshal(claims)
	if err != nil {
		return "", fmt.Errorf("sealing the secrets: %w", err)
	}
	text, err := json.Marshal(secrets)
	if err != nil {
		return "", fmt.Errorf("sealing the secrets: %w", err)
	}

	content := make([]byte, 32)
	_, _ = rand.Read(content) // crypto/rand.Read never fails
	wrapped, err := rsa.EncryptOAEP(sha256.New(), rand.Reader, key, content, nil)
	if err != nil {
		return "", fmt.Errorf("sealing the secrets: %w", err)
	}
	block, err := aes.NewCipher(content)
	if err != nil {
		return "", fmt.Errorf("sealing the secrets: %w", err)
	}
	gcm, err := cipher.NewGCM(block)
	if err != nil {
		return "", fmt.Errorf("sealing the secrets: %w", err)
	}

	protected, nonce := encode(header), make([]byte, gcm.NonceSize())
	_, _ = rand.Read(nonce)
	out := gcm.Seal(nil, nonce, text, []byte(protected))
	tag := len(out) - gcm.Overhead()
	return strings.Join([]string{protected, encode(wrapped), encode(nonce), encode(out[:tag]), encode(out[tag:])}, "."), nil
}
