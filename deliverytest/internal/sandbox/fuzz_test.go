package sandbox

import (
	"io"
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
)

// FuzzParse checks that an address with a port is read the same from its own text, which is the
// text that a failure tells the user to paste into Routes. An error must not quote the input,
// which may hold a password.
func FuzzParse(f *testing.F) {
	seeds := []string{
		"Mail.test.:25", "[::1]:80", "[::ffff:192.0.2.1]:443", ":8080", "/run/a.sock",
		"postgres://app:hunter2@db.test:5432/app?sslmode=disable",
	}
	fuzztest.Run(f, seeds, func(t *testing.T, text string) {
		a, err := Parse(text)
		if err != nil {
			if strings.Contains(err.Error(), "hunter2") {
				t.Errorf("the error %q quotes the password", err)
			}
			return
		}
		if a.Host == "" || a.Port < 0 || a.Port > 65535 {
			t.Fatalf("the address %#v is not valid", a)
		}
		if a.Port == 0 || !isPlainHost(a.Host) {
			return
		}
		if again, err := Parse(a.String()); err != nil || again != a {
			t.Errorf("%#v is read back as %#v, %v", a, again, err)
		}
	})
}

// isPlainHost reports whether host is an IP address without a zone, or consists of the characters
// of a DNS name and does not end with a dot.
func isPlainHost(host string) bool {
	if ip, err := netip.ParseAddr(host); err == nil {
		return ip.Zone() == ""
	}
	return strings.Trim(host, "abcdefghijklmnopqrstuvwxyz0123456789.-_") == "" && !strings.HasSuffix(host, ".")
}

// A fixedOwner is an Owner that moves each listener to port 30000, and ignores refused connections.
type fixedOwner struct{}

func (fixedOwner) Listen(int) int            { return 30000 }
func (fixedOwner) Refused(Address, Decision) {}

// A memoryConn is a connection that reads a fixed request and collects the response.
type memoryConn struct {
	// Conn is one end of a pipe. It supplies the methods other than Read and Write.
	net.Conn
	// request is what the server reads.
	request io.Reader
	// response is what the server has written.
	response strings.Builder
}

func (c *memoryConn) Read(p []byte) (int, error)  { return c.request.Read(p) }
func (c *memoryConn) Write(p []byte) (int, error) { return c.response.Write(p) }

// ask returns the response of n to a request of the hook, without opening a socket.
func ask(n *Network, request string) string {
	pipe, other := net.Pipe()
	other.Close()
	conn := &memoryConn{Conn: pipe, request: strings.NewReader(request)}
	n.serve(conn)
	return conn.response.String()
}

// FuzzServe checks the responses to any request of the hook, under a policy with one route. A dial
// is refused or follows that route, a TCP or UDP listener stays on the loopback interface, and a
// name resolves to an address from which the Network gets the name back.
func FuzzServe(f *testing.F) {
	const target = "127.0.0.1:2525"
	seeds := []string{
		`dial tcp "192.0.2.1:25"` + "\n", `dial udp "[::1]:8125"` + "\n", `dial unixgram "@a\x00\xfe"` + "\n",
		`listen tcp ":80"` + "\n", `listen unix "/run/a.sock"` + "\n", `lookup ip "Mail.test."` + "\n",
	}
	none := func(Address) string { return "" }
	policy := &Policy{
		Routes: []Route{{From: Address{Host: "192.0.2.1", Port: 25}, To: target}},
		Own:    none,
		Usual:  none,
	}
	fuzztest.Run(f, seeds, func(t *testing.T, request string) {
		// Without a map of sinks, the Network opens no UDP socket.
		n := &Network{
			policy: policy,
			owner:  fixedOwner{},
			latest: nameRange.Addr(),
			hosts:  map[netip.Addr]string{},
			ips:    map[string]netip.Addr{},
		}
		response := ask(n, request)
		if response == "" {
			return
		}
		switch verb := strings.Fields(request)[0]; verb {
		case "dial":
			if response != target {
				t.Errorf("the dial leads to %q", response)
			}
		case "listen":
			if response != same && !strings.HasPrefix(response, "127.0.0.1:") {
				t.Errorf("the listener is moved to %q", response)
			}
		case "lookup":
			ip, err := netip.ParseAddr(response)
			if err != nil || !ip.IsLoopback() && !nameRange.Contains(ip) {
				t.Fatalf("the name resolves to %q", response)
			}
			host := n.address("tcp", response+":80").Host
			if n.lookup(host) != response {
				t.Errorf("%s stands for %q, which resolves to %s", response, host, n.lookup(host))
			}
		default:
			t.Errorf("the unknown verb %q gets the response %q", verb, response)
		}
	})
}
