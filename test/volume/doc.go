// Package volume gives a test real volumes that it can fill. It needs Linux with user namespaces.
package volume
