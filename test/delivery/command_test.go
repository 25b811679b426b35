package delivery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
)

// This file tests how a program is started and ended.

// fixedPort lies below the ports that the library and the system give out.
const fixedPort = 9158

func commandCases() []testCase {
	with := func(name string, l lockers, only, fails string, edit func(*deliverytest.Service[string])) testCase {
		return testCase{name: name, only: only, fails: fails, test: func(t *testing.T) {
			s := l.service()
			s.Timeout = 10 * time.Second
			if edit != nil {
				edit(&s)
			}
			l.test(t, s)
		}}
	}
	running := func(name string, program deliverytest.Program, fails string) testCase {
		return with(name, lockers{}, "", fails, func(s *deliverytest.Service[string]) {
			s.Start = func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
				if program.Path != "" && !filepath.IsAbs(program.Path) {
					program.Path = filepath.Join(os.Getenv(sourceVariable), program.Path)
				}
				return func(context.Context, string) error { return nil }, p.Run(program)
			}
		})
	}
	withJanitor := func(delay string) testCase {
		l := lockers{client: "nats", role: "relay", flaw: "none", env: []string{"TICK=1s"}}
		return with("a second command after "+delay, l, firstRequest+"^crash_at_publish", "", func(s *deliverytest.Service[string]) {
			s.Start = func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
				handle, err := l.start(p)
				env := []string{"ROLE=janitor", "DELAY=" + delay, "DATABASE=" + p.URL()}
				return handle, errors.Join(err, p.Run(deliverytest.Program{Path: os.Getenv(lockersVariable), Env: env, Open: true}))
			}
		})
	}
	occupied := lockers{client: "franz-go", role: "server", port: fixedPort + 1}
	return []testCase{
		with("a fixed port", lockers{client: "franz-go", role: "server", flaw: "mark-first", port: fixedPort}, firstRequest+"^(two_relays|failure_at_publish)",
			`These races are left out: "request race", "slow relay", "two relays".*`+receiptLost, nil),
		{name: "a fixed port that something else has", fails: "something else listens on the port", test: func(t *testing.T) {
			if listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", occupied.port)); err == nil {
				defer listener.Close()
			}
			occupied.test(t, occupied.service())
		}},
		with("no inherited variable", lockers{client: "nats", role: "none", flaw: "inspects"}, "",
			`the program exits as it starts, with exit status 1.*The last output of the program:\s+6 variables, SECRET=""\s+there is no role`, nil),
		with("another database", lockers{client: "franz-go", role: "server", env: []string{"DATABASE=postgres://127.0.0.1:1/none"}}, "",
			"request 1 fails: status 500.\\s+It has not connected to the address that the test has for the database", nil),
		with("another broker", lockers{client: "franz-go", role: "consumer", env: []string{"BROKER=127.0.0.1:1"}}, "",
			"subscribe to a broker.*has not connected to the address that the test has for the database and Kafka", nil),
		with("no RabbitMQ", lockers{client: "amqp", role: "consumer"}, "", "DELIVERYTEST_RABBITMQ is not set. Start a server", func(*deliverytest.Service[string]) {
			os.Unsetenv("DELIVERYTEST_RABBITMQ")
		}),
		with("a Sender without a program", lockers{}, "", "a Sender needs a program", func(s *deliverytest.Service[string]) {
			s.Start = func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
				send := kafkatest.Sender(p)
				return func(ctx context.Context, id string) error { return send(ctx, kafkatest.Message{Topic: "t", Body: id}) }, nil
			}
		}),
		with("a shorter outage", lockers{client: "nats", role: "relay", flaw: "gives-up"}, firstRequest+"^outage_at_publish", "", func(s *deliverytest.Service[string]) {
			s.Attempts = 2
		}),
		with("an accepted early acknowledgement", lockers{client: "amqp", role: "consumer", flaw: "auto-ack"}, "", "", func(s *deliverytest.Service[string]) {
			*s = s.Accept("early acknowledgement", "a test").Accept("fault: missing bookings", "a test").Accept("fault: lockers.free", "a test").Accept("fault: lockers.twice", "a test")
		}),
		withJanitor("1s"),
		withJanitor("4s"),
		with("a printed password", lockers{client: "nats", role: "talker"}, "", `connects to postgres://\w+:xxxxx@127`, nil),
		running("no path", deliverytest.Program{}, "the Program has no Path"),
		running("a missing path", deliverytest.Program{Path: "missing"}, "missing: no such file"),
		running("no main package", deliverytest.Program{Path: "."}, "holds the package delivery, and not a main package"),
		running("a variable without a value", deliverytest.Program{Path: "lockers", Env: []string{"A=1", "B"}}, "element 1 of Env"),
		running("a main package", deliverytest.Program{Path: "testdata/where"}, `exits as it starts.*runs beside go.mod`),
	}
}

// TestNoOrphans checks that neither a program nor its child outlives a test, even one that is killed.
func TestNoOrphans(t *testing.T) {
	t.Parallel()
	_, postgres := server(t)
	lockers := buildLockers(t)
	for _, isKilled := range []bool{true, false} { // the second drops the databases of the first
		file := filepath.Join(t.TempDir(), "pids")
		pids := func() []string {
			text, _ := os.ReadFile(file)
			return strings.Fields(string(text))
		}
		run := child{name: orphans.name, only: crashInWork, dir: t.TempDir(), env: []string{postgres, lockers, record, "PIDS=" + file}}
		if isKilled {
			cmd := run.command()
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			eventually(t, "the programs start", func() bool { return len(pids()) >= 6 })
			cmd.Process.Kill()
			cmd.Wait()
		} else {
			run.expect(t, "")
		}
		if len(pids()) < 6 {
			t.Fatalf("only these processes have run: %v", pids())
		}
		for _, pid := range pids() {
			eventually(t, "the process "+pid+" ends", func() bool { return !isRunning(pid) })
		}
	}
}

var orphans = testCase{name: "orphans", test: func(t *testing.T) {
	l := lockers{client: "nats", role: "consumer", flaw: "inspects", env: []string{"PIDS=" + os.Getenv("PIDS")}}
	l.test(t, l.service())
}}

// isRunning is false for a process that only waits to be reaped, as it may for good in a container.
func isRunning(pid string) bool {
	number, _ := strconv.Atoi(pid)
	status, _ := os.ReadFile("/proc/" + pid + "/stat")
	process, err := os.FindProcess(number)
	return cmp.Or(err, process.Signal(syscall.Signal(0))) == nil && !strings.Contains(string(status), ") Z ")
}
