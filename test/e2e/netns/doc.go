// Package netns tests networks of several hosts on one machine: real nodes as processes, each in a Linux network namespace with
// an address of its own. They are connected by a bridge, separated by nftables, behind routers that translate their addresses, or
// reachable only through proxies that delay and lose traffic. It needs root, CAP_NET_ADMIN or unprivileged user namespaces, and the
// commands unshare, ip and nft; if one is missing, the tests report it and fail. `make netns` runs it, and .ci/run as a step of its own.
//
// It has no code that ships, and no test that could run without namespaces: those belong to package chaos.
package netns
