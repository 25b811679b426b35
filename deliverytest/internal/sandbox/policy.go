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

// This file decides where an address leads.

// An Address is one that a program uses. Host is "localhost" for each address of the
// machine's loopback interface, and the path of a Unix socket, which has no Port.
type Address struct {
	Network string
	Host    string
	Port    int
}

const localhost = "localhost"

func (a Address) String() string {
	if a.Port == 0 {
		return a.Host
	}
	return net.JoinHostPort(a.Host, strconv.Itoa(a.Port))
}

// IsLocal reports whether a is a TCP port on the loopback interface.
func (a Address) IsLocal() bool { return a.Network == "tcp" && a.Host == localhost }

// IsPath reports whether a is that of a Unix socket.
func (a Address) IsPath() bool {
	return strings.HasPrefix(a.Host, "/") || strings.HasPrefix(a.Host, "@")
}

// Parse reads HOST, HOST:PORT, a URL with one of these, or the path of a socket. The result has no Network.
func Parse(text string) (a Address, err error) {
	if path := (Address{Host: text}); path.IsPath() {
		return path, nil
	}
	if !strings.Contains(text, "://") {
		text = "//" + text
	}
	u, err := url.Parse(text)
	if err == nil && u.Port() != "" {
		a.Port, err = net.LookupPort("tcp", u.Port())
	}
	if err != nil || u.Host == "" { // its error may quote a password
		return a, errors.New("does not have the form HOST or HOST:PORT")
	}
	a.Host = normalizeHost(u.Hostname())
	return a, nil
}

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

// A Route leads from an address, or from each port of a host, to another. That is empty if it is down.
type Route struct {
	From Address
	To   string
}

// A Policy holds what a test provides for one command.
type Policy struct {
	Routes []Route
	// Settings holds the environment and the arguments.
	Settings []string
	// Own returns the address of the handler, the proxy or the command that a stands for, and Usual
	// that of the run's server which usually has its port. Both return "" if there is none.
	Own   func(a Address) string
	Usual func(a Address) string
}

// A Decision says what becomes of a connection.
type Decision int

const (
	Refuse   Decision = iota // and fail the test
	Down                     // refuse it, as the test has asked
	Silence                  // refuse it, since it is for telemetry
	Keep                     // it goes where the program has said
	Redirect                 // it goes to another address
)

// Decide returns what becomes of a connection to a, and for [Redirect] its new address.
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
	case p.settingsHaveAddress(a):
		return Keep, ""
	case a.Network == "tcp" && p.Usual(a) != "":
		return Redirect, p.Usual(a)
	case p.settingsHavePort(a):
		return Keep, ""
	case words.TelemetryPort.MatchString(strconv.Itoa(a.Port)), words.TelemetryHost.MatchString(a.Host):
		return Silence, ""
	}
	return Refuse, ""
}

var loopbackAddress = regexp.MustCompile(`(?i)(?:(?:^|[^\w.-])(?:localhost|127(?:\.\d+){3}|0\.0\.0\.0|\[::1?\])|(?:^|=)):(\d+)\b`)

// settingsHaveAddress reports whether the settings have a, which must be on this machine.
func (p *Policy) settingsHaveAddress(a Address) bool {
	if a.Network != "unix" {
		return a.Host == localhost && slices.ContainsFunc(p.Settings, func(s string) bool {
			return hasPort(loopbackAddress, s, a.Port)
		})
	}
	path, err := regexp.Compile(`(?:^|[=:(,]|://)` + regexp.QuoteMeta(a.Host) + `(?:$|[?),:])`)
	if err != nil { // The path is not valid UTF-8.
		return false
	}
	return slices.ContainsFunc(p.Settings, path.MatchString)
}

// settingsHavePort reports whether a setting that is named like a port has that of a, which must be on this machine.
func (p *Policy) settingsHavePort(a Address) bool {
	return a.Host == localhost && hasPort(words.PortSetting, strings.Join(p.Settings, " "), a.Port)
}

func hasPort(pattern *regexp.Regexp, text string, port int) bool {
	return slices.ContainsFunc(pattern.FindAllStringSubmatch(text, -1), func(m []string) bool {
		return m[1] == strconv.Itoa(port)
	})
}

// usualServers says for each usual port how a test provides its server.
var usualServers = map[int]string{
	9092: "call kafkatest.Addr(p) in Start",
	5672: "call rabbitmqtest.URL(p) in Start",
	4222: "call natstest.URL(p) in Start",
	6379: "call redistest.Addr(p) in Start",
	3306: "add this to the Service: Database: mysqltest.Database",
}

// Refusal returns the text of the failure for a, with the lines that would provide it.
func Refusal(a Address) string {
	by := map[string]string{"tcp": "TCP", "udp": "UDP", "unix": "a Unix socket", "ip": "a raw socket"}[a.Network]
	lines := []string{fmt.Sprintf("the program tries to reach %s by %s, which the test does not provide. Nothing was sent.", a, by)}
	serve := func(host string) {
		lines = append(lines, fmt.Sprintf("If that speaks HTTP, add this to Start: p.Serve(%q, deliverytest.Reply(`{}`))", host))
	}
	target := "ADDRESS"
	switch {
	case a.Network == "ip":
		return strings.TrimSuffix(lines[0], ".")
	case a.Network == "unix":
		target = strconv.Quote(a.Host)
	case a.Network == "udp":
	case usualServers[a.Port] != "":
		lines = append(lines, "To lead it to the server of the run, "+usualServers[a.Port])
	case a.Port == 80, a.Port == 443:
		serve(a.Host)
	default:
		serve(a.String())
	}
	return strings.Join(append(lines,
		fmt.Sprintf("To lead it to another server, add this to the Program: Routes: map[string]string{%q: %s}", a, target),
		`With "" as its target, it is a server that is down`), "\n")
}
