package delivery

import (
	"context"
	"database/sql"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/rabbitmqtest"
)

// This file tests closed programs, with the one in testdata/pay.

const (
	chargedTwice = `the call POST pay.test/charges takes effect twice with \{"order": "o1", "\(query\).k": "xxxxx", "\(header\).Authorization": "xxxxx"\}`
	crashAtRow   = firstMessage + "^crash_at_INSERT"
	lostAnswer   = firstMessage + "^lost_answer"
)

// pay returns the case for a flaw of that program. edit, if set, changes its Program.
func pay(name, only, fails string, edit func(*testing.T, *deliverytest.Program)) testCase {
	flaw, _, _ := strings.Cut(name, " ")
	return testCase{name: "pay " + name, only: only, fails: fails, test: func(t *testing.T) {
		program := deliverytest.Program{Path: filepath.Join(os.Getenv(sourceVariable), "testdata/pay"), Env: []string{"FLAW=" + flaw}}
		if strings.HasPrefix(flaw, "server") {
			program.Port = 8080
		}
		if edit != nil {
			edit(t, &program)
		}
		deliverytest.Service[string]{
			Setup: func(db *sql.DB, _ string) error {
				_, err := db.Exec(`CREATE TABLE payments (id text PRIMARY KEY, state text)`)
				return err
			},
			Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
				p.Serve("pay.test", deliverytest.Reply(`{}`))
				if program.Port != 0 {
					url := "http://" + p.Addr(program.Port)
					return func(ctx context.Context, order string) error { return request(ctx, "POST", url, "", order) }, p.Run(program)
				}
				send := rabbitmqtest.Sender(p)
				return func(ctx context.Context, order string) error {
					return send(ctx, rabbitmqtest.Message{Key: "orders", Body: order})
				}, p.Run(program)
			},
		}.Messages(t, "o1", "o2")
	}}
}

// toOwnMail leads the mail of the program to a listener, which must get some.
func toOwnMail(t *testing.T, program *deliverytest.Program) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var bytes atomic.Int64
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			n, _ := io.Copy(io.Discard, conn)
			bytes.Add(n)
			conn.Close()
		}
	}()
	t.Cleanup(func() {
		if listener.Close(); bytes.Load() == 0 {
			t.Error("no mail has come")
		}
	})
	program.Routes = map[string]string{"mail.test:587": "smtp://" + listener.Addr().String()}
}

// portableCases run with each version of Go.
func portableCases() []testCase {
	return []testCase{
		pay("right", "", "", nil),
		pay("no-key", crashAtRow, chargedTwice, nil),
		pay("new-key", lostAnswer, chargedTwice+`.*Post "https://pay.test/charges\?k=xxxxx": EOF`, nil),
		pay("unknown", lostAnswer, `if the answer to POST pay.test/charges is lost, payments.state[^:]*: got "declined"`, nil),
		pay("budget", firstMessage+"^outage_at_POST", "if pay.test refuses each operation.*POST pay.test/charges never takes effect", nil),
		pay("mail", "", `tries to connect to mail.test:587 by TCP.*call smtptest.Addr\(p\).*Routes: map\[string\]string\{"mail.test:587": ADDRESS\}`, nil),
	}
}

func closedCases() []testCase {
	routes := func(from, to string) func(*testing.T, *deliverytest.Program) {
		return func(_ *testing.T, program *deliverytest.Program) { program.Routes = map[string]string{from: to} }
	}
	return append(portableCases(),
		pay("busy", "", "", nil),
		pay("relay", "", "", nil),
		pay("relay-no-key", firstMessage+"^(two_relays|crash_at_UPDATE)", "crashes before UPDATE payments, "+chargedTwice+".*relays of two replicas run at once, "+chargedTwice, nil),
		pay("server", unlessLong(crashAtRow), "", nil),
		pay("server-no-key", firstMessage+"^duplicate_race", "two replicas get message 1 at once, "+chargedTwice, nil),
		pay("afterwards", firstMessage+"^crash_at_POST", "POST pay.test/charges never takes effect", nil),
		pay("heartbeat", "", `also sends POST pay.test/beats while it is idle.*Add to Ignore: "call:POST pay.test/beats"`, nil),
		pay("datagram", "", "tries to connect to log.test:5140 by UDP", nil),
		pay("needs-cache", "", `exits as it starts.*Before that, the program tries to connect to localhost:6379`, nil),
		pay("tries-cache", "", `tries to connect to localhost:6379`, nil),
		pay("tries-cache that is down", duplicate, "", routes("localhost:6379", "")),
		pay("mail to a listener", duplicate, "", toOwnMail),
		pay("mail without a port", "", `the route from "mail.test": its target has no port`, routes("mail.test", "localhost")),
		pay("binary", "", "is a binary, so it can connect to any host", func(_ *testing.T, program *deliverytest.Program) { program.Path = os.Args[0] }),
		pay("server binary", "", "the port 8080 of a binary cannot be moved", func(_ *testing.T, program *deliverytest.Program) {
			program.Path, program.Open = os.Args[0], true
		}),
	)
}

// With isLong, TestClosed also has the programs built by each Go in DELIVERYLINT_TOOLCHAINS.
func TestClosed(t *testing.T) {
	_, postgres := server(t)
	source, _ := os.Getwd()
	env := []string{postgres, rabbit(t), sourceVariable + "=" + source}
	t.Run("local", func(t *testing.T) { runCases(t, closedCases(), isLong, env...) })
	var toolchains []string
	if isLong { // each compiles the clients again; the library's own tests close a smaller program with them
		toolchains = strings.Fields(os.Getenv("DELIVERYLINT_TOOLCHAINS"))
	}
	for _, toolchain := range toolchains {
		t.Run(toolchain, func(t *testing.T) {
			env := append(env[:3:3], "GOTOOLCHAIN="+toolchain)
			child{name: "pay mail", dir: t.TempDir(), env: env}.expect(t, "mail.test:587") // the others then share its compiled packages
			runCases(t, portableCases(), false, env...)
		})
	}
	t.Run("secrets", func(t *testing.T) {
		run := child{name: "pay new-key", only: "^(recorded|message_1)$/^lost_answer", dir: t.TempDir(), env: append(env[:3:3], record)}
		output := run.expect(t, "db.test:5432 leads to the database of the run.*"+chargedTwice, "-test.v")
		file, err := os.ReadFile(filepath.Join(run.dir, "testdata/deliverytest/TestChild.Messages.json"))
		if err != nil || !strings.Contains(string(file), `"call:POST pay.test/charges"`) || regexp.MustCompile("sk_live|Bearer").MatchString(output+string(file)) {
			t.Errorf("the call is not recorded, or its token shows: %v\n%s%s", err, file, output)
		}
	})
}
