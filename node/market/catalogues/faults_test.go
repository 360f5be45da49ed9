package catalogues

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/test/cataloguetest"
)

// A fault spoils the edition "new", which is already published.
type fault struct {
	spoil func(w *world)
	want  string
}

var newPicture = catalogue.CIDOf(pictureOf("new")).String()

func stall(out http.ResponseWriter, r *http.Request) {
	out.(http.Flusher).Flush()
	<-r.Context().Done()
}

func withStudio(change func(*cataloguetest.Studio)) func(*world) {
	return func(w *world) {
		s := w.studio(1, "new")
		change(&s)
		w.publish(domain, s)
	}
}

func withAnswer(name string, h http.HandlerFunc) func(*world) {
	return func(w *world) { w.answer(domain, name, h) }
}

func (w *world) publishCard(card cataloguetest.Card) {
	withStudio(func(s *cataloguetest.Studio) { s.Items["cup-"] = card })(w)
}

func (w *world) publishPicture(file []byte) {
	w.publishCard(cataloguetest.Card{Name: "new", Picture: file})
}

func listFaults() map[string]fault {
	return map[string]fault{
		"a foreign signature": {func(w *world) {
			signed, _ := w.studio(1, "new").Build()
			signed.Signature = w.studio(2, "new").Sign(signed.Index).Signature
			w.serveList(domain, signed)
		}, "the signature is not the issuer's"},
		"another domain": {withStudio(func(s *cataloguetest.Studio) { s.Domain = otherDomain }), "signed for " + otherDomain},
		"another network": {
			withStudio(func(s *cataloguetest.Studio) { s.Network = &intent.Network{Name: "test", Hash: intent.Hash{2}} }),
			"catalogues.json: it has no catalogue of version 1 for the network test",
		},
		"a web page": {func(w *world) { w.serve(domain, catalogue.ListName, []byte("<html>")) }, "catalogues.json: line 1"},
		"no list":    {withAnswer(catalogue.ListName, nil), "catalogues.json answers 404"},
		"a redirect": {func(w *world) {
			w.publish(otherDomain, w.studio(1, "new"))
			w.answer(domain, catalogue.ListName, func(out http.ResponseWriter, r *http.Request) {
				http.Redirect(out, r, "https://"+otherDomain+r.URL.Path, http.StatusFound)
			})
		}, "nodes follow no redirect"},
	}
}

func fileFaults() map[string]fault {
	named := "the picture of cup-, file " + newPicture + ": "

	return map[string]fault{
		"half an edition":  {withAnswer(newPicture, nil), named + "https://"},
		"wrong bytes":      {func(w *world) { w.serve(domain, newPicture, pictureOf("other")) }, named + "its bytes do not"},
		"a stalled answer": {withAnswer(newPicture, stall), named},
		"an endless answer": {withAnswer(newPicture, func(out http.ResponseWriter, _ *http.Request) {
			for err := error(nil); err == nil; {
				_, err = out.Write(make([]byte, 1<<16))
			}
		}), named + "it is larger"},
		"a packed answer": {withAnswer(newPicture, func(out http.ResponseWriter, _ *http.Request) {
			out.Header().Set("Content-Encoding", "gzip")

			packer := gzip.NewWriter(out)
			packer.Write(make([]byte, 1<<20))
			packer.Close()
		}), named + "it is larger"},
		"an SVG": {func(w *world) { w.publishPicture([]byte("<svg/>")) }, "neither a PNG nor a JPEG"},
	}
}

func TestABadEditionLeavesTheLastGoodOne(t *testing.T) {
	for _, faults := range []map[string]fault{listFaults(), fileFaults()} {
		for name, f := range faults {
			t.Run(name, func(t *testing.T) { inWorld(t, f.try) })
		}
	}
}

func (f fault) try(w *world) {
	w.publish(domain, w.studio(1, "old"))
	w.start(domain)
	w.publish(domain, w.studio(1, "new"))
	f.spoil(w)
	w.pass(time.Hour)
	w.wantFailure(f.want)
	w.wantCup(1, "old")

	if got := w.log.String(); !strings.Contains(got, f.want) {
		w.Errorf("got the log %q, want %q in it", got, f.want)
	}

	w.start(domain)
	w.wantCup(1, "old")
	w.wantNote(cupOf(1), false)

	w.publish(domain, w.studio(1, "new"))
	w.pass(time.Hour)
	w.wantCup(1, "new")
	w.wantStored(4)
}

func padded(file []byte, size int) []byte {
	return append(file, bytes.Repeat([]byte(" "), size-len(file))...)
}

func blank(width, height int) []byte {
	var b bytes.Buffer

	png.Encode(&b, image.NewGray(image.Rect(0, 0, width, height)))

	return b.Bytes()
}

// bounds has, by the text of its error, a function that publishes an edition which exceeds a bound by 0 or 1.
var bounds = map[string]func(w *world, excess int){
	"17 catalogues": func(w *world, excess int) {
		var studios []cataloguetest.Studio
		for issuer := range 16 + excess {
			studios = append(studios, w.studio(byte(issuer), "new"))
		}

		w.publish(domain, studios...)
	},
	"limit of 16 KiB": func(w *world, excess int) {
		list := catalogue.List{Own: w.publish(domain, w.studio(1, "new"))}
		w.serve(domain, catalogue.ListName, padded(list.Encode(), 16<<10+excess))
	},
	"10001 keys": func(w *world, excess int) {
		s := w.studio(1, "new")
		for n := range 9_999 + excess {
			s.Items[fmt.Sprint(n)] = cataloguetest.Card{Name: "same"}
		}

		w.publish(domain, s)
	},
	"limit of 2048 KiB": func(w *world, excess int) {
		s := w.studio(1, "new")
		_, files := s.Build()
		index := padded(files[w.publish(domain, s)[0].Index], 2<<20+excess)
		w.serve(domain, catalogue.CIDOf(index).String(), index)
		w.serveList(domain, s.Sign(catalogue.CIDOf(index)))
	},
	"limit of 8 KiB": func(w *world, excess int) {
		room := 8<<10 - len(`{"name":"n","description":""}`)
		w.publishCard(cataloguetest.Card{Name: "n", Description: strings.Repeat("d", room+excess)})
	},
	"33 attributes": func(w *world, excess int) {
		w.publishCard(cataloguetest.Card{Name: "n", Attributes: make([]catalogue.Attribute, 32+excess)})
	},
	"name has 65": func(w *world, excess int) {
		w.publishCard(cataloguetest.Card{Name: strings.Repeat("剣", 64+excess)})
	},
	"terms has 201": func(w *world, excess int) {
		w.publishCard(cataloguetest.Card{Name: "n", Terms: strings.Repeat("é", 200+excess)})
	},
	"limit of 256 KiB": func(w *world, excess int) { w.publishPicture(padded(blank(1, 1), 256<<10+excess)) },
	"513 by 1 pixels":  func(w *world, excess int) { w.publishPicture(blank(512+excess, 1)) },
	"1 by 513 pixels":  func(w *world, excess int) { w.publishPicture(blank(1, 512+excess)) },
	"api.catalogue_size": func(w *world, excess int) {
		w.config.MaxSize = 3*4096 + 5000
		w.publishPicture(padded(blank(1, 1), 5000+excess))
	},
}

func TestEachBoundHoldsExactly(t *testing.T) {
	for want, publish := range bounds {
		t.Run(want, func(t *testing.T) {
			inWorld(t, func(w *world) {
				publish(w, 0)
				w.start(domain)

				atBound := w.keeper.Current()
				if _, ok := atBound.Find(cupOf(1)); !ok {
					w.Fatalf("at the bound: got no card, want one\n%s", &w.log)
				}

				publish(w, 1)
				w.pass(time.Hour)
				w.wantFailure(want)

				if w.keeper.Current() != atBound {
					w.Error("beyond the bound: got another set, want the last good one")
				}
			})
		})
	}
}
