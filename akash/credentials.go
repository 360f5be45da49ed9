package akash

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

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

// hideCredentials removes a file's usernames and passwords from the API's refusal in err, which may quote the file.
func hideCredentials(err error, file string, secrets map[string]string) {
	no, refused := errors.AsType[*Refusal](err)
	var sdl SDL
	if !refused || yaml.Unmarshal([]byte(file), &sdl) != nil {
		return
	}

	valueOf := func(field string) string {
		if name, refers := secretName(field); refers {
			field = secrets[name] // A secret that is not known here was not sent.
		}
		return printable(field)
	}
	for _, svc := range sdl.Services {
		if c := svc.Credentials; c != nil {
			no.Message = withoutUsername(withoutPassword(no.Message, valueOf(c.Password)), valueOf(c.Username))
		}
	}
}

func withoutPassword(message, password string) string {
	for n := len(password); n > 0 && n >= min(minPassword, len(password)); n-- { // The message may end within it.
		message = strings.ReplaceAll(message, password[:n], "…")
	}

	return message
}

// withoutUsername hides a name where it stands as a word, since a short one is also part of other words,
// and where a message is cut off within it.
func withoutUsername(message, name string) string {
	if name == "" {
		return message
	}

	word := regexp.MustCompile(`(^|[^\pL\pN])` + regexp.QuoteMeta(name) + `($|[^\pL\pN])`)
	for range 2 { // Two occurrences can share the character between them.
		message = word.ReplaceAllString(message, "${1}…${2}")
	}
	for n := len(name); n > 0; n-- {
		if rest, cut := strings.CutSuffix(message, name[:n]+"…"); cut {
			return rest + "…"
		}
	}

	return message
}
