package scaffold_test

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/deliverylint/deliverylint/test/servers"
)

const (
	orderTopic     = "outbox.event.order"
	maxMessageSize = 100_000
)

// A broker stores the messages of orderTopic up to maxMessageSize, and keeps them
// across restarts.
type broker struct {
	address     string
	stop, start func()
	// payloads returns the stored messages in order.
	payloads func() []string
}

func rabbitBroker(t *testing.T) broker {
	node := servers.StartRabbitMQ(t, fmt.Sprint("max_message_size = ", maxMessageSize))
	if node == nil {
		t.Skip("no RabbitMQ")
	}
	declare := func() (*amqp.Channel, amqp.Queue) {
		conn, err := amqp.Dial(node.URL)
		must(t, err)
		t.Cleanup(func() { conn.Close() })
		ch, err := conn.Channel()
		must(t, err)
		queue, err := ch.QueueDeclare(orderTopic, true, false, false, false, nil)
		must(t, err)
		return ch, queue
	}
	declare()
	return broker{address: node.URL, stop: node.Kill, start: node.Start, payloads: func() (list []string) {
		ch, queue := declare()
		deliveries, err := ch.Consume(orderTopic, "", true, false, false, false, nil)
		must(t, err)
		for range queue.Messages {
			list = append(list, string((<-deliveries).Body))
		}
		return list
	}}
}

func natsBroker(t *testing.T) broker {
	dir := t.TempDir()
	s := startJetStream(t, server.RANDOM_PORT, dir)
	port := s.Addr().(*net.TCPAddr).Port
	declare := func() jetstream.Stream {
		nc, err := nats.Connect(s.ClientURL())
		must(t, err)
		t.Cleanup(nc.Close)
		js, err := jetstream.New(nc)
		must(t, err)
		stream, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "orders", Subjects: []string{orderTopic}, MaxMsgSize: maxMessageSize})
		must(t, err)
		return stream
	}
	declare()
	return broker{
		address: s.ClientURL(),
		stop:    func() { s.Shutdown(); s.WaitForShutdown() },
		start:   func() { s = startJetStream(t, port, dir) },
		payloads: func() (list []string) {
			stream := declare()
			for i := range stream.CachedInfo().State.LastSeq {
				msg, err := stream.GetMsg(t.Context(), i+1)
				must(t, err)
				list = append(list, string(msg.Data))
			}
			return list
		},
	}
}

// kafkaBroker runs kfake, an in-process implementation of the Kafka protocol.
func kafkaBroker(t *testing.T) broker {
	var cluster *kfake.Cluster
	dir, port := t.TempDir(), 0
	start := func() {
		var err error
		cluster, err = kfake.NewCluster(kfake.Ports(port), kfake.DataDir(dir), kfake.SeedTopics(1, orderTopic),
			kfake.BrokerConfigs(map[string]string{"message.max.bytes": fmt.Sprint(maxMessageSize)}))
		must(t, err)
		t.Cleanup(cluster.Close)
	}
	start()
	address := cluster.ListenAddrs()[0]
	port = int(netip.MustParseAddrPort(address).Port())
	return broker{address: address, stop: func() { cluster.Close() }, start: start, payloads: func() (list []string) {
		client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.ConsumeTopics(orderTopic))
		must(t, err)
		defer client.Close()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		for end := int64(1); int64(len(list)) < end; {
			fetches := client.PollFetches(ctx)
			must(t, fetches.Err())
			fetches.EachPartition(func(p kgo.FetchTopicPartition) { end = p.HighWatermark })
			fetches.EachRecord(func(r *kgo.Record) { list = append(list, string(r.Value)) })
		}
		return list
	}}
}
