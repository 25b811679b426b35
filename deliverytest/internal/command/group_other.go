//go:build !unix && !windows

package command

import (
	"errors"
	"os/exec"
)

// A group would hold a program and its child processes. This operating system has no
// implementation.
type group struct{}

// startGroup always fails, because end-to-end tests are not supported on this operating system.
func startGroup(*exec.Cmd) (*group, error) {
	return nil, errors.New("programs cannot be tested on this system")
}

// kill does nothing, because no program can be started on this operating system.
func (*group) kill() {}

// close does nothing, because no program can be started on this operating system.
func (*group) close() {}
