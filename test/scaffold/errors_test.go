package scaffold_test

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	generator "github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// TestClientErrors checks which failures park a message, and which let others pass it.
func TestClientErrors(t *testing.T) {
	t.Parallel()
	onlyOrders := &server.Permissions{Publish: &server.SubjectPermission{Allow: []string{"orders"}}}
	s, err := server.NewServer(&server.Options{Host: "127.0.0.1", Port: server.RANDOM_PORT, JetStream: true, StoreDir: t.TempDir(), NoSigs: true, NoLog: true,
		Users: []*server.User{{Username: "admin"}, {Username: "publisher", Permissions: onlyOrders}}})
	must(t, err)
	s.Start()
	defer s.Shutdown()
	if !s.ReadyForConnections(time.Minute) {
		t.Fatal("the NATS server does not start")
	}

	dir := module(t)
	called, wired := filepath.Join(dir, "called", "outbox"), filepath.Join(dir, "wired", "outbox")
	generateWired(t, called, generator.Options{Spec: generator.Spec{DB: "postgres", Driver: "sql", Broker: "nats"}})
	install(t, called, "errors/called_test.go")
	generateWired(t, wired, generator.Options{
		Spec:    generator.Spec{DB: "postgres", Driver: "sql", Parts: generator.Parts{Enqueue: true}},
		Clients: []generator.Client{{Name: generator.Own, Method: generator.Method{Title: "BusSend", Name: "Send"}}},
	}, generator.JetStream, generator.NATS, generator.AMQP)
	install(t, wired, "errors/wired_test.go")
	run(t, dir, []string{"NATS_URL=" + s.ClientURL()}, "go", "test", "-vet=off", "./...")
}
