package delivery

import (
	"context"
	"os/exec"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// TestRabbitMQProxy starts a RabbitMQ server, and runs rabbitmqtest's TestProxy with it. TestProxy
// is the only test of that module that needs a server.
func TestRabbitMQProxy(t *testing.T) {
	t.Parallel()
	cmd := exec.Command("go", "-C", "../../deliverytest/rabbitmqtest", "test", "-vet=off", "-count=1", "-v", "-run", "^TestProxy$")
	cmd.Env = append(cmd.Environ(), rabbit(t))
	if output, _ := cmd.CombinedOutput(); !strings.Contains(string(output), "--- PASS: TestProxy") {
		t.Errorf("%s", output)
	}
}

// noDatabase is a test case whose service uses no database, and which must pass without any server.
var noDatabase = testCase{name: "noDatabase", test: func(t *testing.T) {
	deliverytest.Service[string]{Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
		return func(_ context.Context, m string) error { return p.Publish("notes", m) }, nil
	}}.Requests(t, "a")
}}

func TestNoDatabase(t *testing.T) {
	child{name: noDatabase.name, dir: t.TempDir(), env: []string{record, "DELIVERYTEST_POSTGRES=no URL"}}.expect(t, "")
}
