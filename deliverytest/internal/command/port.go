package command

import (
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"time"
)

// This file keeps the programs of all tests on a machine from using the same TCP port.
// A test cannot hold that port for its program, so it holds the UDP port with the same number.

// A Port is reserved until it is released.
type Port struct {
	Number int
	lock   net.PacketConn
}

// Address returns that of a port on the loopback interface.
func Address(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }

// Reserve fails if another test has the port.
func Reserve(number int) (*Port, error) {
	lock, err := net.ListenPacket("udp", Address(number))
	if err != nil {
		return nil, err
	}
	return &Port{number, lock}, nil
}

// ReserveFree reserves a port on which nothing listens. It lies below those that systems give to other sockets.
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

// Release ends the reservation.
func (p *Port) Release() { p.lock.Close() }

// IsOpen reports whether something listens on a port.
func IsOpen(port int) bool {
	conn, err := net.DialTimeout("tcp", Address(port), time.Second)
	if err == nil {
		conn.Close()
	}
	return err == nil
}
