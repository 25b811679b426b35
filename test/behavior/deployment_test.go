package behavior

import (
	"database/sql"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// A deployment is a running service of testdata/services, with a database and a broker of its own.
type deployment struct {
	script
	program, databaseURL string
	db                   *sql.DB
	bus                  bus
	log                  *os.File
	// These change with each start.
	process *exec.Cmd
	address string
}

// deploy builds the service in dir, applies its migrations and starts it.
func deploy(t *testing.T, dir string, sc script, postgres, rabbitMQ string) *deployment {
	d := &deployment{script: sc, program: filepath.Join(t.TempDir(), "service")}
	command(t, dir, 0, "go", "build", "-ldflags=-s -w", "-o", d.program, sc.Main)
	migrations, err := filepath.Glob(filepath.Join(dir, "migrations", "*.up.sql"))
	check(t, err)
	var ddl []string
	for _, name := range migrations {
		ddl = append(ddl, readFile(t, name))
	}
	d.db, d.databaseURL = newSchema(t, postgres, strings.Join(append(ddl, sc.Seed...), "\n;"))
	if sc.Stream != "" {
		d.bus = jetStreamBus(t, sc)
	} else {
		d.bus = rabbitMQBus(t, sc, rabbitMQ)
	}
	d.log, err = os.Create(d.program + ".log")
	check(t, err)
	t.Cleanup(func() {
		d.kill()
		check(t, d.log.Close())
		if t.Failed() {
			t.Logf("log of the service:\n%.1000s", readFile(t, d.log.Name()))
		}
	})
	d.start(t)
	return d
}

func (d *deployment) start(t *testing.T) {
	free, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	check(t, free.Close())
	d.address = free.Addr().String()
	cmd := exec.Command(d.program)
	cmd.Env = []string{"DATABASE_URL=" + d.databaseURL, "BROKER_URL=" + d.bus.link.url, "LISTEN_ADDR=" + d.address}
	cmd.Stdout, cmd.Stderr = d.log, d.log
	check(t, cmd.Start())
	d.process = cmd
	eventually(t, "health", http.StatusOK, func() int { return statusOf("GET", d.address+"/healthz") })
}

func (d *deployment) kill() {
	if d.process != nil {
		_ = d.process.Process.Kill()
		_ = d.process.Wait()
	}
}

// statusOf makes a request and returns its status, or 0 if there is no response.
func statusOf(method, target string) int {
	req, err := http.NewRequest(method, "http://"+target, nil)
	if err != nil {
		return 0
	}
	resp, err := (&http.Client{Timeout: patience}).Do(req)
	if err != nil {
		return 0
	}
	defer resp.Body.Close()
	return resp.StatusCode
}

// provoke injects the fault of each bug, and checks that exactly the bugs that are not fixed strike.
func (d *deployment) provoke(t *testing.T, fixed map[bugKind]bool) {
	for _, kind := range []bugKind{duplicate, checkThenAct, lateMessage} {
		b := d.Bugs[kind]
		switch kind {
		case duplicate:
			d.bus.deliver(b, b.Messages[0])
			d.bus.deliver(b, b.Messages[0])
		case checkThenAct: // the handler fails between its effect and its record, and later gets a duplicate
			d.failOnce(t, b.MarkerTable, "NOT DEFERRABLE")
			d.bus.deliver(b, b.Messages[0])
			d.bus.deliver(b, b.Messages[0])
		case lateMessage:
			d.bus.deliver(b, b.Messages[1])
			d.bus.deliver(b, b.Messages[0])
		}
		want := b.Observe.Buggy
		if fixed[kind] {
			want = b.Observe.Correct
		}
		if got := queryValue(t, d.db, b.Observe.SQL); got != want {
			t.Errorf("%s (fixed: %v): stored %s, want %s", kind, fixed[kind], got, want)
		}
	}
	d.provokeProducer(t, d.Bugs[dualWrite], fixed[dualWrite])
}

// provokeProducer first fails the commit, which must send no event. It then kills the service
// between its commit and the broker, which must lose none.
func (d *deployment) provokeProducer(t *testing.T, b bug, isFixed bool) {
	stored := func() string { return queryValue(t, d.db, b.Observe.SQL) }
	d.failOnce(t, b.Table, "INITIALLY DEFERRED")
	status := statusOf(b.Request.Method, d.address+b.Request.Path)
	if status != http.StatusInternalServerError || stored() != b.Observe.Initial {
		t.Fatalf("after a failed commit: status %d, stored %s", status, stored())
	}
	if d.bus.events() > 0 {
		if isFixed {
			t.Error("the fixed producer sent an event for a change that was rolled back")
		}
		return
	}
	if isFixed && queryValue(t, d.db, "SELECT count(*) FROM outbox") != "0" {
		t.Error("the fixed producer stored an event for a change that was rolled back")
	}

	d.bus.link.cut()
	go statusOf(b.Request.Method, d.address+b.Request.Path) // it may wait for the broker until it is killed
	eventually(t, "the change", b.Observe.Correct, stored)
	d.kill()
	d.bus.link.restore()
	d.start(t)
	if isFixed {
		eventually(t, "events after the restart", 1, d.bus.events)
	} else if d.bus.events() > 0 {
		t.Error("the producer has no fix, but lost no event")
	}
}

// failOnce makes the next change of a table fail. The timing of the constraint selects the
// statement or its commit.
func (d *deployment) failOnce(t *testing.T, table, timing string) {
	_, err := d.db.Exec(fmt.Sprintf(`
		CREATE SEQUENCE %[1]s;
		CREATE FUNCTION %[1]s() RETURNS trigger LANGUAGE plpgsql AS
			$$ BEGIN IF nextval('%[1]s') = 1 THEN RAISE 'injected fault'; END IF; RETURN NULL; END $$;
		CREATE CONSTRAINT TRIGGER %[1]s AFTER INSERT OR UPDATE ON %[2]s %[3]s FOR EACH ROW EXECUTE FUNCTION %[1]s()`,
		uniqueName(), table, timing))
	check(t, err)
}
