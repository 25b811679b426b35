package proof_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/deliverylint/deliverylint/test/servers"
)

// retryStories are the categories that TestProofRetries shows.
var retryStories = []string{"outboxrelay/not-locked", "effectunkeyed/no-idempotency-key", "poisonretry/unbounded"}

const cancellation = `{"ID": "m1", "Charge": "ch_1"}`

func TestProofRetries(t *testing.T) {
	t.Parallel()
	postgres := servers.Postgres(t)
	if postgres == "" {
		t.Skip("no PostgreSQL")
	}
	tool, dir := tool(t), copyAsModule(t, "testdata/retries")
	enable := "-enable=" + strings.Join(retryStories, ",")
	wrong, fixed := filepath.Join(t.TempDir(), "wrong"), filepath.Join(t.TempDir(), "fixed")
	reported := output(t, dir, tool, enable, "./...")
	succeed(t, dir, "go", "build", "-o", wrong)
	output(t, dir, tool, enable, "-fix", "-unsafe-fixes", "./...")
	succeed(t, dir, tool, enable, "./...")
	succeed(t, dir, tool, "./...")
	succeed(t, dir, "go", "build", "-o", fixed)

	for i, story := range []struct {
		counts        string
		run           func(t *testing.T, program string) int
		before, after int
	}{
		{"publishes of one event by two relays", func(t *testing.T, program string) int { return runTwoRelays(t, program, postgres) }, 2, 1},
		{"refunds of one order after a crash", crashDuringRefund, 2, 1},
		{"valid messages handled behind a bad one", sendPoison, 0, 1},
	} {
		t.Run(retryStories[i], func(t *testing.T) {
			if !strings.Contains(reported, retryStories[i]) {
				t.Errorf("not among the findings:\n%s", reported)
			}
			before, after := story.run(t, wrong), story.run(t, fixed)
			fmt.Printf("%s: %d %s, %d after -fix\n", retryStories[i], before, story.counts, after)
			if before != story.before || after != story.after {
				t.Errorf("want %d before the fix and %d after it", story.before, story.after)
			}
		})
	}
}

// A retryWorld is a JetStream server with one stream.
type retryWorld struct {
	world
	t      *testing.T
	stream jetstream.Stream
}

func newRetryWorld(t *testing.T, messages ...string) *retryWorld {
	t.Helper()
	w := &retryWorld{t: t}
	w.startNATS(t)
	var err error
	if w.stream, err = w.js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "EVENTS", Subjects: []string{"orders.>"}}); err != nil {
		t.Fatal(err)
	}
	for _, m := range messages {
		if _, err := w.js.Publish(t.Context(), "orders.cancelled", []byte(m)); err != nil {
			t.Fatal(err)
		}
	}
	return w
}

// spawn runs a role of the program until it ends or ctx is done, and delivers its result.
func (w *retryWorld) spawn(ctx context.Context, program, role, peer string) <-chan error {
	cmd := exec.CommandContext(ctx, program, role, w.nats.ClientURL(), peer)
	cmd.Stderr = os.Stderr
	done := make(chan error, 1)
	var running sync.WaitGroup
	running.Go(func() { done <- cmd.Run() })
	w.t.Cleanup(running.Wait)
	return done
}

func (w *retryWorld) await(what string, done func() bool) {
	w.t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !done(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			w.t.Fatalf("timed out waiting for %s", what)
		}
	}
}

func (w *retryWorld) stored() int {
	info, err := w.stream.Info(w.t.Context())
	if err != nil {
		w.t.Fatal(err)
	}
	return int(info.State.Msgs)
}

// progress returns the number of deliveries, and of messages that are settled.
func (w *retryWorld) progress() (deliveries, settled uint64) {
	consumer, err := w.stream.Consumer(w.t.Context(), "refunds")
	if err != nil {
		return 0, 0 // the program has yet to create it
	}
	return consumer.CachedInfo().Delivered.Consumer, consumer.CachedInfo().AckFloor.Stream
}

// runTwoRelays starts a second relay while the first is between its publish and its mark.
func runTwoRelays(t *testing.T, program, postgres string) int {
	w := newRetryWorld(t)
	var err error
	if w.db, err = sql.Open("pgx", postgres); err != nil {
		t.Fatal(err)
	}
	defer w.db.Close()
	w.exec(t, `CREATE TABLE refund_outbox AS SELECT 1 AS id, 'cancelled' AS body`)
	defer w.exec(t, `DROP TABLE refund_outbox`)
	stall, err := w.db.Begin()
	if err != nil {
		t.Fatal(err)
	}
	defer stall.Rollback()
	if _, err := stall.Exec(`LOCK refund_outbox IN SHARE MODE`); err != nil { // blocks only the mark
		t.Fatal(err)
	}
	first := w.spawn(t.Context(), program, "relay", postgres)
	w.await("the first publish", func() bool { return w.stored() == 1 })
	second := w.spawn(t.Context(), program, "relay", postgres)
	w.await("the second relay", func() bool { return len(second) > 0 || w.stored() > 1 })
	if err := errors.Join(stall.Rollback(), <-first, <-second); err != nil {
		t.Fatal(err)
	}
	return w.stored()
}

// A provider is a payment service that honors idempotency keys.
type provider struct {
	mu   sync.Mutex
	keys []string // one for each refund
}

func (p *provider) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if key := r.Header.Get("Idempotency-Key"); key == "" || !slices.Contains(p.keys, key) {
		p.keys = append(p.keys, key)
	}
}

// refunds returns the number of refunds, or 2 if a slow acknowledgement has caused more.
func (p *provider) refunds() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return min(len(p.keys), 2)
}

// crashDuringRefund kills the consumer before the provider answers, and starts another.
func crashDuringRefund(t *testing.T, program string) int {
	w, bank := newRetryWorld(t, cancellation), new(provider)
	ctx, kill := context.WithTimeout(t.Context(), 2*time.Minute)
	defer kill()
	dead := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		bank.ServeHTTP(rw, r)
		kill()
		<-dead
	}))
	defer server.Close()
	<-w.spawn(ctx, program, "consumer", server.URL)
	close(dead)
	if bank.refunds() != 1 {
		t.Fatal("the consumer ended before its refund")
	}
	w.spawn(t.Context(), program, "consumer", server.URL)
	w.await("the acknowledgement", func() bool { _, settled := w.progress(); return settled == 1 })
	return bank.refunds()
}

// sendPoison puts an undecodable message before a valid one, and allows 200 deliveries.
func sendPoison(t *testing.T, program string) int {
	w, bank := newRetryWorld(t, "{", cancellation), new(provider)
	server := httptest.NewServer(bank)
	defer server.Close()
	ctx, kill := context.WithCancel(t.Context())
	defer kill()
	w.spawn(ctx, program, "consumer", server.URL)
	w.await("the deliveries", func() bool { deliveries, settled := w.progress(); return settled == 2 || deliveries >= 200 })
	return bank.refunds()
}
