// Package manual has the tests that apply to every page of the manual.
package manual
