package practice

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/phantom-paradox/paradox/internal/registry"
)

// A container is a file's service as a provider gets it, with the values of its secrets.
type container struct {
	Name    string `yaml:"-"`
	Image   string
	Command []string
	Args    []string
	Env     []string
	Expose  []expose

	// Private is set if the pod names a pull secret. The secret's content is no part of the pod.
	Private bool `yaml:"-"`
}

type expose struct {
	Port, As int
	Proto    string
	Accept   []string
	To       []struct {
		Global bool
		IP     string
	}
}

func (e expose) socket() socket {
	return socket{proto: strings.ToLower(cmp.Or(e.Proto, "tcp")), port: e.Port}
}

func (e expose) behindIngress() bool { return cmp.Or(e.As, e.Port) == 80 && e.socket().proto == "tcp" }

// containerOf returns the first service of a deployment, with the variables that a provider adds
// (provider: addEnvVarsForDeployment in cluster/kube/builder/workload.go).
func containerOf(d *Deployment) container {
	var f struct{ Services map[string]container }
	if yaml.Unmarshal([]byte(d.SDL), &f) != nil || len(f.Services) == 0 {
		return container{}
	}

	name := slices.Min(slices.Collect(maps.Keys(f.Services)))
	c := f.Services[name]
	c.Name, c.Private = name, loginOf(d).Host != ""
	for i, e := range c.Env {
		key, value, _ := strings.Cut(e, "=")
		if secret, ok := strings.CutPrefix(value, "ac-secret://"); ok {
			c.Env[i] = key + "=" + d.Secrets[secret]
		}
	}

	c.Env = append(c.Env, "AKASH_DEPLOYMENT_SEQUENCE="+d.DSeq, "AKASH_OWNER="+Owner)
	return c
}

// loginOf returns the credentials of a deployment's first service, with the values of their secrets
// (provider: cluster/kube/builder/service_credentials.go).
func loginOf(d *Deployment) registry.Login {
	var f struct {
		Services map[string]struct{ Credentials registry.Login }
	}
	if yaml.Unmarshal([]byte(d.SDL), &f) != nil || len(f.Services) == 0 {
		return registry.Login{}
	}

	login := f.Services[slices.Min(slices.Collect(maps.Keys(f.Services)))].Credentials
	for _, field := range []*string{&login.Username, &login.Password} {
		if secret, ok := strings.CutPrefix(*field, "ac-secret://"); ok {
			*field = d.Secrets[secret]
		}
	}

	return login
}

// A socket is a port inside a container.
type socket struct {
	proto    string // tcp or udp
	port     int
	loopback bool // Nothing outside the container reaches it.
}

// A sandbox stands for a container's file system and network: a directory, and ports of this
// machine's loopback. Only a seed changes the ports during a lease.
type sandbox struct {
	root  string
	ports map[socket]int
}

// port returns the port of this machine that stands for a socket; 0 if none is free.
func (b *sandbox) port(s socket) int {
	if b.ports[s] == 0 {
		b.ports[s] = freePort(s.proto)
	}

	return b.ports[s]
}

func freePort(proto string) int {
	var address net.Addr
	if proto == "udp" {
		conn, err := new(net.ListenConfig).ListenPacket(context.Background(), "udp", "127.0.0.1:0")
		if err != nil {
			return 0
		}
		defer conn.Close()

		address = conn.LocalAddr()
	} else {
		ln, err := new(net.ListenConfig).Listen(context.Background(), "tcp", "127.0.0.1:0")
		if err != nil {
			return 0
		}
		defer ln.Close()
		address = ln.Addr()
	}

	_, text, _ := net.SplitHostPort(address.String()) // A listener's address is well formed.
	port, _ := strconv.Atoi(text)
	return port
}

var (
	// listener matches the beginning of a multiaddr that a node can listen at.
	listener = regexp.MustCompile(`/ip[46]/([^/,]+)/(tcp|udp)/([0-9]+)`)
	// pathSetting matches the variables of the settings that name a file or a directory.
	pathSetting = regexp.MustCompile(`^PARADOX_(HOME|NETWORK|.*_FILE|P2P_TLS_.*)$`)
)

// loopbackDefaults stand for the node's defaults, which would use this machine's home and its usual
// ports. The file's variables override them.
func loopbackDefaults() []string {
	return []string{
		"PARADOX_HOME=/home/.paradox", "PARADOX_API_LISTEN=127.0.0.1:8080",
		"PARADOX_P2P_LISTEN=/ip4/0.0.0.0/tcp/4001,/ip4/0.0.0.0/udp/4001/quic-v1",
	}
}

// loopbackOnly has the settings that keep a node from the router, the local network and time servers,
// whatever its file says. A comma is an empty list.
func loopbackOnly() map[string]string {
	return map[string]string{"PARADOX_P2P_PUBLIC": "false", "PARADOX_P2P_MDNS": "false", "PARADOX_CLOCK_NTP": ","}
}

// value returns a setting's value as it is in the sandbox. A malformed value stays as it is, for the
// node to refuse.
func (b *sandbox) value(variable, value string) string {
	inside := func(proto, host, port string) string {
		n, err := strconv.ParseUint(port, 10, 16)
		if err != nil || n == 0 {
			return port
		}

		ip := net.ParseIP(host)
		return strconv.Itoa(b.port(socket{proto, int(n), host == "localhost" || ip.IsLoopback()}))
	}

	switch {
	case loopbackOnly()[variable] != "":
		return loopbackOnly()[variable]
	case variable == "PARADOX_P2P_LISTEN":
		return listener.ReplaceAllStringFunc(value, func(address string) string {
			m := listener.FindStringSubmatch(address)
			return fmt.Sprintf("/ip4/127.0.0.1/%s/%s", m[2], inside(m[2], m[1], m[3]))
		})
	case strings.HasSuffix(variable, "_LISTEN"):
		if host, port, err := net.SplitHostPort(value); err == nil {
			return "127.0.0.1:" + inside("tcp", host, port)
		}
	case pathSetting.MatchString(variable) && value != "" && value != "/dev/stdin" && !strings.Contains(value, "://"):
		return filepath.Join(b.root, path.Clean("/"+value))
	}

	return value
}

// environ returns a container's variables as they are in the sandbox.
func (b *sandbox) environ(env []string) (out []string) {
	for _, e := range slices.Concat(loopbackDefaults(), env) {
		if name, value, _ := strings.Cut(e, "="); value != "" { // The node takes an empty value for none.
			out = append(out, name+"="+b.value(name, value))
		}
	}

	for name, value := range loopbackOnly() {
		out = append(out, name+"="+value)
	}

	return out
}

// arguments returns a command's arguments as they are in the sandbox: a flag is treated as its variable.
func (b *sandbox) arguments(args []string) []string {
	out := slices.Clone(args)
	for i, arg := range args {
		flag, value, joined := strings.Cut(arg, "=")
		name, ok := strings.CutPrefix(flag, "--")
		variable := "PARADOX_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
		switch {
		case !ok:
		case joined, loopbackOnly()[variable] == "false": // A switch has no separate value.
			out[i] = flag + "=" + b.value(variable, value)
		case i+1 < len(args):
			out[i+1] = b.value(variable, args[i+1])
		}
	}

	return out
}

// addresses returns the ingress, the forwarded ports and the ports of the leased IP of a container.
// Of the global ports with one external number, whatever their protocols, only the first is forwarded
// (provider: ports in cluster/kube/builder/service.go). Those of a leased IP all are.
func (b *sandbox) addresses(c container, ingress string) (uris []string, forwarded, ips []any) {
	taken := map[int]bool{}
	for _, e := range c.Expose {
		proto, as := e.socket().proto, cmp.Or(e.As, e.Port)
		here := b.port(e.socket())
		for _, to := range e.To {
			if to.IP != "" {
				ips = append(ips, map[string]any{
					"IP": "127.0.0.1", "Port": e.Port, "ExternalPort": here, "Protocol": strings.ToUpper(proto),
				})
			}

			switch {
			case !to.Global:
			case e.behindIngress():
				uris = append(uris, e.Accept...) // The provider lists them among its own, in no useful order.
				uris = append(uris, ingress)
			case !taken[as]:
				taken[as] = true
				forwarded = append(forwarded, map[string]any{
					"host": "127.0.0.1", "port": e.Port, "externalPort": here, "proto": strings.ToUpper(proto), "name": c.Name,
				})
			}
		}
	}

	return uris, forwarded, ips
}
