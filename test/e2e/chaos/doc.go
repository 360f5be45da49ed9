// Package chaos has the tests of whole networks of real processes. They build the binary, found a network with the launcher, kill, stop and
// restart its processes under load, and check the outcome of every intent. The package has no other code.
//
// A test prints its seed. SEED replays it (what is killed, and when; not how the machine schedules it),
// CHAOS_KILLS makes the storm longer, CHAOS_KEEP names a directory in which the homes are kept.
package chaos
