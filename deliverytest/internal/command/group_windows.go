package command

import (
	"fmt"
	"os/exec"
	"sync"
	"syscall"
	"unsafe"
)

// A group is a Windows job object that holds a program and its child processes. Windows kills them
// when the job's handle is closed. So the program ends with the test binary, even if the test
// binary is killed.
type group struct {
	// kill closes the job's handle, which kills all of its processes. It may be called repeatedly.
	kill func()
}

var (
	kernel32           = syscall.NewLazyDLL("kernel32.dll")
	createJobObject    = kernel32.NewProc("CreateJobObjectW")
	setJobInformation  = kernel32.NewProc("SetInformationJobObject")
	assignProcessToJob = kernel32.NewProc("AssignProcessToJobObject")
)

// startGroup creates a job object, starts cmd, and adds the new process to the job.
func startGroup(cmd *exec.Cmd) (*group, error) {
	const (
		extendedLimits = 9
		killOnClose    = 0x2000
		setQuota       = 0x100
	)
	job, _, err := createJobObject.Call(0, 0)
	if job == 0 {
		return nil, fmt.Errorf("creating a job object: %w", err)
	}
	g := &group{sync.OnceFunc(func() { syscall.CloseHandle(syscall.Handle(job)) })}
	// limits has the layout of JOBOBJECT_EXTENDED_LIMIT_INFORMATION, which takes 144 bytes on
	// 64-bit systems and 112 bytes on 32-bit systems.
	limits := struct {
		times [2]int64
		flags uint32
		rest  [60 + 8*unsafe.Sizeof(job)]byte
	}{flags: killOnClose}
	if ok, _, err := setJobInformation.Call(job, extendedLimits, uintptr(unsafe.Pointer(&limits)), unsafe.Sizeof(limits)); ok == 0 {
		g.close()
		return nil, fmt.Errorf("setting up a job object: %w", err)
	}
	if err := cmd.Start(); err != nil {
		g.close()
		return nil, err
	}
	process, err := syscall.OpenProcess(setQuota|syscall.PROCESS_TERMINATE, false, uint32(cmd.Process.Pid))
	if err == nil {
		defer syscall.CloseHandle(process)
		var ok uintptr
		if ok, _, err = assignProcessToJob.Call(job, uintptr(process)); ok != 0 {
			return g, nil
		}
	}
	g.close()
	cmd.Process.Kill()
	cmd.Wait()
	return nil, fmt.Errorf("adding the program to a job object: %w", err)
}

// close kills every process in the job, and releases the job object.
func (g *group) close() { g.kill() }
