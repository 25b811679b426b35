package redistest

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
	"github.com/deliverylint/deliverylint/deliverytest/internal/scratch"
)

// This file starts and stops the program of a server.

const (
	variable     = "DELIVERYTEST_REDIS_SERVER"
	howToInstall = "Install Redis 6 or later, or Valkey, as with \"apt-get install redis-server\" or \"brew install valkey\", or set " + variable + " to the path of that program"
)

// databases is the number of databases on each server.
const databases = 1024

var settings = []string{
	"--save", "", "--appendonly", "no", "--databases", strconv.Itoa(databases), "--loglevel", "warning",
	"--notify-keyspace-events", "EA", // see [keyspace]
	"--rename-command", "MIGRATE", "", // a script could reach another server with it
}

// A daemon is a running redis-server or valkey-server.
type daemon struct {
	network, address string
	dir              *scratch.Dir
	// port is nil if it listens on a Unix socket.
	port    *command.Port
	command *command.Command
}

func findBinary() (string, error) {
	if named := os.Getenv(variable); named != "" {
		path, err := exec.LookPath(named)
		if err != nil {
			return "", fmt.Errorf("%s names no program: %w. %s", variable, err, howToInstall)
		}
		return filepath.Abs(path)
	}
	for _, name := range []string{"redis-server", "valkey-server"} {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", errors.New("neither redis-server nor valkey-server is in PATH. " + howToInstall)
}

// hasUnixSockets reports whether a server can listen on one.
var hasUnixSockets = runtime.GOOS != "windows"

// parent returns the directory for those of the servers. Its first call removes what killed tests have left there.
var parent = sync.OnceValue(func() string {
	dir := scratch.NearRoot()
	scratch.Sweep(dir)
	return dir
})

// startDaemon returns when the server takes connections.
func startDaemon() (*daemon, error) {
	binary, err := findBinary()
	if err != nil {
		return nil, err
	}
	d := new(daemon)
	if d.dir, err = scratch.New(parent(), "redis"); err != nil {
		return nil, err
	}
	if err := d.start(binary); err != nil {
		return nil, errors.Join(fmt.Errorf("starting %s: %w", binary, err), d.stop())
	}
	return d, nil
}

func (d *daemon) start(binary string) (err error) {
	cmd := exec.Command(binary, settings...)
	if cmd.Dir = d.dir.Path; hasUnixSockets {
		d.network, d.address = "unix", filepath.Join(d.dir.Path, "socket")
		cmd.Args = append(cmd.Args, "--port", "0", "--unixsocket", d.address)
	} else {
		if d.port, err = command.ReserveFree(); err != nil {
			return err
		}
		port := strconv.Itoa(d.port.Number)
		d.network, d.address = "tcp", net.JoinHostPort("127.0.0.1", port)
		cmd.Args = append(cmd.Args, "--port", port, "--bind", "127.0.0.1")
	}
	var output []string
	exited := make(chan *os.ProcessState, 1)
	d.command, err = command.Start(cmd, func(line string) { output = append(output, line) }, func(state *os.ProcessState) { exited <- state })
	if err != nil {
		return err
	}
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); {
		select {
		case state := <-exited:
			return fmt.Errorf("it ends with %v\n%s", state, strings.Join(append(output, howToInstall), "\n"))
		case <-time.After(2 * time.Millisecond):
		}
		if socket, err := net.Dial(d.network, d.address); err == nil {
			return socket.Close()
		}
	}
	return fmt.Errorf("it takes no connection within %v", patience)
}

func (d *daemon) dial() (*conn, error) { return dial(d.network, d.address) }

func (d *daemon) stop() error {
	if d.command != nil {
		d.command.Kill()
		d.command.Wait()
	}
	if d.port != nil {
		d.port.Release()
	}
	return d.dir.Remove()
}
