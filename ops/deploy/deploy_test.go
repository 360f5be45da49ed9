// Package deploy holds the files that run a node elsewhere than on Akash; its test keeps them and the image of one mind.
package deploy_test

import (
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

type service struct {
	Image       string
	User        string
	ReadOnly    bool     `yaml:"read_only"`
	CapDrop     []string `yaml:"cap_drop"`
	SecurityOpt []string `yaml:"security_opt"`
	Restart     string
	Volumes     []string
	Ports       []string
	Environment any
	Configs     []struct{ Source, Target string }
	Healthcheck struct{ Test []string }
}

type project struct {
	Services map[string]service
	Volumes  map[string]any
	Configs  map[string]struct{ File string }
}

func compose(t *testing.T) *project {
	t.Helper()
	b, err := os.ReadFile("compose.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var c project
	if err := yaml.Unmarshal(b, &c); err != nil {
		t.Fatal(err)
	}

	for name, s := range c.Services {
		volume, _, _ := strings.Cut(s.Volumes[0], ":")
		if _, ok := c.Volumes[volume]; !ok {
			t.Errorf("%s mounts %s, want a volume of the file", name, volume)
		}
		for _, mounted := range s.Configs {
			if _, ok := c.Configs[mounted.Source]; !ok {
				t.Errorf("%s has the file %s, want one of the file's configs", name, mounted.Source)
			}
		}
	}
	return &c
}

// nodes returns the services that run Paradox.
func (c *project) nodes() map[string]service {
	out := map[string]service{}
	for name, s := range c.Services {
		if strings.Contains(s.Image, "/paradox:") {
			out[name] = s
		}
	}
	return out
}

// TestMonitoring: Prometheus asks each node, and the files that it and Grafana are given are there and name each other.
func TestMonitoring(t *testing.T) {
	c := compose(t)
	var prometheus struct {
		RuleFiles     []string `yaml:"rule_files"`
		ScrapeConfigs []struct {
			StaticConfigs []struct{ Targets []string } `yaml:"static_configs"`
		} `yaml:"scrape_configs"`
	}
	readYAML(t, c.Configs["prometheus"].File, &prometheus)

	var want []string
	for name := range c.nodes() {
		want = append(want, name+":8080")
	}
	slices.Sort(want)
	if got := prometheus.ScrapeConfigs[0].StaticConfigs[0].Targets; !slices.Equal(got, want) {
		t.Errorf("Prometheus asks %v, want %v", got, want)
	}

	target := func(service, source string) string {
		for _, f := range c.Services[service].Configs {
			if f.Source == source {
				return f.Target
			}
		}
		return ""
	}
	if got := target("prometheus", "alerts"); !slices.Equal(prometheus.RuleFiles, []string{got}) {
		t.Errorf("Prometheus reads the rules %v, want those at %s", prometheus.RuleFiles, got)
	}

	var source struct{ Datasources []struct{ URL string } }
	readYAML(t, c.Configs["datasource"].File, &source)
	if got := source.Datasources[0].URL; got != "http://prometheus:9090" {
		t.Errorf("Grafana asks %s, want the service prometheus", got)
	}

	var dashboards struct {
		Providers []struct{ Options struct{ Path string } }
	}
	readYAML(t, c.Configs["dashboards"].File, &dashboards)
	if dir, file := dashboards.Providers[0].Options.Path, target("grafana", "dashboard"); path.Dir(file) != dir {
		t.Errorf("Grafana reads dashboards from %s, want the directory of %s", dir, file)
	}

	for name, f := range c.Configs {
		if name == "network" {
			continue // the user's
		}
		if _, err := os.Stat(f.File); err != nil {
			t.Errorf("the file of %s: %v", name, err)
		}
	}

	for _, name := range []string{"prometheus", "grafana"} {
		if port := c.Services[name].Ports[0]; !strings.HasPrefix(port, "127.0.0.1:") {
			t.Errorf("%s is open at %s, want this machine alone", name, port)
		}
	}
}

func readYAML(t *testing.T, file string, v any) {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal(b, v); err != nil {
		t.Fatalf("%s: %v", file, err)
	}
}

func TestComposeRunsFourNodesApart(t *testing.T) {
	services := compose(t).nodes()
	if len(services) != 4 {
		t.Errorf("%d nodes, want 4", len(services))
	}
	taken := map[string]string{}
	for name, s := range services {
		if s.User != "65532:65532" || !s.ReadOnly {
			t.Errorf("%s: got user %s, read-only %v, want 65532:65532, true", name, s.User, s.ReadOnly)
		}
		if !slices.Equal(s.CapDrop, []string{"ALL"}) || !slices.Equal(s.SecurityOpt, []string{"no-new-privileges:true"}) {
			t.Errorf("%s: drops %v with options %v, want all capabilities dropped and no-new-privileges:true", name, s.CapDrop, s.SecurityOpt)
		}

		if want := "ghcr.io/phantom-paradox/paradox:"; !strings.HasPrefix(s.Image, want) || s.Restart != "unless-stopped" {
			t.Errorf("%s: got image %s, restart %s, want %s…, unless-stopped", name, s.Image, s.Restart, want)
		}
		if got, want := strings.Join(s.Healthcheck.Test, " "), "CMD /paradox health"; got != want {
			t.Errorf("%s: got probe %q, want %q", name, got, want)
		}
		if got, want := s.Configs[0].Target, "/etc/paradox/network.json"; got != want {
			t.Errorf("%s: the network file is at %s, want %s", name, got, want)
		}

		if s.Environment != nil {
			t.Errorf("%s: the image's environment serves, and secrets have no place in one", name)
		}
		for _, own := range slices.Concat(s.Ports, s.Volumes) {
			host := own[:strings.LastIndex(own, ":")]
			if _, proto, ok := strings.Cut(own, "/"); ok {
				host += "/" + proto
			}

			if other, ok := taken[host]; ok {
				t.Errorf("%s and %s share %s, want it to belong to one", name, other, host)
			}
			taken[host] = name
			if strings.HasSuffix(own, ":8080") && !strings.HasPrefix(own, "127.0.0.1:") {
				t.Errorf("%s publishes its API at %s, want 127.0.0.1 only", name, own)
			}
		}
	}
}

// TestUnit reads what systemd itself does not judge (.ci/unit has it judge the rest): exit code 2, bad input, is not worth another
// try, and settings are those that the binary knows.
func TestUnit(t *testing.T) {
	b, err := os.ReadFile("paradox.service")
	if err != nil {
		t.Fatal(err)
	}
	unit := map[string]string{}
	for line := range strings.Lines(string(b)) {
		if key, value, ok := strings.Cut(strings.TrimSpace(line), "="); ok && !strings.HasPrefix(key, "#") {
			unit[key] = strings.TrimSpace(unit[key] + " " + value)
		}
	}

	for key, want := range map[string]string{
		"ExecStart": "/usr/local/bin/paradox run --init", "DynamicUser": "yes", "ProtectSystem": "strict", "StateDirectory": "paradox", "StateDirectoryMode": "0700",
		"NoNewPrivileges": "yes", "CapabilityBoundingSet": "", "RestartPreventExitStatus": "2",
		"Restart": "always", "StartLimitIntervalSec": "0", "LimitCORE": "0",
	} {
		if have, ok := unit[key]; !ok || have != want {
			t.Errorf("%s=%s, want %s", key, have, want)
		}
	}

	page, err := os.ReadFile("../../docs/configuration.md")
	if err != nil {
		t.Fatal(err)
	}
	settings, ok := strings.CutSuffix(unit["Environment"], " GOTRACEBACK=crash")
	if !ok {
		t.Errorf("got Environment=%s, want GOTRACEBACK=crash, so that a panic does not exit with 2", settings)
	}
	for _, setting := range strings.Fields(settings) {
		name, _, _ := strings.Cut(setting, "=")
		if !strings.Contains(string(page), "`"+name+"`") {
			t.Errorf("%s is no setting", name)
		}
	}
}
