package proof_test

import (
	"path/filepath"
	"testing"
)

// TestGenerated has the library test both generated outboxes and the inbox. With isLong, it has its default settings.
func TestGenerated(t *testing.T) {
	t.Parallel() // it mostly waits out the backoff of the relays
	newLab(t)
	tables := append(readFiles(t, ".", "services/schema.sql"), `INSERT INTO orders VALUES ('e0', 'new'), ('e1', 'new'); INSERT INTO accounts VALUES ('e0', 0)`)
	ask := func(t *testing.T, dir string, broker source, question string) {
		program := filepath.Join(t.TempDir(), "service")
		succeed(t, dir, "go", "build", "-o", program)
		s := subject{
			Commands:  [][2]string{{program, ""}},
			Schema:    append(readFiles(t, dir, "*/*.up.sql"), tables...),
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
		ask(t, dir, kafka, "Requests")
	})
	t.Run("called", func(t *testing.T) {
		t.Parallel()
		dir := copyAsModule(t, "testdata/generated/called")
		succeed(t, dir, tool(t), "scaffold", "outbox", "-db", "postgres", "-driver", "sql", "-broker", "amqp", "-migrations", "none")
		succeed(t, dir, tool(t), "scaffold", "inbox", "-db", "postgres", "-driver", "sql", "-migrations", "none")
		ask(t, dir, rabbitMQ, "Messages")
	})
}
