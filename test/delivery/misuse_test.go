package delivery

import (
	"context"
	"database/sql"
	"errors"
	"net"
	"net/url"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// misuseCases must each get one failure that names the cause, unless the test is not to blame.
func misuseCases() []testCase {
	of := func(handle handler) func(*testing.T) { return messages(newService("", handle)) }
	// hasty is for code that never returns. Only that call has to exceed the limit, even on a busy machine.
	hasty := func(s service) service {
		s.Timeout = 5 * time.Second
		return s
	}
	withSetup := func(setup func(*sql.DB, string) error) func(*testing.T) {
		s := newService("", credit)
		s.Setup = setup
		return messages(s)
	}
	dial := func(a *app) (net.Conn, error) {
		u, _ := url.Parse(a.URL())
		return net.Dial("tcp", u.Host)
	}
	pingRedis := func(_ context.Context, a *app, _ event) error {
		conn, err := dial(a)
		if err != nil {
			return err
		}
		defer conn.Close()
		conn.Write([]byte("*1\r\n$4\r\nPING\r\n"))
		_, err = conn.Read(make([]byte, 1))
		return err
	}
	var hasRun atomic.Bool
	return []testCase{
		{name: "noMessages", fails: "Messages needs something to send", test: func(t *testing.T) { newService("", credit).Messages(t) }},
		{name: "manyMessages", fails: "takes at most 100 messages", test: messages(newService("", credit), make([]event, 101)...)},
		{name: "noStart", fails: "has no Start", test: messages(service{})},
		{name: "oneMessageInAnyOrder", fails: "at least two", test: func(t *testing.T) { newService("", credit).AnyOrder(t, first) }},
		{name: "badPattern", fails: `the pattern "\[" is not valid`, test: messages(service{Ignore: []string{"["}})},
		{name: "setupDropsDatabase", fails: "DROP DATABASE is not allowed", test: withSetup(func(db *sql.DB, _ string) error {
			return run(context.Background(), db, "-- start afresh\ndrop database if exists shop")
		})},
		{name: "otherDatabase", fails: `asks for the database "postgres"`, test: withSetup(func(_ *sql.DB, address string) error {
			return onDatabase(address, "/postgres", func(db *sql.DB) error { return db.Ping() })
		})},

		{name: "errorWithPassword", fails: `message 1 fails: cannot use postgres://\w+:xxxxx@127`, test: of(func(_ context.Context, a *app, _ event) error { return errors.New("cannot use " + a.URL()) })},
		{name: "panics", fails: `the handler ends in a panic: out of cheese.*misuse_test.go:\d+`, test: of(func(context.Context, *app, event) error { panic("out of cheese") })},
		{name: "leavesTransactionOpen", only: "message_1/failure_at_cache", fails: `cannot tell.*a transaction that was left open.*To run only this one:\n[^\n]*\nFAIL`, test: messages(hasty(newService("", func(ctx context.Context, a *app, e event) error {
			tx, err := a.db.BeginTx(ctx, nil)
			if err == nil {
				err = errors.Join(run(ctx, tx, guardSQL, e.Account, e.Status, e.Version), a.Step("cache DEL", func() error { return nil }))
			}
			if err != nil {
				return err
			}
			return tx.Commit()
		})))},

		{name: "keepsFirstConnection", fails: "uses a connection of Setup, or of an earlier call of Start", test: func(t *testing.T) {
			var kept *app
			s := newService("", nil)
			s.Start = func(p *deliverytest.Process) (_ deliverytest.Handler[event], err error) {
				if kept == nil {
					kept = &app{Process: p}
					kept.db, err = sql.Open("postgres", p.URL())
					t.Cleanup(func() { kept.db.Close() })
				}
				return func(ctx context.Context, e event) error { return credit(ctx, kept, e) }, err
			}
			s.Messages(t, first)
		}},
		{name: "bypassesProxy", fails: "connects to the server itself", test: of(func(ctx context.Context, a *app, e event) error {
			proxied, _ := url.Parse(a.URL())
			direct, _ := url.Parse(os.Getenv("DELIVERYTEST_POSTGRES"))
			direct.Path = proxied.Path
			db, err := sql.Open("postgres", direct.String())
			if err != nil {
				return err
			}
			a.Cleanup(func() { db.Close() })
			return errors.Join(setStatus(ctx, a, e), run(ctx, db, claimSQL, e.ID))
		})},
		{name: "otherProtocol", fails: "does not speak PostgreSQL's protocol", test: of(pingRedis)},
		// A client that another test binary has left open may dial a proxy's port at any time.
		{name: "strayClient", only: duplicate, test: of(func(ctx context.Context, a *app, e event) error {
			if hasRun.Swap(true) && pingRedis(ctx, a, e) == nil {
				return errors.New("the proxy responds to a client of Redis")
			}
			return setStatus(ctx, a, e)
		})},
		{name: "serverSpeaksFirst", fails: "as those of MySQL do", test: messages(hasty(newService("", func(_ context.Context, a *app, _ event) error {
			conn, err := dial(a)
			if err != nil {
				return err
			}
			defer conn.Close()
			_, err = conn.Read(make([]byte, 1))
			return err
		})))},
	}
}

func onDatabase(address, path string, use func(*sql.DB) error) error {
	u, err := url.Parse(address)
	if err != nil {
		return err
	}
	u.Path = path
	db, err := sql.Open("postgres", u.String())
	if err != nil {
		return err
	}
	defer db.Close()
	return use(db)
}
