// Command release packages built binaries: an OCI image, archives with checksums, a software bill of materials, and the licences of
// linked modules. `make image` and `make release` call it. It runs no compiler, and only push uses the network.
//
// The same binaries and date give the same bytes: packaging reads no clock, environment variable or user's name.
// go-containerregistry assembles images without a daemon; only layer contents are written here.
package main

import (
	"time"

	"github.com/alecthomas/kong"
)

// cli is the command line.
type cli struct {
	Image    imageCmd    `cmd:"" help:"An OCI image index of binaries for Linux, as a layout directory and one archive for docker load each."`
	Push     pushCmd     `cmd:"" help:"Push the image to a registry, and check that anyone can pull it."`
	Unpack   unpackCmd   `cmd:"" help:"The files of an image into a directory, and its configuration beside it."`
	Layout   layoutCmd   `cmd:"" help:"A layout with the image's index as its one entry, for skopeo."`
	Archives archivesCmd `cmd:"" help:"An archive of each binary, a bill of materials, and SHA256SUMS."`
	Licences licencesCmd `cmd:"" help:"Write docs/licences.md: what the binary is linked from, and under which licences."`
}

// build is the metadata of all artifacts.
type build struct {
	Version  string `required:"" help:"Version."`
	Revision string `help:"Commit that it was built from."`
	Epoch    int64  `help:"Date of every file and of the image, in unix seconds (SOURCE_DATE_EPOCH)."`
}

func (b build) date() time.Time { return time.Unix(b.Epoch, 0).UTC() }

func main() {
	var c cli
	k := kong.Parse(&c, kong.Name("release"), kong.Description("Images, archives, bills of materials, licences."), kong.UsageOnError())
	k.FatalIfErrorf(k.Run())
}
