package supervise

import (
	"errors"
	"os"
	"os/exec"
	"syscall"
	"unsafe"

	"golang.org/x/sys/windows"
)

// detach gives the child a group of its own, so that Ctrl-C reaches the launcher alone.
func detach(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}
}

// askToStop sends Ctrl-Break, which a Go program takes for an interrupt. Without a console it kills the process.
func askToStop(p *os.Process) error {
	if windows.GenerateConsoleCtrlEvent(windows.CTRL_BREAK_EVENT, uint32(p.Pid)) != nil {
		return p.Kill()
	}

	return nil
}

// tether puts the child into a job that the system ends when the launcher's handle of it closes.
func tether(p *os.Process) (release func(), err error) {
	job, err := windows.CreateJobObject(nil, nil)
	if err != nil {
		return nil, err
	}

	var limits windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION

	limits.BasicLimitInformation.LimitFlags = windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE

	// The wrapper in package windows takes the address as a number, which a growing stack would outdate.
	set := windows.NewLazySystemDLL("kernel32.dll").NewProc("SetInformationJobObject")

	ok, _, err := set.Call(uintptr(job), windows.JobObjectExtendedLimitInformation,
		uintptr(unsafe.Pointer(&limits)), unsafe.Sizeof(limits))
	if ok != 0 {
		gone := p.WithHandle(func(child uintptr) { err = windows.AssignProcessToJobObject(job, windows.Handle(child)) })
		err = errors.Join(err, gone)
	}

	if err != nil {
		return nil, errors.Join(err, windows.CloseHandle(job))
	}

	return func() { _ = windows.CloseHandle(job) }, nil // The job is empty by then.
}
