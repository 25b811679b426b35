package scaffold_test

import (
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestExecutedStarts runs a right and a wrong case of TestStarts for each form. The wrong ones are
// those whose relay cannot be running when the first request arrives.
func TestExecutedStarts(t *testing.T) {
	t.Parallel()
	postgres := servers.Postgres(t)
	for _, test := range []struct {
		form         outboxForm
		right, wrong string
	}{
		{fixForm, "setupReturnsStop", "stoppedBySetup"},
		{scaffoldForm, "untilSignal", "startedAfterServing"},
		{wiredForm, "inApp", "stoppedAtOnce"},
		{mongoForm, "inErrgroup", "drainedAtStart"},
	} {
		t.Run(test.form.name, func(t *testing.T) {
			t.Parallel()
			s := test.form.repaired(t)
			var db orderStore
			if s.name == mongoForm.name {
				db = mongoOrders(t)
			} else {
				db = postgresOrders(t, postgres, s.dir)
			}

			t.Run(test.right, func(t *testing.T) {
				events := s.placeOrders(t, test.right, db, "a", "b", "c")
				await(t, "an empty outbox", func() bool { return db.waiting() == 0 })
				info, err := events.stream.Info(t.Context())
				must(t, err)
				var got []string
				for i := range info.State.Msgs {
					m, err := events.stream.GetMsg(t.Context(), i+1)
					must(t, err)
					got = append(got, string(m.Data))
				}
				if slices.Sort(got); !slices.Equal(slices.Compact(got), []string{"a", "b", "c"}) { // in any order, and at least once
					t.Errorf("the stream has %q", got)
				}
			})
			t.Run(test.wrong, func(t *testing.T) {
				events := s.placeOrders(t, test.wrong, db, "d", "e", "f")
				time.Sleep(2 * time.Second) // a relay would have polled eight times
				if n := db.waiting(); n != 3 {
					t.Errorf("%d of 3 events wait in the outbox", n)
				}
				events.expect(t, "")
			})
		})
	}
}

// An orderStore is the database of a service.
type orderStore struct {
	url string
	// waiting counts the unsent events.
	waiting func() int64
}

// postgresOrders creates a database with the outbox that has been generated in dir.
func postgresOrders(t *testing.T, postgres, dir string) orderStore {
	db, dsn := shopDatabase(t, "postgres", postgres)
	_, err := db.Exec(read(t, filepath.Join(dir, "outbox", "outbox.up.sql")))
	must(t, err)
	return orderStore{dsn, func() (n int64) {
		must(t, db.QueryRow("SELECT count(*) FROM outbox WHERE published_at IS NULL").Scan(&n))
		return n
	}}
}

func mongoOrders(t *testing.T) orderStore {
	addr := servers.MongoDB(t)
	if addr == "" {
		t.Skip("no MongoDB")
	}
	ctx, uri := t.Context(), "mongodb://"+addr+"/?directConnection=true"
	client, err := mongo.Connect(options.Client().ApplyURI(uri))
	must(t, err)
	t.Cleanup(func() { client.Disconnect(ctx) })
	config := bson.M{"_id": "test", "members": bson.A{bson.M{"_id": 0, "host": addr}}}
	must(t, client.Database("admin").RunCommand(ctx, bson.M{"replSetInitiate": config}).Err())
	db := client.Database("shop")
	await(t, "a primary", func() bool { return db.CreateCollection(ctx, "orders") == nil })
	return orderStore{uri, func() int64 {
		n, err := db.Collection("outbox").CountDocuments(ctx, bson.M{})
		must(t, err)
		return n
	}}
}

// placeOrders starts the program of the named case with a broker of its own, and has it commit some orders.
// The program runs until the test ends.
func (s repairedService) placeOrders(t *testing.T, name string, db orderStore, ids ...string) eventStream {
	cases := s.cases(t)
	s.switchTo(t, cases[slices.IndexFunc(cases, func(c startCase) bool { return c.name == name })])
	if s.name != mongoForm.name { // the cases leave the driver out, since it would slow each analysis
		write(t, filepath.Join(s.dir, "driver.go"), "package main"+importDriver)
	}
	program := filepath.Join(t.TempDir(), "shop")
	run(t, s.dir, nil, "go", "build", "-o", program, ".")

	events := newEventStream(t)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	addr := listener.Addr().String()
	must(t, listener.Close())
	cmd := exec.Command(program)
	cmd.Env, cmd.Stderr = append(os.Environ(), "DATABASE_URL="+db.url, "NATS_URL="+events.url, "ADDR="+addr), t.Output()
	must(t, cmd.Start())
	t.Cleanup(func() { kill(t, cmd) })
	await(t, "the service", func() bool {
		conn, err := net.Dial("tcp", addr)
		return err == nil && conn.Close() == nil
	})

	for _, id := range ids {
		response, err := http.PostForm(fmt.Sprintf("http://%s/orders", addr), url.Values{"id": {id}})
		must(t, err)
		must(t, response.Body.Close())
		if response.StatusCode != http.StatusOK {
			t.Fatalf("order %s: %s", id, response.Status)
		}
	}
	return events
}

func await(t *testing.T, what string, isReady func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !isReady(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("waited in vain for %s", what)
		}
	}
}
