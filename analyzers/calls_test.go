package analyzers_test

import (
	"slices"
	"strings"
	"testing"
)

// callRoutes are ways to call the function step(id, n) and assign its result to err.
var callRoutes = []struct{ name, body, decls string }{
	{"direct", `err = step(id, n)`, ``},
	{"variable", `f := step; err = f(id, n)`, ``},
	{"closure", `err = func() error { return step(id, n) }()`, ``},
	{"assigning closure", `func() { err = step(id, n) }()`, ``},
	{"callback", `err = run(func() error { return step(id, n) })`, `func run(f func() error) error { return f() }`},
	{"wrapped callback", `err = outer(func() error { return step(id, n) })`,
		`func run(f func() error) error { return f() }; func outer(f func() error) error { return run(func() error { return f() }) }`},
	{"retry", `err = again(func() error { return step(id, n) })`,
		`func again(f func() error) (err error) { for range 3 { if err = f(); err == nil { break } }; return err }`},
	{"generic callback", `_, err = run(func() (int, error) { return 0, step(id, n) })`, `func run[T any](f func() (T, error)) (T, error) { return f() }`},
	{"list of closures", `for _, f := range []func() error{func() error { return step(id, n) }} { if err = f(); err != nil { break } }`, ``},
	{"appended closure", `var all []func() error; all = append(all, func() error { return step(id, n) }); err = runAll(all...)`,
		`func runAll(all ...func() error) error { for _, f := range all { if err := f(); err != nil { return err } }; return nil }`},
	{"list of structs", `for _, s := range []struct{ f func(string, int) error }{{step}} { if err = s.f(id, n); err != nil { break } }`, ``},
	{"global list", `for _, f := range all { if err = f(id, n); err != nil { break } }`, `var all = []func(string, int) error{step}`},
	{"map", `err = all["a"](id, n)`, `var all = map[string]func(string, int) error{"a": step}`},
	{"field", `err = s.f(id, n)`, `var s = struct{ f func(string, int) error }{step}`},
	{"option", `err = s.f(id, n)`, `type S struct{ f func(string, int) error }
		func with(f func(string, int) error) func(*S) { return func(s *S) { s.f = f } }
		func build(o func(*S)) *S { s := new(S); o(s); return s }
		var s = build(with(step))`},
	{"middleware", `err = wrap(step)(id, n)`, `type F = func(string, int) error; func wrap(next F) F { return func(id string, n int) error { return next(id, n) } }`},
	{"stored middleware", `err = wrapped(id, n)`,
		`type F = func(string, int) error; var wrapped = wrap(step); func wrap(next F) F { return func(id string, n int) error { return next(id, n) } }`},
	{"shared middleware", `err = wrapped(id, n)`, `type F = func(string, int) error
		var wrapped, Other = wrap(step), wrap(func(string, int) error { return nil })
		func wrap(next F) F { return func(id string, n int) error { return next(id, n) } }`},
	{"interface", `err = w.do(id, n)`, impl + `var w doer = impl{}`},
	{"decorator", `err = w.do(id, n)`, impl + `type around struct{ next doer }
		func (a around) do(id string, n int) error { return a.next.do(id, n) }
		var w doer = around{impl{}}`},
	{"embedded interface", `err = w.do(id, n)`, impl + `var w = struct{ doer }{impl{}}`},
	{"adapter", `err = w.do(id, n)`, `type F func(string, int) error
		func (f F) do(id string, n int) error { return f(id, n) }
		var w interface{ do(string, int) error } = F(step)`},
	{"method value", `f := impl{}.do; err = f(id, n)`, impl},
	{"method expression", `f := impl.do; err = f(impl{}, id, n)`, impl},
	{"type parameter", `err = run(impl{}, id, n)`, impl + `func run[D doer](d D, id string, n int) error { return d.do(id, n) }`},
	{"generic type", `err = w.run(id, n)`, impl + `type G[D doer] struct{ d D }
		func (g G[D]) run(id string, n int) error { return g.d.do(id, n) }
		var w G[impl]`},
	{"command", `err = (&command{id, n}).run()`, `type command struct{ id string; n int }; func (c *command) run() error { return step(c.id, c.n) }`},
	{"iterator", `for i := range once { if err = step(id, n+i); err != nil { break } }`, `func once(yield func(int) bool) { yield(0) }`},
	{"deferred", `func() { defer func() { err = step(id, n) }() }()`, ``},
	{"awaited goroutine", `done := make(chan error); go func() { done <- step(id, n) }(); err = <-done`, ``},
}

const impl = `type doer interface{ do(string, int) error }; type impl struct{}; func (impl) do(id string, n int) error { return step(id, n) }; `

// undecidedCalls lists the routes on which a bug is not found, so that its site is unknown.
var undecidedCalls = map[string][]string{
	"write":   {"shared middleware", "awaited goroutine"},
	"publish": {"shared middleware"},
}

// TestCallRoutes checks that a bug is found, and its correct twin accepted, however the
// deciding function is called.
func TestCallRoutes(t *testing.T) {
	const (
		add    = `_, err = db.Exec("UPDATE stock SET n = n + $1 WHERE id = $2", n, id)`
		set    = `_, err = db.Exec("UPDATE stock SET n = $1 WHERE id = $2", n, id)`
		get    = `err = db.QueryRow("SELECT n FROM stock WHERE id = $1", id).Scan(&n)`
		status = `_, err = db.Exec("UPDATE orders SET status = $1 WHERE id = $2", n, id)`
		newer  = `_, err = db.Exec("UPDATE orders SET status = $1, version = $1 WHERE id = $2 AND version < $1", n, id)`
		loop   = `func Run() { in, _ := ch.Consume("in", "", false, false, false, false, nil)
			for m := range in { id, n := m.MessageId, int(m.Body[0]); var err error; `
	)
	type form struct{ program, step string }
	for _, bug := range []struct {
		name, rule, category string
		wrong, right         form
	}{
		{"publish", "publishoutsidetx", "dual-write", form{afterWrite, `err = ` + publish}, form{afterWrite, get}},
		{"write", "publishoutsidetx", "dual-write", form{beforePublish, set}, form{beforePublish, get}},
		{"increment", "missinginbox", "no-dedupe", form{handler, add}, form{handler, set}},
		{"overwrite", "assignstate", "unguarded", form{handler, status}, form{handler, newer}},
		{"ack first", "earlyack", "before-effect",
			form{loop + `m.Ack(false); ROUTE; println(err) } }`, set},
			form{loop + `ROUTE; if err == nil { m.Ack(false) } else { m.Nack(false, true) } } }`, set}},
		{"swallowed error", "earlyack", "on-failure",
			form{inHandler + `ROUTE; if err != nil { println(err) }; return nil }`, set}, form{handler, set}},
	} {
		for _, r := range callRoutes {
			t.Run(bug.name+"/"+r.name, func(t *testing.T) {
				for f, want := range map[form]string{bug.wrong: bug.category, bug.right: ""} {
					src := strings.Replace(f.program, "ROUTE", r.body, 1) + "\nfunc step(id string, n int) (err error) { " + f.step + "; return err }\n" + r.decls
					expect(t, bug.rule, "", src, want, slices.Contains(undecidedCalls[bug.name], r.name))
				}
			})
		}
	}
}
