package sandbox

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"
)

// This file answers the hook in one command.
//
// Each question has a connection of its own, and is a line such as
//
//	dial tcp "198.18.0.1:443"
//
// The answer is "same", another address, or nothing for a refusal. Each name resolves to an address of its own, by
// which the test knows it again. A dial by UDP sends nothing and hardly ever fails, so it is led to a socket of the
// test, and only a datagram there counts.

const same = "same"

// nameRange is the range for the addresses of names. It is not routed, and guards do not take it for a private one.
var nameRange = netip.MustParsePrefix("198.18.0.0/15")

// An Owner is the process that a command belongs to.
type Owner interface {
	// Listen returns the port that stands for one on which the command listens.
	Listen(port int) int
	// Refused is told of each connection with the decision [Refuse] or [Silence].
	Refused(Address, Decision)
}

// A Network is that of one command.
type Network struct {
	policy   *Policy
	owner    Owner
	listener net.Listener
	serving  sync.WaitGroup

	mu sync.Mutex
	// hosts holds the name for each address, and latest is the last of those.
	hosts  map[netip.Addr]string
	ips    map[string]netip.Addr
	latest netip.Addr
	// sinks holds the socket for each address that may get no datagram. It is nil after Close.
	sinks map[Address]net.PacketConn
	// sockets holds the Unix sockets on which the command listens.
	sockets []Address
}

// NewNetwork returns one that must be closed.
func NewNetwork(policy *Policy, owner Owner) (*Network, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	n := &Network{
		policy:   policy,
		owner:    owner,
		listener: listener,
		latest:   nameRange.Addr(),
		hosts:    map[netip.Addr]string{},
		ips:      map[string]netip.Addr{},
		sinks:    map[Address]net.PacketConn{},
	}
	n.spawn(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			n.spawn(func() { n.serve(conn) })
		}
	})
	return n, nil
}

func (n *Network) spawn(f func()) {
	n.serving.Add(1)
	go func() {
		defer n.serving.Done()
		f()
	}()
}

// Env returns the variables that the hooks read, given the checksum of the certificate that they are to trust.
func (n *Network) Env(certificate [32]byte) []string {
	return []string{
		"DELIVERYTEST_NETWORK=" + n.listener.Addr().String(),
		fmt.Sprintf("DELIVERYTEST_CERTIFICATE=%x", certificate),
	}
}

// Close refuses all that the command asks for from now on.
func (n *Network) Close() {
	n.listener.Close()
	n.mu.Lock()
	for _, sink := range n.sinks {
		sink.Close()
	}
	n.sinks = nil
	n.mu.Unlock()
	n.serving.Wait()
}

func (n *Network) serve(conn net.Conn) {
	defer conn.Close()
	conn.SetReadDeadline(time.Now().Add(time.Minute)) // Close waits for it
	var verb, network, text string
	line, _ := bufio.NewReader(conn).ReadString('\n')
	if _, err := fmt.Sscanf(line, "%s %s %q", &verb, &network, &text); err != nil {
		return
	}
	switch verb {
	case "lookup":
		io.WriteString(conn, n.lookup(normalizeHost(text)))
	case "listen":
		io.WriteString(conn, n.listen(n.address(network, text)))
	case "dial":
		io.WriteString(conn, n.dial(n.address(network, text)))
	}
}

func (n *Network) lookup(host string) string {
	if host == localhost {
		return "127.0.0.1"
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if _, isKnown := n.ips[host]; !isKnown {
		n.latest = n.latest.Next()
		n.ips[host] = n.latest
		n.hosts[n.latest] = host
	}
	return n.ips[host].String()
}

// address returns what the program has meant by an address of its package net.
func (n *Network) address(network, text string) Address {
	if strings.HasPrefix(network, "unix") {
		return Address{Network: "unix", Host: text}
	}
	a, err := Parse(text)
	a.Network = network
	if err != nil {
		a.Host = text
	}
	ip, _ := netip.ParseAddr(a.Host)
	n.mu.Lock()
	defer n.mu.Unlock()
	if name, ok := n.hosts[ip]; ok {
		a.Host = name
	}
	return a
}

func (n *Network) listen(a Address) string {
	switch a.Network {
	case "tcp":
		return fmt.Sprint("127.0.0.1:", n.owner.Listen(a.Port))
	case "udp": // nothing is sent to it, apart from answers
		return "127.0.0.1:0"
	case "unix":
		n.mu.Lock()
		defer n.mu.Unlock()
		n.sockets = append(n.sockets, a)
		return same
	}
	n.owner.Refused(a, Refuse)
	return ""
}

func (n *Network) dial(a Address) string {
	n.mu.Lock()
	isOwn := slices.Contains(n.sockets, a)
	n.mu.Unlock()
	switch decision, to := n.policy.Decide(a); {
	case isOwn, decision == Keep:
		return same
	case decision == Redirect:
		return to
	case a.Network == "udp":
		return n.sink(a, decision)
	case decision != Down:
		n.owner.Refused(a, decision)
	}
	return ""
}

// sink returns the address of a socket that takes the datagrams for a.
func (n *Network) sink(a Address, decision Decision) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.sinks == nil {
		return ""
	}
	if n.sinks[a] == nil {
		sink, err := net.ListenPacket("udp", "127.0.0.1:0")
		if err != nil {
			return ""
		}
		n.sinks[a] = sink
		n.spawn(func() {
			if _, _, err := sink.ReadFrom(make([]byte, 1<<16)); err == nil && decision != Down {
				n.owner.Refused(a, decision)
			}
		})
	}
	return n.sinks[a].LocalAddr().String()
}
