package signed

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/node/market/catalogues"
)

// catalogueForm returns what a studio signs. It is read as from a folder, so that only the signature covers the domain.
func catalogueForm(t *testing.T) form {
	c := newCommittee(t)
	n := catalogues.NetworkOf(c.file.Intents())
	sample := catalogue.Sign(c.keys[0].Key, n, "studio.example", catalogue.CIDOf([]byte("index")), founded)

	return form{
		name: "a catalogue", codec: asJSON, packages: []string{"internal/catalogue"},
		samples: [][]byte{must(json.Marshal(sample))},
		read: func(_, data []byte) (any, error) {
			list, err := catalogue.ParseList(fmt.Appendf(nil, `{"catalogues":[%s]}`, data), n)
			if err != nil {
				return nil, err
			}

			return list.Own, list.Verify(n, "")
		},
	}
}
