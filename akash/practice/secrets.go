package practice

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"net/http"
	"regexp"
	"strings"
)

// The Console holds the secrets that a deployment file refers to. They come sealed to its key, as a compact JWE.

const (
	sealingKeyID = "practice-1"
	subject      = "practice-user"
	sealingBits  = 2048
)

var reference = regexp.MustCompile(`ac-secret://([A-Za-z_][A-Za-z0-9_]{0,63})`)

// key returns the key that secrets are sealed to. It is made when the first client asks for it.
func (c *Console) key() (*rsa.PrivateKey, error) {
	c.sealing.Do(func() { c.private, c.noKey = rsa.GenerateKey(rand.Reader, sealingBits) })
	return c.private, c.noKey
}

// secretsContext follows console: deployment/services/sdl-secrets-context.
func (c *Console) secretsContext(w http.ResponseWriter, _ *http.Request) {
	k, err := c.key()
	if err != nil {
		no(w, http.StatusServiceUnavailable, "ServiceUnavailable", err.Error())
		return
	}

	encode := base64.RawURLEncoding.EncodeToString
	yes(w, http.StatusOK, map[string]any{"kid": sealingKeyID, "sub": subject, "requiredClaims": []string{"kid", "sub", "exp"},
		"jwk": map[string]any{"kty": "RSA", "n": encode(k.N.Bytes()), "e": encode(big.NewInt(int64(k.E)).Bytes())}})
}

// unseal returns the secrets of a file: those of a seal, over those that are held already. Each one
// that the file refers to must be there, and the seal may have no other. A seal that names a file must
// name sealedFor (console: deployment/services/sdl-secrets-unsealer).
func (c *Console) unseal(token, sealedFor, sdl string, held map[string]string) (map[string]string, error) {
	secrets := map[string]string{}
	if token != "" {
		k, err := c.key()
		if err != nil {
			return nil, err
		}
		if secrets, err = open(k, token, sealedFor, c.cfg.Now().Unix()); err != nil {
			return nil, err
		}
	}

	named := map[string]bool{}
	for _, m := range reference.FindAllStringSubmatch(sdl, -1) {
		if _, sealed := secrets[m[1]]; !sealed && held[m[1]] != "" {
			secrets[m[1]] = held[m[1]]
		}
		if _, there := secrets[m[1]]; !there {
			return nil, fmt.Errorf("Invalid SDL: no value supplied for SDL Reference %q", m[0]) //nolint:staticcheck // the API's own words
		}
		named[m[1]] = true
	}
	if len(named) != len(secrets) {
		return nil, errors.New("a sealed secret is not referenced")
	}
	return secrets, nil
}

// open decrypts a compact JWE (RFC 7516) of secrets, and checks its claims.
func open(k *rsa.PrivateKey, token, sdl string, now int64) (map[string]string, error) {
	bad := errors.New("the sealed secrets are malformed")
	parts := strings.Split(token, ".")
	if len(parts) != 5 {
		return nil, bad
	}
	raw := make([][]byte, len(parts))
	for i, p := range parts {
		var err error
		if raw[i], err = base64.RawURLEncoding.DecodeString(p); err != nil {
			return nil, bad
		}
	}

	var h struct {
		Alg, Enc, Kid, Sub, SDLHash string
		Exp                         int64
	}
	digest := sha256.Sum256([]byte(sdl))
	if json.Unmarshal(raw[0], &h) != nil || h.Alg != "RSA-OAEP-256" || h.Enc != "A256GCM" || h.Kid != sealingKeyID || h.Sub != subject || h.Exp <= now ||
		h.SDLHash != "" && h.SDLHash != base64.RawURLEncoding.EncodeToString(digest[:]) {
		return nil, errors.New("the sealed secrets are for another key, account, time or file")
	}

	content, err := rsa.DecryptOAEP(sha256.New(), nil, k, raw[1], nil)
	if err != nil {
		return nil, bad
	}
	block, err := aes.NewCipher(content)
	if err != nil {
		return nil, bad
	}
	gcm, err := cipher.NewGCM(block)
	if err != nil || len(raw[2]) != gcm.NonceSize() {
		return nil, bad
	}

	text, err := gcm.Open(nil, raw[2], append(raw[3], raw[4]...), []byte(parts[0]))
	out := map[string]string{}
	if err != nil || json.Unmarshal(text, &out) != nil {
		return nil, bad
	}
	return out, nil
}
