package behavior

import (
	"context"
	"database/sql"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/riverqueue/river/riverdriver/riverdatabasesql"
	"github.com/riverqueue/river/rivermigrate"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/test/servers"
)

// A broker creates a queue or topic for one run of a service.
type broker func(t *testing.T, name string, db *sql.DB) queue

// A queue delivers messages to a service.
type queue struct {
	address string
	send    func(bodies []string)
	// settled reports whether every delivery is settled. It is nil if the service
	// takes one message at a time, so that its progress shows the same.
	settled func() bool
}

func rabbitMQBroker(t *testing.T) broker { return amqpBroker(servers.RabbitMQ(t), amqp.Table{}) }

// amqpBroker declares its queues with the given arguments and an expiry.
func amqpBroker(url string, args amqp.Table) broker {
	args["x-expires"] = 5 * patience.Milliseconds()
	return func(t *testing.T, name string, _ *sql.DB) queue {
		if url == "" {
			t.Skip("RabbitMQ is not installed")
		}
		conn, err := amqp.Dial(url)
		check(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		ch, err := conn.Channel()
		check(t, err)
		_, err = ch.QueueDeclare(name, true, false, false, false, args)
		check(t, err)
		return queue{address: url, send: func(bodies []string) {
			for _, body := range bodies {
				var e struct{ EventID string }
				_ = json.Unmarshal([]byte(body), &e) // A malformed message has no ID.
				check(t, ch.Publish("", name, false, false, amqp.Publishing{MessageId: e.EventID, Body: []byte(body)}))
			}
		}}
	}
}

// webhookSender posts each message to the service's socket until it is answered with status 200.
var webhookSender = senderAwaiting(answer{status: 200})

// An answer is the response to a webhook.
type answer struct {
	status            int
	contentType, body string
}

// senderAwaiting returns a sender that posts each message until it gets the given answer.
func senderAwaiting(want answer) broker {
	return func(t *testing.T, _ string, _ *sql.DB) queue { return newSender(t, want) }
}

func newSender(t *testing.T, want answer) queue {
	dir, err := os.MkdirTemp("", "hook") // t.TempDir is too long for a socket
	check(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	socket := filepath.Join(dir, "socket")
	dial := func(context.Context, string, string) (net.Conn, error) { return net.Dial("unix", socket) }
	client := http.Client{Transport: &http.Transport{DialContext: dial}}
	return queue{address: socket, send: func(bodies []string) {
		for _, body := range bodies {
			eventually(t, "answer", want, func() answer {
				got, err := client.Post("http://localhost/webhooks/documents", "application/json", strings.NewReader(body))
				if err != nil {
					return answer{body: err.Error()}
				}
				defer got.Body.Close()
				text, err := io.ReadAll(got.Body)
				check(t, err)
				return answer{got.StatusCode, got.Header.Get("Content-Type"), strings.TrimSpace(string(text))}
			})
		}
	}}
}

func jetStreamBroker(t *testing.T) broker {
	js, url := startJetStream(t)
	return func(t *testing.T, name string, _ *sql.DB) queue {
		stream, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: name, Storage: jetstream.MemoryStorage})
		check(t, err)
		return queue{
			address: url,
			send: func(bodies []string) {
				for _, body := range bodies {
					_, err := js.Publish(t.Context(), name, []byte(body))
					check(t, err)
				}
			},
			settled: func() bool {
				consumers, pending := 0, 0
				for c := range stream.ListConsumers(t.Context()).Info() {
					consumers++
					pending += int(c.NumPending) + c.NumAckPending
				}
				return consumers > 0 && pending == 0
			},
		}
	}
}

func kafkaBroker(t *testing.T, name string, _ *sql.DB) queue {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, name))
	check(t, err)
	t.Cleanup(cluster.Close)
	var fetching atomic.Bool
	cluster.ControlKey(kmsg.Fetch.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
		fetching.Store(true)
		return nil, nil, false
	})
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.DefaultProduceTopic(name))
	check(t, err)
	t.Cleanup(client.Close)
	return queue{address: cluster.ListenAddrs()[0], send: func(bodies []string) {
		// A consumer may start at the newest offset, so wait for it.
		eventually(t, "consumer is fetching", true, fetching.Load)
		var records []*kgo.Record
		for _, body := range bodies {
			records = append(records, kgo.StringRecord(body))
		}
		check(t, client.ProduceSync(t.Context(), records...).FirstErr())
	}}
}

func riverBroker(t *testing.T, _ string, db *sql.DB) queue {
	migrator, err := rivermigrate.New(riverdatabasesql.New(db), nil)
	check(t, err)
	_, err = migrator.Migrate(t.Context(), rivermigrate.DirectionUp, nil)
	check(t, err)
	return queue{
		send: func(bodies []string) {
			for _, body := range bodies {
				_, err := db.Exec("INSERT INTO river_job (kind, args, max_attempts) VALUES ('event', $1, 2)", body)
				check(t, err)
			}
		},
		settled: func() bool {
			return queryValue(t, db, "SELECT count(*) FROM river_job WHERE finalized_at IS NULL") == "0"
		},
	}
}
