package mapped

import (
	"errors"
	"fmt"
	"os"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"

	"github.com/phantom-paradox/paradox/internal/platform"
)

const (
	// memMapped is MEM_MAPPED, the type of a region of memory that is a view of a file.
	memMapped = 0x40000
	// granularity is the most by which a view exceeds its file, in bytes.
	granularity = 64 << 10
	// maxName is the length of the longest path, in UTF-16 units.
	maxName = windows.MAX_LONG_PATH - 1
	// busyTries and busyPause bound the wait while the system is itself writing pages of a view.
	busyTries = 2000
	busyPause = 5 * time.Millisecond
)

// Native returns the calls of Windows. Its reference for FlushViewOfFile prescribes that call and then
// FlushFileBuffers, which os.File.Sync uses. The second empties the drive's cache, so nothing is left to drain.
func Native() *System { return &System{Open: open, Drain: func(string) error { return nil }} }

// A file finds its owner's view in the address space. A view of its own would not do, because FlushViewOfFile is only
// documented to write the pages that were changed through the view that it is given.
type file struct {
	*os.File

	getName *windows.LazyProc
	buffer  []uint16
	name    string  // name is what the system calls the views of the file.
	view    uintptr // view is where the owner's view was last found.
}

func open(path string) (File, error) {
	opened, err := platform.OpenShared(path, os.O_RDWR)
	if err != nil {
		return nil, err
	}

	f := &file{
		File: opened, buffer: make([]uint16, maxName),
		getName: windows.NewLazySystemDLL("kernel32.dll").NewProc("K32GetMappedFileNameW"),
	}
	if err := f.learnName(); err != nil {
		return nil, errors.Join(fmt.Errorf("map %s: %w", path, err), f.Close())
	}

	return f, nil
}

// learnName maps a byte of the file for a moment. Links, short names and drive letters make that safer than deriving
// the name from a path.
func (f *file) learnName() error {
	mapping, err := windows.CreateFileMapping(windows.Handle(f.Fd()), nil, windows.PAGE_READONLY, 0, 0, nil)
	if err != nil {
		return err
	}

	view, err := windows.MapViewOfFile(mapping, windows.FILE_MAP_READ, 0, 0, 1)
	if err == nil {
		f.name, err = f.nameAt(view)
		err = errors.Join(err, windows.UnmapViewOfFile(view))
	}

	return errors.Join(err, windows.CloseHandle(mapping))
}

func (f *file) nameAt(view uintptr) (string, error) {
	n, _, err := f.getName.Call(uintptr(windows.CurrentProcess()), view, uintptr(unsafe.Pointer(&f.buffer[0])), maxName)
	if n == 0 {
		return "", os.NewSyscallError("GetMappedFileName", err)
	}

	return windows.UTF16ToString(f.buffer[:n]), nil
}

// findView returns the first view of the whole file from an address on, or 0.
func (f *file) findView(from, size uintptr) uintptr {
	var region windows.MemoryBasicInformation

	for at := from; windows.VirtualQuery(at, &region, unsafe.Sizeof(region)) == nil; at += region.RegionSize {
		fits := size <= region.RegionSize && region.RegionSize < size+granularity
		if region.Type != memMapped || region.AllocationBase != at || !fits {
			continue
		}

		if name, err := f.nameAt(at); err == nil && name == f.name {
			return at
		}
	}

	return 0
}

// Flush fails if the file is not mapped, so a view that cannot be found never passes for a flushed one.
func (f *file) Flush() error {
	info, err := f.Stat()
	if err != nil {
		return err
	}

	size := uintptr(info.Size())

	f.view = f.findView(f.view, size)
	if f.view == 0 { // A file that changes its size is mapped anew.
		f.view = f.findView(0, size)
	}

	if f.view == 0 {
		return fmt.Errorf("%s has no view in this process", f.Name())
	}

	for range busyTries {
		if err = windows.FlushViewOfFile(f.view, size); !errors.Is(err, windows.ERROR_LOCK_VIOLATION) {
			break
		}

		time.Sleep(busyPause)
	}

	if err != nil {
		return &os.PathError{Op: "FlushViewOfFile", Path: f.Name(), Err: err}
	}

	return f.Sync()
}
