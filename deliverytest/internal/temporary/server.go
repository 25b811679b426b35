// Package temporary finds, starts and stops a server that must not outlive the test binary.
//
// Tests have no hook for the end of their binary, and a killed binary runs no hook at all. So on
// Unix each [Server] has a watchdog: a shell that reads a pipe from the test binary. When the pipe
// closes, the watchdog ends the server's process and removes its directory. On Windows, a job
// object ends the process. A directory that is left behind is unlocked, and a later test removes
// it.
package temporary

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/scratch"
)

// HasUnixSockets reports whether a server on this system can listen on a Unix socket.
const HasUnixSockets = runtime.GOOS != "windows"

// startTimeout limits the wait for a server to become ready.
const startTimeout = 2 * time.Minute

// ErrNoUser is returned by [New] if the test runs as root, and neither Config.User nor nobody exists.
var ErrNoUser = errors.New("there is no unprivileged user to run the server")

// A Config says how to run the programs of a server.
type Config struct {
	// Kind is a word in lower case for the name of the server's directory, such as "postgres".
	Kind string
	// User names the account that runs the programs if the test runs as root. If that account does
	// not exist, the account nobody runs them. If User is empty, or the test does not run as root,
	// the programs run as the current user.
	User string
	// Signal names the Unix signal, such as "QUIT", that ends the server when the test binary has
	// ended. The default is "KILL", which also follows if the server does not react.
	Signal string
	// InheritsEnv gives the programs all environment variables of the test. By default, on Unix,
	// they get only the search paths and the C locale, so that a variable such as PGPORT cannot
	// affect them.
	InheritsEnv bool
}

// A Server is a temporary directory in which one program runs at a time: first any programs that
// prepare the directory, and then the server itself. On Unix, no goroutine waits for a program,
// since a test could report that goroutine as a leak. A Server is not safe for concurrent use.
type Server struct {
	// dir is the server's directory, which stays locked while the server is in use.
	dir *scratch.Dir
	// runner starts and stops the server's programs. Its implementation depends on the operating
	// system.
	runner *runner
}

// swept has a key for each parent directory from which New has removed what killed tests have left.
var swept sync.Map

// New creates the directory for a server. The directory lasts until [Server.Stop] is called, or the
// test binary ends.
func New(config Config) (*Server, error) {
	r, err := newRunner(config)
	if err != nil {
		return nil, err
	}
	parent := r.parent()
	if _, isSwept := swept.LoadOrStore(parent, true); !isSwept {
		scratch.Sweep(parent)
	}
	dir, err := scratch.New(parent, config.Kind)
	if err != nil {
		return nil, err
	}
	if err := r.watch(dir); err != nil {
		return nil, errors.Join(err, dir.Remove())
	}
	return &Server{dir: dir, runner: r}, nil
}

// Dir returns the path of the server's directory, which is short enough to hold a Unix socket.
func (s *Server) Dir() string { return s.dir.Path }

// Path returns the path of the named file in the server's directory.
func (s *Server) Path(name string) string { return filepath.Join(s.dir.Path, name) }

// Run runs a program such as initdb in the server's directory, and returns its output when it has
// exited. If the program fails, the error includes the output.
func (s *Server) Run(program string, args ...string) (output string, err error) {
	if err := s.runner.start(s.Dir(), s.Path(logName), program, args); err != nil {
		return "", err
	}
	if status := s.runner.wait(); status != success {
		return "", s.failure(program, "it ends with "+status)
	}
	return s.output(), nil
}

// Start starts the server's program, which must stay in the foreground, and returns when isReady
// reports true. If the program exits or does not become ready in time, the error includes its
// output, and the caller should call [Server.Stop].
func (s *Server) Start(isReady func() bool, program string, args ...string) error {
	if err := s.runner.start(s.Dir(), s.Path(logName), program, args); err != nil {
		return err
	}
	for began := time.Now(); !isReady(); time.Sleep(time.Millisecond + time.Since(began)/32) {
		if status, hasExited := s.runner.poll(); hasExited {
			return s.failure(program, "it ends with "+status)
		}
		if time.Since(began) > startTimeout {
			return s.failure(program, fmt.Sprintf("it accepts no connection within %v", startTimeout))
		}
	}
	return nil
}

// Stop kills any running program of the server, waits for it to exit, and removes the directory.
func (s *Server) Stop() error {
	s.runner.stop()
	return s.dir.Remove()
}

const (
	// logName names the file in a server's directory that holds the output of its latest program.
	logName = "log"
	// success is the exit status of a program that has succeeded, as [os.ProcessState] formats it.
	success = "exit status 0"
)

// output returns what the latest program of the server has printed so far.
func (s *Server) output() string {
	text, _ := os.ReadFile(s.Path(logName)) // a log that cannot be read counts as no output
	return string(text)
}

// failure returns the error for a program that has failed, with the program's output on further
// lines.
func (s *Server) failure(program, reason string) error {
	return errors.New(strings.TrimSpace(fmt.Sprintf("running %s: %s\n%s", program, reason, s.output())))
}
