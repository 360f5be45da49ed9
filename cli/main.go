// Package cli is the command line of paradox: it runs a node of a Paradox network, asks one, and founds networks. `paradox --help` lists the
// commands.
//
// One short file a command, and no logic: what a command does stands in the package it calls. Only the program's main package imports this one.
package cli

import (
	"context"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"
)

// Main executes the process's command line as the given version of the program, and exits.
func Main(version string) {
	a := newSystemApp(version)
	info, _ := debug.ReadBuildInfo()
	a.version, a.commit = identify(version, info)
	os.Exit(run(a))
}

// run executes the process's command line until it ends or is interrupted, and returns the exit code.
func run(a *app) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	return executeProcess(ctx, a, os.Args[1:])
}
