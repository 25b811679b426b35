package servers

import (
	"net/url"
	"os"
	"strings"
	"testing"
)

func TestRabbitMQIsShared(t *testing.T) {
	if _, err := os.Stat(rabbitServer); err != nil || testing.Short() {
		t.Skip("needs RabbitMQ")
	}
	t.Setenv("AMQP_URL", "")
	var first, second *url.URL
	t.Run("first", func(t *testing.T) { first, _ = url.Parse(RabbitMQ(t)) })
	t.Run("second", func(t *testing.T) { second, _ = url.Parse(RabbitMQ(t)) })
	if first.Host != second.Host || first.Path == second.Path {
		t.Errorf("got %s and %s, want two virtual hosts of one server", first, second)
	}
	if err := openAMQP(second.Host, strings.TrimPrefix(second.Path, "/")); err != nil {
		t.Errorf("after the end of the test that started the server: %v", err)
	}
	if openAMQP(second.Host, "absent") == nil {
		t.Error("the handshake accepts a virtual host that does not exist")
	}
}
