package kafkatest

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A stopper is a gate that has the topic "tasks" in StopAt, and withholds the first response from
// the client.
type stopper struct {
	op.Gate

	// responses counts the responses that the proxy has reported, one for each record of each
	// attempt.
	responses atomic.Int32

	// stored counts the records that the broker has stored.
	stored atomic.Int32
}

func (*stopper) StopsAt(topic string) bool { return topic == "tasks" }

func (g *stopper) Before(op.Operation) (op.Verdict, op.After) {
	return op.Pass, func(response op.Response) op.Verdict {
		if response.Outcome == op.Stored {
			g.stored.Add(1)
		}
		if g.responses.Add(1) == 1 {
			return op.Fail
		}
		return op.Pass
	}
}

// TestStoppedRecords checks that StopAt works with an idempotent producer. The producer sends
// requests that mix a stopped topic with another topic, and must retry its first request.
func TestStoppedRecords(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	g := new(stopper)
	l, err := op.Listen(openServer(t), g)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	producer, err := kgo.NewClient(kgo.SeedBrokers(l.Addr()), kgo.ManualFlushing(), kgo.MetadataMinAge(10*time.Millisecond))
	if err != nil {
		t.Fatal(err)
	}
	defer producer.Close()
	for range 2 {
		var results kgo.FirstErrPromise
		for _, topic := range []string{"tasks", "events", "tasks"} {
			producer.Produce(ctx, &kgo.Record{Topic: topic}, results.Promise())
		}
		producer.Flush(ctx)
		if results.Err() != nil {
			t.Fatal(results.Err())
		}
	}
	if stored, responses := g.stored.Load(), g.responses.Load(); stored != 6 || responses == stored {
		t.Errorf("%d of %d records are stored, want 6 and some repeats", stored, responses)
	}
	c := l.Client.(*client)
	if err := c.send(Message{Topic: "tasks"}, ""); err != nil || fmt.Sprint(c.ends) != "map[events:2 tasks:1]" {
		t.Errorf("after a message of the test, the topics end at %v, %v", c.ends, err)
	}
	metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, producer)
	if err != nil || len(metadata.Topics) != 2 || slices.ContainsFunc(metadata.Topics, isTwin) {
		t.Errorf("a client is shown %+v, %v", metadata, err)
	}
}
