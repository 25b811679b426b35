package blackbox

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// parse analyzes a consumer that is described as "prelude --- statement --- declarations
// --- settings". All but the first part are optional.
func parse(t *testing.T, src, statement string) consumer {
	parts := append(strings.Split(src, "---"), "", "", "")
	return newConsumerWith(t, parts[3], parts[0], cmp.Or(strings.TrimSpace(parts[1]), statement), parts[2])
}

const (
	begin   = `db, _ := db.Begin(); defer db.Commit(); `
	counted = `; if n, _ := res.RowsAffected(); n == 0 { return nil };`
	schema  = `const schema = "CREATE TABLE receipts (id text PRIMARY KEY, note text)"`
	dedupe  = "\n<<//deliverylint:dedupe~>>\n"
)

func TestDuplicateCases(t *testing.T) {
	answered := func(t *testing.T, src string) (names []string) {
		c := parse(t, src, credit)
		for found := range c.finder.DuplicateGuards(c.chain) {
			names = append(names, found.Case)
		}
		return append(names, c.finder.IndirectGuard(c.chain).Case)
	}
	for name, src := range map[string]string{
		"conditionChangedElsewhere": `db.Exec("UPDATE orders SET <<region~note>> = 'us' WHERE id = $1", id) --- ` + credit + ` AND region = 'eu'`,
		"claimInStatement":          `--- WITH c AS (INSERT INTO v (id) VALUES ($1) <<ON CONFLICT DO NOTHING~>> RETURNING id) ` + credit + ` AND EXISTS (SELECT 1 FROM c)`,
		"declaredWrapper":           `return step(id, value) }` + dedupe + `func step(id, value string) error {`,
		"claimInEarlierLoop": `for i := 0; i < len(value); i++ { res, _ := db.Exec("DELETE FROM holds WHERE id = $1", id)
			if n, _ := res.RowsAffected(); n == 0 { <<return nil~println()>> } }`,
		"checkInHelper": `admit := func() bool {
			var old bool
			if db.QueryRow("SELECT true FROM inbox WHERE event_id = $1", id).Scan(&old) != nil { db.Exec("DELETE FROM drafts") }
			if old { return false }
			return true
		}
		if !admit() { return nil }
		<<defer db.Exec("INSERT INTO inbox (event_id) VALUES ($1)", id)~>>`,
		"branchOnOwnChange": skipIf("status", `v == "<<paid~cancelled>>"`),
		"checkForOwnRow":    strings.Replace(lookup, "orders", "<<orders~users>>", 1),
		"rejectingCall": `if err := open(id); err != nil { return err } --- ---
			type paid struct{}; func (paid) Error() string { return "" }
			func open(id string) error { var v string; db.QueryRow("SELECT <<status~region>> FROM orders WHERE id = $1", id).Scan(&v); if v == "paid" { return paid{} }; return nil }`,

		"declaredClaim":    `note(id) --- ---` + dedupe + `func note(string) {}`,
		"callNamedDedupe":  `if dedupe(id) { return nil } --- --- <<var dedupe func(string) bool~func dedupe(id string) bool { for range []byte(id) { return true }; return false }>>`,
		"dedupeFunction":   `if !note(id) { return nil } --- --- func note(string) bool { return true } --- functions: {p.note: {kind: <<dedupe~ignore>>}}`,
		"tableNamedInbox":  `if _, err := db.Exec("<<INSERT INTO inbox (n) VALUES (1)~DELETE FROM inbox>>"); err != nil { return err }`,
		"ignoredClaim":     `db.Exec("INSERT INTO receipts (id<<~, note>>) VALUES ($1<<~, 'a'>>) ON CONFLICT DO NOTHING", id)`,
		"countedWrite":     `res, _ := db.Exec("INSERT INTO receipts (id) VALUES ($1) ON CONFLICT (id) DO <<NOTHING~UPDATE SET id = $1>>", id)` + counted,
		"deleteOfOwnRows":  `db.Exec("DELETE FROM <<orders~carts>> WHERE id = $1", id)`,
		"conditionalWrite": `if swap(id) != nil { return nil } --- --- func swap(string) error { return nil } --- functions: {p.swap: {kind: write, op: <<conditional~update>>}}`,
		"uniqueInsert":     `<<if _, err := ~>>db.Exec("INSERT INTO receipts (id) VALUES ($1)", id)<<; err != nil { return err }~>> --- --- ` + schema,
		"claimPassedToHelper": `if exec("<<INSERT INTO receipts (id) VALUES ($1)~UPDATE receipts SET note = $1>>", id) != nil { return nil }; exec("DELETE FROM carts") --- ---
			func exec(q string, args ...any) error { _, err := db.Exec(q, args...); return err };` + schema,

		"checkedPrecondition": `if db.QueryRow("UPDATE carts SET c = 'b' WHERE id = $1 <<AND c < 'b'~>> RETURNING c", id).Scan(new(string)) != nil { return nil }`,
		"changedJoinedTable":  `db.Exec("DELETE FROM <<holds~carts>>") --- UPDATE orders SET total = total + $2 WHERE id IN (SELECT id FROM holds)`,
		"changedOperand": begin + `var n string; db.QueryRow("SELECT n FROM holds WHERE id = $1", id).Scan(&n)
			db.Exec("UPDATE holds SET <<n~d>> = 0"); value = n`,
	} {
		enginetest.NearMiss(t, "guard."+name, src, answered)
	}
}

func TestStrength(t *testing.T) {
	const load = `var v string; db.QueryRow("SELECT status FROM orders WHERE id = $1 %s", id).Scan(&v); if v == "paid" { return nil }`
	const record = `func record(id string) error {
		var old bool
		if err := db.QueryRow("SELECT EXISTS (SELECT 1 FROM receipts WHERE id = $1)", id).Scan(&old); err != nil { return err }
		if old { return errSeen }
		_, err := db.Exec("INSERT INTO receipts (id) VALUES ($1)", id); return err }
		type seen struct{}; func (seen) Error() string { return "" }; var errSeen error = seen{};`
	for _, test := range []struct {
		name, src string
		want      guard.Strength
	}{
		{"claim in the transaction", begin + claim, guard.Proven},
		{"claim before the transaction", claim + ";" + begin, guard.Unlocked},
		{"lookup and claim before a locking transaction", `if err := record(id); err == errSeen { return nil } else if err != nil { return err };` +
			begin + `db.Exec("SELECT 1 FROM orders WHERE id = $1 FOR UPDATE", id) --- --- ` + record + schema, guard.Unlocked},
		{"claim on one path", begin + `if value != "" {` + claim + `}`, guard.Unlocked},
		{"claim of a new key", begin + strings.Replace(claim, `", id)`, `", time.Now())`, 1), 0},
		{"claim behind a name", begin + strings.Replace(claim, "receipts", "inbox", 1), guard.Proven},
		{"claim behind a name, passed to a helper", `if exec("INSERT INTO inbox (id) VALUES ($1)", id) != nil { return nil }; exec("DELETE FROM carts") --- ---
			func exec(q string, args ...any) error { _, err := db.Exec(q, args...); return err };` + strings.Replace(schema, "receipts", "inbox", 1), guard.Suspected},
		{"name of unread code", `if dedupe(id) { return nil } --- --- var dedupe func(string) bool`, guard.Suspected},
		{"name without an outcome", `dedupe(id) --- --- var dedupe func(string) bool`, 0},
		{"claim for one kind", begin + `if value == "refund" {` + claim + `}`, guard.Incidental},
		{"delete of a token", begin + `res, _ := db.Exec("DELETE FROM holds WHERE id = $1", id)` + counted, guard.Proven},
		{"locked check", begin + fmt.Sprintf(load, "FOR UPDATE"), guard.Proven},
		{"sound check before a weak locked one", begin + fmt.Sprintf(load, "") + `
			var last string; db.QueryRow("SELECT note FROM orders WHERE id = $1 FOR UPDATE", id).Scan(&last); if last == value { return nil }
			--- UPDATE orders SET total = total + 1, note = $2, status = 'paid' WHERE id = $1`, guard.Suspected},
		{"check without a lock", begin + fmt.Sprintf(load, ""), guard.Racy},
		{"lock after the check", begin + fmt.Sprintf(load, "") + `; db.QueryRow("SELECT 1 FROM orders WHERE id = $1 FOR UPDATE", id).Scan(new(int))`, guard.Racy},
		{"lock between the read and the check", begin + strings.Replace(fmt.Sprintf(load, ""), "if v", `db.Exec("SELECT 1 FROM carts WHERE id = $1 FOR UPDATE", id); if v`, 1), guard.Racy},
		{"delete in an earlier loop", begin + `for range []byte(id) { db.Exec("DELETE FROM orders WHERE id = $1", id) }`, guard.Proven},
		{"key of a new row", begin + `var row int; db.QueryRow("INSERT INTO carts (note) VALUES ($1) RETURNING id", value).Scan(&row)
			if _, err := db.Exec("INSERT INTO receipts (id) VALUES ($1)", row); err != nil { return err } --- --- ` + schema, 0},
		{"inverted claim", begin + strings.Replace(claim, "n == 0", "n != 0", 1), 0},
		{"test of an error", `if isDuplicate(sql.ErrNoRows) { return nil } --- --- func isDuplicate(err error) bool { return err != nil }`, 0},
	} {
		c := parse(t, test.src, credit)
		var got guard.Strength
		for found := range c.finder.DuplicateGuards(c.chain) {
			got = max(got, found.Strength)
			if !found.Pos.IsValid() {
				t.Errorf("%s: %s has no position", test.name, found.Case)
			}
		}
		if got != test.want {
			t.Errorf("%s: got %v, want %v", test.name, got, test.want)
		}
	}
}

// TestClaimInListedInbox checks that listing a table as an inbox does not hide the proof of a claim.
func TestClaimInListedInbox(t *testing.T) {
	c := newConsumerWith(t, "inbox: {tables: [receipts]}", begin+claim, credit, schema)
	if at := c.Call("p.apply", "Exec"); !c.finder.StopsDuplicate(at.Func, at.Node, &at.Node.Effects[0]) {
		t.Error("the insert does not stop a duplicate")
	}
	if !c.finder.EnclosingLock(c.chain).IsValid() {
		t.Error("the claim does not separate concurrent deliveries")
	}
}

func TestLookupUnderLock(t *testing.T) {
	const src = `pool := db; _ = pool;` + begin + `db.Exec("SELECT pg_advisory_xact_lock(hashtext($1))", id)
		err := db.QueryRow("SELECT n FROM orders WHERE ref = $1", id).Scan(new(int))
		if err != nil && err != sql.ErrNoRows { return err }
		if err == nil { db.Exec("UPDATE orders SET n = 1 WHERE ref = $1", id); return nil }`
	answered := func(t *testing.T, src string) []string {
		c := parse(t, src, `INSERT INTO orders (ref, note) VALUES ($1, $2)`)
		return []string{c.finder.ProvenGuard(c.chain).Case}
	}
	twoKeys := strings.Replace(src, `ref = $1", id)`, `ref = $1 AND note = $2", <<id, value~value, id>>)`, 1)
	enginetest.NearMiss(t, "guard.lookupUnderLock", `<<~id, value = id[:1], id[1:];>>`+twoKeys, answered)
	for right, wrong := range map[string]string{
		`db.Exec`:        `pool.Exec`,
		`xact_lock`:      `xact_lock_shared`,
		`pg_advisory`:    `pg_try_advisory`,
		`))", id`:        `))", time.Now()`,
		`id).Scan`:       `value).Scan`,
		`ref = $1`:       `ref = $1 AND n = 2`,
		`{ return err }`: `{ println() }`,
		`!= sql.Err`:     `== sql.Err`,
		`err == nil`:     `err != nil`,
		`; return nil`:   ``,
	} {
		t.Run(right, func(t *testing.T) {
			enginetest.NearMiss(t, "guard.lookupUnderLock", strings.Replace(src, right, "<<"+right+"~"+wrong+">>", 1), answered)
		})
	}
}

// TestHelperAnswers checks that a helper's claim counts only if the caller tests it the right way round.
func TestHelperAnswers(t *testing.T) {
	const insert = `res, _ := db.Exec("INSERT INTO receipts (id) VALUES ($1) ON CONFLICT DO NOTHING", id); n, _ := res.RowsAffected();`
	answered := func(t *testing.T, src string) (names []string) {
		c := parse(t, src, credit)
		if c.finder.DuplicateGuard(c.chain).IsSafe() || len(guard.NewChecks(c.Program.Program).In(c.Func("p.apply"))) > 0 {
			return []string{"guard.claim"}
		}
		return nil
	}
	for _, helper := range []struct{ skipsIf, decl string }{
		{`<<!~>>note(id)`, `bool {` + insert + `return n == 1 }`},
		{`<<~!>>note(id)`, `bool {` + insert + `if n == 0 { return true }; return false }`},
		{`<<!~>>note(id)`, `bool { defer println();` + insert + `if n > 0 { return true }; return false }`},
		{`<<~!>>note(id)`, `bool { return !won(id) }; func won(id string) bool {` + insert + `return n > 0 }`},
		{`note(id) <<==~!=>> 0`, `int64 {` + insert + `return n }`},
	} {
		enginetest.NearMiss(t, "guard.claim", `if `+helper.skipsIf+` { return nil } --- --- func note(id string) `+helper.decl, answered)
	}
}

func TestOrderingCases(t *testing.T) {
	const ship = `UPDATE orders SET status = $2 WHERE id = $1`
	const load = `var v string; db.QueryRow("SELECT status FROM orders WHERE id = $1", id).Scan(&v);`
	answered := func(t *testing.T, src string) []string {
		c := parse(t, src, ship)
		overwrite, _ := store.StateOverwrite(c.write, c.chain)
		return []string{c.finder.OrderingGuard(c.chain, overwrite, ir.TableNamed("orders")).Case}
	}
	for name, src := range map[string]string{
		"ownRow":              `if _, err := db.Exec("INSERT INTO orders (id) VALUES ($1)", id); err <<!=~==>> nil { return err }`,
		"orderingSubquery":    `--- ` + ship + ` AND NOT EXISTS (SELECT 1 FROM changes WHERE n <<>~=>> $2)`,
		"readFilteredByState": `if db.QueryRow("SELECT id FROM orders WHERE id = $1 AND <<status~region>> = 'a'", id).Scan(new(string)) != nil { return nil }`,
		"validatedTransition": `if err := allow(id); err != nil { return err } --- ---
			type refused struct{}; func (refused) Error() string { return "" }
			func allow(id string) error { ` + load + ` if <<v~id>> != "paid" { return refused{} }; return nil }`,
		"forbiddenMove":     load + `if v == "paid" && value <<!= "refunded"~== "paid">> { return nil }`,
		"mergeWithOldValue": load + `<<value = max(v, value)~if value == "" { value = v }>>`,
		"checkedWatermark":  `res, _ := db.Exec("UPDATE marks SET n = $2 WHERE id = $1 AND n <<< ~<> >>$2", id, value)` + counted,
	} {
		enginetest.NearMiss(t, "guard."+name, src, answered)
	}
}

// TestEntityCases covers the guards within the assignments to an entity that is saved anyway.
func TestEntityCases(t *testing.T) {
	const program = `
type order struct{ id, status string; total int }
func load(id string) *order { var o order; db.QueryRow("SELECT id, status, total FROM orders WHERE id = $1", id).Scan(&o.id, &o.status, &o.total); return &o }
func save(o *order) { db.Exec("UPDATE orders SET status = $2, total = $3 WHERE id = $1", o.id, o.status, o.total) }
func Run() {
	msgs, _ := ch.Consume("q", "", false, false, false, false, nil)
	for m := range msgs { apply(m.MessageId, string(m.Body)); m.Ack(false) }
}
func apply(id, value string) { o := load(id); change(o, value) }
`
	answered := func(t *testing.T, src string) []string {
		p := enginetest.Build(t, program+src)
		finder, call := guard.NewFinder(p.Program), p.Call("p.save", "Exec")
		chain := &finder.To(call.Func, call.Node)[0]
		overwrite, _ := store.StateOverwrite(&call.Node.Effects[0], chain)
		return []string{finder.OrderingGuard(chain, overwrite, ir.TableNamed("orders")).Case, finder.IndirectGuard(chain).Case}
	}
	for name, src := range map[string]string{
		"branchInSetter": `func change(o *order, v string) { o.move(v); save(o) }
			func (o *order) move(v string) { if o.status != <<"closed"~v>> { o.status = v } }`,
		"branchAroundAssignments": `func change(o *order, v string) { if <<o.status~v>> == "open" { o.status = v }; save(o) }`,
		"conditionalSum":          `func change(o *order, v string) { if <<o.status~v>> != "paid" { o.total += len(v); o.status = "paid" }; save(o) }`,
	} {
		enginetest.NearMiss(t, "guard."+name, src, answered)
	}
	enginetest.NearMiss(t, "guard.validatedTransition", `func change(o *order, v string) { o.move(v); save(o) }
		type refused struct{}; func (refused) Error() string { return "" }; func refuse(string) error { return wrap(refused{}) }; func wrap(error) error
		func (o *order) require(s string) error { if <<o.status~o.id>> != s { return refuse(s) }; return nil }
		func (o *order) move(v string) error { if err := o.require("open"); err != nil { return err }; o.status = v; return nil }`, answered)
}

// TestHandlerCases covers the guards that depend on how the handler is declared or called.
func TestHandlerCases(t *testing.T) {
	const write = `func write(id string) error { _, err := db.Exec("UPDATE orders SET status = $1, n = n + 1", id); return err }`
	handler := func(properties, body string) string {
		return "\n//deliverylint:handling ack=return on-error=redeliver " + properties + " called by another module\nfunc Apply(id string) error { " + body + " }\n"
	}
	answered := func(t *testing.T, src string) []string {
		p := enginetest.Build(t, write+src)
		finder, call := guard.NewFinder(p.Program), p.Call("p.write", "Exec")
		chain := &finder.To(call.Func, call.Node)[0]
		overwrite := store.AnyOverwrite(&call.Node.Effects[0], chain)
		return []string{
			finder.DuplicateGuard(chain).Case,
			finder.OrderingGuard(chain, overwrite, ir.TableNamed("orders")).Case,
			finder.Serialization(chain.Path[0], finder.PartitionOrder).Case,
		}
	}
	for name, src := range map[string]string{
		"declaredHandler":  handler("<<guarded=true~>>", "return write(id)"),
		"declaredOrdering": handler("<<guarded=true~>>", "return write(id)"),
		"PartitionOrder":   handler("broker=<<kafka~amqp>>", "return write(id)"),
		"inboxTransaction": handler("", "<<return do(func() error { return write(id) })~do(nil); return write(id)>>") +
			"//deliverylint:dedupe atomic=true\nfunc do(f func() error) error { return f() }",
	} {
		enginetest.NearMiss(t, "guard."+name, src, answered)
	}
}

func TestDocumentFilter(t *testing.T) {
	enginetest.NearMiss(t, "guard.documentFilter", "rank <<$lt~$in>>", func(t *testing.T, keys string) []string {
		c := parse(t, "", `UPDATE orders SET note = $2`)
		overwrite := store.AnyOverwrite(c.write, c.chain)
		overwrite.Keys = strings.Fields(keys)
		return []string{c.finder.OrderingGuard(c.chain, overwrite, ir.TableNamed("orders")).Case}
	})
}
