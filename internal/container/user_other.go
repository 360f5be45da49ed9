//go:build !linux

package container

import "syscall"

// DropRoot does nothing on this system, for which there is no image.
func DropRoot(_, _ string) error { return nil }

func endsWithParent() *syscall.SysProcAttr { return nil }
