package redistest

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
	"github.com/deliverylint/deliverylint/deliverytest/internal/temporary"
)

// This file starts and stops the Redis server of a run.

const (
	// variable names the environment variable that may hold the path of the server's program.
	variable = "DELIVERYTEST_REDIS_SERVER"
	// howToInstall is the advice that ends the error for a machine without a working server.
	howToInstall = "Install Redis 6 or later, or Valkey, as with \"apt-get install redis-server\" or \"brew install valkey\", or set " + variable + " to the path of that program"
)

// databases is the number of numbered Redis databases on each server.
const databases = 1024

// settings holds the command line options of each server, apart from its address.
var settings = []string{
	"--save", "", "--appendonly", "no", "--databases", strconv.Itoa(databases), "--loglevel", "warning",
	"--notify-keyspace-events", "EA", // notifications tell the proxy which keys have changed
	"--rename-command", "MIGRATE", "", // with MIGRATE, a script could connect to another server
}

// A daemon is a running redis-server or valkey-server.
type daemon struct {
	// Server manages the server's child process and its temporary directory.
	*temporary.Server

	// network is "unix" or "tcp".
	network string
	// address is the path of the server's socket, or its host and port.
	address string
	// port is the reservation of the server's TCP port. It is nil if the server listens on a Unix
	// socket.
	port *command.Port
}

// findBinary returns the path of the server's program: the program that the environment variable
// names, or else redis-server or valkey-server from PATH.
func findBinary() (string, error) {
	if named := os.Getenv(variable); named != "" {
		path, err := exec.LookPath(named)
		if err != nil {
			return "", fmt.Errorf("%s names no program: %w. %s", variable, err, howToInstall)
		}
		return filepath.Abs(path)
	}
	for _, name := range []string{"redis-server", "valkey-server"} {
		if path := temporary.Find(nil, name); path != "" {
			return path, nil
		}
	}
	return "", errors.New("neither redis-server nor valkey-server is in PATH. " + howToInstall)
}

// hasUnixSockets is true if a server listens on a Unix socket, and false if it uses TCP. Only a
// test changes it.
var hasUnixSockets = temporary.HasUnixSockets

// startDaemon starts an empty server, and returns when the server accepts connections.
func startDaemon() (*daemon, error) {
	binary, err := findBinary()
	if err != nil {
		return nil, err
	}
	server, err := temporary.New(temporary.Config{Kind: "redis", InheritsEnv: true})
	if err != nil {
		return nil, err
	}
	d := &daemon{Server: server}
	options, err := d.chooseAddress()
	if err != nil {
		return nil, errors.Join(err, d.stop())
	}
	if err := d.Start(d.isListening, binary, slices.Concat(settings, options)...); err != nil {
		return nil, errors.Join(fmt.Errorf("%w\n%s", err, howToInstall), d.stop())
	}
	return d, nil
}

// chooseAddress sets the address of d, and returns the options that make the server listen there.
func (d *daemon) chooseAddress() (options []string, err error) {
	if hasUnixSockets {
		d.network = "unix"
		d.address = d.Path("socket")
		return []string{"--port", "0", "--unixsocket", d.address}, nil
	}
	d.port, err = command.ReserveFree()
	if err != nil {
		return nil, err
	}
	d.network = "tcp"
	d.address = command.Address(d.port.Number)
	return []string{"--port", strconv.Itoa(d.port.Number), "--bind", "127.0.0.1"}, nil
}

// isListening reports whether the server accepts a connection.
func (d *daemon) isListening() bool {
	socket, err := net.Dial(d.network, d.address)
	return err == nil && socket.Close() == nil
}

// dial opens a connection to the server that does not go through a proxy.
func (d *daemon) dial() (*conn, error) { return dial(d.network, d.address) }

// stop kills the server, removes its directory, and releases its port.
func (d *daemon) stop() error {
	err := d.Stop()
	if d.port != nil {
		d.port.Release()
	}
	return err
}
