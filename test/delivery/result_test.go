package delivery

import (
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// resultCases are right services whose schemas and values must not confuse the comparison.
func resultCases() []testCase {
	inserting := func(schema, query string, args func(event) []any) func(*testing.T) {
		return messages(newService(schema, func(ctx context.Context, a *app, e event) error {
			return a.once(ctx, e.ID, func(tx *sql.Tx) error { return run(ctx, tx, query, args(e)...) })
		}))
	}
	none := func(event) []any { return nil }
	return []testCase{
		{name: "unusualSchema", test: inserting(`
			CREATE SCHEMA "Odd Names";
			CREATE TABLE "Odd Names"."order" (id smallserial, t int, area int GENERATED ALWAYS AS (t * 2) STORED, n int GENERATED ALWAYS AS IDENTITY, tags text[], raw bytea);
			CREATE TABLE visits (at date DEFAULT current_date, n int) PARTITION BY RANGE (at);
			CREATE TABLE all_visits PARTITION OF visits DEFAULT;
			CREATE TABLE nothing ();
			CREATE SEQUENCE falling INCREMENT -1; CREATE SEQUENCE tiny MAXVALUE 3 CYCLE;
			CREATE VIEW rich AS SELECT * FROM accounts`,
			`WITH v AS (INSERT INTO visits (n) VALUES (1)) INSERT INTO "Odd Names"."order" (t, tags, raw) VALUES (3, '{a,b}', '\xff00')`, none)},
		{name: "generatedValues", test: inserting(`CREATE TABLE receipts (token text, number text, expires timestamp(0), unix bigint, note text, clock text)`,
			`INSERT INTO receipts VALUES ($1, $2, now() + interval '30 days', $3, 'for ' || gen_random_uuid(), $4)`,
			func(event) []any {
				now := time.Now()
				return []any{rand.Text(), now.Format("INV-20060102-1"), now.Unix(), now.Format(time.RFC1123)}
			})},
		{name: "valuesOfSetup", test: inserting(`CREATE TABLE boats AS SELECT gen_random_uuid() AS id, md5(random()::text) AS secret, now() AS built, 0 AS seats`,
			`UPDATE boats SET seats = seats + 1`, none)},
		{name: "messagesWithNewUUIDs", test: func(t *testing.T) {
			e := first
			e.ID = fmt.Sprintf("%08x-0000-4000-8000-000000000000", time.Now().UnixMicro()%(1<<32))
			newService("", credit).Messages(t, e)
		}},
		{name: "eventNamesNoRow", only: "message_1/duplicate$", fails: `orders.placed gets the extra message \{"id": "<new publish:orders.placed.id>"\}`, test: messages(newService(outbox, func(ctx context.Context, a *app, e event) error {
			var code string
			if err := a.db.QueryRow(`SELECT gen_random_uuid()`).Scan(&code); err != nil {
				return err
			}
			if err := a.once(ctx, e.ID, func(tx *sql.Tx) error { return run(ctx, tx, `INSERT INTO orders (code) VALUES ($1)`, code) }); err != nil {
				return err
			}
			return a.Publish("orders.placed", map[string]string{"id": code})
		}).Accept("copies of orders.placed", "each consumer has an inbox"))},
		{name: "withoutDatabase", test: messages(service{Start: func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
			return func(_ context.Context, e event) error { return p.Publish("sms", e) }, nil
		}}.Accept("copies of sms", "it only forwards"))},
	}
}

// auxiliaryCases are run by other tests than TestCases.
func auxiliaryCases() []testCase {
	announce := func(schema, topic, extra string) func(*testing.T) {
		return messages(newService(outbox+schema, func(ctx context.Context, a *app, e event) error {
			var body string
			err := a.inTx(ctx, func(tx *sql.Tx) (err error) {
				if body, err = place(tx, e); err != nil {
					return err
				}
				return run(ctx, tx, `DELETE FROM accounts WHERE id = 'bob'; UPDATE accounts SET cents = 7;`+extra)
			})
			if err != nil {
				return err
			}
			return a.Publish(topic, body)
		}))
	}
	return []testCase{
		{name: "original", test: announce("", "orders.placed", "")},
		{name: "grownSchema", test: announce("ALTER TABLE orders ADD version int DEFAULT 1; CREATE TABLE claims (id text)", "orders.placed", "INSERT INTO claims VALUES ('a')")},
		{name: "otherTopic", test: announce("", "order.placed", "")},
		{name: "furtherWrite", test: announce("", "orders.placed", "INSERT INTO inbox VALUES ('a')")},
		{name: "otherValue", test: announce("", "orders.placed", "UPDATE accounts SET cents = 8")},
		{name: "waitsToBeKilled", test: messages(newService("", func(context.Context, *app, event) error {
			fmt.Println("ready")
			time.Sleep(time.Minute)
			return nil
		}))},
	}
}

// TestRecordedFile checks the files in testdata/v1 and v2, which have those versions of the format and must not be regenerated.
func TestRecordedFile(t *testing.T) {
	_, variable := server(t)
	for _, version := range []string{"1", "2"} {
		t.Run("v"+version, func(t *testing.T) { checkRecordedFile(t, version, variable) })
	}
}

func checkRecordedFile(t *testing.T, version, variable string) {
	stored, err := os.ReadFile("testdata/v" + version + "/recorded.json")
	if err != nil {
		t.Fatal(err)
	}
	text := string(stored)
	for _, c := range []struct{ label, name, file, fails string }{
		{"same", "original", text, ""},
		{"saved on Windows", "original", "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"), ""},
		{"new table and column", "grownSchema", text, ""},
		{"other topic", "otherTopic", text, "order.placed gets the extra message.*orders.placed never gets"},
		{"further write", "furtherWrite", text, "inbox has the extra row"},
		{"other value", "otherValue", text, "accounts.cents[^:]*: got 8, want 7.*DELIVERYTEST_RECORD=1 go test -run"},
		{"missing", "original", "", `not recorded yet.*"cents": 7.*DELIVERYTEST_RECORD=1`},
		{"later version", "original", strings.Replace(text, `"version": `+version+",", `"version": 4,`, 1), "Messages.json:1: the file has version 4"},
		{"conflict", "original", strings.Replace(text, "\t\"written", "<<<<<<<\n\t\"written", 1), "Messages.json:[34]: invalid character"},
	} {
		t.Run(c.label, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			if file := filepath.Join(dir, "testdata/deliverytest/TestChild.Messages.json"); c.file != "" {
				if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(file, []byte(c.file), 0o666); err != nil {
					t.Fatal(err)
				}
			}
			child{name: c.name, only: "recorded", dir: dir, env: []string{variable}}.expect(t, c.fails)
		})
	}
}

func TestRecordAgain(t *testing.T) {
	_, variable := server(t)
	dir := t.TempDir()
	again := func(name, ci, fails string) (output, file string) {
		output = child{name: name, only: "recorded", dir: dir, env: []string{variable, record, "CI=" + ci}}.expect(t, fails)
		data, _ := os.ReadFile(filepath.Join(dir, "testdata/deliverytest/TestChild.Messages.json"))
		return output, string(data)
	}
	_, original := again("original", "true", "")
	if _, file := again("original", "true", ""); file != original || !strings.Contains(file, `"version": 3`) {
		t.Errorf("the same result changes\n%s\ninto\n%s", original, file)
	}
	if _, file := again("otherValue", "true", "not overwritten while CI is set: accounts.cents[^:]*: got 8"); file != original {
		t.Errorf("CI overwrites the file with\n%s", file)
	}
	if output, file := again("furtherWrite", "", ""); file == original || !strings.Contains(output, "inbox has the extra row") || !strings.Contains(output, "A key or an ID has changed") {
		t.Errorf("recording a change prints\n%s", output)
	}
}
