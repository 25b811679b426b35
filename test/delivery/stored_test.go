package delivery

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// This file pins what users' tests store: the names in Accept, Ignore and DeadLetters, and the masks of recorded files.
// Do not change a name, testdata/v1 or testdata/v2. The patterns in StopAt are pinned by flow_test.go.
// The names of the other faults are those of the subtests that other cases select.

// accepting returns s with an acceptance of each name. A test fails if it needs another, or does not need one of these.
func accepting(s service, names ...string) service {
	for _, name := range names {
		s = s.Accept(name, "the name is stored")
	}
	return s
}

func storedCases() []testCase {
	adds := newService("CREATE TABLE credits (cents int)", func(ctx context.Context, a *app, e event) error {
		return a.inTx(ctx, func(tx *sql.Tx) error {
			return errors.Join(run(ctx, tx, creditSQL, e.Account, e.Cents), run(ctx, tx, `INSERT INTO credits VALUES ($1)`, e.Cents))
		})
	})
	claimsFirst := newService("CREATE TABLE credits (cents int)", func(ctx context.Context, a *app, e event) error {
		if isNew, err := changes(ctx, a.db, claimSQL, e.ID); err != nil || !isNew {
			return err
		}
		return run(ctx, a.db, `INSERT INTO credits VALUES ($1)`, e.Cents)
	})
	overwrites := newService("", func(ctx context.Context, a *app, e event) error {
		return run(ctx, a.db, `UPDATE accounts SET status = $2 WHERE id = $1`, e.Account, e.Status)
	})

	// Each part that is ignored differs after a duplicate.
	noisy := newService(`CREATE TABLE visits (account text); ALTER TABLE accounts ADD seen int DEFAULT 0, ADD meta jsonb DEFAULT '{"n": 0}'`,
		func(ctx context.Context, a *app, e event) error {
			var seen int
			if err := a.db.QueryRow(`UPDATE accounts SET seen = seen + 1, meta = jsonb_build_object('n', seen + 1) WHERE id = $1 RETURNING seen`, e.Account).Scan(&seen); err != nil {
				return err
			}
			*deliverytest.State(a.Process, "hits", func() *int { return new(int) }, func(n *int) int { return *n }) = seen
			return errors.Join(run(ctx, a.db, `INSERT INTO visits VALUES ($1)`, e.Account), a.Publish("metrics.seen", seen), setStatus(ctx, a, e))
		})
	noisy.Ignore = []string{"visits", "accounts.seen", "accounts.meta.n", "publish:metrics.*", "state:hits"}

	parks := newService("CREATE TABLE parked (id text)", retrying(2, func(a *app, e event) error {
		return run(context.Background(), a.db, `INSERT INTO parked VALUES ($1)`, e.ID)
	}))
	parks.DeadLetters = []string{"parked"}

	return []testCase{
		{name: "namesOfDuplicates", test: messages(accepting(adds,
			"duplicate: accounts.cents", "duplicate: extra credits", "late duplicate: accounts.cents", "late duplicate: extra credits",
			"duplicate race at INSERT credits", "duplicate race at COMMIT", "crash at acknowledgement",
			"late answer: accounts.cents too high + extra credits"), first, second)},
		{name: "namesOfSteps", test: messages(accepting(claimsFirst, "crash at INSERT credits", "failure at INSERT credits", "late answer: missing credits"))},
		{name: "namesOfLosses", test: messages(accepting(claimsFirst, "crash: missing credits", "fault: missing credits"))},
		{name: "namesOfLate", test: func(t *testing.T) { accepting(overwrites, "late: accounts.status").Late(t, first, second) }},
		{name: "namesOfOrders", test: func(t *testing.T) { accepting(overwrites, "order: accounts.status").AnyOrder(t, first, second) }},
		{name: "ignoredPatterns", test: messages(noisy)},
		{name: "deadLetterTable", test: messages(parks)},
	}
}

// masked stores a value for each mask of the recorded file.
var masked = testCase{name: "masked", test: func(t *testing.T) {
	e := first
	e.ID = "7d444840-9dc0-41d1-b245-5ffdce74fad2"
	newService(`
		CREATE TABLE shops (id uuid DEFAULT gen_random_uuid());
		INSERT INTO shops DEFAULT VALUES;
		CREATE TABLE receipts (id serial, code uuid DEFAULT gen_random_uuid(), shop uuid, message text, tenant uuid, issued timestamptz, founded date, number text)`,
		func(ctx context.Context, a *app, e event) error {
			return a.once(ctx, e.ID, func(tx *sql.Tx) error {
				deliverytest.State(a.Process, "cache", func() map[string]string { return map[string]string{} }, func(c map[string]string) map[string]string { return c })[e.Account] = e.Status
				return run(ctx, tx, `INSERT INTO receipts (shop, message, tenant, issued, founded, number)
					SELECT id, $1, '16fd2706-8baf-433b-82eb-8c7fada847da', now(), '2020-02-02', $2 FROM shops`, e.ID, time.Now().Format("R_20060102_A"))
			})
		}).Messages(t, e)
}}

// TestRecordedMasks checks that the file of each version still matches the service from which it was recorded.
func TestRecordedMasks(t *testing.T) {
	_, variable := server(t)
	for _, version := range []string{"v1", "v2"} {
		t.Run(version, func(t *testing.T) {
			dir := t.TempDir()
			if err := os.CopyFS(filepath.Join(dir, "testdata/deliverytest"), os.DirFS("testdata/"+version+"/masks")); err != nil {
				t.Fatal(err)
			}
			child{name: masked.name, only: "recorded", dir: dir, env: []string{variable}}.expect(t, "")
		})
	}
}
