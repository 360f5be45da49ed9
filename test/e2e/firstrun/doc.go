// Package firstrun has the test that follows the README with the real program. It needs no shell, so it runs on every
// system. .ci/emulate runs it under Wine and qemu-user.
package firstrun
