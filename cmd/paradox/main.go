// Command paradox runs a node of a Paradox network, asks one, and founds networks.
// `paradox --help` lists the commands, which are in package cli.
package main

import "github.com/phantom-paradox/paradox/cli"

// version is set by a release with -ldflags '-X main.version=…', which can only set a variable.
var version = "0.13.0-dev"

func main() { cli.Main(version) }
