package behavior

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestFranzFixes runs services that call ProduceSync(...).FirstErr(), before and after their fixes.
func TestFranzFixes(t *testing.T) {
	postgres := servers.Postgres(t, "fsync=off")
	if postgres == "" {
		t.Skip("PostgreSQL is not installed")
	}
	s := buildSuite(t, "franz")
	for _, service := range []string{"offset", "pair"} {
		s.checkFix(t, service, declined)
	}
	ddl := readMigrations(t, s.dir)
	for service, sent := range map[string]string{
		"inline": `"a" placed [];"b" placed [];`,
		"headed": `"" a [{order a}];"" b [{order b}];`,
	} {
		s.checkFix(t, service, unsafe)
		for _, test := range []struct {
			name, program, want string
			outage              bool
		}{
			{"no fault/before", s.before, sent, false},
			{"no fault/after", s.after, sent, false},
			{"outage/before", s.before, "", true},
			{"outage/after", s.after, sent, true},
		} {
			t.Run(service+"/"+test.name, func(t *testing.T) {
				db, url := newSchema(t, postgres, ddl)
				var rejects atomic.Bool
				rejects.Store(test.outage)
				address := startRejectingKafka(t, &rejects)
				log := startService(t, test.program, service, "DATABASE="+url, "KAFKA="+address, "IDS=a a b") // the second order fails
				eventually(t, "IDs handled", true, func() bool { return strings.Contains(readFile(t, log), "done") })
				if test.outage && test.program == s.after {
					eventually(t, "a refused send", "true", func() string { return queryValue(t, db, "SELECT max(attempts) > 0 FROM outbox") })
				}
				rejects.Store(false)
				eventually(t, "unsent rows", "0", func() string { return queryValue(t, db, "SELECT count(*) - count(published_at) FROM outbox") })
				records := storedRecords(t, address)
				if test.outage { // a refused record holds back only those with its key
					slices.SortStableFunc(records, func(a, b *kgo.Record) int { return bytes.Compare(a.Key, b.Key) })
				}
				got := produced{orders: queryValue(t, db, "SELECT string_agg(id, ' ' ORDER BY id) FROM orders")}
				for _, r := range records {
					got.messages += fmt.Sprintf("%q %s %s;", r.Key, r.Value, r.Headers)
				}
				if want := (produced{"a b", test.want}); got != want {
					t.Errorf("got %+v, want %+v", got, want)
				}
			})
		}
	}
	t.Run("oversized record", func(t *testing.T) {
		db, url := newSchema(t, postgres, ddl)
		address := startRejectingKafka(t, new(atomic.Bool))
		startService(t, s.after, "headed", "DATABASE="+url, "KAFKA="+address, "IDS=a "+strings.Repeat("x", 2000)+" b")
		eventually(t, "sent and parked rows", "2 1", func() string {
			return queryValue(t, db, "SELECT count(published_at) || ' ' || count(parked_at) FROM outbox")
		})
	})
}

// TestFranzOptions checks that no relay gets a client that may be transactional, or may wait for no broker.
func TestFranzOptions(t *testing.T) {
	for option, reason := range map[string]string{
		`kgo.TransactionalID("a")`: "transactions of Kafka",
		`kgo.RequiredAcks(map[bool]kgo.Acks{true: kgo.NoAck(), false: kgo.AllISRAcks()}[len(os.Args) > 2])`: "kgo.NoAck",
	} {
		dir := copyModule(t, "testdata/franz", "example.com/services")
		main := filepath.Join(dir, "main.go")
		check(t, os.WriteFile(main, []byte(strings.Replace(readFile(t, main), "kgo.NewClient(", "kgo.NewClient("+option+", ", 1)), 0o666))
		diff, notes := outputs(t, dir, 1, linter(t), "-fix", "-unsafe-fixes", "-diff", "./inline")
		if diff != "" || !strings.Contains(notes, reason) {
			t.Errorf("with %s, want no fix because of %s, got:\n%s%s", option, reason, notes, diff)
		}
	}
}

// startRejectingKafka returns the address of a broker with the topic orders. It stores nothing while rejects is set.
func startRejectingKafka(t *testing.T, rejects *atomic.Bool) string {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	check(t, err)
	t.Cleanup(cluster.Close)
	cluster.ControlKey(kmsg.Produce.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		request := r.(*kmsg.ProduceRequest)
		response := request.ResponseKind().(*kmsg.ProduceResponse)
		for _, topic := range request.Topics {
			response.Topics = append(response.Topics, kmsg.ProduceResponseTopic{
				Topic: topic.Topic, TopicID: topic.TopicID,
				Partitions: []kmsg.ProduceResponseTopicPartition{{ErrorCode: kerr.TopicAuthorizationFailed.Code}},
			})
		}
		return response, nil, rejects.Load()
	})
	return cluster.ListenAddrs()[0]
}

// storedRecords returns the records of the topic orders. It adds one, to find their end.
func storedRecords(t *testing.T, address string) (records []*kgo.Record) {
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.ConsumeTopics("orders"), kgo.DefaultProduceTopic("orders"))
	check(t, err)
	defer client.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	end, err := client.ProduceSync(ctx, kgo.StringRecord("end")).First()
	check(t, err)
	for {
		fetches := client.PollFetches(ctx)
		check(t, fetches.Err())
		for _, r := range fetches.Records() {
			if r.Offset == end.Offset {
				return records
			}
			records = append(records, r)
		}
	}
}
