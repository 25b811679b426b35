package proof_test

import (
	"path/filepath"
	"testing"
)

// TestGenerated has the library test both generated outboxes and the inbox. With isLong, it has its default settings.
func TestGenerated(t *testing.T) {
	t.Parallel() // it mostly waits out the backoff of the relays
	newLab(t)
	nameMySQL(t)
	const tables = `CREATE TABLE orders (id varchar(9) PRIMARY KEY, state text NOT NULL); INSERT INTO orders VALUES ('e0', 'new'), ('e1', 'new');
		CREATE TABLE accounts (id varchar(9) PRIMARY KEY, cents bigint NOT NULL); INSERT INTO accounts VALUES ('e0', 0)`
	ask := func(t *testing.T, dir, database string, broker source, question string) {
		program := filepath.Join(t.TempDir(), "service")
		succeed(t, dir, "go", "build", "-o", program)
		s := subject{
			Commands:  [][2]string{{program, ""}},
			Schema:    append(readFiles(t, dir, "*/*.up.sql"), tables),
			MySQL:     database == "mysql",
			Broker:    broker,
			Questions: []string{question},
			Messages:  []string{entity(0), entity(1)},
		}
		if !isLong {
			s.Attempts = shortOutage
		}
		s.ask(t)
	}
	t.Run("fix", func(t *testing.T) {
		t.Parallel()
		dir := copyAsModule(t, "testdata/generated/aftercommit", "services/consume")
		succeed(t, dir, tool(t), "-fix", "-unsafe-fixes", "./...")
		ask(t, dir, "postgres", kafka, "Requests")
	})
	for name, database := range map[string]string{"called": "postgres", "called_mysql": "mysql"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := copyAsModule(t, "testdata/generated/called")
			succeed(t, dir, tool(t), "scaffold", "outbox", "-db", database, "-driver", "sql", "-broker", "amqp", "-migrations", "none")
			succeed(t, dir, tool(t), "scaffold", "inbox", "-db", database, "-driver", "sql", "-migrations", "none")
			ask(t, dir, database, rabbitMQ, "Messages")
		})
	}
}
