package delivery

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

// BenchmarkProgram measures whole tests of a server whose relay polls each second.
// It needs DELIVERYTEST_RABBITMQ. Each test starts a temporary PostgreSQL, unless DELIVERYTEST_POSTGRES is set.
func BenchmarkProgram(b *testing.B) {
	lockers := buildLockers(b)
	for _, c := range timedCases() {
		b.Run(c.name, func(b *testing.B) {
			if strings.HasPrefix(c.name, "amqp") && os.Getenv("DELIVERYTEST_RABBITMQ") == "" {
				b.Skip("DELIVERYTEST_RABBITMQ is not set")
			}
			run := child{name: c.name, dir: b.TempDir(), env: []string{lockers, record}}
			run.command("-test.run", "^TestChild$/^recorded$").Run() // the measured runs show if that has failed
			run.env = []string{lockers}
			for b.Loop() {
				if out, err := run.command().CombinedOutput(); (err != nil) != (c.fails != "") {
					b.Fatalf("%v:\n%s", err, out)
				}
			}
			b.ReportMetric(float64(b.Elapsed())/float64(time.Second)/float64(b.N), "s/test")
		})
	}
}

// BenchmarkBrokers measures whole passing tests of one consumer, each with the start of its temporary servers.
func BenchmarkBrokers(b *testing.B) {
	for _, name := range []string{"nats right", "nats mails", "asynq right", "streams right", "sqs right"} {
		b.Run(name, func(b *testing.B) {
			run := child{name: name, dir: b.TempDir(), env: []string{moduleSetting(b), record}}
			run.command("-test.run", "^TestChild$/^recorded$").Run() // the measured runs show if that has failed
			run.env = []string{moduleSetting(b)}
			for b.Loop() {
				if out, err := run.command().CombinedOutput(); err != nil {
					b.Fatalf("%v:\n%s", err, out)
				}
			}
			b.ReportMetric(b.Elapsed().Seconds()/float64(b.N), "s/test")
		})
	}
}

func timedCases() (cases []testCase) {
	for _, client := range []string{"sarama", "kafka-go", "franz-go", "confluent", "amqp", "nats"} {
		cases = append(cases, program(client+" server none TICK=1s", "", ""), program(client+" server mark-first TICK=1s", "", receiptLost))
	}
	return cases
}

// BenchmarkDialect measures whole tests of a function, each with the start of its temporary server.
func BenchmarkDialect(b *testing.B) {
	for _, tables := range []int{10, 100} {
		for _, d := range []dialect{postgreSQL, mySQL, mariaDB} {
			b.Run(fmt.Sprintf("tables=%d/%s", tables, d.pick("PostgreSQL", string(d))), func(b *testing.B) {
				env := []string{dialectVariable + "=" + string(d), "DELIVERYTEST_POSTGRES=", mysqlVariable + "="}
				if d == mariaDB {
					env = append(env, pathToMariaDB(b))
				}
				run := child{name: tenStatements(tables).name, dir: b.TempDir(), env: append(env, record)}
				run.command("-test.run", "^TestChild$/^recorded$").Run() // the measured runs show if that has failed
				run.env = env
				for b.Loop() {
					if out, err := run.command().CombinedOutput(); err != nil {
						b.Fatalf("%v:\n%s", err, out)
					}
				}
			})
		}
	}
}

// tenStatements sends two messages to a handler that makes ten statements for each, beside tables of 100 rows.
func tenStatements(tables int) testCase {
	var schema, rows strings.Builder
	for i := range 99 {
		fmt.Fprintf(&rows, ", (%d)", i+2)
	}
	for i := range tables {
		fmt.Fprintf(&schema, "CREATE TABLE t%d (id int PRIMARY KEY, n int DEFAULT 0); INSERT INTO t%[1]d (id) VALUES (1)%s;", i, &rows)
	}
	return testCase{name: fmt.Sprintf("ten statements and %d tables", tables), test: messages(newService(schema.String(), func(ctx context.Context, a *app, e event) error {
		return a.once(ctx, e.ID, func(tx *sql.Tx) (err error) {
			for i := 0; i < 7 && err == nil; i++ {
				err = run(ctx, tx, fmt.Sprintf(`UPDATE t%d SET n = n + 1 WHERE id = 1`, i))
			}
			return err
		})
	}), first, second)}
}
