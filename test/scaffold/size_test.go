package scaffold_test

import (
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	generator "github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// maxLines limits the code that a team has to review for one database and one client.
const maxLines = 2000

// countLines returns the number of lines in the Go and SQL files below dir.
func countLines(t *testing.T, dir string) (lines int) {
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, err error) error {
		if ext := filepath.Ext(name); ext == ".go" || ext == ".sql" {
			lines += strings.Count(read(t, filepath.Join(dir, name)), "\n")
		}
		return err
	}))
	return lines
}

// TestWiredSize checks that the packages of each database, driver and client stay below maxLines.
func TestWiredSize(t *testing.T) {
	t.Parallel()
	wrappers := map[generator.ClientName]string{
		generator.Sarama: "WrapSarama", generator.KafkaGo: "WrapKafkaGo", generator.Franz: "WrapFranz", generator.Confluent: "WrapConfluent",
		generator.AMQP: "WrapAMQPContext", generator.JetStream: "WrapJetStream", generator.NATS: "WrapNATS", generator.CoreNATS: "WrapCoreNATS",
		generator.Redis: "WrapRedis", generator.SQS: "WrapSQS", generator.SNS: "WrapSNS", generator.PubSub: "WrapPubSub",
		generator.Watermill: "WrapWatermill", generator.Asynq: "WrapAsynqContext",
	}
	least, most := math.MaxInt, 0
	for _, w := range combinations() {
		for client, wrapper := range wrappers {
			if w.broker != "nats" {
				continue
			}
			dir := module(t)
			generateWired(t, filepath.Join(dir, "outbox"), generator.Options{Spec: generator.Spec{DB: w.db, Driver: w.driver}, Uses: []string{wrapper}}, client)
			lines := countLines(t, dir)
			if least, most = min(least, lines), max(most, lines); lines >= maxLines {
				t.Errorf("%s, %s, %s: %d lines, want fewer than %d", w.db, w.driver, client, lines, maxLines)
			}
		}
	}
	t.Logf("%d to %d lines", least, most)
}

// TestRepairSize checks the command on a program, and that an ordinary fix leaves the runtime alone.
func TestRepairSize(t *testing.T) {
	t.Parallel()
	tool, dir := build(t), module(t)
	write(t, filepath.Join(dir, ".deliverylint.yml"), "")
	must(t, os.CopyFS(dir, os.DirFS("testdata/regions/kafka")))
	before := countLines(t, dir)
	run(t, dir, nil, tool, "scaffold", "outbox", "-wire")
	wired := countLines(t, dir) - before
	runtime := countLines(t, filepath.Join(dir, "dbtx"))
	lint(tool, dir, "-enable", "publishoutsidetx", "-fix", "-unsafe-fixes", "./...")
	if t.Logf("%d lines after wiring", wired); wired >= maxLines {
		t.Error("that is too much")
	}
	if after := countLines(t, filepath.Join(dir, "dbtx")); after != runtime {
		t.Errorf("the fix has added %d lines to dbtx", after-runtime)
	}
	run(t, dir, nil, "go", "vet", "./...")
}
