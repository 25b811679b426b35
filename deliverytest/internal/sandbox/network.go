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

// This file is the test's side of the protocol with the hooks in a sandboxed program.
//
// The program opens one connection for each request, and sends a line such as
//
//	dial tcp "198.18.0.1:443"
//
// The response is "same" to allow the address, another address to use instead, or nothing to
// refuse. Each host name resolves to a fake IP address of its own, from which the test recovers the
// name when the program dials it. A UDP dial sends nothing and hardly ever fails, so a forbidden
// UDP address is redirected to a socket of the test, and is reported only when a datagram arrives
// there.

// same is the response that lets a sandboxed program use the address that it has asked about.
const same = "same"

// nameRange is the range of the fake IP addresses to which host names resolve in a sandboxed
// program. The range is not routed on the internet, and code that rejects private addresses accepts
// it.
var nameRange = netip.MustParsePrefix("198.18.0.0/15")

// An Owner is the code that runs a sandboxed program for a test. It chooses the ports on which the
// program really listens, and is told of the connections that the sandbox refuses.
type Owner interface {
	// Listen returns the local TCP port on which the program really listens when it asks to listen
	// on port.
	Listen(port int) int
	// Refused is called for each connection that the sandbox refuses because the test does not
	// provide the address. The decision is [Refuse], which fails the test, or [Silence] for
	// telemetry.
	Refused(Address, Decision)
}

// A Network is the server inside the test that one sandboxed program asks before each dial, listen
// or name lookup. It allows, redirects or refuses each address according to a [Policy].
type Network struct {
	// policy decides what happens to each connection that the program tries to make.
	policy *Policy
	// owner chooses the ports on which the program listens, and is told of refused connections.
	owner Owner
	// listener accepts the connections on which the program sends its requests.
	listener net.Listener
	// serving counts the running goroutines, so that Close can wait for them.
	serving sync.WaitGroup

	// mu guards the fields below.
	mu sync.Mutex
	// hosts maps each fake IP address that a lookup has returned to its host name.
	hosts map[netip.Addr]string
	// ips maps each host name that the program has looked up to its fake IP address.
	ips map[string]netip.Addr
	// latest is the fake IP address that was assigned last. The next host name gets the next
	// address.
	latest netip.Addr
	// sinks maps each forbidden UDP address to the local socket that receives the program's
	// datagrams instead. It is nil after Close.
	sinks map[Address]net.PacketConn
	// sockets holds the Unix sockets on which the program listens. The program may connect to them.
	sockets []Address
}

// NewNetwork starts a Network that listens on a loopback port. The caller must close it.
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

// spawn runs f in a new goroutine, for which Close will wait.
func (n *Network) spawn(f func()) {
	n.serving.Add(1)
	go func() {
		defer n.serving.Done()
		f()
	}()
}

// Env returns the environment variables that a sandboxed program needs. They hold the address of n,
// and the SHA-256 checksum of the test's TLS certificate, which the program will trust.
func (n *Network) Env(certificate [32]byte) []string {
	return []string{
		"DELIVERYTEST_NETWORK=" + n.listener.Addr().String(),
		fmt.Sprintf("DELIVERYTEST_CERTIFICATE=%x", certificate),
	}
}

// Close stops n and waits for its goroutines. Afterwards, every dial, listen and name lookup of the
// program fails.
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

// serve reads one request of the program from conn, writes the response, and closes conn. A
// malformed request gets no response, which the program treats as a refusal.
func (n *Network) serve(conn net.Conn) {
	defer conn.Close()
	// Close waits for this goroutine, so a silent client must not block it forever.
	conn.SetReadDeadline(time.Now().Add(time.Minute))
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

// lookup returns the IP address to which a host name resolves in the program: 127.0.0.1 for
// localhost, and otherwise a fake address that belongs to that name alone.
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

// address converts a network and an address, as package net formats them in the program, to an
// Address. It replaces a fake IP address by the host name that the program had looked up.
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

// listen returns the response to the program's request to listen on a. A TCP or UDP listener is
// moved to the loopback interface, a Unix socket is allowed as it is, and a raw socket is refused.
func (n *Network) listen(a Address) string {
	switch a.Network {
	case "tcp":
		return fmt.Sprint("127.0.0.1:", n.owner.Listen(a.Port))
	case "udp": // The program only gets replies on a UDP socket, so any free port will do.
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

// dial returns the response to the program's request to connect to a: "same" to allow the
// connection, another address to redirect it, or "" to refuse it.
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

// sink returns the address of a local UDP socket that receives the datagrams which the program
// sends to the forbidden address a. The first datagram is reported as a refused connection, unless
// decision is [Down], which simulates a server that is down. The result is "" if n is closed or the
// socket cannot be opened.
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
