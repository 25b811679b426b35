package sandbox

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file decides whether a program's connection is allowed, redirected or refused.

// An Address is a network address to which a program connects, or on which it listens.
type Address struct {
	// Network is "tcp", "udp", "unix", or "ip" for a raw socket. [Parse] leaves it empty.
	Network string
	// Host is a host name, an IP address, or the path of a Unix socket. Every loopback address is
	// represented as "localhost".
	Host string
	// Port is the TCP or UDP port. It is 0 for a Unix socket, and if no port was given.
	Port int
}

// localhost is the Host of every Address on the loopback interface.
const localhost = "localhost"

// String returns "host:port", or only the host or the socket's path if a has no port.
func (a Address) String() string {
	if a.Port == 0 {
		return a.Host
	}
	return net.JoinHostPort(a.Host, strconv.Itoa(a.Port))
}

// IsLocal reports whether a is a TCP address on the loopback interface.
func (a Address) IsLocal() bool { return a.Network == "tcp" && a.Host == localhost }

// IsPath reports whether the Host of a is the absolute path or the abstract name of a Unix socket.
func (a Address) IsPath() bool {
	return strings.HasPrefix(a.Host, "/") || strings.HasPrefix(a.Host, "@")
}

// mysqlAddress matches the address in a DSN of MySQL, such as "user@tcp(localhost:3306)/shop". Its
// group is the host and the port.
var mysqlAddress = regexp.MustCompile(`(?:^|@)tcp\(([^()]+)\)/`)

// Parse parses an address of the form HOST or HOST:PORT, a URL or a DSN of MySQL that contains such
// an address, or the path of a Unix socket. The Network of the result is empty.
func Parse(text string) (a Address, err error) {
	if path := (Address{Host: text}); path.IsPath() {
		return path, nil
	}
	if m := mysqlAddress.FindStringSubmatch(text); m != nil {
		text = m[1]
	}
	if !strings.Contains(text, "://") {
		text = "//" + text
	}
	u, err := url.Parse(text)
	if err == nil && u.Port() != "" {
		a.Port, err = net.LookupPort("tcp", u.Port())
	}
	if err != nil || u.Host == "" {
		// Do not return the error of url.Parse, which may quote a password.
		return a, errors.New("does not have the form HOST or HOST:PORT")
	}
	a.Host = normalizeHost(u.Hostname())
	return a, nil
}

// normalizeHost returns the canonical form of a host name or IP address: lower case and without a
// final dot. An empty name, a loopback address and an unspecified address all become "localhost".
func normalizeHost(name string) string {
	name = strings.ToLower(strings.TrimSuffix(name, "."))
	ip, err := netip.ParseAddr(name)
	ip = ip.Unmap()
	switch {
	case name == "", err == nil && (ip.IsLoopback() || ip.IsUnspecified()):
		return localhost
	case err == nil:
		return ip.String()
	}
	return name
}

// A Route redirects the connections that a program makes to a certain address.
type Route struct {
	// From is the address that the program dials. If its Port is 0, the route covers every port of
	// the host.
	From Address
	// To is the address to connect to instead. If it is empty, the connection is refused, as if the
	// server were down.
	To string
}

// A Policy describes the servers that a test provides to one program. It decides what happens to
// each connection that the program tries to make.
type Policy struct {
	// Routes holds the redirections that the test has declared.
	Routes []Route
	// Settings holds the program's environment variables and arguments. The program may connect to
	// a local address that the test has passed in one of them, unless its port is the default port
	// of a supported server.
	Settings []string
	// Own returns the address to connect to if the TCP address a belongs to something that the test
	// runs: a stubbed HTTP API, a proxy or a program. Otherwise it returns "".
	Own func(a Address) string
	// Usual returns the address of the test's server of the kind that is usually at a, such as
	// the test's PostgreSQL for port 5432, or "" if there is none.
	Usual func(a Address) string
}

// A Decision says what the sandbox does with a connection that a program tries to make.
type Decision int

const (
	// Refuse refuses the connection and fails the test, because the test does not provide the
	// address.
	Refuse Decision = iota
	// Down refuses the connection because the test has asked to simulate a server that is down.
	Down
	// Silence refuses the connection without failing the test, because it seems to be for
	// telemetry.
	Silence
	// Keep lets the program connect to the address that it has asked for.
	Keep
	// Redirect connects the program to another address than it has asked for.
	Redirect
)

// Decide returns what happens to a connection to a. For [Redirect], it also returns the address to
// connect to instead.
func (p *Policy) Decide(a Address) (Decision, string) {
	own := ""
	if a.Network == "tcp" {
		own = p.Own(a)
	}
	for _, port := range []int{a.Port, 0} {
		i := slices.IndexFunc(p.Routes, func(r Route) bool { return r.From.Host == a.Host && r.From.Port == port })
		switch {
		case i < 0, port == 0 && own != "":
		case p.Routes[i].To == "":
			return Down, ""
		case a.Network == "unix":
			return Keep, ""
		case a.Network != "ip":
			return Redirect, p.Routes[i].To
		}
	}
	switch {
	case own != "":
		return Redirect, own
	case a.Network == "tcp" && p.Usual(a) != "":
		return Redirect, p.Usual(a)
	case a.Network == "tcp" && usualServers[a.Port] != "":
		// A setting such as localhost:5432 is mostly copied from a sample file, and would lead to the
		// developer's own server. Only a route may lead there.
		return Refuse, ""
	case p.settingsHaveAddress(a), p.settingsHavePort(a):
		return Keep, ""
	case words.TelemetryPort.MatchString(strconv.Itoa(a.Port)), words.TelemetryHost.MatchString(a.Host):
		return Silence, ""
	}
	return Refuse, ""
}

// loopbackAddress matches a loopback address with a port in an environment variable or an argument,
// such as "localhost:8080" or "ADDR=:8080". Its group is the port.
var loopbackAddress = regexp.MustCompile(`(?i)(?:(?:^|[^\w.-])(?:localhost|127(?:\.\d+){3}|0\.0\.0\.0|\[::1?\])|(?:^|=)):(\d+)\b`)

// settingsHaveAddress reports whether a is a loopback address or a Unix socket that is spelled out
// in the program's environment or arguments, as in "URL=http://localhost:8080".
func (p *Policy) settingsHaveAddress(a Address) bool {
	if a.Network != "unix" {
		return a.Host == localhost && slices.ContainsFunc(p.Settings, func(s string) bool {
			return hasPort(loopbackAddress, s, a.Port)
		})
	}
	path, err := regexp.Compile(`(?:^|[=:(,]|://)` + regexp.QuoteMeta(a.Host) + `(?:$|[?),:])`)
	if err != nil { // The socket's path, a.Host, is not valid UTF-8.
		return false
	}
	return slices.ContainsFunc(p.Settings, path.MatchString)
}

// settingsHavePort reports whether a is a loopback address whose port is the value of an
// environment variable or flag that is named like a port, as in "SMTP_PORT=2525".
func (p *Policy) settingsHavePort(a Address) bool {
	return a.Host == localhost && hasPort(words.PortSetting, strings.Join(p.Settings, " "), a.Port)
}

// hasPort reports whether text has a match of pattern whose first group is the given port.
func hasPort(pattern *regexp.Regexp, text string, port int) bool {
	return slices.ContainsFunc(pattern.FindAllStringSubmatch(text, -1), func(m []string) bool {
		return m[1] == strconv.Itoa(port)
	})
}

const (
	// localStackPort is the port of LocalStack, which sqstest stands for. It is not among [usualServers],
	// because a test may pass that port on localhost to its program, for a LocalStack of its own.
	localStackPort = 4566
	// metadataHost is where the SDK of AWS asks for credentials if its environment has none.
	metadataHost = "169.254.169.254"
	// sqsAdvice says how a test provides SQS and SNS, and the credentials for them.
	sqsAdvice = "call sqstest.URL(p) or sqstest.Queue(p, NAME) in Start, before Run"
)

// usualServers maps the default port of each supported server to the advice on how a test provides
// that server.
var usualServers = map[int]string{
	9092: "call kafkatest.Addr(p) in Start",
	5672: "call rabbitmqtest.URL(p) in Start",
	4222: "call natstest.URL(p) in Start",
	6379: "call redistest.Addr(p) in Start",
	5432: "leave out the field Database of the Service",
	3306: "add this to the Service: Database: mysqltest.Database",
}

// mailPorts holds the ports that smtptest stands for. They are not among [usualServers], because a
// test may pass such a port on localhost to its program, for a fake server of its own.
var mailPorts = []int{25, 465, 587, 1025, 2525}

// Refusal returns the message with which a test fails when its program tries to connect to a, an
// address that the test does not provide. The message includes the code that would provide it.
// lacksDatabase is true if the test has a database to which the program has not connected.
func Refusal(a Address, lacksDatabase bool) string {
	by := map[string]string{"tcp": "TCP", "udp": "UDP", "unix": "a Unix socket", "ip": "a raw socket"}[a.Network]
	const format = "the program tries to connect to %s by %s, which the test does not provide. Nothing was sent."
	lines := []string{fmt.Sprintf(format, a, by)}
	serve := func(host string) {
		lines = append(lines,
			fmt.Sprintf("To stub it as an HTTP API, add this to Start: p.Serve(%q, deliverytest.Reply(`{}`))", host))
	}
	target := "ADDRESS"
	switch {
	case a.Network == "ip":
		return strings.TrimSuffix(lines[0], ".")
	case a.Network == "unix":
		target = strconv.Quote(a.Host)
	case a.Network == "udp":
	case usualServers[a.Port] != "":
		lines = append(lines, "To redirect the connection to the test's own server, "+usualServers[a.Port])
	case slices.Contains(mailPorts, a.Port):
		lines = append(lines, "To redirect the connection to the test's own mail server, call smtptest.Addr(p) in Start")
	case words.SQSHost.MatchString(a.Host):
		lines = append(lines, "To redirect the connection to the test's own SQS and SNS, "+sqsAdvice)
	case a.Port == localStackPort, a.Host == metadataHost:
		lines = append(lines, "If the program uses SQS or SNS, "+sqsAdvice)
		serve(a.String())
	case a.Port == 80, a.Port == 443:
		serve(a.Host)
	default:
		if lacksDatabase {
			lines = append(lines, fmt.Sprintf("If that is the program's database, add this to the Program: "+
				"Routes: map[string]string{%q: p.URL()}", a))
		}
		serve(a.String())
	}
	return strings.Join(append(lines,
		fmt.Sprintf("To redirect the connection to another server, add this to the Program: "+
			"Routes: map[string]string{%q: %s}", a, target),
		`To simulate a server that is down, use "" as the target`), "\n")
}
