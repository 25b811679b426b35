package compare

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
)

// TestSlowOptions checks the changes to retries, confirmations and durability.
func TestSlowOptions(t *testing.T) { checkChanges(t, "options.txtar") }

// TestSlowLooseOptions checks options that are set apart from their declarations.
func TestSlowLooseOptions(t *testing.T) { checkChanges(t, "loose.txtar") }

// TestSlowUnorderedTopic checks that a topic whose order does not matter may gain partitions.
func TestSlowUnorderedTopic(t *testing.T) {
	dir := moduleWithLibraries(t)
	const topics = "var _ = []kafka.TopicConfig{{Topic: `clicks`, NumPartitions: 1},\n{Topic: `orders`, NumPartitions: 1}}\n"
	const settings = "topics:\n  clicks: {ordered: false, reason: they are only counted}\n"
	if err := os.WriteFile(filepath.Join(dir, ".deliverylint.yml"), []byte(settings), 0o666); err != nil {
		t.Fatal(err)
	}
	const sends = "func Send() {\n(&kafka.Writer{Topic: `clicks`}).WriteMessages(nil, kafka.Message{})\n" +
		"(&kafka.Writer{Topic: `orders`}).WriteMessages(nil, kafka.Message{})\n}\n"
	const handler = "func Read_TOPIC() {\nr := kafka.NewReader(kafka.ReaderConfig{Topic: `TOPIC`, GroupID: `shop`})\n" +
		"for {\nm, _ := r.FetchMessage(nil)\ndb.Exec(`UPDATE TOPIC SET name = $2 WHERE id = $1`, m.Key, m.Value)\n}\n}\n"
	users := sends + strings.ReplaceAll(handler, "TOPIC", "clicks") + strings.ReplaceAll(handler, "TOPIC", "orders")
	writePackage(t, dir, "shop", users+"func Setup() {\n"+topics+"}\n")
	commitAll(t, dir)
	writePackage(t, dir, "shop", users+"func Setup() {\n"+strings.ReplaceAll(topics, "1", "4")+"}\n")
	found := run(t, deliverylint.Config{Dir: dir, Compare: "HEAD"}).Findings
	if len(found) != 1 || !strings.HasPrefix(found[0].Message, "the topic orders ") {
		t.Errorf("got %v, want one finding about orders", found)
	}
}

// TestSlowVolatileTable checks that a migration is reported on its line, and that a comment there accepts it.
func TestSlowVolatileTable(t *testing.T) {
	dir := moduleWithLibraries(t)
	writePackage(t, dir, "shop", fn("Open", outbox)+enqueue+relay)
	migrate := func(name, script string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(script), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	migrate("1_init.sql", "CREATE TABLE shop_outbox (id text PRIMARY KEY, topic text);\nCREATE TABLE sessions (id text);\n")
	commitAll(t, dir)
	const index = "CREATE INDEX by_topic ON shop_outbox (topic);\n"
	for script, fails := range map[string]bool{
		"ALTER TABLE shop_outbox SET UNLOGGED;":                                                           true,
		"ALTER TABLE shop_outbox ENGINE = MEMORY;":                                                        true,
		"ALTER TABLE shop_outbox SET UNLOGGED; -- deliverylint:ignore outboxrelay/removed only for demos": false,
		"ALTER TABLE shop_outbox SET UNLOGGED;\nALTER TABLE shop_outbox SET LOGGED;":                      false,
		"ALTER TABLE shop_outbox ENGINE = InnoDB;":                                                        false,
		"ALTER TABLE sessions SET UNLOGGED;":                                                              false,
	} {
		migrate("2_tune.sql", index+script+"\n")
		found := run(t, deliverylint.Config{Dir: dir, Compare: "HEAD"}).Findings
		isReported := len(found) == 1 && filepath.Base(found[0].Pos.Filename) == "2_tune.sql" && found[0].Pos.Line == 2
		if fails && !isReported || !fails && len(found) > 0 {
			t.Errorf("%s: got %v, want a finding: %v", script, found, fails)
		}
	}
}
