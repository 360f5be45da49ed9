package akash

import (
	"os"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

func TestWhatAkashAllowsReachesTheProvider(t *testing.T) {
	text, err := os.ReadFile("testdata/options.sdl.yaml")
	if err != nil {
		t.Fatal(err)
	}
	w := newWorld(t)
	w.server.Older() // The update then carries the whole file, as it is written anew.
	if _, _, err := w.deployer(string(text)).Run(t.Context()); err != nil {
		t.Fatal(err)
	}

	usual := strings.NewReplacer("500m", "0.5", `"38"`, "38", "storage: {name", "storage: [{name",
		`"true", class: beta3}}`, "true, class: beta3}}]",
		"    args:", "    env: ["+AnnounceEnv+"]\n    args:").Replace(string(text))
	var got, want map[string]any
	if err := yaml.Unmarshal([]byte(usual), &want); err != nil {
		t.Fatal(err)
	}
	sent := regexp.MustCompile(AnnounceEnv+"=.*").ReplaceAllString(w.one().SDL, AnnounceEnv)
	if err := yaml.Unmarshal([]byte(sent), &got); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("the provider has\n%v, %v\nwant\n%v", got, err, want)
	}

	fixed := map[string]string{"eu-west": "attributes", "akash1auditor": "signedBy", "amd64": "resources"}
	for old, says := range fixed {
		_, _, err := w.deployer(strings.Replace(string(text), old, "other", 1)).Run(t.Context())
		wantError(t, err, ErrFixed, says)
	}
}

func TestAMisspeltResourceIsRefused(t *testing.T) {
	for _, resources := range []string{"{storage: {sise: 1Gi}}", "{storage: [{sise: 1Gi}]}", "{memory: {sise: 1Gi}}"} {
		_, err := Parse([]byte("profiles: {compute: {node: {resources: " + resources + "}}}"))
		if want := "line 1: sise does not belong there;"; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", resources, err, want)
		}
	}
}
