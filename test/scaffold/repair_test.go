package scaffold_test

import (
	"strings"
	"testing"
)

// TestRepairWithPublisher repairs a service by hand with the publisher that is detected for
// its client. The comparison must confirm the repair.
func TestRepairWithPublisher(t *testing.T) {
	t.Parallel()
	for broker, c := range map[string]struct{ path, connect, publish, publisher string }{
		"kafka-go": {
			"github.com/segmentio/kafka-go",
			`var writer *kafka.Writer
func connect(addr string) { writer = &kafka.Writer{Addr: kafka.TCP(addr), Topic: "paid"} }`,
			`err = writer.WriteMessages(ctx, kafka.Message{Key: []byte(id), Value: []byte(id)})`,
			`outbox.NewKafkaGo(writer)`,
		},
		"sarama": {
			"github.com/IBM/sarama",
			`var config, producer = sarama.NewConfig(), sarama.SyncProducer(nil)
func connect(addr string) {
	config.Producer.Return.Successes = true
	producer, _ = sarama.NewSyncProducer([]string{addr}, config)
}`,
			`_, _, err = producer.SendMessage(&sarama.ProducerMessage{Topic: "paid", Key: sarama.StringEncoder(id), Value: sarama.StringEncoder(id)})`,
			`outbox.NewSarama([]string{os.Getenv("BROKER")}, config)`,
		},
	} {
		t.Run(broker, func(t *testing.T) {
			t.Parallel()
			tool, dir := build(t), module(t)
			client := []string{"CLIENT", c.path, "// CONNECT", c.connect}
			install(t, dir, "repairs/kafka.go", append(client, "// PUBLISH", c.publish)...)
			commit(t, dir)
			if out := run(t, dir, nil, tool, "scaffold", "outbox"); !strings.Contains(out, "Detected -broker "+broker+" ") {
				t.Fatal(out)
			}
			install(t, dir, "repairs/kafka.go", append(client,
				"// IMPORT", `"example.com/written/outbox"`,
				"// RELAY", "go outbox.NewRelay(db, "+c.publisher+").Run(context.Background())",
				"// STORE", `if err := outbox.Enqueue(ctx, tx, outbox.Message{Topic: "paid", Key: []byte(id), Payload: []byte(id)}); err != nil {
		return err
	}`)...)
			confirmRepair(t, tool, dir)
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

// confirmRepair checks that a finding of the last commit is repaired, and that nothing is left unchecked.
func confirmRepair(t *testing.T, tool, dir string) {
	t.Helper()
	if out := run(t, dir, nil, tool, "-compare", "HEAD", "./..."); !strings.Contains(out, "repaired: ") || strings.Contains(out, "proven") {
		t.Error(out)
	}
	run(t, dir, nil, tool, "-strict", "./...")
}
