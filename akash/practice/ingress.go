package practice

import (
	"bufio"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httputil"
	"strconv"
	"sync"

	"github.com/phantom-paradox/paradox/internal/httpclient"
)

const (
	// maxIngressBody is the default of max_body_size in a file's http_options, in bytes.
	maxIngressBody = 1 << 20
	// tlsHandshake is the first byte that a client of TLS sends.
	tlsHandshake = 0x16
)

// An ingress is a provider's reverse proxy for one lease. It passes WebSockets, names the client in X-Forwarded-For,
// and answers 502 while the container does not listen.
type ingress struct {
	host    string // host is HOST:PORT.
	server  *http.Server
	serving sync.WaitGroup
}

// newIngress starts an ingress on the loopback, in front of the port that backend returns. With withTLS, it also takes
// TLS with a self-signed certificate, and answers only for its name. Its one port then stands for both 80 and 443.
func newIngress(backend func() int, withTLS bool) (*ingress, error) {
	cert, err := selfSigned()
	if err != nil {
		return nil, err
	}

	ln, err := new(net.ListenConfig).Listen(context.Background(), "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}

	in := &ingress{host: ln.Addr().String()}
	pattern := "/"

	if withTLS {
		_, port, _ := net.SplitHostPort(in.host)
		in.host = "localhost:" + port
		pattern = "localhost/"
		ln = optionalTLS{Listener: ln, config: &tls.Config{Certificates: []tls.Certificate{*cert}}}
	}

	proxy := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme = "http"
			r.Out.URL.Host = "127.0.0.1:" + strconv.Itoa(backend())
			r.SetXForwarded()
		},
		Transport:    httpclient.NewTransport(httpclient.Options{DisableKeepAlives: true}),
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}

	mux := http.NewServeMux()
	mux.Handle(pattern, http.MaxBytesHandler(proxy, maxIngressBody))

	in.server = &http.Server{Handler: mux, ReadHeaderTimeout: headerTime}
	in.serving.Go(func() { _ = in.server.Serve(ln) }) // It ends with close.

	return in, nil
}

// close ends the ingress. Its WebSockets end with the container.
func (in *ingress) close() {
	in.server.Close()
	in.serving.Wait()
}

// optionalTLS is a listener whose clients may or may not use TLS.
type optionalTLS struct {
	net.Listener

	config *tls.Config
}

func (l optionalTLS) Accept() (net.Conn, error) {
	raw, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}

	return lazyConn{Conn: raw, stream: sync.OnceValue(func() net.Conn {
		conn := bufferedConn{Conn: raw, in: bufio.NewReader(raw)}
		if first, err := conn.in.Peek(1); err == nil && first[0] == tlsHandshake {
			return tls.Server(conn, l.config)
		}

		return conn
	})}, nil
}

// A lazyConn chooses its stream at the first use, so that a silent client does not block Accept.
type lazyConn struct {
	net.Conn

	stream func() net.Conn
}

func (c lazyConn) Read(b []byte) (int, error)  { return c.stream().Read(b) }
func (c lazyConn) Write(b []byte) (int, error) { return c.stream().Write(b) }

type bufferedConn struct {
	net.Conn

	in *bufio.Reader
}

func (c bufferedConn) Read(b []byte) (int, error) { return c.in.Read(b) }
