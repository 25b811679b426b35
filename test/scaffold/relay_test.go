package scaffold_test

import (
	"path/filepath"
	"strconv"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestBacklog measures the rounds of a called relay with 200,000 waiting rows and stale statistics.
// It sends them all only with -throughput.
func TestBacklog(t *testing.T) {
	t.Parallel()
	pkg := filepath.Join(module(t), "outbox")
	generateCalled(t, pkg, "custom", true)
	install(t, pkg, "backlog_test.go")
	t.Log(run(t, pkg, []string{"TEST_DATABASE_URL=" + servers.Postgres(t)}, "go", "test", "-vet=off", "-v", "-run", "RoundCost", "-short="+strconv.FormatBool(!*measure)))
}

// TestClientErrors checks that a message which the client can never send is refused.
func TestClientErrors(t *testing.T) {
	t.Parallel()
	pkg := filepath.Join(module(t), "outbox")
	generateCalled(t, pkg, "nats", false)
	install(t, pkg, "errors/called_test.go")
	run(t, pkg, nil, "go", "test", "-vet=off")
}
