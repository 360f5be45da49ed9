package studio

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

type files = map[string]string

var art = string(asPNG(corner(8, 8)))

func must(t testing.TB, err error) {
	t.Helper()

	if err != nil {
		t.Fatalf("got %v, want no error", err)
	}
}

func keyOfSeed(seed byte) client.Signer {
	return client.KeySigner(ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, 32)))
}

func writeFiles(t *testing.T, dir string, content files) {
	for name, text := range content {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
}

func optionsFor(t *testing.T, content files) Options {
	o := Options{
		Folder: t.TempDir(), Out: t.TempDir(), Domain: "studio.example", Key: keyOfSeed(1), Now: time.Unix(1000, 0),
		Network: &intent.Network{Name: "test", Hash: intent.Hash{1}},
	}
	writeFiles(t, o.Folder, content)

	return o
}

func build(t *testing.T, o Options) *Built {
	t.Helper()

	built, err := Build(t.Context(), o)
	must(t, err)

	return built
}

func check(t *testing.T, o Options) *Checked {
	return Check(t.Context(), catalogue.Site{Folder: o.Out}, o.Network, catalogue.DefaultSize)
}

func cupWith(image string) string { return fmt.Sprintf(`{"name": "Cup", "image": %q}`, image) }

func TestFoldersAsStudiosHaveThem(t *testing.T) {
	inUTF16 := "\xff\xfe" + strings.Join(strings.Split(cupWith("a.png"), ""), "\x00") + "\x00"

	for name, c := range map[string]struct {
		content files
		want    string
	}{
		"a picture alone":      {files{"Cup-.PNG": art}, "Cup-=Cup"},
		"spaces":               {files{"Dragon Sword-.png": art}, "dragon-sword-=Dragon Sword"},
		"accents of macOS":     {files{"King's E\u0301pe\u0301e (2).png": art}, "kings-epee-2=King's Épée (2)"},
		"a wrong extension":    {files{"a.jpeg": art}, "a=a"},
		"a byte order mark":    {files{"a.JSON": "\ufeff" + cupWith("a.png") + "\r\n", "a.png": art}, "a=Cup"},
		"UTF-16":               {files{"a.json": inUTF16, "a.png": art}, "a=Cup"},
		"capitalised fields":   {files{"a.json": `{"Name": "Cup", "Image": "b.png"}`, "b.png": art}, "a=Cup"},
		"another case":         {files{"a.json": cupWith("./cup.png"), "Cup.PNG": art}, "a=Cup"},
		"an escaped space":     {files{"a.json": cupWith("my%20cup.png"), "my cup.png": art}, "a=Cup"},
		"a path of Windows":    {files{"a.json": cupWith(`art\Cup.png`), "art/cup.png": art}, "a=Cup"},
		"a placeholder":        {files{"0.json": cupWith("image.png"), "0.png": art}, "0=Cup"},
		"a generator's output": {files{"0.json": cupWith("ipfs://x/0.png"), "0.png": art, "_metadata.json": "[]"}, "0=Cup"},
		"clutter":              {files{"a.png": art, "._a.png": "", ".DS_Store": "", "Thumbs.db": ""}, "a=a"},
	} {
		t.Run(name, func(t *testing.T) {
			built := build(t, optionsFor(t, c.content))
			got := built.Cards[0]

			if len(built.Cards) != 1 || len(built.Warnings) != 0 || got.Key+"="+got.Name != c.want {
				t.Errorf("got %+v, want only %s", built, c.want)
			}
			if want := catalogue.CIDOf([]byte(art)); got.Picture != want {
				t.Errorf("got the picture %s, want %s", got.Picture, want)
			}
		})
	}
}

func TestThePrefixAndTheCollection(t *testing.T) {
	o := optionsFor(t, files{"0.png": art, "0.svg": "", "rare/1.png": art, "Collection.png": art})
	o.Prefix = "ape-"

	got := build(t, o)
	if got.Name != o.Domain || len(got.Cards) != 1 || got.Cards[0].Key != "ape-0" || len(got.Warnings) != 2 {
		t.Errorf("got %+v, want ape-0 of studio.example, and warnings about 0.svg and rare", got)
	}

	writeFiles(t, o.Folder, files{"collection.json": `{"name": "Apes"}`})

	if got := build(t, o); got.Name != "Apes" || len(got.Changed) != 0 {
		t.Errorf("got %+v, want the name Apes, and no changed card", got)
	}
}

func TestOneRunNamesEveryBadFileAndKeepsTheEdition(t *testing.T) {
	o := optionsFor(t, files{"good.png": art})
	good := build(t, o)
	bad := map[string]struct{ content, want string }{
		"comma.json":   {`{"name": "Cup",}`, "line 1"},
		"unnamed.json": {`{}`, `it has no "name"`},
		"long.json":    {`{"name": "Cup", "description": "` + strings.Repeat("a", 9000) + `"}`, "it is larger"},
		"lost.json":    {cupWith("gone.png"), `image is "gone.png", and the folder has no such file`},
		"up.json":      {cupWith("../up.png"), `image is "../up.png", which is outside the folder`},
		"web.json":     {cupWith("https://a.example/"), `image is "https://a.example/", which is not in the folder`},
		"good.webp":    {art, "it describes the same item as good.png"},
		"剣.png":        {art, `"剣" is not a valid item name`},
		"cut.png":      {art[:len(art)-20], "it is damaged"},
		"empty.png":    {"", "it is empty"},
		"huge.gif":     {"GIF89a\x80\x3e\x80\x3e\x00\x00\x00", "it has 16000 by 16000 pixels"},
		"lfs.png":      {"version https://git-lfs.github.com/spec/v1", "it is a pointer of Git LFS"},
		"vector.svg":   {"<svg/>", "it is not a PNG"},
	}
	wants := []string{"link.png: it is a link"}

	for name, c := range bad {
		wants = append(wants, name+": "+c.want)
		writeFiles(t, o.Folder, files{name: c.content})
	}

	writeFiles(t, o.Out, files{"outside.png": art})
	must(t, os.Symlink(filepath.Join(o.Out, "outside.png"), filepath.Join(o.Folder, "link.png")))

	_, err := Build(t.Context(), o)
	for _, want := range wants {
		if !errors.Is(err, usererr.Input) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error of the input with %q", err, want)
		}
	}

	if got := check(t, o); len(got.Catalogues) != 1 || got.Catalogues[0].Index != good.Index {
		t.Errorf("got %+v, want the earlier edition", got)
	}
}

func TestARebuildChangesOnlyWhatTheStudioChanged(t *testing.T) {
	o := optionsFor(t, files{"cup-.png": art, "hat.json": `{"name":"Hat"}`, "old.png": art})

	earlier, err := openSite(o.Out, networkOf(o.Network))
	must(t, err)

	ofOtherEncoder, err := earlier.writePicture([]byte(art), asJPEG(corner(8, 8)))
	must(t, errors.Join(err, earlier.saveSources()))

	first := build(t, o)
	if got := first.Cards[0].Picture; got != ofOtherEncoder {
		t.Errorf("got the picture %s, want the earlier result %s", got, ofOtherEncoder)
	}

	o.Now = o.Now.Add(time.Hour)
	writeFiles(t, o.Folder, files{"hat.json": `{ "symbol": "HAT", "name": "Hat" }`})

	if got := build(t, o); got.Index != first.Index || got.Created != first.Created {
		t.Errorf("got %+v, want the edition %+v", got, first)
	}

	writeFiles(t, o.Folder, files{"cup-1.png": art, "new.png": art})
	must(t, os.Remove(filepath.Join(o.Folder, "old.png")))

	if got := build(t, o).Changed; !slices.Equal(got, []string{"cup-1", "old"}) {
		t.Errorf("got the changes %v, want cup-1 and old", got)
	}
}

func TestTheListKeepsOtherIssuersAndNetworks(t *testing.T) {
	o := optionsFor(t, files{"cup-.png": art})
	elsewhere := o
	elsewhere.Network = &intent.Network{Name: "other", Hash: intent.Hash{2}}
	build(t, elsewhere)

	for seed := range byte(16) {
		o.Key = keyOfSeed(seed)
		if _, err := Build(t.Context(), o); (err == nil) != (seed < 15) {
			t.Fatalf("issuer %d: got %v, want an error only for the 17th entry", seed, err)
		}
	}

	if got := [2]int{len(check(t, o).Catalogues), len(check(t, elsewhere).Catalogues)}; got != [2]int{15, 1} {
		t.Errorf("got %v catalogues of the two networks, want 15 and 1", got)
	}

	o.Key = keyOfSeed(0)
	o.Domain = "renamed.example"

	if got := fmt.Sprint(build(t, o).Warnings); !strings.Contains(got, "signed for studio.example") {
		t.Errorf("got %s, want a warning about the entries of the old domain", got)
	}
}

func TestCheckGoesOnAfterAFault(t *testing.T) {
	o := optionsFor(t, files{"a.json": cupWith(""), "b.png": art})
	built := build(t, o)
	writeFiles(t, filepath.Dir(built.List), files{built.Cards[0].CID.String(): "", built.Cards[1].Picture.String(): ""})

	got := check(t, o).Faults
	if len(got) != 2 || !strings.HasPrefix(got[0], "the card of a,") || !strings.HasPrefix(got[1], "the picture of b,") {
		t.Errorf("got %q, want the card of a and the picture of b", got)
	}
}

func TestCheckRecognisesAHostsFallbackPage(t *testing.T) {
	o := optionsFor(t, files{"a.png": art})
	built := build(t, o)

	for _, name := range []string{built.Cards[0].Picture.String(), built.Cards[0].CID.String(), catalogue.ListName} {
		writeFiles(t, filepath.Dir(built.List), files{name: "\n<!doctype html>" + strings.Repeat("<p>", 9000)})

		if got := fmt.Sprint(check(t, o).Faults); !strings.Contains(got, name+": line 1 begins a web page") {
			t.Errorf("got %s, want %s to be called a web page", got, name)
		}
	}
}
