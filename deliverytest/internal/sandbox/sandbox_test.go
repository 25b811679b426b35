package sandbox

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestDecide(t *testing.T) {
	route := func(from, to string) Route {
		a, _ := Parse(from)
		return Route{a, to}
	}
	policy := Policy{
		Routes: []Route{route("cache.test:6379", "cache"), route("Mail.test", ""), route("mail.test:25", "smtp"), route("pay.test", ""), route("localhost:5672", "real"), route("/run/a.sock", "/run/a.sock")},
		Settings: []string{
			"A=http://127.0.0.1:7001/x", "B=localhost:7002,[::1]:7003", "C_PORT=7004", "-port", "7005", "D=:7006", "E=unix:///run/b.sock", "F=user:pw@tcp(127.0.0.1:7007)/db",
			"REPORT_INTERVAL=7010", `M={"port":7008}`, "G=remote.test:7011", "H=notlocalhost:7012", "I=localhost:70130", "J=/var/run/c.sock", "K=http://localhost:8081", "DB_PORT=5432", "L=localhost:9092",
			"N=nats://localhost:4222", "REDIS_PORT=6379", "O=amqp://127.0.0.1:5672",
		},
		Own: func(a Address) string {
			return map[string]string{"localhost:8081": "own", "pay.test:443": "own"}[a.String()]
		},
		Usual: func(a Address) string { return map[int]string{5432: "usual", 9092: "usual"}[a.Port] },
	}
	for want, addresses := range map[string]string{
		"keep":    "localhost:7001 127.0.0.1:7002 [::1]:7003 :7004 0.0.0.0:7005 udp/localhost:7006 localhost:7007 localhost:7008 unix//run/a.sock unix//run/b.sock",
		"refuse":  "localhost:4222 localhost:6379 localhost:7010 remote.test:7011 localhost:7011 localhost:7012 localhost:7013 remote.test:7001 remote.test:7004 cache.test:6380 udp/db.test:5432 unix//run/c.sock notsentry.io:443 localhost:8200",
		"down":    "mail.test:587 MAIL.test.:465 pay.test:8443",
		"silence": "collector:4317 localhost:4318 udp/localhost:8125 o1.ingest.sentry.io:443 unix//dev/log",
		"cache":   "cache.test:6379",
		"real":    "127.0.0.1:5672",
		"smtp":    "mail.test:25",
		"own":     "127.0.0.1:8081 pay.test:443",
		"usual":   "db.test:5432 localhost:5432 localhost:9092 192.0.2.1:9092",
	} {
		for _, text := range strings.Fields(addresses) {
			network, address, hasNetwork := strings.Cut(text, "/")
			if !hasNetwork {
				network, address = "tcp", text
			}
			decision, to := policy.Decide(new(Network).address(network, address))
			if got := map[Decision]string{Refuse: "refuse", Down: "down", Silence: "silence", Keep: "keep", Redirect: to}[decision]; got != want {
				t.Errorf("%s: got %s, want %s", text, got, want)
			}
		}
	}
}

func TestRefusal(t *testing.T) {
	for a, want := range map[Address]string{
		{"tcp", "pay.test", 443}:   `p.Serve("pay.test", `,
		{"tcp", "localhost", 8081}: `p.Serve("localhost:8081", `,
		{"tcp", "mq.test", 5672}:   "call rabbitmqtest.URL(p)",
		{"tcp", "mail.test", 465}:  "call smtptest.Addr(p)",
		{"udp", "ntp.test", 123}:   `Routes: map[string]string{"ntp.test:123": ADDRESS}`,
		{"unix", "/run/a.sock", 0}: `Routes: map[string]string{"/run/a.sock": "/run/a.sock"}`,
	} {
		if got := Refusal(a, false); !strings.Contains(got, want) {
			t.Errorf("%v: %s\nlacks %s", a, got, want)
		}
	}
}

// A test that does not use smtptest may pass the address of its own mail server.
func TestOwnMailServer(t *testing.T) {
	none := func(Address) string { return "" }
	for _, port := range mailPorts {
		a := Address{"tcp", "localhost", port}
		p := Policy{Settings: []string{"SMTP_ADDR=" + a.String()}, Own: none, Usual: none}
		if got, _ := p.Decide(a); got != Keep {
			t.Errorf("%v gets the decision %d", a, got)
		}
	}
}

func TestRefusalOfSQS(t *testing.T) {
	for a, want := range map[Address]bool{
		{"tcp", "sqs.eu-west-1.amazonaws.com", 443}: true,
		{"tcp", "sns.us-east-1.amazonaws.com", 443}: true,
		{"tcp", "localstack", localStackPort}:       true,
		{"tcp", metadataHost, 80}:                   true,
		{"tcp", "s3.eu-west-1.amazonaws.com", 443}:  false,
	} {
		if got := Refusal(a, false); strings.Contains(got, "call sqstest.URL(p)") != want {
			t.Errorf("%v: %s", a, got)
		}
	}
}

func TestDatabaseOnAnotherPort(t *testing.T) {
	const route = `Routes: map[string]string{"localhost:5434": p.URL()}`
	a := Address{"tcp", "localhost", 5434}
	if got := Refusal(a, true); !strings.HasSuffix(strings.Split(got, "\n")[1], route) {
		t.Errorf("the first advice is not the route:\n%s", got)
	}
	if got := Refusal(a, false) + Refusal(Address{"tcp", "pay.test", 443}, true); strings.Contains(got, "p.URL()") {
		t.Errorf("the route is advised for another server:\n%s", got)
	}
	for _, url := range []string{"postgres://u:p@127.0.0.1:4000/d?sslmode=disable", "u:p@tcp(127.0.0.1:4000)/d?parseTime=true"} {
		if got, err := Parse(url); err != nil || got.String() != "localhost:4000" {
			t.Errorf("%s leads to %v, %v", url, got, err)
		}
	}
}

func TestUnknownGo(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "verify.go"), []byte("package x509\n\nfunc (c *Request) Verify() {}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := Overlay(dir, []Package{{ImportPath: "crypto/x509", Dir: dir, GoFiles: []string{"verify.go"}}})
	if err == nil || !strings.Contains(err.Error(), "lacks Certificate.Verify") || !strings.Contains(err.Error(), "this version of Go") {
		t.Errorf("got %v", err)
	}
}
