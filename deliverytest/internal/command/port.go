package command

import (
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"time"
)

// This file keeps the programs of all tests on a machine from using the same TCP port. A test
// cannot hold the TCP port itself, because its program has to listen there. So the test holds the
// UDP port with the same number as a lock.

// A Port is a TCP port number that no other test on this machine can reserve until it is released.
type Port struct {
	// Number is the reserved TCP port.
	Number int
	// lock is a UDP socket on the same port number. Holding the socket is what reserves the port.
	lock net.PacketConn
}

// Address returns the address of a port on the loopback interface, such as "127.0.0.1:8080".
func Address(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// Reserve reserves the TCP port with the given number. It fails if a test has already reserved the
// port, but does not check whether something listens there.
func Reserve(number int) (*Port, error) {
	lock, err := net.ListenPacket("udp", Address(number))
	if err != nil {
		return nil, err
	}
	return &Port{number, lock}, nil
}

// ReserveFree reserves a random TCP port on which nothing listens. The port is below the range from
// which operating systems assign ports to other sockets.
func ReserveFree() (p *Port, err error) {
	const first, count = 30000, 2768
	for range 1000 {
		if p, err = Reserve(first + rand.IntN(count)); err != nil {
			continue
		}
		var listener net.Listener
		if listener, err = net.Listen("tcp", Address(p.Number)); err == nil {
			return p, listener.Close()
		}
		p.Release()
	}
	return nil, fmt.Errorf("there is no free port: %w", err)
}

// Release ends the reservation, so that another test can reserve the port.
func (p *Port) Release() { p.lock.Close() }

// IsOpen reports whether something accepts TCP connections on a port of the loopback interface.
func IsOpen(port int) bool {
	conn, err := net.DialTimeout("tcp", Address(port), time.Second)
	if err == nil {
		conn.Close()
	}
	return err == nil
}
