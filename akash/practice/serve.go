package practice

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"math/big"
	"net"
	"net/http"
	"time"
)

const (
	headerTime = 10 * time.Second     // for a request's headers
	stopTime   = 5 * time.Second      // for the requests that are under way at the end
	certTime   = 365 * 24 * time.Hour // longer than a process of practice runs
)

// ServeNodes answers at ln until ctx ends, closes ln, and ends the nodes that it has started. It fills
// in the configuration's addresses.
func ServeNodes(ctx context.Context, ln net.Listener, cfg Config) error {
	cert, err := selfSigned()
	if err != nil {
		return errors.Join(err, ln.Close())
	}
	provider, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return errors.Join(fmt.Errorf("listening as the provider: %w", err), ln.Close())
	}

	cfg.Provider, cfg.Node = "https://"+provider.Addr().String(), ln.Addr().String()
	c := New(cfg)
	c.Publish(cert.Certificate[0])

	inner, cancel := context.WithCancel(ctx)
	defer cancel()
	base := func(net.Listener) context.Context { return inner }
	api := &http.Server{Handler: c, ReadHeaderTimeout: headerTime, BaseContext: base}
	logs := &http.Server{Handler: c.Provider(), ReadHeaderTimeout: headerTime, BaseContext: base}

	c.pods.Go(func() { c.keepMonitoring(inner) })
	ended := make(chan error, 2)
	go func() { ended <- api.Serve(ln) }()
	go func() {
		ended <- logs.Serve(tls.NewListener(provider, &tls.Config{Certificates: []tls.Certificate{*cert}, MinVersion: tls.VersionTLS12}))
	}()

	var failed error
	left := 2
	select {
	case <-ctx.Done():
	case failed = <-ended:
		left--
	}

	cancel() // ends the streams of logs
	late, done := context.WithTimeout(context.WithoutCancel(ctx), stopTime)
	defer done()
	err = errors.Join(api.Shutdown(late), logs.Shutdown(late))
	for range left {
		if e := <-ended; !errors.Is(e, http.ErrServerClosed) {
			err = errors.Join(err, e)
		}
	}
	c.Stop()
	c.streams.Wait()

	return errors.Join(failed, err)
}

// selfSigned makes a certificate as providers have them.
func selfSigned() (*tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("making the provider's key: %w", err)
	}

	now := time.Now()
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: Cheap}, NotBefore: now.Add(-time.Hour), NotAfter: now.Add(certTime),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, fmt.Errorf("making the provider's certificate: %w", err)
	}

	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, nil
}
