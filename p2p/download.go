package p2p

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
)

// A download is a response of any size, which the peer writes while the requester reads. It does not tell whether it is whole: its content
// must have an end that a reader can recognise.

// maxDownloads bounds the downloads of one protocol that are served at once to members, and those to one other machine.
// It also bounds how many are being produced for all other peers.
const maxDownloads = 2

// HandleDownload registers a protocol whose responses fn writes. If fn returns an error before it has written anything, the peer learns it as
// with Handle; later the stream breaks. fn must not write concurrently, nor after it has returned.
func (h *Host) HandleDownload(p Protocol, fn func(ctx context.Context, w io.Writer) error) {
	p = p.withDefaults()
	ofMembers := newDownloadLimiter(maxDownloads)
	ofOthers := newDownloadLimiter(maxStrangerDownloads)
	h.host.SetStreamHandler(h.protocolID(p.Name), func(s network.Stream) {
		places := ofOthers
		if h.reconnect.contains(s.Conn().RemotePeer()) {
			places = ofMembers
		}

		if err := h.serveDownload(s, p, places, fn); err != nil {
			h.log.Debug("cannot serve a download", "protocol", p.Name, "peer", s.Conn().RemotePeer(), "error", err)
			_ = s.Reset() // if it fails the stream has ended anyway
			return
		}
		_ = s.Close()
	})
}

func (h *Host) serveDownload(
	s network.Stream, p Protocol, places *downloadLimiter, fn func(context.Context, io.Writer) error,
) error {
	defer context.AfterFunc(h.ctx, func() { _ = s.Reset() })()
	w := &downloadWriter{stream: s, pace: paceOf(s), places: places}
	leave, err := h.enterDownload(s.Conn().RemotePeer(), p, places)
	if errors.Is(err, ErrBusy) {
		return w.refuse(statusBusy, "")
	}
	if err != nil {
		return err
	}
	defer leave()

	ctx, cancel := context.WithTimeout(h.ctx, p.Timeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = s.Reset() })()
	err = places.work(func() error { return fn(ctx, w) })
	refusal, refused := errors.AsType[*Refusal](err)
	switch {
	case err == nil || w.begun:
		return err
	case refused:
		return w.refuse(statusRefused, refusal.Text)
	}
	return errors.Join(err, w.refuse(statusFailed, ""))
}

// enterDownload takes a place among the requests, and one among the downloads of the protocol. It returns ErrBusy if either is full.
func (h *Host) enterDownload(from peer.ID, p Protocol, places *downloadLimiter) (leave func(), err error) {
	leaveRequests, err := h.requests.acquire(from, p)
	if err != nil {
		return nil, err
	}
	leaveDownloads, ok := places.enter(h.peers.ip(from))
	if !ok {
		leaveRequests()
		return nil, ErrBusy
	}
	return func() { leaveDownloads(); leaveRequests() }, nil
}

func paceOf(s network.Stream) pace { return pace{abort: func() { _ = s.Reset() }} }

// downloadWriter writes the status before the first byte, and gives up a reader that is too slow.
type downloadWriter struct {
	stream network.Stream
	pace   pace
	places *downloadLimiter
	begun  bool
}

func (w *downloadWriter) Write(b []byte) (written int, err error) {
	defer w.places.pause()()

	if !w.begun {
		w.begun = true
		if _, err := w.pace.move(w.stream.Write, []byte{statusOK}); err != nil {
			return 0, err
		}
	}

	for piece := range slices.Chunk(b, leastRate) { // A write earns its time only when it has ended.
		n, err := w.pace.move(w.stream.Write, piece)
		written += n
		if err != nil {
			return written, err
		}
	}
	return written, nil
}

func (w *downloadWriter) refuse(status byte, text string) error {
	if err := w.stream.SetWriteDeadline(now().Add(downloadStall)); err != nil {
		return err
	}
	return answer(w.stream, status, []byte(text[:min(len(text), maxErrorText)]), maxErrorText)
}

// Download opens a peer's response for reading. The caller closes it. Errors are those of Request; a read fails when ctx ends, after the
// protocol's timeout, after MaxResponse bytes, and with ErrTooSlow if the peer is silent or slow.
func (h *Host) Download(ctx context.Context, from peer.ID, p Protocol) (io.ReadCloser, error) {
	p = p.withDefaults()
	if h.ctx.Err() != nil {
		return nil, fmt.Errorf("download %s of %s: %w", p.Name, from, ErrClosed)
	}
	ctx, cancel := context.WithTimeout(ctx, p.Timeout)
	stop := context.AfterFunc(h.ctx, cancel)
	end := func() { stop(); cancel() }
	opening, opened := context.WithTimeout(ctx, downloadStall)
	defer opened()
	s, err := h.host.NewStream(opening, from, h.protocolID(p.Name))
	if err != nil {
		end()
		return nil, fmt.Errorf("download %s of %s: %w", p.Name, from, h.explainUnsupported(from, err))
	}

	d := &download{stream: s, body: s, pace: paceOf(s), end: end}
	context.AfterFunc(ctx, func() { _ = s.Reset() })
	if err := d.begin(p); err != nil {
		return nil, errors.Join(fmt.Errorf("download %s of %s: %w", p.Name, from, err), d.Close())
	}
	d.body = io.LimitReader(s, int64(p.MaxResponse))
	return d, nil
}

type download struct {
	stream network.Stream
	body   io.Reader // body is the stream, and after the status the part of it that may be read.
	pace   pace
	end    func()
}

func (d *download) Read(b []byte) (int, error) { return d.pace.move(d.body.Read, b) }

// begin ends the request, which is empty, and reads the status.
func (d *download) begin(p Protocol) error {
	if err := d.stream.CloseWrite(); err != nil {
		return err
	}
	var status [1]byte
	if _, err := io.ReadFull(d, status[:]); err != nil {
		return fmt.Errorf("%w: no status: %w", ErrBadFrame, err)
	}
	if status[0] == statusOK {
		return nil
	}
	_, err := readResponse(bufio.NewReader(io.MultiReader(bytes.NewReader(status[:]), d)), p)
	return err
}

// Close ends the download, whole or not.
func (d *download) Close() error {
	d.end() // resets the stream
	return nil
}
