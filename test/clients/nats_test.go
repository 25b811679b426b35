package main

import (
	"errors"
	"slices"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// natsConn returns a connection to the run's server.
func (r *run) natsConn() *nats.Conn {
	if r.nats == nil {
		s, err := server.NewServer(&server.Options{Host: "127.0.0.1", Port: -1, JetStream: true, StoreDir: r.TempDir(), NoSigs: true, NoLog: true})
		r.check(err)
		s.Start()
		r.later(func() {
			s.Shutdown()
			s.WaitForShutdown()
		})
		if !s.ReadyForConnections(timeout) {
			r.Fatal("the NATS server does not start")
		}
		r.nats, r.broker = s, s.Addr().String()
	}
	conn, err := nats.Connect(r.nats.ClientURL(), nats.Timeout(timeout))
	r.check(err)
	r.later(conn.Close)
	return conn
}

// stream creates a stream in memory, which holds the subject of its name.
func (r *run) stream(config jetstream.StreamConfig) (jetstream.JetStream, jetstream.Stream) {
	js, err := jetstream.New(r.natsConn(), jetstream.WithDefaultTimeout(timeout))
	r.check(err)
	config.Storage = jetstream.MemoryStorage
	stream, err := js.CreateOrUpdateStream(r.ctx, config)
	r.check(err)
	return js, stream
}

func (r *run) subjectSource() source {
	conn := r.natsConn()
	listening := func() bool { return r.nats.GlobalAccount().SubscriptionInterest(r.topic) }
	return source{
		send: func(ids ...string) {
			for _, id := range ids {
				r.check(conn.Publish(r.topic, []byte(id)))
			}
		},
		listening: listening,
		forget:    func() { r.until("the subscription ends", func() bool { return !listening() }) },
	}
}

func (r *run) jetStreamSource() source {
	js, stream := r.stream(jetstream.StreamConfig{Name: r.topic})
	consumers := func() (all []*jetstream.ConsumerInfo) {
		list := stream.ListConsumers(r.ctx)
		for info := range list.Info() {
			all = append(all, info)
		}
		r.check(list.Err())
		return all
	}
	s := source{send: func(ids ...string) {
		for _, id := range ids {
			r.checked(js.Publish(r.ctx, r.topic, []byte(id)))
		}
	}}
	if r.row.from == natsTail {
		s.listening = func() bool { return len(consumers()) > 0 }
		s.forget = func() {
			for _, c := range consumers() {
				if err := stream.DeleteConsumer(r.ctx, c.Name); !errors.Is(err, jetstream.ErrConsumerNotFound) {
					r.check(err)
				}
			}
		}
		return s
	}
	s.owes = func() bool {
		return slices.ContainsFunc(consumers(), func(c *jetstream.ConsumerInfo) bool { return c.NumPending > 0 || c.NumAckPending > 0 })
	}
	return s
}

// jetStreamSink is a stream for which every message is too large until it is repaired.
func (r *run) jetStreamSink() sink {
	name := r.topic + "-out"
	_, stream := r.stream(jetstream.StreamConfig{Name: name, MaxMsgSize: 1})
	var s sink
	r.broker, s.struck = r.intercept(r.broker)
	s.repair = func() { r.stream(jetstream.StreamConfig{Name: name}) }
	var arrived []string
	s.arrived = func() []string {
		for {
			m, err := stream.GetMsg(r.ctx, uint64(len(arrived)+1))
			if errors.Is(err, jetstream.ErrMsgNotFound) {
				return arrived
			}
			r.check(err)
			arrived = append(arrived, string(m.Data))
		}
	}
	return s
}
