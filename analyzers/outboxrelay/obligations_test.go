package outboxrelay_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/outboxrelay"
	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// Each store declares place, which changes an order and stores its event, pending and mark.
var stores = map[string]string{
	"update": sqlStore + `func mark(ids ...string) error { _, err := db.Exec("UPDATE outbox SET state = 'sent' WHERE id = ANY($1)", ids); return err }`,
	"delete": sqlStore + `func mark(ids ...string) error { _, err := db.Exec("DELETE FROM outbox WHERE id = ANY($1)", ids); return err }`,
	"gorm": `
type Order struct{ ID string }
type Letter struct{ ID, State string }
func (Letter) TableName() string { return "outbox" }
var orm *gorm.DB
func place(id string) error {
	return orm.Transaction(func(tx *gorm.DB) error {
		if err := tx.Create(&Order{id}).Error; err != nil { return err }
		return tx.Create(&Letter{ID: id, State: "new"}).Error
	})
}
func pending() (ids []string) {
	var rows []Letter
	orm.Where("state = 'new'").Find(&rows)
	for _, r := range rows { ids = append(ids, r.ID) }
	return ids
}
func mark(ids ...string) error { return orm.Model(&Letter{}).Where("id IN ?", ids).Update("state", "sent").Error }`,
}

const sqlStore = `
func place(id string) error {
	tx, _ := db.Begin()
	defer tx.Rollback()
	if _, err := tx.Exec("INSERT INTO orders (id) VALUES ($1)", id); err != nil { return err }
	if _, err := tx.Exec("INSERT INTO outbox (id, state) VALUES ($1, 'new')", id); err != nil { return err }
	return tx.Commit()
}
func pending() (ids []string) {
	rows, _ := db.Query("SELECT id FROM outbox WHERE state = 'new'")
	for rows.Next() { var id string; rows.Scan(&id); ids = append(ids, id) }
	return ids
}
`

const skipsFailure = `for _, id := range pending() { if send(id) != nil { continue }; mark(id) }`

const publish = `return ch.Publish("", "q", false, false, amqp.Publishing{Body: []byte(id)})`

func program(store, relay string) string {
	return `package main;` + store + `
func send(id string) error { ` + publish + ` }
func logged(id string) error { if err := send(id); err != nil { println(err) }; return nil }
func sent(id string) bool { return send(id) == nil }
type runner interface{ Run() }
type relay struct{}
func (relay) Run() { ` + relay + ` }
func main() { place("1"); r := relay{}; for { go r.Run() } }`
}

func results(rule string, run func(*check.Pass), p *enginetest.Program) []verdict.Result {
	pass := check.NewPass(rule, p.Result)
	run(pass)
	return pass.Results()
}

func hasCode(results []verdict.Result, code verdict.Code) bool {
	return slices.ContainsFunc(results, func(r verdict.Result) bool { return r.Reasons[0].Code == code })
}

// expect checks that src has a finding of the category if it is broken, and that the safe reasons of
// the relay and of the outbox hold otherwise.
func expect(t *testing.T, src, category string, safe verdict.Code, broken bool) {
	t.Helper()
	p := enginetest.Build(t, src)
	relay := results(outboxrelay.Name, outboxrelay.Run, p)
	if reports(relay, category) != broken || hasCode(relay, safe) == broken {
		t.Errorf("broken = %v, but outboxrelay gives %v", broken, relay)
	}
	if got := results(publishoutsidetx.Name, publishoutsidetx.Run, p); hasCode(got, verdict.OutboxInTx) == broken {
		t.Errorf("broken = %v, but publishoutsidetx gives %v", broken, got)
	}
}

func reports(results []verdict.Result, category string) bool {
	return slices.ContainsFunc(results, func(r verdict.Result) bool { return r.Category == category })
}

func TestMarksAfterPublish(t *testing.T) {
	const batch = `var ids []string; for _, id := range pending() { if send(id) != nil { break }; ids = append(ids, id) }; if len(ids) > 0 { mark(ids...) }`
	for name, c := range map[string]struct{ relay, from, to string }{
		"marks first":     {skipsFailure, "if send(id) != nil { continue }; mark(id)", "mark(id); if send(id) != nil { continue }"},
		"logs":            {skipsFailure, "continue", "println()"},
		"reversed":        {skipsFailure, "!=", "=="},
		"either way":      {skipsFailure, "continue", "mark(id); continue"},
		"drops":           {skipsFailure, "if send(id) != nil { continue }", "send(id)"},
		"does not wait":   {skipsFailure, "if send(id) != nil { continue }", "go send(id)"},
		"wrapper logs":    {skipsFailure, "send", "logged"},
		"flag unread":     {`for _, id := range pending() { if !sent(id) { return }; mark(id) }`, "return", "println()"},
		"collects failed": {batch, "break", "println()"},
		"batch hides":     {batch, "send", "logged"},
		"collects first":  {batch, "if send(id) != nil { break }; ids = append(ids, id)", "ids = append(ids, id); if send(id) != nil { break }"},
		"callback":        {`func(publish func(string) error) { for _, id := range pending() { if publish(id) != nil { continue }; mark(id) } }(send)`, "continue", "println()"},
		"retries run out": {`for _, id := range pending() {
			var err error
			for i := 0; i < 3; i++ { if err = send(id); err == nil { break } }
			if err != nil { continue }
			mark(id)
		}`, "continue", "println()"},
	} {
		for store, decls := range stores {
			t.Run(name+"/"+store, func(t *testing.T) {
				expect(t, program(decls, c.relay), "mark-before-confirm", verdict.MarkAfterPublish, false)
				expect(t, program(decls, strings.Replace(c.relay, c.from, c.to, 1)), "mark-before-confirm", verdict.MarkAfterPublish, true)
			})
		}
	}
}

func TestRollsMarkBack(t *testing.T) {
	for exit, broken := range map[string]bool{"return": false, "continue": true, "break": true} {
		expect(t, program(sqlStore, `tx, _ := db.Begin(); defer tx.Rollback()
			for _, id := range pending() {
				tx.Exec("UPDATE outbox SET state = 'sent' WHERE id = $1", id)
				if send(id) != nil { `+exit+` }
			}
			tx.Commit()`), "mark-before-confirm", verdict.MarkAfterPublish, broken)
	}
}

func TestStartsAndSelects(t *testing.T) {
	for name, c := range map[string]struct {
		from, to string
		broken   bool
	}{
		"through an interface": {"go r.Run()", "go runner(r).Run()", false},
		"by a library":         {"go r.Run()", "workerpool.Submit(r.Run)", false},
		"only constructed":     {"go r.Run()", "_ = r", true},
		"another state":        {"state = 'new'", "state = 'ready'", true},
	} {
		for store, decls := range stores {
			t.Run(name+"/"+store, func(t *testing.T) {
				expect(t, strings.Replace(program(decls, skipsFailure), c.from, c.to, 1), "no-relay", verdict.Relayed, c.broken)
			})
		}
	}
}

func TestMarksThisRow(t *testing.T) {
	for condition, want := range map[string]verdict.Code{
		` WHERE id = $1", id`:                   verdict.MarkAfterPublish,
		` WHERE id = $1 AND state = 'new'", id`: verdict.MarkAfterPublish,
		` WHERE id = $1 OR state = 'new'", id`:  verdict.RelayUnresolved,
		` WHERE id <= $1", id`:                  verdict.RelayUnresolved,
		` WHERE topic = $1", id`:                verdict.RelayUnresolved,
	} {
		src := program(sqlStore+`func mark(id string) { db.Exec("UPDATE outbox SET state = 'sent'`+condition+") }", skipsFailure)
		if got := results(outboxrelay.Name, outboxrelay.Run, enginetest.Build(t, src)); !hasCode(got, want) {
			t.Errorf("%s: got %v, want %v", condition, got, want)
		}
	}
	for _, all := range []string{"DELETE FROM outbox", "UPDATE outbox SET state = 'sent'", "UPDATE outbox SET state = 'sent' WHERE state = 'new'"} {
		expect(t, program(sqlStore+`func mark(string) { db.Exec("`+all+`") }`, skipsFailure), "mark-before-confirm", verdict.MarkAfterPublish, true)
	}
}

// TestSelectsSentRows has inserts that leave the column of the mark at its default.
func TestSelectsSentRows(t *testing.T) {
	for _, c := range []struct{ waiting, sent, mark string }{
		{"sent_at IS NULL", "sent_at IS NOT NULL", "sent_at = now()"},
		{"NOT done", "done", "done = true"},
	} {
		for _, filter := range []string{c.waiting, c.sent} {
			store := strings.NewReplacer("state = 'new'", filter, "state = 'sent'", c.mark).Replace(stores["update"])
			expect(t, program(store, skipsFailure), "no-relay", verdict.Relayed, filter == c.sent)
		}
	}
}

func TestRelayWithEnt(t *testing.T) {
	src := program(strings.ReplaceAll(enginetest.EntClient, "P *PClient", "P *PClient; Outbox *OutboxClient")+`
type (Outbox struct{ config; ID string }; OutboxClient struct{ config }; OutboxCreate struct{ config }; OutboxQuery struct{ config }; OutboxDeleteOne struct{})
func (*OutboxClient) Create() *OutboxCreate
func (*OutboxClient) Query() *OutboxQuery
func (*OutboxClient) DeleteOneID(string) *OutboxDeleteOne
func (*OutboxCreate) Save(context.Context) (*Outbox, error)
func (*OutboxQuery) All(context.Context) ([]*Outbox, error)
func (*OutboxDeleteOne) Exec(context.Context) error
func place(id string) error {
	tx, _ := client.Tx(ctx)
	if _, err := tx.P.Create().SetID(id).Save(ctx); err != nil { return err }
	if _, err := tx.Outbox.Create().Save(ctx); err != nil { return err }
	return tx.Commit()
}
func pending() (ids []string) {
	rows, _ := client.Outbox.Query().All(ctx)
	for _, r := range rows { ids = append(ids, r.ID) }
	return ids
}
func mark(id string) error { return client.Outbox.DeleteOneID(id).Exec(ctx) }`, skipsFailure)
	expect(t, src, "mark-before-confirm", verdict.MarkAfterPublish, false)
	expect(t, strings.Replace(src, "continue", "println()", 1), "mark-before-confirm", verdict.MarkAfterPublish, true)
	expect(t, strings.Replace(src, "go r.Run()", "_ = r", 1), "no-relay", verdict.Relayed, true)
}

// TestHandlerInProcess has a relay that passes its rows to a function instead of a broker.
func TestHandlerInProcess(t *testing.T) {
	for body, broken := range map[string]bool{
		"if handle(ctx, id) != nil { continue }; mark(id)":  false,
		"if handle(ctx, id) != nil { println() }; mark(id)": true,
		"mark(id); if handle(ctx, id) != nil { println() }": true,
	} {
		p := enginetest.Build(t, program(stores["update"]+"; var handle func(context.Context, string) error",
			"ctx := context.Background(); for range time.Tick(1) { for _, id := range pending() { "+body+" } }"))
		if got := results(outboxrelay.Name, outboxrelay.Run, p); reports(got, "mark-before-confirm") != broken {
			t.Errorf("%s: got %v", body, got)
		}
	}
}

// TestMarksOnPurpose has correct relays in which a mark may follow a failure.
func TestMarksOnPurpose(t *testing.T) {
	for name, body := range map[string]string{
		"final error":    `if err := send(id); err != nil && err != sql.ErrNoRows { continue }; mark(id)`,
		"last attempt":   `if send(id) != nil { if tries++; tries < 5 { continue } }; mark(id)`,
		"counted":        `n := 0; if send(id) != nil { n++ }; if n == 0 { mark(id) }`,
		"dead letter":    `if send(id) != nil { db.Exec("INSERT INTO parked (id) VALUES ($1)", id) }; mark(id)`,
		"state":          `s := "sent"; if send(id) != nil { s = "new" }; db.Exec("UPDATE outbox SET state = $2 WHERE id = $1", id, s)`,
		"helper decides": `func(err error) { if err == nil { mark(id) } }(send(id))`,
		"second send":    `if send(id) != nil { continue }; logged(id); mark(id)`,
		"pruning":        `if send(id) == nil { mark(id) }; db.Exec("DELETE FROM outbox WHERE state = 'sent'")`,
	} {
		p := enginetest.Build(t, program(stores["update"]+"; var tries int", "for _, id := range pending() { "+body+" }"))
		if got := results(outboxrelay.Name, outboxrelay.Run, p); reports(got, "mark-before-confirm") || !hasCode(got, verdict.Relayed) {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

// TestRelaysWithRealLibraries breaks each obligation of a relay. Each program has a table of its own.
func TestRelaysWithRealLibraries(t *testing.T) {
	libraries := map[string]string{
		"pgx": `import "github.com/jackc/pgx/v5/pgxpool"; var db *pgxpool.Pool
func place(id string) { db.Exec(ctx, "INSERT INTO NAME_outbox (id, state) VALUES ($1, 'new')", id) }
func pending() (ids []string) {
	rows, _ := db.Query(ctx, "SELECT id FROM NAME_outbox WHERE state = 'new'")
	for rows.Next() { var id string; rows.Scan(&id); ids = append(ids, id) }
	return ids
}
func mark(id string) { db.Exec(ctx, "UPDATE NAME_outbox SET state = 'sent' WHERE id = $1", id) }`,
		"bun": `import "github.com/uptrace/bun"; var db *bun.DB
type NAMEOutbox struct{ ID, State string }
func place(id string) { db.NewInsert().Model(&NAMEOutbox{id, "new"}).Exec(ctx) }
func pending() (ids []string) {
	var rows []NAMEOutbox
	db.NewSelect().Model(&rows).Where("state = 'new'").Scan(ctx)
	for _, r := range rows { ids = append(ids, r.ID) }
	return ids
}
func mark(id string) { db.NewUpdate().Model(&NAMEOutbox{}).Set("state = 'sent'").Where("id = ?", id).Exec(ctx) }`,
	}
	programs, want := map[string]string{}, map[string]string{}
	for library, decls := range libraries {
		src := program(`import ("context"; amqp "github.com/rabbitmq/amqp091-go");`+decls+"; var ch *amqp.Channel; var ctx context.Context", skipsFailure)
		for name, e := range map[string]struct{ from, to, want string }{
			"intact":   {},
			"first":    {"if send(id) != nil { continue }; mark(id)", "mark(id); if send(id) != nil { continue }", "mark-before-confirm"},
			"despite":  {"continue", "println()", "mark-before-confirm"},
			"reversed": {"!= nil { continue }", "== nil { continue }", "mark-before-confirm"},
			"other":    {"state = 'new'", "state = 'ready'", "no-relay"},
			"idle":     {"go r.Run()", "_ = r", "no-relay"},
		} {
			name = library + name
			programs[name], want[name] = strings.ReplaceAll(strings.Replace(src, e.from, e.to, 1), "NAME", name), e.want
		}
	}
	for name, e := range map[string]struct{ wait, want string }{
		"awaited":   {"select { case <-f.Ok(): case err = <-f.Err(): }", ""},
		"discarded": {"_ = f", "mark-before-confirm"},
	} {
		src := program(`import ("context"; "github.com/nats-io/nats.go/jetstream");`+libraries["pgx"]+"; var js jetstream.JetStream; var ctx context.Context", skipsFailure)
		async := `f, err := js.PublishAsync("q", []byte(id)); if err != nil { return err }; ` + e.wait + "; return err"
		programs[name], want[name] = strings.NewReplacer("NAME", name, publish, async).Replace(src), e.want
	}
	// A helper of tests is no relay.
	programs["fixtures"] = "//go:build integration\n\n" + `package fixtures; import _ "testing"; const Rows = "SELECT id FROM pgxidle_outbox"`
	pass := check.NewPass(outboxrelay.Name, enginetest.BuildModule(t, "", programs))
	outboxrelay.Run(pass)
	for name, category := range want {
		got := slices.DeleteFunc(pass.Results(), func(r verdict.Result) bool { return !strings.HasSuffix(r.Package, name) })
		for _, c := range []string{"mark-before-confirm", "no-relay"} {
			if len(got) == 0 || reports(got, c) != (c == category) {
				t.Errorf("%s: got %v, want %q", name, got, category)
			}
		}
	}
}

// A producer that tries to send its row at once is no substitute for the relay.
func TestFirstAttempt(t *testing.T) {
	src := strings.Replace(program(stores["update"]+`
func stage() (id string) { db.QueryRow("INSERT INTO outbox (state) VALUES ('new') RETURNING id").Scan(&id); return id }
func try() { if id := stage(); send(id) == nil { mark(id) } }`, skipsFailure), "go r.Run()", "_ = r; try()", 1)
	if got := results(outboxrelay.Name, outboxrelay.Run, enginetest.Build(t, src)); !reports(got, "no-relay") {
		t.Errorf("got %v, want no-relay", got)
	}
}
