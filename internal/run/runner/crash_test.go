package runner_test

import (
	"encoding/json"
	"go/ast"
	"go/constant"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/cli/driver"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

const crashingSource = `package pay

import "database/sql"

func Purge(db *sql.DB) error {
	count := func() { db.Exec("UPDATE totals SET n = 0") }
	count()
	_, err := db.Exec("crash")
	return err
}

func Reset(db *sql.DB) error { return Purge(db) }
`

// spoilLiteral gives the literal "crash" a value on which lowering, but not the SSA builder, panics.
func spoilLiteral(res *load.Result) {
	for _, p := range res.Packages {
		for x, tv := range p.Info.Types {
			if lit, ok := x.(*ast.BasicLit); ok && lit.Value == `"crash"` {
				tv.Type, tv.Value = types.Typ[types.String], spoiledValue{tv.Value}
				p.Info.Types[x] = tv
			}
		}
	}
}

type spoiledValue struct{ constant.Value }

func TestPanicInLoweringSkipsOneFunction(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../../testdata/pay")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "purge.go"), []byte(crashingSource), 0o666); err != nil {
		t.Fatal(err)
	}
	environ := append(os.Environ(), "DELIVERYLINT_CACHE="+t.TempDir())
	lint := func() (code int, output string) {
		var out strings.Builder
		env := driver.Env{Dir: dir, Stdout: &out, Stderr: &out, Environ: environ, Now: time.Now}
		return driver.Main(t.Context(), env, []string{"./..."}), out.String()
	}

	runner.OnLoad(t, spoilLiteral)
	code, output := lint()
	for _, want := range []string{"purge.go:5", "analysis failed: function Purge: internal error in ", "publishoutsidetx/"} {
		if code != 2 || !strings.Contains(output, want) {
			t.Errorf("want exit code 2 and %q, got %d and:\n%s", want, code, output)
		}
	}

	// The incomplete result is not cached, but the next one is.
	loads := 0
	runner.OnLoad(t, func(*load.Result) { loads++ })
	for range 2 {
		if _, output := lint(); loads != 1 || strings.Contains(output, "analysis failed") {
			t.Errorf("after %d loads:\n%s", loads, output)
		}
	}
}

// TestPanicIsOneLine checks a panic outside the stages that recover on their own.
func TestPanicIsOneLine(t *testing.T) {
	dir := t.TempDir()
	for _, module := range []string{"a", "b"} {
		if err := os.CopyFS(filepath.Join(dir, module), os.DirFS("../../../testdata/pay")); err != nil {
			t.Fatal(err)
		}
	}
	runner.OnLoad(t, func(res *load.Result) {
		if slices.ContainsFunc(res.Packages, func(p *load.Package) bool { return p.Main && filepath.Base(p.ModuleDir) == "a" }) {
			panic("oops")
		}
	})
	run := func(now func() time.Time, args ...string) string {
		var out strings.Builder
		env := driver.Env{Dir: dir, Stdout: &out, Stderr: &out, Environ: append(os.Environ(), "DELIVERYLINT_CACHE=off"), Now: now}
		code, output := driver.Main(t.Context(), env, args), out.String()
		if code != 2 || strings.Count(output, ": oops; please report it at https://") != 1 || strings.Contains(output, "goroutine") {
			t.Errorf("%q: exit code %d and:\n%s", args, code, output)
		}
		return output
	}
	if output := run(time.Now, "./..."); !strings.Contains(output, "publishoutsidetx/") {
		t.Errorf("the other module is not reported:\n%s", output)
	}
	run(time.Now, "-C", "a", "-fix", "-diff")
	run(time.Now, "-C", "a", "baseline")
	for _, command := range []string{"lint", "map", "review", "handlers"} {
		run(func() time.Time { panic("oops") }, command)
	}
}

const shopSource = `package pay

import "database/sql"

//deliverylint:publish
func send(event string) error { return nil }

func Refund(db *sql.DB, id string) error {
	if _, err := db.Exec("DELETE FROM payments WHERE id = $1", id); err != nil {
		return err
	}
	return announce(id)
}

func announce(id string) error { return send(id) }

func Close(db *sql.DB, id string) error {
	if err := Refund(db, id); err != nil {
		return err
	}
	return send(id)
}

func Greet(id string) error { return send(id) }
`

func TestPanicInRuleSkipsOneFunction(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../../../testdata/pay")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "shop.go"), []byte(shopSource), 0o666); err != nil {
		t.Fatal(err)
	}
	environ := append(os.Environ(), "DELIVERYLINT_CACHE="+t.TempDir())
	lint := func() (code int, output string) {
		var out strings.Builder
		env := driver.Env{Dir: dir, Stdout: &out, Stderr: t.Output(), Environ: environ, Now: time.Now}
		return driver.Main(t.Context(), env, []string{"-f", "json", "-sites", "./..."}), out.String()
	}

	runner.OnBuild(t, func(p *engine.Result) {
		for f := range p.IR.All() {
			if f.Name == "Refund" {
				f.Blocks[0].Nodes = []int{len(f.Nodes)} // out of range
			}
		}
	})
	code, output := lint()
	var report struct {
		Errors []struct{ Message string }
		Sites  []struct{ Rule, Function, Verdict string }
	}
	if err := json.Unmarshal([]byte(output), &report); err != nil {
		t.Fatal(err)
	}
	if code != 2 || len(report.Errors) != 1 || !strings.Contains(report.Errors[0].Message, "function Refund: internal error") {
		t.Errorf("exit code %d with the errors %q", code, report.Errors)
	}
	got := map[string]string{}
	for _, s := range report.Sites {
		if s.Rule == "publishoutsidetx" {
			got[s.Function] = s.Verdict
		}
	}
	if want := map[string]string{"Pay": "unsafe", "Greet": "safe", "Close": "unknown", "announce": "unknown"}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}

	runner.OnBuild(t, func(*engine.Result) {})
	if code, output := lint(); code == 2 {
		t.Errorf("the failure was cached:\n%s", output)
	}
}
