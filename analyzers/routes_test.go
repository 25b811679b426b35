package analyzers_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// A route carries the expression SRC of type T to the statement USE, where it is called v.
// The variables id, n and err are in scope there.
type route struct {
	name, body, decls string
	// static reports whether SRC is evaluated when the program starts.
	static bool
}

const (
	useFunc   = `func use(v T, id string, n int) (err error) { USE; return err }; `
	box       = `type box struct{ v T }; `
	boxMethod = `func (b *box) use(id string, n int) (err error) { v := b.v; USE; return err }; `
)

var routes = []route{
	{name: "direct", body: `var v T = SRC; USE`},
	{name: "parameter", body: `err = use(SRC, id, n)`, decls: useFunc},
	{name: "six helpers", body: `err = h1(SRC, id, n)`, decls: useFunc + `
		func h1(v T, id string, n int) error { return h2(v, id, n) }
		func h2(v T, id string, n int) error { return h3(v, id, n) }
		func h3(v T, id string, n int) error { return h4(v, id, n) }
		func h4(v T, id string, n int) error { return h5(v, id, n) }
		func h5(v T, id string, n int) error { return use(v, id, n) }`},
	{name: "recursion", body: `err = down(3, SRC, id, n)`,
		decls: useFunc + `func down(i int, v T, id string, n int) error { if i > 0 { return down(i-1, v, id, n) }; return use(v, id, n) }`},
	{name: "result", body: `v := same(SRC); USE`, decls: `func same(v T) T { return v }`},
	{name: "second result", body: `_, v := both(SRC); USE`, decls: `func both(v T) (int, T) { return 1, v }`},
	{name: "generic function", body: `v := same[T](SRC); USE`, decls: `func same[X any](v X) X { return v }`},
	{name: "generic type", body: `v := (&cell[T]{SRC}).get(); USE`, decls: `type cell[X any] struct{ v X }; func (c *cell[X]) get() X { return c.v }`},
	{name: "local struct", body: `var b box; b.v = SRC; v := b.v; USE`, decls: box},
	{name: "struct argument", body: `err = use(box{SRC}, id, n)`, decls: box + `func use(b box, id string, n int) (err error) { v := b.v; USE; return err }`},
	{name: "nested struct", body: `err = use(outer{in: box{SRC}}, id, n)`,
		decls: box + `type outer struct{ in box }; func use(o outer, id string, n int) (err error) { v := o.in.v; USE; return err }`},
	{name: "constructor", body: `err = newBox(SRC).use(id, n)`, decls: box + boxMethod + `func newBox(v T) *box { return &box{v} }`},
	{name: "embedding", body: `err = outer{&box{SRC}}.use(id, n)`, decls: box + boxMethod + `type outer struct{ *box }`},
	{name: "getter", body: `v := (&box{SRC}).get(); USE`, decls: box + `func (b *box) get() T { return b.v }`},
	{name: "setter", body: `b := new(box); b.set(SRC); err = b.use(id, n)`, decls: box + boxMethod + `func (b *box) set(v T) { b.v = v }`},
	{name: "option", body: `err = newBox(with(SRC)).use(id, n)`, decls: box + boxMethod + `
		func with(v T) func(*box) { return func(b *box) { b.v = v } }
		func newBox(options ...func(*box)) *box { b := new(box); for _, o := range options { o(b) }; return b }`},
	{name: "method value", body: `f := (&box{SRC}).use; err = f(id, n)`, decls: box + boxMethod},
	{name: "pointer", body: `var x T = SRC; err = use(&x, id, n)`, decls: `func use(p *T, id string, n int) (err error) { v := *p; USE; return err }`},
	{name: "output parameter", body: `var v T; fill(&v, SRC); USE`, decls: `func fill(p *T, v T) { *p = v }`},
	{name: "local map", body: `m := map[string]T{"a": SRC}; v := m["a"]; USE`},
	{name: "map argument", body: `err = use(map[string]T{"a": SRC}, id, n)`,
		decls: `func use(m map[string]T, id string, n int) (err error) { v := m["a"]; USE; return err }`},
	{name: "local slice", body: `var all []T; all = append(all, SRC); v := all[0]; USE`},
	{name: "variadic", body: `err = use(id, n, SRC)`, decls: `func use(id string, n int, all ...T) (err error) { v := all[0]; USE; return err }`},
	{name: "empty interface", body: `err = use(T(SRC), id, n)`, decls: `func use(x any, id string, n int) (err error) { v := x.(T); USE; return err }`},
	{name: "capture", body: `var v T = SRC; func() { USE }()`},
	{name: "captured parameter", body: `err = use(SRC, id, n)`, decls: `
		func use(v T, id string, n int) error { return run(func() (err error) { USE; return err }) }
		func run(f func() error) error { return f() }`},
	{name: "returned closure", body: `err = bind(SRC)(id, n)`,
		decls: `func bind(v T) func(string, int) error { return func(id string, n int) (err error) { USE; return err } }`},
	{name: "callback", body: `err = with(SRC, func(v T) (err error) { USE; return err })`, decls: `func with(v T, f func(T) error) error { return f(v) }`},
	{name: "thunk", body: `var x T = SRC; err = use(func() T { return x }, id, n)`,
		decls: `func use(f func() T, id string, n int) (err error) { v := f(); USE; return err }`},
	{name: "interface argument", body: `err = worker.use(SRC, id, n)`, decls: `
		type impl struct{}
		var worker interface{ use(T, string, int) error } = impl{}
		func (impl) use(v T, id string, n int) (err error) { USE; return err }`},
	{name: "interface result", body: `err = use(&box{SRC}, id, n)`, decls: box + `
		func (b *box) get() T { return b.v }
		func use(g interface{ get() T }, id string, n int) (err error) { v := g.get(); USE; return err }`},

	{name: "global", static: true, body: `v := kept; USE`, decls: `var kept T = SRC`},
	{name: "assigned global", static: true, body: `v := kept; USE`, decls: `var kept T; func init() { kept = SRC }`},
	{name: "global map", static: true, body: `v := kept["a"]; USE`, decls: `var kept = map[string]T{"a": SRC}`},
	{name: "registry", static: true, body: `v := kept["a"]; USE`,
		decls: `var kept = map[string]T{}; func register(k string, v T) { kept[k] = v }; func init() { register("a", SRC) }`},
	{name: "configuration", static: true, body: `err = kept.use(id, n)`, decls: box + boxMethod + `
		type config struct{ v T }
		func defaults() config { return config{SRC} }
		func newBox(c config) *box { return &box{c.v} }
		var kept = newBox(defaults())`},
	{name: "provider", static: true, body: `v := kept.get(); USE`,
		decls: `type impl struct{}; func (impl) get() T { return SRC }; var kept interface{ get() T } = impl{}`},
}

// A cargo is a value that decides whether a program has a bug. The program has a route
// in place of ROUTE.
type cargo struct {
	name, typ, wrong, right string
	rule, category          string
	program, use, settings  string
	// local reports whether the value depends on the variables of the program.
	local bool
}

const (
	inHandler = `
		const schema = "CREATE TABLE stock (id text PRIMARY KEY, n int)"
		func Migrate() { db.Exec(schema) }
		func Run() {
			in, _ := ch.Consume("in", "", false, false, false, false, nil)
			for m := range in {
				if apply(m.MessageId, int(m.Body[0])) == nil { m.Ack(false) } else { m.Nack(false, true) }
			}
		}
		func apply(id string, n int) (err error) { `
	handler    = inHandler + `ROUTE; return err }`
	function   = `func Do(id string, n int) (err error) { ROUTE; return err }`
	afterWrite = `func Do(id string, n int) (err error) {
		if _, err = db.Exec("UPDATE stock SET n = $1 WHERE id = $2", n, id); err != nil { return err }
		ROUTE; return err }`
	beforePublish = `func Do(id string, n int) (err error) { ROUTE; if err != nil { return err }; return ` + publish + ` }`
	publish       = `ch.Publish("", "out", false, false, amqp.Publishing{})`
	receive       = `for m := range in { if _, err := db.Exec("INSERT INTO notes (id) VALUES ($1)", m.MessageId); err != nil { m.Nack(false, true); continue }; m.Ack(false) }`
)

var cargoes = []cargo{
	{name: "statement of a handler", rule: "missinginbox", category: "no-dedupe", program: handler, typ: "string",
		wrong: `"UPDATE stock SET n = n + $1 WHERE id = $2"`, right: `"UPDATE stock SET n = $1 WHERE id = $2"`, use: `_, err = db.Exec(v, n, id)`},
	{name: "part of a statement", rule: "missinginbox", category: "no-dedupe", program: handler, typ: "string",
		wrong: `"n = n + $1"`, right: `"n = $1"`, use: `_, err = db.Exec("UPDATE stock SET " + v + " WHERE id = $2", n, id)`},
	{name: "statement of a producer", rule: "publishoutsidetx", category: "dual-write", typ: "string",
		program: beforePublish,
		wrong:   `"UPDATE stock SET n = $1 WHERE id = $2"`, right: `"SELECT n FROM stock WHERE n = $1 AND id = $2"`, use: `_, err = db.Exec(v, n, id)`},
	{name: "ack option", rule: "earlyack", category: "auto-ack", program: function, typ: "bool",
		wrong: `true`, right: `false`, use: `in, _ := ch.Consume("in", "", v, false, false, false, nil); ` + receive},
	{name: "deliveries", rule: "earlyack", category: "auto-ack", typ: "<-chan amqp.Delivery",
		program: function + `
			func early() T { in, _ := ch.Consume("in", "", true, false, false, false, nil); return in }
			func late() T { in, _ := ch.Consume("in", "", false, false, false, false, nil); return in }`,
		wrong: `early()`, right: `late()`, use: `in := v; ` + receive},
	{name: "function", rule: "publishoutsidetx", category: "dual-write", typ: "func() error",
		program: afterWrite + `; func send() error { return ` + publish + ` }; func skip() error { return nil }`,
		wrong:   `send`, right: `skip`, use: `err = v()`},
	{name: "topic", rule: "publishoutsidetx", category: "dual-write", program: afterWrite, typ: "string",
		settings: "topics: {hints: {delivery: best-effort, reason: readers poll}}",
		wrong:    `"orders"`, right: `"hints"`, use: `err = ch.Publish("", v, false, false, amqp.Publishing{})`},
	{name: "handle", rule: "publishoutsidetx", category: "outbox-outside-tx", local: true,
		typ: "interface{ Exec(string, ...any) (sql.Result, error) }", settings: "outbox: {tables: [outbox]}",
		program: `func Do(id string, n int) (err error) {
			tx, err := db.Begin()
			if err != nil { return err }
			defer tx.Rollback()
			if _, err = tx.Exec("UPDATE stock SET n = $1 WHERE id = $2", n, id); err != nil { return err }
			ROUTE
			if err != nil { return err }
			return tx.Commit() }`,
		wrong: `db`, right: `tx`, use: `_, err = v.Exec("INSERT INTO outbox (id) VALUES ($1)", id)`},
	{name: "total", rule: "missinginbox", category: "no-dedupe", local: true, typ: "int",
		program: inHandler + `var have int; db.QueryRow("SELECT n FROM stock WHERE id = $1", id).Scan(&have); ROUTE; return err }`,
		wrong:   `have + n`, right: `n`, use: `_, err = db.Exec("UPDATE stock SET n = $1 WHERE id = $2", v, id)`},
	{name: "key", rule: "missinginbox", category: "unstable-key", local: true, program: handler, typ: "any",
		wrong: `time.Now()`, right: `id`, use: `_, err = db.Exec("INSERT INTO stock (id, n) VALUES ($1, $2) ON CONFLICT (id) DO NOTHING", v, n)`},
}

// undecided lists the routes on which a cargo is lost, so that its site is unknown. A flag
// that is assigned later may still be false.
var undecided = map[string][]string{
	"ack option": {"setter", "option", "output parameter"},
}

// TestRoutes checks that a bug is found, and its correct twin accepted, however the
// deciding value reaches its use.
func TestRoutes(t *testing.T) {
	for _, c := range cargoes {
		for _, r := range routes {
			// A handle that is stored through a pointer is not followed.
			if r.static && c.local || r.name == "output parameter" && (c.name == "handle" || c.name == "deliveries") {
				continue
			}
			t.Run(c.name+"/"+r.name, func(t *testing.T) {
				for source, want := range map[string]string{c.wrong: c.category, c.right: ""} {
					src := strings.Replace(c.program, "ROUTE", r.body, 1) + "\ntype T = " + c.typ + "\n" + r.decls
					src = strings.NewReplacer("SRC", source, "USE", c.use).Replace(src)
					expect(t, c.rule, c.settings, src, want, slices.Contains(undecided[c.name], r.name))
				}
			})
		}
	}
}

// expect checks that the findings of a rule in src have the category want, or that there
// are none if it is empty. An undecided bug must have an unknown site instead.
func expect(t *testing.T, rule, settings, src, want string, undecided bool) {
	t.Helper()
	got, pass := categories(t, rule, settings, src)
	if want != "" && undecided {
		if want = ""; verdict.Count(pass.Results()).Unknown == 0 {
			t.Errorf("no site is unknown: %v", pass.Results())
		}
	}
	if got != want {
		t.Errorf("got findings %q, want %q; sites: %v", got, want, pass.Results())
	}
}

// categories runs the named rule on src, and returns the categories of its findings.
func categories(t *testing.T, name, settings, src string) (string, *check.Pass) {
	t.Helper()
	rules := analyzers.All()
	pass := check.NewPass(name, enginetest.BuildWith(t, settings, src).Result)
	rules[slices.IndexFunc(rules, func(r analyzers.Rule) bool { return r.Name == name })].Run(pass)
	var got []string
	for _, f := range pass.Findings() {
		got = append(got, f.Category)
	}
	return strings.Join(slices.Compact(got), " "), pass
}
