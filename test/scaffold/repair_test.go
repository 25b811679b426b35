package scaffold_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestRepairWithPublisher repairs a service by hand with the publisher that is detected for
// its client. The comparison must confirm the repair, and the publisher must pass its tests.
func TestRepairWithPublisher(t *testing.T) {
	t.Parallel()
	const (
		connectSarama = `var config, producer = sarama.NewConfig(), sarama.SyncProducer(nil)
func connect(addr string) {
	config.Producer.Return.Successes = true
	producer, _ = sarama.NewSyncProducer([]string{addr}, config)
}`
		sendSarama = `_, _, err = producer.SendMessage(&sarama.ProducerMessage{Topic: "paid", Key: sarama.StringEncoder(id), Value: sarama.StringEncoder(id)})`
		newSarama  = `outbox.NewSarama([]string{os.Getenv("BROKER")}, config)`
	)
	for name, c := range map[string]struct{ broker, path, connect, publish, publisher string }{
		"franz-go": {
			"kafka", "github.com/twmb/franz-go/pkg/kgo",
			`var client *kgo.Client
func connect(addr string) { client, _ = kgo.NewClient(kgo.SeedBrokers(addr)) }`,
			`err = client.ProduceSync(ctx, &kgo.Record{Topic: "paid", Key: []byte(id), Value: []byte(id)}).FirstErr()`,
			`outbox.NewKafka(client)`,
		},
		"kafka-go": {
			"kafka-go", "github.com/segmentio/kafka-go",
			`var writer *kafka.Writer
func connect(addr string) { writer = &kafka.Writer{Addr: kafka.TCP(addr), Topic: "paid", RequiredAcks: kafka.RequireOne} }`,
			`err = writer.WriteMessages(ctx, kafka.Message{Key: []byte(id), Value: []byte(id)})`,
			`outbox.NewKafkaGo(writer)`,
		},
		"IBM":     {"sarama", "github.com/IBM/sarama", connectSarama, sendSarama, newSarama},
		"Shopify": {"sarama", "github.com/Shopify/sarama", connectSarama, sendSarama, newSarama},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tool, dir := build(t), moduleWithDefaults(t)
			client := []string{"CLIENT", c.path, "// CONNECT", c.connect}
			install(t, dir, "repairs/kafka.go", append(client, "// PUBLISH", c.publish)...)
			commit(t, dir)
			if out := run(t, dir, nil, tool, "scaffold", "outbox", "-tests"); !strings.Contains(out, "Detected -broker "+c.broker+" ") {
				t.Fatal(out)
			}
			install(t, dir, "repairs/kafka.go", append(client,
				"// IMPORT", `"example.com/written/outbox"`,
				"// RELAY", "go outbox.NewRelay(db, "+c.publisher+").Run(context.Background())",
				"// STORE", `if err := outbox.Enqueue(ctx, tx, outbox.Message{Topic: "paid", Key: []byte(id), Payload: []byte(id)}); err != nil {
		return err
	}`)...)
			confirmRepair(t, tool, dir)
			if c.broker != "kafka" {
				install(t, filepath.Join(dir, "outbox"), "settings/broker_test.go")
				install(t, filepath.Join(dir, "outbox"), "settings/"+c.broker+"_test.go", "CLIENT", c.path)
			}
			run(t, dir, []string{"KAFKA_BROKERS=" + kafka(t)}, "go", "test", "-vet=off", "-run", "Kafka|Sarama", "./outbox")
		})
	}
}

// TestRepairWithMongoDB repairs a service by hand with the outbox that is detected for its driver,
// and runs it on the server.
func TestRepairWithMongoDB(t *testing.T) {
	t.Parallel()
	for driver, spelling := range map[string][]string{
		"mongo":  {"DRIVER", "go.mongodb.org/mongo-driver", "CONTEXT", "context.Background(),"},
		"mongo2": {"DRIVER", "go.mongodb.org/mongo-driver/v2", "CONTEXT", ""},
	} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			tool, dir := build(t), moduleWithDefaults(t)
			install(t, dir, "mongo/shop.go", append(spelling, "// PLACE", `
	if _, err := db.Collection("orders").InsertOne(ctx, bson.M{"_id": id}); err != nil {
		return err
	}
	_, err := js.Publish("orders.placed", []byte(id))
	return err`)...)
			commit(t, dir)
			if out := run(t, dir, nil, tool, "scaffold", "outbox"); !strings.Contains(out, "Detected -driver "+driver+" ") {
				t.Fatal(out)
			}
			install(t, dir, "mongo/shop.go", append(spelling,
				"// TIME", `"time"`, "// IMPORT", `"example.com/written/outbox"`, "// BOX", "box *outbox.Outbox",
				"// RELAY", `if box, err = outbox.Open(context.Background(), db); err != nil {
		log.Fatal(err)
	}
	go func() {
		for range time.Tick(time.Second) {
			err := box.Drain(context.Background(), func(_ context.Context, m outbox.Message) error {
				_, err := js.Publish(m.Topic, m.Payload)
				return err
			})
			if err != nil {
				log.Print(err)
			}
		}
	}()`,
				"// PLACE", `return box.Commit(ctx, func(ctx context.Context) (outbox.Message, error) {
		_, err := db.Collection("orders").InsertOne(ctx, bson.M{"_id": id})
		return outbox.Message{Topic: "orders.placed", Key: id, Version: 1, Payload: []byte(id)}, err
	})`)...)
			confirmRepair(t, tool, dir)
			shop := filepath.Join(dir, "shop.go")
			repaired := read(t, shop)
			write(t, shop, strings.Replace(repaired, "m.Payload)\n\t\t\t\treturn err", "m.Payload)\nlog.Print(err)\nreturn nil", 1))
			if out := lint(tool, dir, "./..."); !strings.Contains(out, "outboxrelay/mark-before-confirm") {
				t.Errorf("a publish that hides its failure from Drain is not reported:\n%s", out)
			}
			write(t, shop, repaired)
			addr := servers.MongoDB(t)
			if addr == "" {
				t.Skip("no MongoDB")
			}
			install(t, dir, "mongo/shop_test.go", spelling...)
			run(t, dir, []string{"MONGODB=" + addr}, "go", "test", "-vet=off", ".")
		})
	}
}

// moduleWithDefaults is like module, but turns on no optional category.
func moduleWithDefaults(t *testing.T) string {
	t.Helper()
	dir := module(t)
	must(t, os.Remove(filepath.Join(dir, ".deliverylint.yml")))
	return dir
}

// TestRepairWithDo repairs a consumer by hand with Do of the generated inbox.
func TestRepairWithDo(t *testing.T) {
	t.Parallel()
	const (
		repaired     = "repaired: missinginbox"
		credit, add  = "return credit(ctx, db, e)", "return add(ctx, db, e)"
		withPool     = "inbox.On(ctx, db)"
		readHeader   = "id := m.Headers().Get(\"Event-Id\")\n"
		refuseAbsent = "if id == \"\" {\nreturn m.Term()\n}\n"
	)
	do := func(ctx, id, body string) string {
		return fmt.Sprintf("return inbox.Do(%s, %q, %[2]s, func(ctx context.Context) error {\n%s\n})", ctx, id, body)
	}
	for _, db := range []string{"postgres", "mysql"} {
		t.Run(db, func(t *testing.T) {
			t.Parallel()
			tool, dir := build(t), moduleWithDefaults(t)
			var dialect []string
			if db == "mysql" {
				dialect = []string{"$1", "?", "$2", "?"}
			}
			install(t, dir, "repairs/deposits.go", dialect...)
			commit(t, dir)
			run(t, dir, nil, tool, "scaffold", "inbox", "-db", db, "-driver", "sql")
			for _, c := range []struct{ name, outer, inner, want, unwanted string }{
				{"nested", do(withPool, "e.Statement", credit), do(withPool, "e.ID", add), repaired, "m.Ack"},
				{"nested without a pool", do("ctx", "e.Statement", credit), do("ctx", "e.ID", add), repaired, "m.Ack"},
				{"dropped error", do("ctx", "e.Statement", "_ = credit(ctx, db, e)\nreturn nil"), do("ctx", "e.ID", add), "earlyack/on-failure", repaired},
				{"optional header", readHeader + do("ctx", "id", credit), add, "a header that a message may lack", repaired},
				{"required header", readHeader + refuseAbsent + do("ctx", "id", credit), add, repaired, "proven"},
			} {
				install(t, dir, "repairs/deposits.go", append(dialect,
					"// IMPORT", `"example.com/written/dbtx"`+"\n"+`"example.com/written/inbox"`,
					"db.Exec", "dbtx.SQL(ctx, db).Exec", credit, c.outer, add, c.inner)...)
				run(t, dir, nil, "git", "add", "-A")
				if out := lint(tool, dir, "-compare", "HEAD", "-unknown", "./..."); !strings.Contains(out, c.want) || strings.Contains(out, c.unwanted) {
					t.Errorf("%s: want %q and no %q in:\n%s", c.name, c.want, c.unwanted, out)
				}
			}
		})
	}
}

// commit makes dir a repository whose only commit holds its files.
func commit(t *testing.T, dir string) {
	t.Helper()
	run(t, dir, nil, "git", "init", "-q")
	run(t, dir, nil, "git", "add", "-A")
	run(t, dir, nil, "git", "-c", "user.name=a", "-c", "user.email=a@example.com", "-c", "commit.gpgsign=false", "commit", "-qm", "first")
}

// confirmRepair checks that the finding of the last commit is repaired and no other is left.
func confirmRepair(t *testing.T, tool, dir string) {
	t.Helper()
	if out := run(t, dir, nil, tool, "-compare", "HEAD", "./..."); !strings.Contains(out, "repaired: publishoutsidetx") || strings.Contains(out, "proven") {
		t.Error(out)
	}
	run(t, dir, nil, tool, "./...")
}
