package platform

import (
	"os"
	"unsafe"

	"golang.org/x/sys/windows"
)

// ChangeTime returns when a file or its metadata last changed, in Unix nanoseconds, or 0. FAT has no such time.
func ChangeTime(path string) int64 {
	file, err := OpenShared(path, os.O_RDONLY)
	if err != nil {
		return 0
	}
	defer file.Close()

	// This is FILE_BASIC_INFO, which must be aligned like its 64-bit times.
	var info struct {
		_                                   [0]int64
		Created, Accessed, Written, Changed windows.Filetime
		Attributes, _                       uint32
	}

	buffer := (*byte)(unsafe.Pointer(&info))

	err = windows.GetFileInformationByHandleEx(
		windows.Handle(file.Fd()), windows.FileBasicInfo, buffer, uint32(unsafe.Sizeof(info)))
	if err != nil || info.Changed == (windows.Filetime{}) {
		return 0
	}

	return info.Changed.Nanoseconds()
}
