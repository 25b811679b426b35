package check_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
)

func run(t *testing.T, rule, src string) *check.Pass {
	t.Helper()
	all := analyzers.All()
	pass := check.NewPass(rule, enginetest.Build(t, src).Result)
	all[slices.IndexFunc(all, func(r analyzers.Rule) bool { return r.Name == rule })].Run(pass)
	return pass
}

func TestEvidence(t *testing.T) {
	const common = `
type Publisher interface{ Publish() error }
func send() error { return ch.Publish("", "paid", false, false, amqp.Publishing{}) }
func Pay(p Publisher) error {
	db.Exec("UPDATE payments SET state = 'paid'")
	between()
	return p.Publish()
}
`
	const nothing, first = "func between() {}\n", "type A struct{}; func (*A) Publish() error { return send() }\n"
	deferred := "func between() {" + strings.Repeat(`defer db.Exec("DELETE FROM t");`, limit.DeferredCalls.Max()+1) + "}\n"
	for want, src := range map[string]string{
		"warning proven":          nothing + first + "type B struct{}; func (*B) Publish() error { return send() }",
		"warning possible callee": nothing + first + `type B struct{}; func (*B) Publish() error { return db.QueryRow("SELECT 1 FROM t").Scan() }`,
		"warning by name":         nothing,
		"warning incomplete":      deferred + first,
	} {
		var got []string
		for _, f := range run(t, "publishoutsidetx", common+src).Findings() {
			got = append(got, fmt.Sprintf("%s %s", f.Tier, f.Evidence))
		}
		if !slices.Equal(got, []string{want}) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// A finding in the wrapper of a method value moves to the first call that has a position.
func TestReportInWrapper(t *testing.T) {
	p := enginetest.Build(t, `type T struct{}
func (*T) Save() { db.Exec("DELETE FROM t") }
func Bind(t *T) func() { return t.Save }`)
	wrapper, write := p.Func("(*p.T).Save$bound").CallSites()[0], p.Call("(*p.T).Save", "Exec")
	for _, calls := range [][]ir.Call{{wrapper}, {wrapper, write}} {
		pass := check.NewPass("", p.Result)
		f := pass.Warn(check.Site{Kind: verdict.Write, At: wrapper, Calls: calls}, "", "")
		if isPlaced := f != nil && f.Pos == write.Node.Pos.Start(); isPlaced != (len(calls) > 1) || !isPlaced && f != nil {
			t.Errorf("with %d calls: got %+v", len(calls), f)
		}
	}
}

func TestSearchBefore(t *testing.T) {
	const decls = `
func mark() {}
func site() {}
func a(n int) { if n > 0 { b(n) }; mark() }
func b(n int) { a(n - 1) }
`
	for body, want := range map[string]bool{
		"mark(); site()":                            true,
		"site(); mark()":                            false,
		"if n > 0 { mark(); return }; site()":       false,
		"for i := 0; i < n; i++ { mark() }; site()": true,
		"for i := 0; i < n; i++ { site(); mark() }": false,
		"defer site(); mark()":                      true,
		"b(n); site()":                              true,
		"site() }; func caller() { mark(); F(0)":    true,
	} {
		p := enginetest.Build(t, decls+"func F(n int) { "+body+" }")
		search := check.NewPass("", p.Result).NewSearch(nil, func(at ir.Call) verdict.Reason {
			if at.Node.Static == "p.mark" {
				return verdict.UnrelatedWrite.Reason()
			}
			return verdict.Reason{}
		})
		search.Within(p.Func("p.a")) // visits b while a is unfinished
		if got := search.Before([]ir.Call{p.Call("p.F", "site")}).IsValid(); got != want {
			t.Errorf("%s: got %t, want %t", body, got, want)
		}
	}
}

// A variant is one way to write a bug. Its zero value uses neutral names and no helpers.
type variant struct {
	rand  *rand.Rand
	names map[string]string
	decls []string
}

// misleading holds words that the name heuristics react to.
var misleading = strings.Fields(`audit log cache counter inbox outbox metrics stats job task history attempts retry version
	status created deleted resend mark_sent set_done dedupe idempotent notification mail migrate get is validate publish dispatch
	processed cursor heartbeat dlq nonce lock key id message error mock memory noop order total`)

// name returns the snake-case identifier that replaces a neutral one.
func (v *variant) name(neutral string) string {
	if v.rand == nil {
		return neutral
	}
	if v.names[neutral] == "" {
		word := misleading[v.rand.IntN(len(misleading))]
		v.names[neutral] = []string{neutral, neutral, word + "_" + neutral, neutral + "_" + word}[v.rand.IntN(4)]
	}
	return v.names[neutral]
}

// ident is like name but returns an exported Go identifier.
func (v *variant) ident(neutral string) string {
	var out string
	for part := range strings.SplitSeq(v.name(neutral), "_") {
		out += strings.ToUpper(part[:1]) + part[1:]
	}
	return out
}

// step returns a statement that runs call, which assigns err, and returns on failure.
// The call may be moved into helpers, some of them behind an interface.
func (v *variant) step(call string) string {
	for v.rand != nil && v.rand.IntN(2) == 0 {
		suffix := string(rune('a' + len(v.decls)))
		const signature = "(tx *sql.Tx, id, value string) (err error)"
		fn, typ := v.ident("work"+suffix), v.ident("part"+suffix)
		if v.rand.IntN(2) == 0 {
			v.decls = append(v.decls, fmt.Sprintf("func %s%s { %s; return err }", fn, signature, call))
		} else {
			v.decls = append(v.decls, fmt.Sprintf(`type I%[1]s interface{ %[2]s%[3]s }
type %[4]s struct{}
func (*%[4]s) %[2]s%[3]s { %[5]s; return err }
var v%[1]s I%[1]s = new(%[4]s)`, suffix, fn, signature, typ, call))
			fn = "v" + suffix + "." + fn
		}
		call = "err = " + fn + "(tx, id, value)"
	}
	return "if " + call + "; err != nil { return err }\n"
}

func (v *variant) exec(handle, query string) string {
	query = os.Expand(query, v.name)
	return v.step(fmt.Sprintf("_, err = %s.Exec(%q, value, id)", handle, query))
}

func (v *variant) publish() string {
	return v.step(fmt.Sprintf(`err = ch.Publish("", %q, false, false, amqp.Publishing{Body: []byte(id)})`, v.name("topic")))
}

func (v *variant) producer(body string) string {
	return fmt.Sprintf("func %s(id, value string) (err error) {\ntx, _ := db.Begin()\n%sreturn nil\n}", v.ident("run"), body)
}

func (v *variant) consumer(body string) string {
	return fmt.Sprintf(`func %s() (err error) {
deliveries, _ := ch.Consume("q", "", false, false, false, false, nil)
for d := range deliveries {
tx, _ := db.Begin()
id, value := d.MessageId, string(d.Body)
%s}
return nil
}`, v.ident("run"), body)
}

// TestRefactoringNeverMakesABugSafe renames identifiers, extracts helpers and adds
// interfaces. The bug may become unknown, but must not disappear.
func TestRefactoringNeverMakesABugSafe(t *testing.T) {
	const (
		assign = "UPDATE ${accounts} SET ${state} = ? WHERE ${owner} = ?"
		add    = "UPDATE ${accounts} SET ${balance} = ${balance} + ? WHERE ${owner} = ?"
		commit = "if err = tx.Commit(); err != nil { return err }\n"
		ack    = "d.Ack(false)\n"
	)
	for i, bug := range []struct {
		rule, category string
		source         func(v *variant) string
	}{
		{"publishoutsidetx", "after-commit", func(v *variant) string { return v.producer(v.exec("tx", assign) + commit + v.publish()) }},
		{"publishoutsidetx", "inside-tx", func(v *variant) string { return v.producer(v.exec("tx", assign) + v.publish() + commit) }},
		{"publishoutsidetx", "inside-tx", func(v *variant) string { return v.producer(v.publish() + v.exec("tx", assign) + commit) }},
		{"publishoutsidetx", "dual-write", func(v *variant) string {
			return v.producer(commit + v.exec("db", "INSERT INTO ${accounts} (${state}, ${owner}) VALUES (?, ?)") + v.publish())
		}},
		{"earlyack", "before-effect", func(v *variant) string { return v.consumer(ack + v.exec("tx", add) + commit) }},
		{"missinginbox", "no-dedupe", func(v *variant) string { return v.consumer(v.exec("tx", add) + commit + ack) }},
		{"assignstate", "unguarded", func(v *variant) string { return v.consumer(v.exec("tx", assign) + commit + ack) }},
		{"checkthenact", "mark-before-effect", func(v *variant) string {
			claim := os.Expand(`res, err := db.Exec("INSERT INTO ${seen} (${event_id}) VALUES (?) ON CONFLICT DO NOTHING", id)
if err != nil { return err }
if n, _ := res.RowsAffected(); n == 0 { d.Ack(false); continue }
`, v.name)
			return v.consumer(claim + v.exec("tx", add) + commit + ack)
		}},
	} {
		t.Run(bug.category, func(t *testing.T) {
			if found := run(t, bug.rule, bug.source(new(variant))).Findings(); len(found) != 1 || found[0].Category != bug.category {
				t.Fatalf("the plain form has the findings %v", found)
			}
			for seed := range uint64(120) {
				v := &variant{rand: rand.New(rand.NewPCG(uint64(i), seed)), names: map[string]string{}}
				src := bug.source(v)
				src += "\n" + strings.Join(v.decls, "\n")
				results := run(t, bug.rule, src).Results()
				if verdict.Count(results).Safe < len(results) {
					continue
				}
				// A write behind an unresolved call has no site. Its handler is unknown instead.
				if !slices.ContainsFunc(run(t, "earlyack", src).Results(), func(r verdict.Result) bool { return r.Reasons[0].Code == verdict.CalleeUnresolved }) {
					t.Errorf("seed %d: no site is unsafe or unknown: %v\n%s", seed, verdict.Count(results), src)
				}
			}
		})
	}
}
