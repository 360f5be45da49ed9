package practice

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// claims are those of a token, in the granular form (chain-sdk: specs/jwt-schema.json).
type claims struct {
	TTL     int64 `json:"ttl,omitempty"` // TTL is in the request alone, in seconds.
	Expires int64 `json:"exp"`
	Leases  struct {
		Access      string `json:"access"`
		Permissions []struct {
			Provider    string   `json:"provider"`
			Access      string   `json:"access"`
			Scope       []string `json:"scope"`
			Deployments []struct {
				DSeq     uint64   `json:"dseq"`
				Scope    []string `json:"scope"`
				Services []string `json:"services"`
			} `json:"deployments"`
		} `json:"permissions"`
	} `json:"leases"`
}

// listsDeployments reports whether each permission names its deployments, as the key of a project must have it (console
// at 0ea3d96: provider/controllers/jwt-token/jwt-token.controller.ts).
func (t claims) listsDeployments() bool {
	for _, p := range t.Leases.Permissions {
		if p.Access != "granular" || len(p.Deployments) == 0 {
			return false
		}
	}

	return len(t.Leases.Permissions) > 0
}

// token signs the claims of a request (console: provider/http-schemas/jwt-token.schema.ts). A MAC
// stands for the wallet's signature.
func (c *Console) token(w http.ResponseWriter, r *http.Request) {
	var in struct {
		Data claims `json:"data"`
	}
	if json.NewDecoder(r.Body).Decode(&in) != nil || in.Data.TTL <= 0 || in.Data.Leases.Access != "granular" {
		no(w, http.StatusBadRequest, "BadRequestError", "Validation error")
		return
	}

	if c.isLimited(r) && !in.Data.listsDeployments() {
		refuse(w, http.StatusForbidden, "ForbiddenError", "project_forbidden", "This key's tokens must list deployments")
		return
	}

	in.Data.Expires, in.Data.TTL = c.cfg.Now().Unix()+in.Data.TTL, 0
	b, err := json.Marshal(in.Data)
	if err != nil {
		no(w, http.StatusInternalServerError, "InternalServerError", err.Error())
		return
	}

	payload := base64.RawURLEncoding.EncodeToString(b)
	yes(w, http.StatusCreated, map[string]any{"token": payload + "." + c.sign(payload)})
}

func (c *Console) sign(payload string) string {
	mac := hmac.New(sha256.New, c.signing)
	mac.Write([]byte(payload))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
}

// permits reports whether a request's token has a scope for a deployment's lease (chain-sdk:
// AuthorizeLeaseIDForPermissionScope in go/util/jwt).
func (c *Console) permits(r *http.Request, d *Deployment, scope string) bool {
	payload, signature, _ := strings.Cut(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "), ".")
	b, err := base64.RawURLEncoding.DecodeString(payload)
	var t claims
	if err != nil || !hmac.Equal([]byte(signature), []byte(c.sign(payload))) || json.Unmarshal(b, &t) != nil ||
		t.Expires < c.cfg.Now().Unix() {
		return false
	}

	for _, p := range t.Leases.Permissions {
		if p.Provider != d.Lease {
			continue
		}
		if p.Access == "scoped" {
			return slices.Contains(p.Scope, scope)
		}

		for _, one := range p.Deployments {
			if strconv.FormatUint(one.DSeq, 10) == d.DSeq && slices.Contains(one.Scope, scope) && len(one.Services) > 0 {
				return true
			}
		}
	}

	return false
}
