package scaffold_test

import (
	"flag"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"

	generator "github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// written is something that deliverylint writes.
type written struct{ kind, db, driver, broker string }

func (w written) dir() string {
	if w.kind == "inbox" {
		return filepath.Join(w.db, w.driver, "inbox")
	}
	return filepath.Join(w.db, w.driver, w.broker, "outbox")
}

// combinations are all databases with all drivers, and all brokers once.
func combinations() []written {
	drivers := map[string][]string{
		"postgres": {"sql", "pgx", "sqlx", "gorm", "bun"},
		"mysql":    {"sql", "sqlx", "gorm"},
		"sqlite":   {"sql", "sqlx", "gorm", "bun"},
	}
	var all []written
	for _, db := range []string{"postgres", "mysql", "sqlite"} {
		for _, driver := range drivers[db] {
			all = append(all, written{"outbox", db, driver, "nats"}, written{"inbox", db, driver, ""})
		}
	}
	for _, broker := range []string{"kafka", "kafka-go", "sarama", "amqp", "watermill", "custom"} {
		all = append(all, written{"outbox", "postgres", "sql", broker})
	}
	return all
}

// scaffold writes packages with their tests. The command would also analyze the whole module for each inbox.
func scaffold(t *testing.T, module string, list ...written) {
	t.Helper()
	for _, w := range list {
		spec := generator.Spec{Kind: w.kind, DB: w.db, Driver: w.driver, Broker: w.broker}
		plan, err := generator.NewPlan(generator.Options{Spec: spec, Dir: filepath.Join(module, w.dir()), Tests: true})
		must(t, err)
		must(t, generator.Write(plan.Files, false, plan.Edits...))
	}
}

// TestWritten checks what is written for each combination, and runs its tests. It runs alone,
// and leaves the libraries in the caches of the compiler and the linters for the parallel tests.
func TestWritten(t *testing.T) {
	tool, dir := build(t), module(t)
	scaffold(t, dir, combinations()...)
	t.Run("gofmt", func(t *testing.T) {
		if out := run(t, dir, nil, "gofmt", "-l", "."); out != "" {
			t.Error(out)
		}
	})
	t.Run("vet", func(t *testing.T) { run(t, dir, nil, "go", "vet", "./...") })
	t.Run("deliverylint", func(t *testing.T) {
		install(t, filepath.Join(dir, "handlers"), "handlers.go")
		run(t, dir, nil, tool, "./...")
	})
	t.Run("staticcheck", func(t *testing.T) {
		run(t, dir, nil, staticcheck(t), "./postgres/...", "./mysql/...")
		// It takes a minute to read a SQLite in Go, which the tests import.
		run(t, dir, nil, staticcheck(t), "-tests=false", "./sqlite/...")
	})
	t.Run("tests", func(t *testing.T) {
		install(t, filepath.Join(dir, "clients"), "clients_test.go")
		t.Log(run(t, dir, services(t), "go", "test", "-vet=off", "./..."))
	})
}

var (
	measure = flag.Bool("throughput", false, "measure the relay's throughput")
	rate    = regexp.MustCompile(`([0-9.]+) rows/s`)
)

// bar is how many rows a second the relay has to move, on two cores.
const bar = 5000

// TestThroughput prints how many rows a second a relay moves from PostgreSQL to
// JetStream. It is a measure, so it runs when it is asked for.
func TestThroughput(t *testing.T) {
	if !*measure {
		t.Skip("make relay measures")
	}
	dir, env := module(t), services(t, "fsync=on")
	if env[0] == "TEST_DATABASE_URL=" {
		t.Skip("no PostgreSQL")
	}
	for _, driver := range []string{"sql", "pgx"} {
		w := written{"outbox", "postgres", driver, "nats"}
		scaffold(t, dir, w)
		out := run(t, dir, env, "go", "test", "./"+filepath.ToSlash(w.dir()), "-run", "^$", "-bench", "NATS", "-benchtime", "20000x")
		m := rate.FindStringSubmatch(out)
		if m == nil {
			t.Fatalf("no figure in\n%s", out)
		}
		n, err := strconv.ParseFloat(m[1], 64)
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("relay, PostgreSQL by %s to JetStream: %.0f rows/s", driver, n)
		if n < bar {
			t.Errorf("that is less than %d", bar)
		}
	}
}
