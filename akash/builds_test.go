package akash

import (
	"regexp"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/akash/akashtest"
	"github.com/phantom-paradox/paradox/internal/registry/registrytest"
)

// warningsAfter deploys an image, and returns the warnings of a dry run that follows.
func (w *world) warningsAfter(image string) string {
	w.Helper()

	d := w.deployer(w.withImage(image))
	if _, err := d.Deploy(w.Context()); err != nil {
		w.Fatal(err)
	}

	p, err := d.Plan(w.Context())
	if err != nil {
		w.Fatal(err)
	}

	return strings.Join(p.Warnings, "\n")
}

func TestAMovedTagIsReportedUntilItsDigestIsDeployed(t *testing.T) {
	w := newWorld(t)
	r := registrytest.New(t)

	image := r.Push("paradox:1", "amd64")
	if got := w.warningsAfter(image); got != "" {
		t.Fatalf("the first build: got %q, want no warning", got)
	}

	r.Push("paradox:1", "amd64", "arm64")
	w.server.Running(akashtest.Status("198.51.100.8", 4001, 4001)) // A restart pulls nothing.

	warning := w.warningsAfter(image)

	remedy := regexp.MustCompile("has moved.*`image: (.*)`").FindStringSubmatch(warning)
	if remedy == nil {
		t.Fatalf("the second build: got %q, want the name to deploy", warning)
	}

	if got := w.warningsAfter(remedy[1]); got != "" || !strings.Contains(w.one().SDL, remedy[1]) {
		t.Errorf("got %q and the file\n%s\nwant %s without a warning", got, w.one().SDL, remedy[1])
	}

	if got := w.warningsAfter(image); got != warning {
		t.Errorf("back at the tag: got %q, want %q", got, warning)
	}

	r.Prune(image)

	if got := w.warningsAfter(image); !strings.Contains(got, "not known") {
		t.Errorf("without the image: got %q, want a warning that the build is not known", got)
	}
}

func TestABuildWithoutARecordIsNotTakenForTheRegistrys(t *testing.T) {
	w := newWorld(t)
	image := registrytest.New(t).Push("paradox:1", "amd64")
	d := w.deployer(w.withImage(image))
	d.SkipImageCheck = true

	if _, err := d.Deploy(t.Context()); err != nil {
		t.Fatal(err)
	}

	w.server.Running(akashtest.Status("198.51.100.8", 4001, 4001))

	if got := w.warningsAfter(image); !strings.Contains(got, "no record") {
		t.Errorf("got %q, want a warning that there is no record", got)
	}
}
