package proof_test

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/servers"
)

// pairSchema makes the mark of a row wait for an advisory lock.
const pairSchema = `
CREATE TABLE payments (account text);
CREATE TABLE accounts AS SELECT 'ann' AS id, 0 AS balance;
CREATE FUNCTION stall() RETURNS trigger AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NEW; END' LANGUAGE plpgsql;
CREATE TRIGGER stall BEFORE UPDATE ON outbox FOR EACH ROW EXECUTE FUNCTION stall();`

// TestProofPair runs the called outbox with the inbox of a fix. The relay is killed after
// each publish and before its mark, so the stream gets each message again.
func TestProofPair(t *testing.T) {
	t.Parallel()
	postgres := servers.Postgres(t)
	if postgres == "" {
		t.Skip("no PostgreSQL")
	}
	postgres += "&search_path=pair"
	tool, dir, program := tool(t), copyAsModule(t, "testdata/pair"), filepath.Join(t.TempDir(), "fixed")
	succeed(t, dir, tool, "scaffold", "outbox", "-db", "postgres", "-driver", "sql", "-broker", "nats")
	succeed(t, dir, tool, "-fix", "-unsafe-fixes", "./...")
	succeed(t, dir, tool, "-strict", "./...")
	succeed(t, dir, "go", "build", "-o", program)

	w := newRetryWorld(t)
	var err error
	w.db, err = sql.Open("pgx", postgres)
	w.check(err)
	defer w.db.Close()
	w.exec(t, "CREATE SCHEMA pair")
	defer w.exec(t, "DROP SCHEMA pair CASCADE")
	for _, name := range []string{"outbox/outbox.up.sql", "inbox/inbox.up.sql"} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		w.check(err)
		w.exec(t, string(text))
	}
	w.exec(t, pairSchema)

	payments := min(*schedules, 5)
	for range payments {
		w.payAndKillRelay(program, postgres)
		before := w.stored()
		w.check(<-w.spawn(t.Context(), program, "relay", postgres))
		if w.stored() == before {
			t.Fatal("the next relay did not send the unmarked row again")
		}
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	w.spawn(ctx, program, "consume", postgres)
	var info *jetstream.ConsumerInfo
	w.await("the credits", func() bool {
		consumer, err := w.stream.Consumer(t.Context(), "credits")
		if err != nil {
			return false
		}
		info = consumer.CachedInfo()
		// The server shows a new consumer before it has counted the pending messages.
		return info.Delivered.Consumer > 0 && info.NumPending == 0 && info.NumAckPending == 0
	})
	var credits int
	w.check(w.db.QueryRow("SELECT balance / 100 FROM accounts").Scan(&credits))
	fmt.Printf("outbox and inbox: %d payments, %d deliveries, %d credits\n", payments, info.Delivered.Consumer, credits)
	if int(info.Delivered.Consumer) < 2*payments || credits != payments {
		t.Errorf("got %d deliveries and %d credits, want %d and %d", info.Delivered.Consumer, credits, 2*payments, payments)
	}
}

func (w *retryWorld) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *retryWorld) payAndKillRelay(program, postgres string) {
	stall, err := w.db.Begin()
	w.check(err)
	defer stall.Rollback()
	_, err = stall.Exec("SELECT pg_advisory_xact_lock(1)")
	w.check(err)
	before := w.stored()
	ctx, kill := context.WithCancel(w.t.Context())
	defer kill()
	done := w.spawn(ctx, program, "pay", postgres)
	w.await("the publish", func() bool { return w.stored() > before })
	kill()
	<-done
}
