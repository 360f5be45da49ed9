package akash

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/phantom-paradox/paradox/internal/registry"
)

// minPassword is the shortest password that Akash's schema accepts.
const minPassword = 6

// Credentials are the account with which a provider pulls a private image. Username and Password may
// refer to secrets.
type Credentials struct {
	Host     string `yaml:"host"`
	Username string `yaml:"username"`
	Password string `yaml:"password"`
	Email    string `yaml:"email,omitempty"`
}

// String returns the host alone, so that formatting a service prints no secret.
func (c Credentials) String() string { return "credentials for " + c.Host }

// confidential returns the fields that are neither printed nor stored; none if c is nil.
func (c *Credentials) confidential() []*string {
	if c == nil {
		return nil
	}

	return []*string{&c.Username, &c.Password}
}

// login returns the account, with the values of the secrets that it refers to.
func (c *Credentials) login(secrets map[string]string) (registry.Login, error) {
	if c == nil {
		return registry.Login{}, nil
	}

	account := *c
	for _, field := range account.confidential() {
		name, refers := secretName(*field)
		if !refers {
			continue
		}
		if *field = secrets[name]; *field == "" {
			return registry.Login{}, fmt.Errorf("%w: the image is checked with %s; set the variable of that name",
				ErrNoSecret, name)
		}
	}

	return registry.Login{Host: account.Host, Username: account.Username, Password: account.Password}, nil
}

// checkCredentials checks the YAML of credentials before the library does, whose errors quote the text.
func checkCredentials(n *yaml.Node) error {
	const form = "credentials are host, username, password and email, once each; write the values in quotes"
	if n.Kind != yaml.MappingNode {
		return errorIn(n, form)
	}

	for i := 0; i < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		known := slices.Contains([]string{"host", "username", "password", "email"}, key.Value)
		if !known || value.ShortTag() != "!!str" {
			return errorIn(key, form)
		}
	}

	return nil
}

// storable returns a file as the home's state keeps it: with digests in place of credentials, which still
// show a change.
func storable(text string) string {
	sdl, err := Parse([]byte(text))
	if err != nil || !sdl.hasCredentials() {
		return text
	}

	for _, svc := range sdl.Services {
		for _, field := range svc.Credentials.confidential() {
			*field = digest(*field)
		}
	}

	b, _ := sdl.YAML() // What was parsed can be encoded.
	return string(b)
}

func (s *SDL) hasCredentials() bool {
	for _, svc := range s.Services {
		if svc.Credentials != nil {
			return true
		}
	}

	return false
}

// hidePasswords removes a file's passwords from the API's refusal in err, which may quote the file.
func hidePasswords(err error, file string, secrets map[string]string) {
	no, refused := errors.AsType[*Refusal](err)
	var sdl SDL
	if !refused || yaml.Unmarshal([]byte(file), &sdl) != nil {
		return
	}

	for _, svc := range sdl.Services {
		login, _ := svc.Credentials.login(secrets) // A secret that is not known here was not sent.
		shown := printable(login.Password)
		for n := len(shown); n > 0 && n >= min(minPassword, len(shown)); n-- { // The message may end within it.
			no.Message = strings.ReplaceAll(no.Message, shown[:n], "…")
		}
	}
}
