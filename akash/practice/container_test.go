package practice

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

func TestANodeStaysOnLoopbackAndInItsDirectory(t *testing.T) {
	box := sandbox{root: "/box", ports: map[socket]int{
		{"tcp", 8080, false}: 1, {"tcp", 8080, true}: 2, {"tcp", 4001, false}: 3, {"udp", 4001, false}: 4,
	}}

	home := filepath.Join("/box", "data")
	for given, want := range map[string]string{
		"--api-listen 0.0.0.0:8080":              "--api-listen 127.0.0.1:1",
		"--api-listen=127.0.0.1:8080":            "--api-listen=127.0.0.1:2",
		"--p2p-listen /ip6/::/udp/4001/quic-v1":  "--p2p-listen /ip4/127.0.0.1/udp/4/quic-v1",
		"--p2p-public --clock-ntp time.example":  "--p2p-public=false --clock-ntp ,",
		"--home ../../data --network http://a:1": "--home " + home + " --network http://a:1",
	} {
		if got := strings.Join(box.arguments(strings.Fields(given)), " "); got != want {
			t.Errorf("%s: got %s, want %s", given, got, want)
		}
	}

	got := map[string]string{}
	for _, e := range box.environ([]string{"PARADOX_P2P_PUBLIC=true", "PARADOX_HOME=/data"}) {
		name, value, _ := strings.Cut(e, "=")
		got[strings.TrimPrefix(name, "PARADOX_")] = value
	}

	want := map[string]string{
		"HOME": home, "API_LISTEN": "127.0.0.1:2", "P2P_PUBLIC": "false", "P2P_MDNS": "false", "CLOCK_NTP": ",",
		"P2P_LISTEN": "/ip4/127.0.0.1/tcp/3,/ip4/127.0.0.1/udp/4/quic-v1",
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got the variables %v, want %v", got, want)
	}
}

func TestOneExternalPortIsForwardedOnce(t *testing.T) {
	for as, want := range map[int]int{4001: 1, 4002: 2} {
		c := containerOf(&Deployment{SDL: fmt.Sprintf(`services: {node: {expose: [
  {port: 4001, to: [{global: true}]}, {port: 4001, as: %d, proto: udp, to: [{global: true}]}]}}`, as)})
		if _, got, _ := (&sandbox{ports: map[socket]int{}}).addresses(c, ""); len(got) != want {
			t.Errorf("UDP as %d: got the forwarded ports %v, want %d", as, got, want)
		}
	}
}
