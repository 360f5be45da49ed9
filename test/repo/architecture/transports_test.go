package architecture

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// A transport without pings keeps a dead HTTP/2 connection for a quarter of an hour.
func TestOnlyHTTPClientBuildsTransports(t *testing.T) {
	const files = `{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}`

	out, err := exec.Command("go", "list", "-f", files, module+"...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}

	own := regexp.MustCompile(`(?m)^[^/\n]*(http\.Transport\{|new\(http\.(Transport|Client)\)|http\.Client\{\}|` +
		`\bhttp\.(DefaultTransport|DefaultClient|(Get|Head|Post|PostForm)\()|\brpc\.New\([^,\n]*\))`)

	for line := range strings.Lines(string(out)) {
		file := strings.TrimSpace(line)

		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		if strings.HasSuffix(file, "httpclient/transport.go") {
			continue
		}

		for code := range strings.Lines(string(text)) {
			// The pattern is slow, so it gets only the lines that can match.
			if !strings.Contains(code, "http.") && !strings.Contains(code, "rpc.New") {
				continue
			}

			if found := own.FindStringSubmatch(code); found != nil {
				t.Errorf("%s: got %s, want a transport of package httpclient, or rpc.Direct", file, found[1])
			}
		}
	}
}
