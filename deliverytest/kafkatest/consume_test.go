package kafkatest

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

func openServer(t *testing.T) op.Server {
	s, err := open()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	return s
}

// TestCrashWhileJoining checks that a consumer group does not wait for the members of a crashed
// process. The process ends while its second member waits for its first member to rejoin, which
// happens with the readers of kafka-go.
func TestCrashWhileJoining(t *testing.T) {
	const timeouts = 30 * time.Second
	s := openServer(t)
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.JoinGroup.Int16(), 1)
	join := func(l *op.Link) (*kmsg.JoinGroupResponse, error) {
		c, err := kgo.NewClient(kgo.SeedBrokers(l.Addr()), kgo.MaxVersions(versions), kgo.RequestRetries(0))
		if err != nil {
			return nil, err
		}
		defer c.Close()
		r := kmsg.NewPtrJoinGroupRequest()
		r.Group = "g"
		r.ProtocolType = "consumer"
		r.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "range"}}
		r.SessionTimeoutMillis = int32(timeouts.Milliseconds())
		r.RebalanceTimeoutMillis = int32(timeouts.Milliseconds())
		return r.RequestWith(context.Background(), c)
	}
	for began, restarts := time.Now(), 0; restarts < 5; restarts++ {
		l, err := op.Listen(s, nil)
		if err != nil {
			t.Fatal(err)
		}
		if r, err := join(l); err != nil || r.ErrorCode != 0 || len(r.Members) != 1 {
			t.Fatalf("after %d restarts, a join gets %+v, %v", restarts, r, err)
		}
		go join(l)
		time.Sleep(100 * time.Millisecond)
		l.Cut()
		l.Wait()
		l.Client.(*client).Leave()
		l.Close()
		if time.Since(began) >= timeouts {
			t.Fatal("the group has waited for a member that has ended")
		}
	}
}

func TestUnusedSubscriptions(t *testing.T) {
	c := openServer(t).Connect(nil, nil).(*client)
	topics := []string{"credits", "credits.retry", "debits"}
	if err := c.createTopics(topics); err != nil {
		t.Fatal(err)
	}
	for _, topic := range topics {
		c.noteFetch(&kmsg.FetchRequest{Topics: []kmsg.FetchRequestTopic{{Topic: topic, Partitions: make([]kmsg.FetchRequestTopicPartition, 1)}}})
	}
	if err := c.send(Message{Topic: "credits"}, ""); err != nil || !slices.Equal(c.UnusedSubscriptions(), []string{"debits"}) {
		t.Errorf("got %q, %v", c.UnusedSubscriptions(), err)
	}
}
