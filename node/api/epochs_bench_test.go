package api

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	goclient "github.com/phantom-paradox/paradox/clients/go"
	cpu "github.com/phantom-paradox/paradox/test/meter"
)

var allClients = flag.Bool("all-clients", false, "BenchmarkEpochs also measures JavaScript and Python")

// BenchmarkEpochs reads a receipt after no change of members and after 100, by turns. Go's time includes the API's.
func BenchmarkEpochs(b *testing.B) {
	const turns, reads = 8, 100

	nodes := []*aged{newAged(b, 0), newAged(b, 100)}
	clients := []*goclient.Client{nodes[0].client(), nodes[1].client()}
	m := cpu.Start(b)

	var milliseconds [2]float64

	for turn := range turns * len(nodes) {
		before := m.Used(b)

		for range reads {
			nodes[turn%2].read(clients[turn%2])
		}

		milliseconds[turn%2] += 1000 * (m.Used(b) - before).Seconds() / turns / reads
	}

	reportEpochs(b, "go", nodes, milliseconds)

	if *allClients {
		b.Setenv("PYTHONPATH", "../../clients/python")
		measureEpochs(b, "js", nodes, "node", "../../clients/js/test/bench/epochs.js")
		measureEpochs(b, "python", nodes, "../../clients/python/.venv/bin/python", "-B",
			"../../clients/python/tests/epochs_driver.py")
	}
}

// measureEpochs runs a program that prints its milliseconds per receipt at each node.
func measureEpochs(b *testing.B, name string, nodes []*aged, program string, args ...string) {
	b.Helper()

	file := filepath.Join(b.TempDir(), "network.json")
	text, err := json.Marshal(nodes[0].file)
	nodes[0].must(err, os.WriteFile(file, text, 0o600))

	args = append(args, file, nodes[0].status.ID.String(), nodes[0].url, nodes[1].url)
	command := exec.CommandContext(b.Context(), program, args...)
	command.Stderr = os.Stderr

	var milliseconds [2]float64

	out, err := command.Output()
	nodes[0].must(err, json.Unmarshal(out, &milliseconds))
	reportEpochs(b, name, nodes, milliseconds)
}

func reportEpochs(b *testing.B, name string, nodes []*aged, milliseconds [2]float64) {
	b.Helper()
	b.ReportMetric(milliseconds[1], name+"-cpu-ms")
	b.ReportMetric(milliseconds[1]/milliseconds[0], name+"-cpu-ratio")
	b.ReportMetric(float64(nodes[1].sent.Load())/float64(nodes[0].sent.Load()), name+"-bytes-ratio")
}
