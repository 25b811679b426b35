package behavior

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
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
	for _, service := range []string{"offset", "pair", "noack"} {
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
				got := produced{queryValue(t, db, "SELECT string_agg(id, ' ' ORDER BY id) FROM orders"), storedRecords(t, address)}
				if want := (produced{"a b", test.want}); got != want {
					t.Errorf("got %+v, want %+v", got, want)
				}
			})
		}
	}
}

// TestFranzTransactions checks that no relay gets a client that may be transactional.
func TestFranzTransactions(t *testing.T) {
	dir := copyModule(t, "testdata/franz", "example.com/services")
	main := filepath.Join(dir, "main.go")
	check(t, os.WriteFile(main, []byte(strings.Replace(readFile(t, main), "kgo.NewClient(", `kgo.NewClient(kgo.TransactionalID("a"), `, 1)), 0o666))
	diff, notes := outputs(t, dir, 1, linter(t), "-fix", "-unsafe-fixes", "-diff", "./inline")
	if diff != "" || !strings.Contains(notes, "transactions of Kafka") {
		t.Errorf("want no fix because of the transactions, got:\n%s%s", notes, diff)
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

// storedRecords describes the records of the topic orders. It adds one, to find their end.
func storedRecords(t *testing.T, address string) (text string) {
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
				return text
			}
			text += fmt.Sprintf("%q %s %s;", r.Key, r.Value, r.Headers)
		}
	}
}
