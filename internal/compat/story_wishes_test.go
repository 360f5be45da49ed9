//go:build compat

package compat

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// ownFields has names that shops and games use in their records, and that no release reads in a wish.
const ownFields = `id sku title note notes description customer buyer recipient owner wallet total price currency
	status createdAt created_at expiresAt expires_at expiry ttl life weight level meta demo ref amounts token`

// drawWishes draws payments that are spread from a caller's own records.
func drawWishes(s *story) (wishes []map[string]any) {
	for k := range 12 {
		wish := map[string]any{"to": s.toAddresses.Replace("Acme"), "amount": fmt.Sprint(k + 1)}
		for range 3 {
			wish[pick(s, strings.Fields(ownFields)...)] = pick[any](s, 50, "2031-05-01", "order 7", true)
		}

		wishes = append(wishes, wish)
	}

	return wishes
}

// signWishes gives drawn wishes to the version's clients, and reads from the node what they have signed.
func signWishes(s *story) {
	s.join("Firm", 900)
	s.join("Acme", 1)

	for _, language := range []string{"JavaScript", "Python"} {
		wishes := drawWishes(s)

		for k, result := range s.runClient(language, wishes) {
			s.log.Reset()
			fmt.Fprintln(&s.log, wishes[k], result.Error)

			seen := step{topic: "wish in " + language, exit: 1, truth: amounts{"Acme": float64(k + 1)}}
			if result.Error == "" {
				var status struct {
					Intent struct {
						To, Memo         string
						Amount           float64 `json:",string"`
						Created, Expires int
					}
				}

				s.get(&status, "/api/intents/"+result.ID)

				signed := status.Intent
				seen.exit = 0
				seen.got = amounts{signed.To: signed.Amount / baseUnits}
				seen.list = []string{signed.Memo, fmt.Sprint(signed.Expires - signed.Created)}
			}

			s.record(seen)
		}
	}
}

// A wishResult has the id of a submitted intent, or the client's error.
type wishResult struct{ ID, Error string }

// runClient runs a program of testdata in the directory from which it imports the version's client.
func (s *story) runClient(language string, wishes []map[string]any) (results []wishResult) {
	dir := s.net.version.path("clients", "js")
	file := "testdata/wishes.mjs"
	args := []string{"node", "--input-type=module", "--eval"}

	if language == "Python" {
		python, err := filepath.Abs("../../clients/python/.venv/bin/python")
		must(s.t, err)

		dir = s.net.version.path("clients", "python")
		file = "testdata/wishes.py"
		args = []string{python, "-B", "-c"}
	}

	source, err := os.ReadFile(file)
	must(s.t, err)

	input, err := json.Marshal(wishes)
	must(s.t, err)

	key := filepath.Join(s.dir, s.toAddresses.Replace("Firm.json"))
	args = append(args, string(source), s.net.api, filepath.Join(s.net.home, "network.json"), key, string(input))
	s.decode(&results, run(s.t, dir, args[0], args[1:]...))

	return results
}
