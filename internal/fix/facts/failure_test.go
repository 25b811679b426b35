package facts_test

import (
	"go/ast"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

const failurePrelude = `
type text string
func (t text) Error() string { return string(t) }
type wrapped struct{ err error }
func (w *wrapped) Error() string { return "" }
const errExists, errMissing, errNoID = text("exists"), text("missing"), text("no ID")
var id string
var ids []string
func isDuplicate(err error) bool { return err != nil && err.Error() == "23505" }
func ignoreDuplicate(err error) error { if isDuplicate(err) { return nil }; return err }
func wrap(err error) error { if err == nil { return nil }; return &wrapped{err} }
func clear(err *error) { *err = ignoreDuplicate(*err) }
func logError(err error) { slog.Info("failed", err) }
func other() error { _, err := db.Exec("UPDATE b SET n = 1"); return err }
func quietly(fn func() error) error { return ignoreDuplicate(fn()) }
func loudly(fn func() error) error { return wrap(fn()) }
func save() error {
	if id == "" { return errNoID }
	var n int
	err := db.QueryRow("INSERT INTO a SELECT id FROM b RETURNING id").Scan(&n)
	if err == sql.ErrNoRows { return errMissing }
	if isDuplicate(err) { return errExists }
	return err
}
`

func TestAfterFailure(t *testing.T) {
	for _, test := range []struct {
		name, body            string
		returnsError, worksOn bool
	}{
		{"returned", "return save()", true, false},
		{"wrapped", "if err := save(); err != nil { return wrap(err) }; return other()", true, false},
		{"flag", "err = save(); failed := err != nil; if failed { return }; return other()", true, false},
		{"missing row", "if err := save(); err != nil && err != errMissing { return err }; return other()", true, false},
		{"validation", "switch err := save(); err { case nil, errNoID: return other(); default: return err }", true, false},
		{"mapped duplicate", "if err := save(); err != nil && err != errExists { return err }; return other()", false, true},
		{"deferred", "defer func() { if err == errExists { err = nil } }(); return save()", false, false},
		{"overwritten", "err = save(); err = other(); return", false, true},
		{"logged", "if err := save(); err != nil { logError(err) }; return nil", false, false},
		{"recorded", "if err := save(); err != nil { other(); return err }; return nil", true, true},
		{"retried", "if err = save(); err != nil { err = save() }; return", true, true},
		{"batch", "for range ids { if e := save(); e != nil { err = e } }; return", true, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := fixtest.Build(t, "func F() (err error) { "+test.body+" }"+failurePrelude)
			after := facts.AfterFailure(fixtest.Call(t, f, "save("))
			worksOn := after.Repeats || slices.ContainsFunc(after.Steps, func(s facts.Step) bool { return s.Effects.Any(facts.WritesStore) })
			if after.ReturnsError() != test.returnsError || worksOn != test.worksOn {
				t.Errorf("got %+v", after)
			}
		})
	}
}

func TestIsReported(t *testing.T) {
	for reaction, want := range map[string]bool{
		"w.WriteHeader(500); w.WriteHeader(200)":  true,
		"w.WriteHeader(200); w.WriteHeader(500)":  false,
		"defer d.Nack(false, true); d.Ack(false)": false,
	} {
		f := fixtest.Build(t, "func F(w http.ResponseWriter, d amqp.Delivery) { if save() != nil { "+reaction+" } }"+failurePrelude)
		if got := facts.AfterError(fixtest.Call(t, f, "save(")).IsReported(); got != want {
			t.Errorf("%s: got %v", reaction, got)
		}
	}
}

func TestForgivenAt(t *testing.T) {
	for _, test := range []struct {
		name, callers string
		want          bool
	}{
		{"returned", "func F() error { return wrap(place()) }", false},
		{"dropped", "func F() { _ = place() }", false},
		{"all logged", `func F() { if err := place(); err == errExists { slog.Info("again") } else if err != nil { logError(err) } }`, false},
		{"validation", "func F() error { if err := place(); err != errNoID { return err }; return nil }", false},
		{"all refused", "func F(w http.ResponseWriter) { if err := place(); err == errExists { w.WriteHeader(409) } else if err != nil { w.WriteHeader(500) } }", false},
		{"callback returned", "func F() error { return loudly(func() error { return place() }) }", false},
		{"sentinel", "func F() error { if err := place(); err != errExists { return err }; return nil }", true},
		{"filter", "func F() error { return ignoreDuplicate(place()) }", true},
		{"pointer", "func F() (err error) { defer clear(&err); return place() }", true},
		{"further up", "func g() error { return place() }; func F() error { return ignoreDuplicate(g()) }", true},
		{"callback filtered", "func F() error { return quietly(func() error { return place() }) }", true},
		{"function filtered", "func F() error { return quietly(place) }", true},
		{"some logged", "func F() { if err := place(); err != nil && err != errExists { logError(err) } }", true},
		{"some refused", "func F(w http.ResponseWriter) { if err := place(); err != nil && err != errExists { w.WriteHeader(500) } }", true},
		{"skipped item", "func F() error { for range ids { if err := place(); err == errExists { continue } else if err != nil { return err } }; return nil }", true},
		{"endless loop", "func F() error { for { if err := place(); err != nil && err != errExists { return err } } }", true},
		{"verdict", "func F() bool { err := place(); return err == nil || err == errExists }", true},
		{"some discarded", "func F(d amqp.Delivery) { if err := place(); err == errExists { d.Nack(false, false) } else if err != nil { d.Nack(false, true) } }", true},
		{"invalid ones discarded", "func F(d amqp.Delivery) { if err := place(); err == errNoID { d.Nack(false, false) } else if err != nil { d.Nack(false, true) } }", false},
		{"acknowledged", "func F(in <-chan amqp.Delivery) { for d := range in { if err := place(); err != nil && err != errExists { d.Nack(false, true); continue }; d.Ack(false) } }", true},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := fixtest.Build(t, "func place() error { return save() }; "+test.callers+failurePrelude)
			if at, got := facts.ForgivenAt(fixtest.Call(t, f, "save(")); got != test.want {
				t.Errorf("got %v at %v", got, at)
			}
		})
	}
}

func TestReturnsFailure(t *testing.T) {
	for body, want := range map[string]bool{
		"return errNoID":                                              true,
		"if err = save(); err != nil { return }":                      true,
		"if err = save(); err != nil { return wrap(err) }":            true,
		"if err = save(); err != nil { err = wrap(err); return err }": true,
		"if err = save(); err == sql.ErrNoRows { return err }":        true,
		"return other()":                                                                false,
		"err = save(); return wrap(err)":                                                false,
		"if err = save(); err != nil || id == `` { return err }":                        false,
		"if err = save(); err != nil { return ignoreDuplicate(err) }":                   false,
		"if err = save(); err != nil { err = other(); return err }":                     false,
		"err = errNoID; for range ids { err = save() }; return err":                     false,
		"err = errNoID; for _, s := range ids { if s == `` { return err }; err = nil }": false,
		"defer clear(&err); if err = save(); err != nil { return err }":                 false,
	} {
		f := fixtest.Build(t, "func F() (err error) { "+body+"; panic(0) }"+failurePrelude)
		first := slices.Collect(edit.All[*ast.ReturnStmt](f.Syntax))[0]
		if got := facts.ReturnsFailure(f, first); got != want {
			t.Errorf("%s: got %v", body, got)
		}
	}
}

// TestCachedFailures checks that an answer depends neither on earlier questions nor on a dry run.
func TestCachedFailures(t *testing.T) {
	f := fixtest.Build(t, `func F() error {
	_, err := db.Exec("UPDATE a SET n = 1")
	if errors.Is(err, sql.ErrNoRows) { return nil }
	return err
}`)
	dryRun := f.Extended(nil).CopyOf(f.Package).File(f.Name)
	for _, file := range []*edit.File{dryRun, f, dryRun} {
		s := fixtest.Call(t, file, "db.Exec")
		if !facts.AfterError(s, s.Body()).IsHandled() || !facts.AfterFailure(s, s.Body()).IsHandled() {
			t.Error("the handled code is disregarded")
		}
		if after := facts.AfterFailure(s); after.IsHandled() || !after.ReturnsError() {
			t.Error("a failed statement is not returned")
		}
		if facts.AfterError(s).ReturnsError() {
			t.Error("a missing row is returned")
		}
	}
}

// TestToleratedFailure checks that a logged error counts, however many writes come with it.
func TestToleratedFailure(t *testing.T) {
	const (
		logged   = "if err := other(); err != nil { logError(err) };"
		returned = "if err := other(); err != nil { return err };"
	)
	for body, want := range map[string]bool{
		returned:          false,
		returned + logged: true,
		strings.Repeat(returned, limit.FixCallees.Max()) + logged: true,
	} {
		f := fixtest.Build(t, "func F() error { return all() }; func all() error { "+body+" return nil }"+failurePrelude)
		if got := facts.MayTolerateFailure(fixtest.Call(t, f, "all")); got != want {
			t.Errorf("%.120s: got %v", body, got)
		}
	}
}
