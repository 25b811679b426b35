package main

import (
	"os"
	"path/filepath"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/deliverylint/deliverylint/test/fixtures"
)

// libraries makes the current directory the module example.org/testdata, which requires the
// real client libraries that the rules are tested with. The go command may download them.
func libraries(ts *testscript.TestScript, _ bool, _ []string) {
	for _, name := range []string{"go.mod", "go.sum"} {
		data, err := os.ReadFile(filepath.Join("..", "..", "analysistest", "testdata", name))
		ts.Check(err)
		ts.Check(os.WriteFile(ts.MkAbs(name), data, 0o666))
	}
	ts.Setenv("GOPROXY", os.Getenv("GOPROXY"))
}

// wired gives that module the wired outbox of test/compat, its schema and its package dbtx, with one client:
// wired jetstream|kafkago|buspublish
func wired(ts *testscript.TestScript, _ bool, args []string) {
	filesOf := map[string][]string{
		"jetstream":  {"client_jetstream.go", "nats_message.go", "nats_stream.go"},
		"kafkago":    {"client_kafkago.go", "kafka_failure.go"},
		"buspublish": {"client_buspublish.go", "methods.go"},
	}
	if len(args) != 1 || filesOf[args[0]] == nil {
		ts.Fatalf("usage: wired CLIENT")
	}
	fixture := filepath.Join("..", "..", "test", "compat", "testdata", "v17", "wired")
	for _, pkg := range []string{"outbox", "dbtx"} {
		ts.Check(fixtures.Copy(ts.MkAbs(pkg), filepath.Join(fixture, pkg)))
	}
	schema, err := fixtures.ReadFile(filepath.Join(fixture, "migrations", "0002_create_outbox.up.sql"))
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs("outbox/outbox.up.sql"), schema, 0o666))
	delete(filesOf, args[0])
	for _, names := range filesOf {
		for _, name := range names {
			ts.Check(os.Remove(ts.MkAbs(filepath.Join("outbox", name))))
		}
	}
	replace(ts, false, []string{"outbox/context.go", "example.org/wired", "example.org/testdata"})
}
