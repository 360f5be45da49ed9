package liars

import (
	"bytes"
	"encoding/json"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/p2p"
)

// openFronts returns the addresses at which the wallet reaches the members: URLs, or those of peers.
func (s *story) openFronts() (addresses []string) {
	members := s.members
	if s.isAlone {
		members = members[:1]
	}

	if s.isAlone || !s.overPeers {
		s.liar.member.Store(&members[0])
	}

	for k := range members {
		if s.overPeers {
			addresses = append(addresses, s.listenAsPeer(&members[k]))

			continue
		}

		server := httptest.NewServer(s.front(&members[k]))
		s.t.Cleanup(server.Close)

		addresses = append(addresses, server.URL)
	}

	return addresses
}

// front returns the handler before a member. Among peers the wallet chooses its node, so the liar is the first one
// that gets its signature or, for a lie about nonces, that is asked for one.
func (s *story) front(m *member) http.Handler {
	target, _ := url.Parse(m.Address()) // The client has parsed it.
	honest := httputil.NewSingleHostReverseProxy(target)
	honest.ErrorLog = log.New(io.Discard, "", 0)
	beginsAtNonce := s.lies.nonce == "low" || s.lies.nonce == "far" || s.wish == "lot"

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // A part of a body has no intents.
		r.Body = io.NopCloser(bytes.NewReader(body))
		submitted := s.decode(body)
		s.liar.hear(submitted)

		if len(submitted) > 0 || (beginsAtNonce && strings.HasSuffix(r.URL.Path, "/nonce")) {
			s.liar.member.CompareAndSwap(nil, m)
		}

		if s.liar.member.Load() == m {
			s.liar.serve(w, r, body, submitted)
		} else {
			honest.ServeHTTP(w, r)
		}
	})
}

// listenAsPeer serves a front with its member's key. It passes gossip on, unless it is the liar.
func (s *story) listenAsPeer(m *member) (address string) {
	ctx := s.t.Context()

	host, err := p2p.New(ctx, p2p.Config{Key: m.key, Prefix: s.file.Prefix(), Listen: []string{"/ip4/127.0.0.1/tcp/0"}})
	check(s.t, err)

	server := &http.Server{Handler: s.front(m)}

	var tasks sync.WaitGroup

	s.t.Cleanup(func() {
		server.Close()
		host.Close()
		tasks.Wait()
	})

	for _, name := range []string{"api/1", "has/1"} { // JavaScript recognises a node by the second.
		streams, err := host.Listen(name)
		check(s.t, err)
		tasks.Go(func() { server.Serve(streams) })
	}

	topic, err := host.Join("intents/1", p2p.TopicConfig{Inline: true})
	check(s.t, err)

	tasks.Go(func() {
		for message, err := topic.Next(ctx); err == nil; message, err = topic.Next(ctx) {
			list := s.decode(message.Data)
			s.liar.hear(list)

			if s.liar.member.Load() != m {
				m.Submit(ctx, list)
			}
		}
	})

	return host.Addrs()[0]
}

// decode returns the intents of a submission in any of its forms.
func (w *world) decode(body []byte) []*intent.Signed {
	list, err := intent.DecodeList(body)
	if err == nil {
		return list
	}

	var form struct{ Intents []json.RawMessage }

	_ = json.Unmarshal(body, &form) // The body can also be a single intent.

	for _, text := range append(form.Intents, body) {
		if signed, err := intent.ParseJSON(text, w.net); err == nil {
			list = append(list, signed)
		}
	}

	return list
}
