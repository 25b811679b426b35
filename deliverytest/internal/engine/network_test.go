//go:build go1.25

package engine

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sandbox"
)

// newHost returns the host of one command, in a process that is starting and has a broker.
func newHost(t *testing.T) (*Test, *sandboxOwner, string) {
	test := newTest(&Spec{Database: databaseBackend}, newFakeMachine(), newPool())
	r, err := test.newRun(nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.close)
	p, _ := r.newProcess()
	_, brokerAddr := p.Attach(new(brokerConfig).backend())
	return test, &sandboxOwner{p, map[int]int{}}, brokerAddr
}

func address(t *testing.T, text string) sandbox.Address {
	a, err := sandbox.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	a.Network = "tcp"
	return a
}

func TestRefusedConnections(t *testing.T) {
	for _, c := range []struct {
		name, address string
		decision      sandbox.Decision
		// isKilled ends the process before the connection, and listensOn is a port that the program opens after it.
		isKilled  bool
		listensOn int
		fails     bool
	}{
		{name: "another host", address: "mail.example:25", fails: true},
		{name: "telemetry", address: "sentry.example:443", decision: sandbox.Silence},
		{name: "a local port", address: "localhost:9000", fails: true},
		{name: "its own port before it listens", address: "localhost:9000", listensOn: 9000},
		{name: "the database", address: "db.example:5432", fails: true},
		{name: "the database while the process is killed", address: "db.example:5432", isKilled: true},
	} {
		_, h, _ := newHost(t)
		if c.isKilled {
			h.run.locked(h.end)
		}
		h.Refused(address(t, c.address), c.decision)
		if c.listensOn != 0 {
			h.Listen(c.listensOn)
		}
		h.run.locked(h.run.checkRefused)
		if err := h.run.err(); (err != nil) != c.fails {
			t.Errorf("%s: the run has the problem %v", c.name, err)
		}
	}
}

func TestEnvironmentOfServers(t *testing.T) {
	_, h, _ := newHost(t)
	if env := h.environment(Command{}); env == nil || len(env) > 0 {
		t.Errorf("without variables, the environment is %#v", env)
	}
	backend := new(brokerConfig).backend()
	backend.Env = []string{"KEY=made-up", "REGION=north"}
	h.Attach(backend)
	cmd := exec.Cmd{Env: h.environment(Command{Env: []string{"REGION=south"}})}
	env := cmd.Environ()
	if !slices.Contains(env, "KEY=made-up") || !slices.Contains(env, "REGION=south") || slices.Contains(env, "REGION=north") {
		t.Errorf("the environment is %q", env)
	}
}

func TestAddresses(t *testing.T) {
	test, h, brokerAddr := newHost(t)
	_, apiAddr := h.Attach(apiBackend)
	h.Listen(8080)
	for text, want := range map[string]string{
		"pay.example:443": apiAddr, "pay.example:8443": "", brokerAddr: brokerAddr,
		"localhost:8080": h.Addr(8080), "other.example:8080": "", "localhost:9000": "",
	} {
		if got := h.resolveOwn(address(t, text)); got != want {
			t.Errorf("%s leads to %q, want %q", text, got, want)
		}
	}

	databaseAddr := h.resolveUsual(address(t, "db.example:5432"))
	if _, want := h.Attach(databaseBackend); databaseAddr != want {
		t.Errorf("the database's default port leads to %q, want %q", databaseAddr, want)
	}
	if got := h.resolveUsual(address(t, "cache.example:6379")); got != "" {
		t.Errorf("the default port of a server that the test lacks leads to %q", got)
	}
	if notes := test.Notes(); len(notes) != 1 || !strings.HasPrefix(notes[0], "db.example:5432 leads to the database") {
		t.Errorf("got the notes %q", notes)
	}

	second := &sandboxOwner{h.Process, map[int]int{}}
	if first, other := h.Listen(8080), second.Listen(8080); first == other || second.Listen(8080) != other {
		t.Errorf("two commands that listen on one port get the ports %d and %d", first, other)
	}
}

func TestRoutes(t *testing.T) {
	_, h, brokerAddr := newHost(t)
	for _, c := range []struct{ from, to, want string }{
		{"queue.example", brokerAddr, brokerAddr},
		{"down.example:80", "", ""},
		{"/run/a.sock", "/run/a.sock", "/run/a.sock"},
		{"/run/a.sock", brokerAddr, "a Unix socket can only lead to itself"},
		{"queue.example", "127.0.0.1", "its target has no port"},
	} {
		route, err := h.route(c.from, c.to)
		got := route.To
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("from %s to %q: got %q, want %q", c.from, c.to, got, c.want)
		}
	}
}

func TestRoutesToTLS(t *testing.T) {
	_, h, _ := newHost(t)
	plain, secure := new(brokerConfig).backend(), new(brokerConfig).backend()
	plain.TLS, secure.Port = secure, 465
	_, plainAddr := h.Attach(plain)
	_, secureAddr := h.Attach(secure)
	route := func(from, to string) sandbox.Route { return sandbox.Route{From: address(t, from), To: to} }
	policy := sandbox.Policy{Own: h.resolveOwn, Routes: h.withTLSRoutes([]sandbox.Route{
		route("a.example:465", plainAddr), route("a.example:26", plainAddr), route("b.example", plainAddr),
		route("c.example", plainAddr), route("c.example:465", "127.0.0.1:9"),
	})}
	for from, want := range map[string]string{
		"a.example:465": secureAddr, "a.example:26": plainAddr, "b.example:465": secureAddr, "b.example:587": plainAddr,
		"c.example:465": "127.0.0.1:9",
	} {
		if _, got := policy.Decide(address(t, from)); got != want {
			t.Errorf("%s leads to %q, want %q", from, got, want)
		}
	}
}
