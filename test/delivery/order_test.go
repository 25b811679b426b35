package delivery

import (
	"context"
	"database/sql"
	"testing"
	"time"
)

// orderCases are handlers that let an older message win, each after its right twin.
func orderCases() []testCase {
	anyOrder := func(schema string, handle handler) func(*testing.T) {
		return func(t *testing.T) { newService(schema, handle).AnyOrder(t, first, second, third) }
	}
	late := func(handle handler) func(*testing.T) {
		return func(t *testing.T) { newService("", handle).Late(t, first, second, third) }
	}
	unguarded := func(ctx context.Context, a *app, e event) error {
		return run(ctx, a.db, `UPDATE accounts SET status = $2 WHERE id = $1`, e.Account, e.Status)
	}
	const stale, measured = `accounts.status[^:]*: got "open", want "frozen"`, "ALTER TABLE accounts ADD at timestamptz DEFAULT '2000-01-01'"
	start := time.Now()
	return []testCase{
		{name: "versionGuard", test: anyOrder("", setStatus)},
		{name: "unguarded", fails: "in the order 2, 1, " + stale, test: anyOrder("", unguarded)},
		{name: "unguardedLate", fails: "message 1 comes after message 2, and should change nothing, " + stale, test: late(unguarded)},
		{name: "unguardedDuplicate", only: "message_1/late", fails: stale, test: messages(newService("", unguarded), first, second)},

		{name: "eventTime", test: anyOrder(measured, byTime(func(e event) time.Time { return start.Add(time.Duration(e.Version) * time.Minute) }))},
		{name: "arrivalTime", fails: stale, test: anyOrder(measured, byTime(func(event) time.Time { return time.Now() }))},

		{name: "guardUnderLock", test: late(guardInGo(" FOR UPDATE"))},
		{name: "guardWithoutLock", fails: "messages 1 and 2 at once, " + stale, test: late(guardInGo(""))},
	}
}

func byTime(timeOf func(event) time.Time) handler {
	return func(ctx context.Context, a *app, e event) error {
		return run(ctx, a.db, `UPDATE accounts SET status = $2, at = $3 WHERE id = $1 AND at < $3`, e.Account, e.Status, timeOf(e))
	}
}

func guardInGo(lock string) handler {
	return func(ctx context.Context, a *app, e event) error {
		return a.inTx(ctx, func(tx *sql.Tx) error {
			var version int
			if err := queryRow(tx, `SELECT version FROM accounts WHERE id = $1`+lock, e.Account).Scan(&version); err != nil || version >= e.Version {
				return err
			}
			return run(ctx, tx, `UPDATE accounts SET status = $2, version = $3 WHERE id = $1`, e.Account, e.Status, e.Version)
		})
	}
}
