package store

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// TestLosesRejected: what is rejected is gone where the module declares its queues and
// nothing in the working tree says where they put it.
func TestLosesRejected(t *testing.T) {
	declares := "package main\n\nfunc f() { ch.QueueDeclare(name, true, false, false, false, nil) }\n"
	consumes := "package main\n\nimport \"github.com/wagslane/go-rabbitmq\"\n\nvar c, _ = rabbitmq.NewConsumer(conn, name"
	for name, test := range map[string]struct {
		files map[string]string
		want  bool
	}{
		"declared":               {map[string]string{"svc/main.go": declares}, true},
		"declared by a consumer": {map[string]string{"svc/main.go": consumes + ")"}, true},
		"left to others":         {map[string]string{"svc/main.go": consumes + ", rabbitmq.WithConsumerOptionsQueueNoDeclare)"}, false},
		"declared by none":       {map[string]string{"svc/main.go": "package main\n"}, false},
		"kept, in code":          {map[string]string{"svc/main.go": declares, "svc/mq/mq.go": "package mq\n\nconst k = \"x-dead-letter-exchange\"\n"}, false},
		"kept, by a policy": {map[string]string{
			"svc/main.go": declares, "deploy/definitions.json": `{"policies":[{"definition":{"dead-letter-exchange":"dlx"}}]}`,
		}, false},
		"kept elsewhere": {map[string]string{
			"svc/main.go": declares, "svc/node_modules/a/a.json": `"x-dead-letter-exchange"`, "NOTES.md": "x-dead-letter-exchange",
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			p := programIn(t, test.files)
			if got := p.LosesRejected(); got != test.want {
				t.Errorf("%v, want %v", got, test.want)
			}
		})
	}
}

// TestScriptsIndex: documents may get their unique indexes from a script beside the module.
func TestScriptsIndex(t *testing.T) {
	main := "package main\n"
	for name, test := range map[string]struct {
		files map[string]string
		want  bool
	}{
		"none":   {map[string]string{"svc/main.go": main, "deploy/init.js": "db.orders.createIndex({ placed: 1 })"}, false},
		"unique": {map[string]string{"svc/main.go": main, "deploy/init.js": "db.orders.createIndex({ order: 1 }, { unique: true })"}, true},
		"text":   {map[string]string{"svc/main.go": main, "NOTES.md": "createIndex({ order: 1 }, { unique: true })"}, false},
	} {
		if got := programIn(t, test.files).mayIndexInScript(); got != test.want {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
}

// programIn is a program of one function in a working tree with some files.
func programIn(t *testing.T, files map[string]string) *Model {
	t.Helper()
	root := t.TempDir()
	files[".git/HEAD"], files["svc/go.mod"] = "ref: refs/heads/main", "module example.com/svc"
	for file, text := range files {
		file = filepath.Join(root, filepath.FromSlash(file))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	p := NewModel(ir.NewProgram())
	p.prog.Catalog = &catalog.Catalog{}
	p.prog.Add(&ir.Func{Symbol: "m.main", Package: "m", Pos: ir.Position{File: filepath.Join(root, "svc/main.go")}})
	p.prog.Order, p.prog.Own["m"] = []string{"m.main"}, true
	return p
}
