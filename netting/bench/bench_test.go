package bench

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
)

func TestBenchPrintsALineAMeasurement(t *testing.T) {
	var out bytes.Buffer
	if err := Bench(t.Context(), BenchArgs{MaxMoves: 1000, JSON: true}, &out); err != nil {
		t.Fatal(err)
	}

	var m Measurement

	line, _, _ := strings.Cut(out.String(), "\n")

	err := json.Unmarshal([]byte(line), &m)
	if err != nil || m.Moves != 1000 || m.Core <= 0 || m.Times <= 0 || m.Machine == "" {
		t.Fatalf("got %+v, %v, want a measurement of 1000 moves with its times and the machine", m, err)
	}
}
