package scaffold_test

import (
	"bufio"
	"context"
	"database/sql"
	"encoding/json"
	"flag"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/servers"
)

var seed = flag.Uint64("seed", 1, "the seed of the programs that TestDifferential generates")

// TestDifferential generates handlers for each driver. One with a hazard must
// be declined for that reason, and every other one fixed. Under concurrent
// messages, the fixed program must then store and return what the original did, even if
// it gets each message twice. Each of the families then varies the control flow instead.
func TestDifferential(t *testing.T) {
	t.Parallel()
	tool, postgres := build(t), servers.Postgres(t)
	for i, d := range dialects {
		for _, f := range families {
			if slices.Contains(f.drivers, d.driver) {
				t.Run(f.name+"-"+d.driver, func(t *testing.T) {
					t.Parallel()
					testControlFlow(t, tool, postgres, f, d, rand.New(rand.NewPCG(*seed, uint64(i))))
				})
			}
		}
		t.Run(d.driver, func(t *testing.T) {
			t.Parallel()
			db, dsn := shopDatabase(t, d.db, postgres)
			flows := generateFlows(rand.New(rand.NewPCG(*seed, uint64(i))), d)
			dir := flowModule(t, d, flows)
			run(t, dir, nil, "go", "build", "-o", "before", ".")
			run(t, dir, nil, tool, "scaffold", "inbox", "-db", d.db, "-driver", d.driver, "-dir", "inbox")
			_ = exec.Command(tool, "-C", dir, "-fix", "-unsafe-fixes", "./...").Run() // findings set the exit code
			run(t, dir, nil, "go", "build", "-o", "after", ".")

			reasons := declined(t, tool, dir)
			var names, duplicates []string
			for _, f := range flows {
				file := f.name + ".go"
				text, reason := read(t, filepath.Join(dir, file)), reasons[file]
				isFixed := strings.Contains(text, "inbox.")
				if isFixed != (f.reason == "") || isFixed && reason != "" || !strings.Contains(reason, f.reason) {
					t.Errorf("%s: the reason is %q, want %q:\n%s", f.name, reason, f.reason, text)
				}
				if names = append(names, f.name); isFixed {
					duplicates = append(duplicates, f.name)
				}
				if isFixed && strings.Contains(text, "StoreContext") {
					t.Errorf("%s: the fix leaves an unused function:\n%s", f.name, text)
				}
			}

			for _, file := range []string{"schema.sql", "inbox/inbox.up.sql"} {
				_, err := db.Exec(strings.ReplaceAll(read(t, filepath.Join(dir, file)), "CREATE TABLE orders", "CREATE TABLE IF NOT EXISTS orders"))
				must(t, err)
			}
			before := runFlows(t, filepath.Join(dir, "before"), db, dsn, names, nil)
			if !slices.ContainsFunc(before.rows, func(row string) bool { return strings.HasPrefix(row, "entry:") }) {
				t.Errorf("the original stored no entry: %+v", before)
			}
			after := runFlows(t, filepath.Join(dir, "after"), db, dsn, names, duplicates)
			if before.errors != after.errors {
				t.Errorf("the errors differ:\nbefore %s\nafter  %s", before.errors, after.errors)
			}
			if !slices.Equal(before.rows, after.rows) {
				t.Errorf("the rows differ:\nbefore %s\nafter  %s", before.rows, after.rows)
			}
		})
	}
}

// declined returns the reasons why the findings in each file of dir have no fix.
func declined(t *testing.T, tool, dir string) map[string]string {
	out, _ := exec.Command(tool, "-C", dir, "-f", "json", "-enable", "missinginbox", "./...").Output()
	var report struct {
		Findings []struct {
			File, Rule string
			NoFix      struct{ Reason string }
		}
	}
	must(t, json.Unmarshal(out, &report))
	reasons := map[string]string{}
	for _, f := range report.Findings {
		reasons[filepath.Base(f.File)] += f.Rule + ": " + f.NoFix.Reason + "\n"
	}
	return reasons
}

// flowModule writes a program with one file for each flow.
func flowModule(t *testing.T, d dialect, flows []flow) string {
	dir := module(t)
	write(t, filepath.Join(dir, ".deliverylint.yml"), "messages: {example.com/written.Event: {id: ID}}\n")
	install(t, dir, "differential/main.go")
	files := map[string]string{"service.go": serviceFile(d, flows)}
	for _, f := range flows {
		files[f.name+".go"] = flowFile(driverImport(f.code), f.code)
	}
	writeProgram(t, dir, d, files)
	return dir
}

// A flowOutcome is what a run has returned, stored and sent, each in sorted order.
type flowOutcome struct {
	errors         string
	rows, messages []string
}

// runFlows resets the tables and runs a program until its outbox is empty.
func runFlows(t *testing.T, program string, db *sql.DB, dsn string, flows, duplicates []string) (o flowOutcome) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute+time.Duration(len(flows))*time.Second)
	defer cancel()
	_, _ = db.Exec("DELETE FROM seats") // only PostgreSQL has it
	_, err := db.Exec("DELETE FROM orders; DELETE FROM accounts; DELETE FROM entries; INSERT INTO orders VALUES ('taken');" +
		"INSERT INTO accounts VALUES ('" + strings.Join(flows, "', 0), ('") + "', 0)")
	must(t, err)
	url := jetStream(t)
	conn, err := nats.Connect(url, nats.Timeout(time.Minute))
	must(t, err)
	defer conn.Close()
	js, err := jetstream.New(conn)
	must(t, err)
	stream, err := js.CreateStream(ctx, jetstream.StreamConfig{Name: "orders", Subjects: []string{"orders", "orders.*"}})
	must(t, err)

	cmd := exec.CommandContext(ctx, program)
	cmd.Env = []string{"DSN=" + dsn, "NATS_URL=" + url, "FLOWS=" + strings.Join(flows, " "), "DUPLICATES=" + strings.Join(duplicates, " ")}
	cmd.Stderr = os.Stderr
	stdin, err := cmd.StdinPipe()
	must(t, err)
	stdout, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	o.errors, _ = bufio.NewReader(stdout).ReadString('\n')
	_, noOutbox := db.Exec("SELECT 1 FROM outbox")
	for noOutbox == nil && ctx.Err() == nil && len(column(t, db, "SELECT 'waiting' FROM outbox WHERE published_at IS NULL")) > 0 {
		time.Sleep(50 * time.Millisecond)
	}
	stdin.Close()
	must(t, cmd.Wait())

	info, err := stream.Info(ctx)
	must(t, err)
	for i := range info.State.Msgs {
		m, err := stream.GetMsg(ctx, i+1)
		must(t, err)
		o.messages = append(o.messages, m.Subject+":"+string(m.Data))
	}
	o.rows = column(t, db, "SELECT concat('order:', id) FROM orders UNION ALL SELECT concat('entry:', id) FROM entries UNION ALL SELECT concat(id, '=', n) FROM accounts")
	slices.Sort(o.messages)
	slices.Sort(o.rows)
	return o
}

func column(t *testing.T, db *sql.DB, query string) (values []string) {
	rows, err := db.Query(query)
	must(t, err)
	defer rows.Close()
	for rows.Next() {
		values = append(values, "")
		must(t, rows.Scan(&values[len(values)-1]))
	}
	must(t, rows.Err())
	return values
}
