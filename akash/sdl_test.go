package akash

import (
	"os"
	"reflect"
	"strings"
	"testing"
)

func deployFile(t testing.TB) []byte {
	t.Helper()
	b, err := os.ReadFile("../deploy.sdl.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestDeployFile(t *testing.T) {
	s, err := Parse(deployFile(t))
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Validate(); err != nil {
		t.Error(err)
	}

	node := s.Services["node"]
	open := map[string]bool{}
	for _, e := range node.Expose {
		for _, to := range e.To {
			if e.As == 4001 && to.IP == "" {
				t.Errorf("the peer port is not on the lease's own address, want an IP for it: %+v", e)
			}
			open[e.Proto+"/"+to.IP] = true
		}
	}
	if len(open) != 3 {
		t.Errorf("opens %v, want HTTP, and the peer port for TCP and UDP", open)
	}
}

// The variant without an address differs only in the address.
func TestTheVariantWithoutAnAddress(t *testing.T) {
	b, err := os.ReadFile("../ops/deploy/no-ip.sdl.yaml")
	if err != nil {
		t.Fatal(err)
	}
	bare, err := Parse(b)
	if err != nil {
		t.Fatal(err)
	}
	if err := bare.Validate(); err != nil {
		t.Error(err)
	}

	whole, err := Parse(deployFile(t))
	if err != nil {
		t.Fatal(err)
	}
	whole.Endpoints = nil
	for _, e := range whole.Services["node"].Expose {
		e.To[0].IP = ""
	}

	whole.Services["node"].Expose[2].As = 4002 // UDP cannot share TCP's number

	svc := whole.Services["node"]
	svc.Env = append(svc.Env, "PARADOX_PROXY_TRUSTED="+clusterRanges, "PARADOX_P2P_WALLETS=true", onePortEnv+"=true")
	whole.Services["node"] = svc

	for where, limits := range whole.Profiles.Placement {
		cheaper := bare.Profiles.Placement[where].Pricing["node"]
		if cheaper.Amount >= limits.Pricing["node"].Amount {
			t.Errorf("without an address a node costs at most %v a block, want less than with one", cheaper)
		}
		limits.Pricing["node"] = cheaper
	}
	if !reflect.DeepEqual(bare, whole) {
		t.Errorf("got %+v, want it to differ in the address and the price limit alone: %+v", bare, whole)
	}
}

func TestRefusals(t *testing.T) {
	for name, c := range map[string]struct{ old, new, says string }{
		"unknown field":       {"count: 1", "count: 1\n      replicas: 2", "replicas"},
		"version":             {`version: "2.0"`, `version: "3.0"`, "version"},
		"two of one key":      {"count: 1", "count: 2", "one key"},
		"an image that moves": {"paradox:0.13.0", "paradox:latest", "image"},
		"a secret":            {"PARADOX_LOG_FORMAT=json", "PINATA_JWT=abc", "looks like a secret"},
		"nothing persistent":  {"persistent: true", "persistent: false", "nothing persistent"},
		"invented class":      {"class: beta3", "class: beta9", "class"},
		"a volume elsewhere":  {"- name: data", "- name: other", "mounts \"data\""},
		"no such endpoint":    {"ip: p2p", "ip: p3p", "p3p"},
		"no such profile":     {"profile: node", "profile: nodes", "nodes"},
		"other money":         {"denom: uact", "denom: usd", "uakt"},
		"no amount":           {"amount: 38", "amount: .nan", "amount"},
		"no bound":            {"amount: 38", "amount: .inf", "amount"},
		"no size":             {"size: 10Gi", "size: much", "size"},
		"no class":            {"class: beta3", "class: ram", "use beta3"},
		"a window of days":    {"endpoints:", "reclamation:\n  min_window: 7d\n\nendpoints:", "168h"},
		"no window":           {"endpoints:", "reclamation: {}\n\nendpoints:", "min_window"},
		"a TEE with a GPU":    {"    params:\n", "    params:\n      tee: cpu-gpu\n", "use cpu"},
		"half a reference":    {"PARADOX_LOG_FORMAT=json", "PINATA_JWT=ac-secret://a-b", "use ac-secret://PINATA_JWT"},
		"a kind to come":      {"PARADOX_LOG_FORMAT=json", "PARADOX_LOG_FORMAT=ac-var://FORMAT", "Console keeps"},
		"a class that lasts":  {"- size: 512Mi", "- size: 512Mi\n            attributes:\n              class: beta2", "persistent: true"},
		"two documents":       {`version: "2.0"`, "version: \"2.0\"\n---\nversion: \"2.0\"", "one document"},
	} {
		text := strings.Replace(string(deployFile(t)), c.old, c.new, 1)

		s, err := Parse([]byte(text))
		if err == nil {
			err = s.Validate()
		}

		if err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: want an error that says %q, got %v", name, c.says, err)
		}
	}
}

// What the newest schema knows and a node can use is rendered, read again, and no fault.
func TestWhatAMemberAsksFor(t *testing.T) {
	node := Node{
		Image: "example.com/paradox:1", Env: []string{"PINATA_JWT=" + SecretReference("PINATA_JWT")}, IP: true, CPU: 1, Memory: "1Gi", Disk: "10Gi", Class: "beta3",
		MinWindow: "168h", TEE: "cpu", Denom: "uact", Amount: 38,
	}
	text, err := node.SDL().YAML()
	if err != nil {
		t.Fatal(err)
	}

	s, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Validate(); err != nil {
		t.Error(err)
	}
	if s.Reclamation == nil || s.Reclamation.MinWindow != "168h" || s.Services["node"].Params.TEE != "cpu" {
		t.Errorf("got %+v, want a window of 168h and a TEE", s)
	}
	if got, want := s.SecretNames(), []string{"PINATA_JWT"}; !reflect.DeepEqual(got, want) {
		t.Errorf("got secrets %v, want %v", got, want)
	}
}

func TestAdvice(t *testing.T) {
	const window = "endpoints:"
	for name, c := range map[string]struct{ old, new, says, not string }{
		"as it ships": {"", "", "reclamation.min_window is not set", "class"},
		"memory":      {"", "", "the provider can read the node's memory", "Alpine"},
		"a TEE":       {"    params:\n", "    params:\n      tee: cpu\n", "Alpine", "can read the node's memory"},
		"a week":      {window, "reclamation:\n  min_window: 168h\n" + window, "tee", "min_window"},
		"an hour":     {window, "reclamation:\n  min_window: 60m\n" + window, "168h is a week", "not set: a provider"},

		"a minute":         {window, "reclamation:\n  min_window: 1m\n" + window, "the chain takes 1h to 720h", "is a week"},
		"a year":           {window, "reclamation:\n  min_window: 8760h\n" + window, "the chain takes 1h to 720h", "is a week"},
		"a hard disk":      {"beta3", "beta1", "beta3 is NVMe", "chooses"},
		"any disk":         {"beta3", "default", "the provider chooses", "hard disk"},
		"a secret by name": {"PARADOX_LOG_FORMAT=json", "PINATA_JWT=ac-secret://PINATA_JWT", "1 reference to secrets", "clear"},
	} {
		s, err := Parse([]byte(strings.Replace(string(deployFile(t)), c.old, c.new, 1)))
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Validate(); err != nil {
			t.Errorf("%s: got %v, want no fault", name, err)
		}

		if got := strings.Join(s.Advice(), "\n"); !strings.Contains(got, c.says) || strings.Contains(got, c.not) {
			t.Errorf("%s: got advice\n%s\nwant %q in it, and not %q", name, got, c.says, c.not)
		}
	}
}

func FuzzSDL(f *testing.F) {
	f.Add(deployFile(f))
	f.Fuzz(func(t *testing.T, b []byte) {
		if s, err := Parse(b); err == nil {
			_, _ = CostOf(s, Prices{}) // must not panic, whatever it says; it validates first
			_ = s.Advice()
		}
	})
}
