package akash

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
)

// A deployed testnet learns its addresses from these arguments, which a deployer sets once it has a lease.
const (
	publicFlag   = "--public="
	announceFlag = "--p2p-announce="
	// unknownHost stands for the address of the ingress until then.
	unknownHost = "localhost"
)

const (
	// testnetNodes is the number of nodes that a new public testnet has.
	testnetNodes = 4
	// clusterRanges are the addresses from which a provider's ingress connects. It names its clients.
	clusterRanges = "10.0.0.0/8,172.16.0.0/12,192.168.0.0/16"
	// maxTestnetAnswer bounds what a provider can make Testnet write: far more than a full list of requests.
	maxTestnetAnswer = 1 << 20
)

// TestnetSDL renders the deployment of a whole public testnet, with the image and the resources of n. The
// caller validates it.
func (n Node) TestnetSDL() *SDL {
	s := n.SDL()
	svc := s.Services["node"]
	peers := svc.Expose[1].To
	svc.Expose = svc.Expose[:1]

	var listen []string
	for port := peerPort; port < peerPort+testnetNodes; port++ {
		listen = append(listen, fmt.Sprintf("/ip4/0.0.0.0/tcp/%d", port))
		svc.Expose = append(svc.Expose, Expose{Port: port, As: port, Proto: "tcp", To: slices.Clone(peers)})
	}

	svc.Env = []string{"PARADOX_HOME=" + imageHome} // The image gives this directory's volume to its user.
	svc.Args = []string{
		"testnet", "up", "--home=" + imageHome, publicFlag + unknownHost, "--proxy-trusted=" + clusterRanges,
		fmt.Sprintf("--api-listen=0.0.0.0:%d", apiPort), "--p2p-listen=" + strings.Join(listen, ","),
	}
	if n.AwaitKeys {
		svc.Args = append(svc.Args, "--await-keys")
	}

	s.Services["node"] = svc
	return s
}

// testnet returns the name of the service that runs a testnet, or "".
func (s *SDL) testnet() string {
	for _, name := range sortedKeys(s.Services) {
		if s.Services[name].RunsTestnet() {
			return name
		}
	}
	return ""
}

// RunsTestnet reports whether a service runs a whole testnet instead of one node.
func (svc Service) RunsTestnet() bool { return len(svc.Args) > 0 && svc.Args[0] == "testnet" }

// publishing returns a testnet's file with the addresses of its lease, and those of its first node.
// Addresses in the file itself take precedence. Until the lease has all addresses, those that were
// sent last stay.
func (d *Deployer) publishing(ctx context.Context, s *State, file string, at *LeaseStatus) (string, []string, error) {
	sdl, err := Parse([]byte(file))
	if err != nil {
		return "", nil, err
	}

	name := sdl.testnet()
	svc := sdl.Services[name]

	var sent Service
	if earlier, err := Parse([]byte(s.Sent)); err == nil {
		sent = earlier.Services[name]
	}

	if svc.argument(publicFlag) == unknownHost {
		svc.setArgument(publicFlag, sent.argument(publicFlag))
		urls := d.Console.apiURLs(ctx, svc, at.hosts())
		if len(urls) > 0 && !downgrades(sent.argument(publicFlag), urls[0]) {
			svc.setArgument(publicFlag, urls[0])
		}
	}
	if svc.argument(announceFlag) == "" {
		svc.setArgument(announceFlag, sent.argument(announceFlag))
		svc.setArgument(announceFlag, strings.Join(announceEach(name, svc, at), ","))
	}

	sdl.Services[name] = svc
	text, err := sdl.YAML()
	first, _, _ := strings.Cut(svc.argument(announceFlag), ",")
	return string(text), strings.Fields(first), err
}

// downgrades reports whether an address is an earlier one without HTTPS, as a single lost probe gives it.
func downgrades(earlier, now string) bool { return earlier == "https"+strings.TrimPrefix(now, "http") }

// announceEach returns an address for each of a service's ports for peers, in their order, or nil if one has none.
func announceEach(name string, svc Service, at *LeaseStatus) (out []string) {
	if at == nil {
		return nil
	}

	for _, e := range svc.Expose {
		if e.As == 80 || e.As == 443 {
			continue
		}

		// A port with a leased address may be forwarded as well. The leased address is the one that lasts.
		port := &SDL{Services: map[string]Service{name: {Expose: []Expose{e}}}}
		found := append(Announce(port, &LeaseStatus{IPs: at.IPs}), Announce(port, &LeaseStatus{Ports: at.Ports})...)
		if len(found) == 0 {
			return nil
		}

		out = append(out, found[0])
	}
	return out
}

// argument returns the value of a flag that ends in "=", in either spelling, or "".
func (svc Service) argument(flag string) string {
	for i, word := range svc.Args {
		if value, ok := strings.CutPrefix(word, flag); ok {
			return value
		}
		if word+"=" == flag && i+1 < len(svc.Args) {
			return svc.Args[i+1]
		}
	}
	return ""
}

// setArgument sets a flag that ends in "=", unless the value is empty.
func (svc *Service) setArgument(flag, value string) {
	at := slices.IndexFunc(svc.Args, func(word string) bool { return strings.HasPrefix(word+"=", flag) })

	switch {
	case value == "":
	case at < 0:
		svc.Args = append(svc.Args, flag+value)
	case svc.Args[at]+"=" == flag && at+1 < len(svc.Args):
		svc.Args[at+1] = value
	default:
		svc.Args[at] = flag + value
	}
}

// Testnet runs `paradox testnet` with some arguments on the container's home, and writes its answer.
func (c *Container) Testnet(ctx context.Context, w io.Writer, args ...string) error {
	out := &keysWriter{to: w, left: maxTestnetAnswer}
	return c.run(ctx, strings.NewReader(""), out, append([]string{"testnet"}, args...)...)
}
