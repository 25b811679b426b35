package perpackage_test

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/front/load"
)

const service = `
-- migrations/001.sql --
CREATE TABLE orders (id text PRIMARY KEY);
CREATE TABLE outbox (id bigserial PRIMARY KEY, payload text NOT NULL);
-- bus/bus.go --
package bus

import amqp "github.com/rabbitmq/amqp091-go"

type Bus struct{ Channel *amqp.Channel }

func (b *Bus) Tell(id string) error {
	return b.Channel.Publish("", "orders", false, false, amqp.Publishing{Body: []byte(id)})
}
-- orders/orders.go --
package orders

import (
	"database/sql"

	"example.org/testdata/bus"
)

func Place(db *sql.DB, events *bus.Bus, id string) error {
	if _, err := db.Exec("INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return events.Tell(id)
}

func Reserve(db *sql.DB, id string) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.Exec("INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if _, err := db.Exec("INSERT INTO outbox (payload) VALUES ($1)", id); err != nil {
		return err
	}
	return tx.Commit()
}
-- wallets/wallets.go --
package wallets

import (
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

func Consume(db *sql.DB, ch *amqp.Channel) error {
	deliveries, err := ch.Consume("credits", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if _, err := db.Exec("UPDATE wallets SET cents = cents + 1 WHERE id = $1", string(d.Body)); err != nil {
			d.Nack(false, true)
			continue
		}
		d.Ack(false)
	}
	return nil
}
`

// A driver runs analyzers on one package at a time. It fills in the fields of a pass that
// go/tools/builders/nogo_main.go of rules_go does, and passes facts on in their encoded form.
type driver struct {
	t    *testing.T
	fset *token.FileSet
	// complete may set the other fields of each pass.
	complete    func(*analysis.Pass)
	facts       map[*types.Package][]byte
	diagnostics []string
}

// run runs a and what it requires on p, unless results has them already.
func (d *driver) run(a *analysis.Analyzer, p *load.Package, results map[*analysis.Analyzer]any) any {
	if result, ok := results[a]; ok {
		return result
	}
	inputs := map[*analysis.Analyzer]any{}
	for _, required := range a.Requires {
		inputs[required] = d.run(required, p, results)
	}
	pass := &analysis.Pass{
		Analyzer: a, Fset: d.fset, Files: p.Files, Pkg: p.Types, TypesInfo: p.Info, ResultOf: inputs,
		TypesSizes: types.SizesFor("gc", "amd64"),
		Report:     d.report,
		ImportPackageFact: func(pkg *types.Package, fact analysis.Fact) bool {
			return d.facts[pkg] != nil && gob.NewDecoder(bytes.NewReader(d.facts[pkg])).Decode(fact) == nil
		},
		ExportPackageFact: func(fact analysis.Fact) {
			var encoded bytes.Buffer
			if err := gob.NewEncoder(&encoded).Encode(fact); err != nil {
				d.t.Error(err)
			}
			d.facts[p.Types] = encoded.Bytes()
		},
	}
	d.complete(pass)
	result, err := a.Run(pass)
	if err != nil || reflect.TypeOf(result) != a.ResultType {
		d.t.Fatalf("%s on %s: result %T, error %v", a.Name, p.Path, result, err)
	}
	results[a] = result
	return result
}

func (d *driver) report(diagnostic analysis.Diagnostic) {
	pos := d.fset.Position(diagnostic.Pos)
	text := fmt.Sprintf("%s:%d %s", filepath.Base(pos.Filename), pos.Line, diagnostic.Category)
	for _, fix := range diagnostic.SuggestedFixes {
		text += " fix: " + fix.Message
	}
	d.diagnostics = append(d.diagnostics, text+" | "+diagnostic.Message)
}

// lint runs the analyzers on each package, and returns their diagnostics. complete may set further fields of each pass.
func lint(t *testing.T, res *load.Result, complete func(*analysis.Pass), list ...*analysis.Analyzer) []string {
	d := &driver{t: t, fset: res.Fset, complete: complete, facts: map[*types.Package][]byte{}}
	for _, p := range res.Packages {
		results := map[*analysis.Analyzer]any{}
		for _, a := range list {
			d.run(a, p, results)
		}
	}
	return d.diagnostics
}

// asNogo and asVet set the fields of a pass that only some drivers set.
func asNogo(*analysis.Pass) {}

func asVet(pass *analysis.Pass) {
	pass.ReadFile, pass.Module = os.ReadFile, &analysis.Module{Path: "example.org/testdata"}
}

// allRules returns the analyzer of each rule.
func allRules() (list []*analysis.Analyzer) {
	for _, rule := range analyzers.All() {
		list = append(list, rule.Analyzer)
	}
	return list
}

// loadModule loads the files of an archive, with the real client libraries, in a new working directory.
func loadModule(t *testing.T, archive string) *load.Result {
	dir := t.TempDir()
	files, err := txtar.FS(txtar.Parse([]byte(archive)))
	if err == nil {
		err = os.CopyFS(dir, files)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		data, err := os.ReadFile(filepath.Join("../../../analysistest/testdata", name))
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name), data, 0o666)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(dir)
	res, err := load.Load(t.Context(), load.Config{Dir: dir, Patterns: []string{"./..."}})
	if err != nil {
		t.Fatal(err)
	}
	if len(res.Errors) > 0 {
		t.Fatal(res.Errors)
	}
	return res
}

func TestNogo(t *testing.T) {
	res := loadModule(t, service)
	got := lint(t, res, asNogo, allRules()...)
	for _, want := range []string{
		"orders.go:13 publishoutsidetx/dual-write | ",
		"orders.go:25 publishoutsidetx/outbox-outside-tx fix: use the transaction that is open here | ",
		"wallets.go:15 missinginbox/no-dedupe | ",
	} {
		if !slices.ContainsFunc(got, func(text string) bool { return strings.HasPrefix(text, want) }) {
			t.Errorf("no diagnostic starts with %q", want)
		}
	}
	underVet := lint(t, res, asVet, allRules()...)
	if all := strings.Join(got, "\n"); t.Failed() || strings.Contains(all, "internal error") || !slices.Equal(got, underVet) {
		t.Errorf("under nogo:\n%s\n\nwith the fields that go vet adds:\n%s", all, strings.Join(underVet, "\n"))
	}
}
