package client

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptrace"
	"testing"
	"testing/synctest"
	"time"
)

// delayedOthers lets only the node "liar" answer at once. The others take a delay, unless they are down.
type delayedOthers struct {
	http.RoundTripper

	delay time.Duration
	// refuses makes their dials fail, and isOff makes them hang.
	refuses, isOff bool
	// isUp lets them tell their status at once. isProxied makes a proxy answer all else with 504.
	isUp, isProxied bool
}

func (d delayedOthers) RoundTrip(r *http.Request) (*http.Response, error) {
	switch {
	case r.URL.Host == "liar":
		return d.RoundTripper.RoundTrip(r)
	case r.URL.Path == "/api/status" && d.isUp:
		return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
	case r.URL.Path == "/api/network": // Virtual time would stand still behind the committees' mutex.
		return nil, errors.New("connection reset")
	case d.isProxied:
		return &http.Response{StatusCode: http.StatusGatewayTimeout, Body: http.NoBody}, nil
	}

	if d.refuses {
		return nil, &net.OpError{Op: "dial", Err: errors.New("connection refused")}
	}

	if d.isOff {
		httptrace.ContextClientTrace(r.Context()).GetConn(r.URL.Host)
	}

	if !pause(r.Context(), d.delay) {
		return nil, r.Context().Err()
	}

	return d.RoundTripper.RoundTrip(r)
}

func TestOneNodesWordCountsOnlyIfTheOthersAreDown(t *testing.T) {
	// Each step reports whether the liar has had its way.
	steps := map[string]func(*payer) bool{
		"an objection to a bid": func(p *payer) bool {
			trader := &Trader{Node: p.box.node, File: p.file}
			isFree, err := trader.isTryFree(p.t.Context(), &Lot{Nonce: 1}, 0)

			return !isFree && err == nil
		},
		"a second key": func(p *payer) bool { return p.payWithKey(2).Signed != nil },
	}

	for name, step := range steps {
		for others, want := range map[delayedOthers]bool{
			{delay: 6 * time.Second}: false, {delay: 12 * time.Second}: false, {delay: time.Hour, isUp: true}: false,
			{delay: time.Hour}: true, {isProxied: true}: true, {isProxied: true, isUp: true}: false,
			{refuses: true}: true, {delay: time.Hour, isOff: true}: true,
		} {
			synctest.Test(t, func(t *testing.T) {
				p := newPayer(t)
				l := liar{says: Result{State: Pending}, shows: Dropped}
				l.inFrontOf(p)
				p.payWithKey(1)
				l.inFrontOf(p, "b", "c", "d")

				others.RoundTripper = p.box.node.http.Transport
				p.box.node.http.Transport = others

				atOnce := step(p)
				if got := atOnce || step(p); got != want {
					t.Errorf("%s, %+v: got the liar believed: %t, want %t", name, others, got, want)
				}
			})
		}
	}
}

func TestARefundNeedsTheHistoryOfASlowNode(t *testing.T) {
	for others, want := range map[delayedOthers]error{
		{delay: 6 * time.Second}: nil, {delay: time.Hour, isUp: true}: errSlow, {refuses: true}: nil,
		{delay: time.Hour}: nil, {isProxied: true}: nil,
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			order := p.receive()
			new(liar).inFrontOf(p, "b")

			others.RoundTripper = inMemory(p.serve)
			p.box.node.http.Transport = others

			if got := p.box.Refund(t.Context(), p.file, p.key, order, 0); !errors.Is(got.Err, want) {
				t.Errorf("%+v: got %v, want %v", others, got.Err, want)
			}
		})
	}
}

func TestASaleThatOnlyOneNodeHasGotIsNotGivenUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		l := liar{says: Result{State: Pending}, shows: Pending}
		l.inFrontOf(p, "b", "c", "d")
		p.box.node.http.Transport = delayedOthers{RoundTripper: p.box.node.http.Transport, delay: 6 * time.Second}

		kept := p.pay("prize").Signed
		c := &closing{Trader: &Trader{Node: p.box.node, File: p.file}}

		if _, err := c.awaitSale(t.Context(), &kept.Intent, kept); !errors.Is(err, errSlow) {
			t.Errorf("got %v, want %v", err, errSlow)
		}
	})
}

func TestAClosingEndsBesideFrozenOrSlowNodes(t *testing.T) {
	for delay, limit := range map[time.Duration]time.Duration{time.Hour: 2 * time.Minute, 6 * time.Second: time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			l := liar{says: Result{State: Pending}, shows: Pending}
			l.inFrontOf(p, "b", "c", "d")
			p.box.node.http.Transport = delayedOthers{RoundTripper: p.box.node.http.Transport, delay: delay}
			kept := p.pay("prize").Signed

			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()

			_, err := hearingAll(&Trader{Node: p.box.node, File: p.file}, func(trader *Trader) (string, error) {
				for range 20 {
					_ = trader.witnessed(ctx, objectIfUp)
				}

				return (&closing{Trader: trader}).awaitSale(ctx, &kept.Intent, kept)
			})
			if err != nil {
				t.Errorf("a delay of %s: got %v, want an end within %s", delay, err, limit)
			}
		})
	}
}

func TestANodeThatFreezesIsDownOnlyForTheNextCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		new(liar).inFrontOf(p, "b")

		node := p.box.node.inCall()
		_, _ = node.only(1).Status(t.Context())
		node.http.Transport = delayedOthers{RoundTripper: node.http.Transport, delay: time.Hour}

		if err := (&Trader{Node: node}).witnessed(t.Context(), objectIfUp); !errors.Is(err, errSlow) {
			t.Errorf("the same call: got %v, want %v", err, errSlow)
		}

		if err := (&Trader{Node: p.box.node}).witnessed(t.Context(), objectIfUp); !isObstacle(err) {
			t.Errorf("the next call: got %v, want the objection", err)
		}
	})
}

func objectIfUp(ctx context.Context, t *Trader) error {
	if _, err := t.Node.Status(ctx); IsTemporary(err) {
		return err
	}

	return obstacle("it is withdrawn")
}

func TestOneHistoryDoesNotCountTwiceAfterAFailover(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		order, _ := p.box.node.refundable(t.Context(), p.file, p.receive())
		c, _ := New("slow", "liar")
		c = c.WithTransport(delayedOthers{RoundTripper: inMemory(p.serve), delay: time.Hour, isUp: true})

		if _, err := c.findRefunds(t.Context(), refundOfAll(p.file, order)); !errors.Is(err, errSlow) {
			t.Errorf("got %v, want %v", err, errSlow)
		}
	})
}
