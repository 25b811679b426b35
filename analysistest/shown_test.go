package analysistest

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// TestOnlyShown: handlers that change nothing are told from those that do.
func TestOnlyShown(t *testing.T) {
	dir, err := testdata()
	if err != nil {
		t.Fatal(err)
	}
	for pkg, shown := range map[string]string{"hub": "nats", "requests": "redis", "forgotten": "redis", "kept": ""} {
		l, err := link(dir, "./screens/"+pkg)
		if err != nil {
			t.Fatal(err)
		}
		for _, broker := range []string{"nats", "redis"} {
			if got := l.program.Recovery.IsDisplayOnly(broker); got != (broker == shown) {
				t.Errorf("%s: what is taken from %s is only shown: %v", pkg, broker, got)
			}
		}
	}
	for _, broker := range []string{"nats", "redis"} {
		if cases(t).program.Recovery.IsDisplayOnly(broker) {
			t.Errorf("other handlers store what comes from %s", broker)
		}
	}
}

func TestDisplayOnlyByTopic(t *testing.T) {
	dir, err := testdata()
	if err != nil {
		t.Fatal(err)
	}
	l, err := link(dir, "./screens/topics")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{"nats room.lit": true, "nats room.booked": false, "nats order.paid": false, "redis chat:1": true, "redis orders": false} {
		broker, topic, _ := strings.Cut(name, " ")
		if got := l.program.Recovery.IsDisplayOnly(broker, ir.ConstText(topic)); got != want {
			t.Errorf("%s: display-only = %v, want %v", name, got, want)
		}
	}
}
