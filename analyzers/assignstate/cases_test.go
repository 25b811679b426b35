package assignstate_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/assignstate"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// In the programs of TestCases, "---" separates the bodies of two handlers, and "===" precedes
// further declarations and then the settings.
func TestCases(t *testing.T) {
	set := func(assignment string) string {
		return `db.Exec("UPDATE t SET ` + assignment + ` WHERE id = $1", id, x);`
	}
	const entity = `=== type T struct{ id, c string }
		func get(id string) *T { var t T; db.QueryRow("SELECT id, c FROM t WHERE id = $1", id).Scan(&t.id, &t.c); return &t }
		func save(t *T) { db.Exec("UPDATE t SET c = $2 WHERE id = $1", t.id, t.c) }`
	const remote = `=== func fetch(id string) string { return "" } === functions: {p.fetch: {kind: side-effect}}`
	answered := func(t *testing.T, src string) (names []string) {
		parts := append(strings.Split(src, "==="), "", "")
		src = parts[1]
		for i, body := range strings.Split(parts[0], "---") {
			src += fmt.Sprintf(consumer, i, body)
		}
		pass := check.NewPass(assignstate.Name, enginetest.BuildWith(t, strings.TrimSpace(parts[2]), src).Result)
		assignstate.Run(pass)
		for _, r := range pass.Results() {
			for _, why := range r.Reasons {
				names = append(names, why.Case)
			}
		}
		return names
	}
	for name, src := range map[string]string{
		"deleteOfRecreatedRow": `db.Exec("DELETE FROM t WHERE id = $1", id) --- db.Exec("INSERT INTO <<t~u>> (id) VALUES ($1)", id)`,
		"noStateOverwritten":   set("n = <<n + ~>>$2"),
		"keyedByMessage":       `db.Exec("UPDATE t SET status = $2 WHERE <<message_id~id>> = $1", id, x)`,
		"recordedFailure":      `if _, err := db.Exec("DELETE FROM u"); err <<!=~==>> nil { ` + set("status = 'a'") + ` }`,
		"stepOfOneDelivery":    set("status = 'a'") + "\n<<~--->>\n" + set("status = 'b'"),
		"recordedOutcome": `s := "a"; if _, err := db.Exec("DELETE FROM u"); <<err != nil~err == nil && x == "">> { s = "b" }
			db.Exec("UPDATE t SET status = $2 WHERE id = $1", id, s)`,
		"selectedByStore": `var n int; db.QueryRow("SELECT n FROM u WHERE id = $1", id).Scan(&n)
			if <<n > 5~x == "k">> { ` + set("status = 'a'") + ` } else { ` + set("status = 'b'") + ` }`,
		"triggeredWrite": `=== func Tick() {
			msgs, _ := ch.Consume("q", "", true, false, false, false, nil)
			for m := range msgs { _ = m; reset(<<"a"~m.MessageId>>) } }
			func reset(id string) error { _, err := db.Exec("UPDATE t SET status = 'a' WHERE id = $1", id); return err }`,

		"declaredFinalState":    set("c = '<<z~y>>'") + "=== === tables: {t: {columns: {c: {final: [z]}}}}",
		"generatedValue":        `db.Exec("UPDATE t SET c = $2 WHERE id = $1", id, <<time.Now()~x>>)`,
		"writtenBack":           `var s string; db.QueryRow("SELECT <<c~d>> FROM t WHERE id = $1", id).Scan(&s); db.Exec("UPDATE t SET c = $2 WHERE id = $1", id, s)`,
		"remoteValue":           `x = <<fetch("k")~v>>;` + set("status = $2") + remote,
		"recordedRemoteState":   `if <<fetch(id)~v>> == "b" { ` + set("status = 'a'") + ` }` + remote,
		"referenceInFetchedRow": `db.Exec("UPDATE t SET repo_id = $2, c = $3 WHERE id = $1", id, x, <<fetch(id)~time.Now()>>)` + remote,
		"requiredOldValue":      `db.Exec("UPDATE t SET c = $2 WHERE id = $1 AND <<c~d>> = ''", id, x)`,
		"untracedValue":         `var s string; db.QueryRow("SELECT d FROM u").Scan(&s); x = <<s~v>>;` + set("c = $2"),
		"plainConstant":         set("c = 'a'") + "---" + set("c = '<<a~b>>'"),
		"oneTimeEvent":          `switch v { case "order.shipped"<<~, "order.held">>: ` + set("c = $2") + ` }`,
		"creatingUpsert":        `db.Exec("INSERT INTO t (id, <<c~status>>) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET <<c~status>> = $2", id, x)`,
		"uncontestedState":      set("status = '<<cancelled~held>>'") + "---" + set("status = 'open'"),
		"conditionalAssignment": `t := get(id); if <<t.c~v>> == "" { t.c = x }; save(t)` + entity,
		"metadataColumn":        set("<<last_error~c>> = $2"),
		"orderedByBroker":       set("status = $2") + "=== === topics: {<<q0~q1>>: {ordered: true, reason: single consumer}}",
	} {
		enginetest.NearMiss(t, "assignstate."+name, src, answered)
	}
	enginetest.NearMiss(t, "assignstate.oneTimeEvent", `=== func Register() {
		msgs, _ := ch.Consume("<<user.registered~users>>", "", true, false, false, false, nil)
		go func() { for m := range msgs { id, x := m.MessageId, string(m.Body); `+set("c = $2")+` } }() }`, answered)
	// An event that arrives once can still be late for a message that updates the column.
	enginetest.NearMiss(t, "assignstate.oneTimeEvent", `if v == "shipped" { orderShipped(id, x) } --- orderUpdated(id, x) ===
		func orderShipped(id, x string) { `+set("c = $2")+` }
		func orderUpdated(id, x string) { `+set("<<d~c>> = $2")+` }`, answered)
	enginetest.NearMiss(t, "assignstate.noStateOverwritten", set("c = <<c~d>> || $2"), answered)
	enginetest.NearMiss(t, "assignstate.noStateOverwritten", set("c = c || $2<<~::jsonb>>"), answered)
	enginetest.NearMiss(t, "assignstate.deleteOfRecreatedRow", `db.Exec("DELETE FROM t WHERE id = $1", id)
		db.Exec("INSERT INTO t (id, c) VALUES <<" + v + "~($1, $2)>>", id, x)`, answered)
	// A column records the steps of a job whatever it is called.
	enginetest.NearMiss(t, "assignstate.stepOfOneDelivery", set("c = 'a'")+set("<<c~d>> = 'b'")+"---"+set("c = 'b'"), answered)
	// A retry loop ends in one of two states, unless the message chooses between them.
	enginetest.NearMiss(t, "assignstate.stepOfOneDelivery", `for i := 0; i < 5; i++ {
		if _, err := db.Exec("DELETE FROM u"); <<err == nil~x == "k">> { println(err); `+set("status = 'a'")+` return nil }
		time.Sleep(1) }; `+set("status = 'b'"), answered)
	// A step is no excuse beside a state that the message reports.
	enginetest.NearMiss(t, "assignstate.stepOfOneDelivery", set("status = 'a', <<c~payment_status>> = $2")+set("status = 'b', <<c~payment_status>> = $2"), answered)
}
