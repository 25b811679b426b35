package delivery

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"
	"gorm.io/driver/mysql"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
	"gorm.io/gorm/logger"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/mysqltest"
)

// This file runs the flaws on MySQL and MariaDB, and tests what only those two do.

// mysqlSample names the cases that run without isLong.
var mysqlSample = []string{
	"invoices right", "invoices marks-first",
	"inbox", "checkOutside", "singleInsertWithoutKey", "ackOnFailure", "lostUpdate", "guardUnderLock", "guardWithoutLock", "outbox", "relayWithoutLock", "relayMarksFirst",
	"eventWithUniqueKey", "eventWithoutUniqueKey",
	"a lease in whole seconds", "a gap that is locked", "an error that is ignored", "a deadlock that is retried", "a deadlock that is ignored",
	"a transaction that is repeated", "a statement that is repeated", "a locking read that is repeated", "sqlx without its check", "GORM without its check",
}

func TestMySQL(t *testing.T) {
	source, _ := os.Getwd()
	cases := slices.Concat(mysqlCases(), flawCases())
	if !isLong {
		cases = named(t, cases, mysqlSample...)
	}
	for _, d := range []dialect{mySQL, mariaDB} {
		t.Run(string(d), func(t *testing.T) {
			runCases(t, cases, isLong, append(d.serve(t), dialectVariable+"="+string(d), sourceVariable+"="+source)...)
		})
	}
}

// mysqlCases have each flaw after its right twin.
func mysqlCases() []testCase {
	const (
		duplicateRace, race = firstMessage + "^duplicate_race", "messages_1_and_2"
		crash               = firstRequest + "^crash"
	)
	toBob := event{ID: "e2", Account: "bob", Cents: 7}
	return []testCase{
		{name: "invoices right", only: unlessLong(firstRequest + "^(crash_at_POST|two_relays_at_POST)"), test: invoices("right")},
		{name: "invoices marks-first", only: firstRequest + "^crash_at_POST", fails: "POST mail.test/mails never takes effect", test: invoices("marks-first")},

		{name: "sqlx with its check", test: messages(withClient(sqlxOnMySQL, true))},
		{name: "sqlx without its check", only: duplicateRace + "_at_COMMIT", fails: creditedTwice + ".*waits for a lock", test: messages(withClient(sqlxOnMySQL, false))},
		{name: "GORM with its check", test: messages(withClient(gormOnMySQL, true))},
		{name: "GORM without its check", only: duplicateRace + "_at_COMMIT", fails: creditedTwice + ".*waits for a lock", test: messages(withClient(gormOnMySQL, false))},

		// PostgreSQL would refuse this commit.
		{name: "an error that is ignored", only: failedWork, fails: "UPDATE accounts fails once, accounts.cents[^:]*: got 0.*FAILS.*COMMIT", test: messages(newService("", func(ctx context.Context, a *app, e event) error {
			return a.once(ctx, e.ID, func(tx *sql.Tx) error {
				_ = run(ctx, tx, creditSQL, e.Account, e.Cents)
				return nil
			})
		}))},

		{name: "a deadlock that is retried", only: race, test: messages(newService("", transfer(1)), first, toBob)},
		{name: "a deadlock that is ignored", only: race, fails: "messages 1 and 2 at once, .*responds: Deadlock found", test: messages(newService("", transfer(2)), first, toBob)},

		{name: "a transaction that is repeated", only: firstMessage + "^deadlock", test: messages(newService("", func(ctx context.Context, a *app, e event) error {
			return afterDeadlock(func() error { return credit(ctx, a, e) })
		}))},
		{name: "a statement that is repeated", only: firstMessage + "^deadlock", fails: "UPDATE accounts is the victim of a deadlock, inbox lacks", test: messages(newService("", func(ctx context.Context, a *app, e event) error {
			return a.once(ctx, e.ID, func(tx *sql.Tx) error {
				return afterDeadlock(func() error { return run(ctx, tx, creditSQL, e.Account, e.Cents) })
			})
		}))},
		lockingReadCase(),

		{name: "a gap that is locked", only: duplicateRace, test: messages(newService("CREATE TABLE payments (id text)", insertUnlessSeen))},

		{name: "a read after the lock", only: race, test: messages(newService("", readsSnapshot(false)), first, second)},
		{name: "a snapshot from before the lock", only: race, fails: "at once, accounts.cents[^:]*: got (30|100), want 130", test: messages(newService("", readsSnapshot(true)), first, second)},

		{name: "a named lock", only: race, test: messages(newService("", underLock(func(e event) string { return e.Account })), first, second)},
		{name: "a lock with the wrong name", only: race, fails: "at once, accounts.cents[^:]*: got 100, want 130", test: messages(newService("", underLock(func(e event) string { return e.ID })), first, second)},

		{name: "a stored procedure with a key", only: duplicateRace, test: messages(inProcedure(""))},
		{name: "a stored procedure without a key", only: duplicateRace, fails: creditedTwice, test: messages(inProcedure("ALTER TABLE inbox DROP PRIMARY KEY;"))},

		{name: "a statement that commits", only: firstMessage + "^crash", fails: "crashes before UPDATE accounts, accounts.cents[^:]*: got 0", test: messages(newService("", func(ctx context.Context, a *app, e event) error {
			return a.once(ctx, e.ID, func(tx *sql.Tx) error {
				return errors.Join(run(ctx, tx, `CREATE TABLE IF NOT EXISTS archive (id int)`), run(ctx, tx, creditSQL, e.Account, e.Cents))
			})
		}))},

		{name: "a lease in whole seconds", only: unlessLong(crash), test: requests(leaseInSeconds("changed < NOW() - INTERVAL 5 MINUTE"))},
		{name: "a lease without an end", only: crash, fails: "events never gets", test: requests(leaseInSeconds("false"))},
	}
}

// afterDeadlock calls f, and once more if the server says that.
func afterDeadlock(f func() error) error {
	err := f()
	if err != nil && strings.HasPrefix(err.Error(), "Error 1213 (40001)") {
		return f()
	}
	return err
}

func invoices(variant string) func(*testing.T) {
	s := deliverytest.Service[string]{
		Database: mysqltest.Database,
		Start: func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
			p.Serve("mail.test", deliverytest.Reply(`{}`))
			url := "http://" + p.Addr(8080)
			return func(ctx context.Context, number string) error { return request(ctx, "POST", url, "", number) },
				p.Run(deliverytest.Program{Path: filepath.Join(os.Getenv(sourceVariable), "invoices"), Args: []string{variant}, Port: 8080})
		},
	}
	return func(t *testing.T) { s.Requests(t, "i1") }
}

type receipt struct {
	gorm.Model
	Message string `gorm:"size:20;uniqueIndex"`
}

// withClient returns a service whose Setup also migrates with GORM.
func withClient(start client, isRight bool) service {
	s := newService("", nil)
	setUp := s.Setup
	s.Setup = func(pool *sql.DB, url string) error {
		db, err := gorm.Open(mysql.New(mysql.Config{Conn: pool}))
		if err != nil {
			return err
		}
		return errors.Join(setUp(pool, url), db.AutoMigrate(&receipt{}))
	}
	s.Start = func(p *deliverytest.Process) (deliverytest.Handler[event], error) { return start(p, isRight) }
	return s
}

func sqlxOnMySQL(p *deliverytest.Process, isRight bool) (deliverytest.Handler[event], error) {
	db, err := sqlx.Connect("mysql", p.URL()+"&interpolateParams=true&compress=true")
	if err != nil {
		return nil, err
	}
	p.Cleanup(func() { db.Close() })
	return func(ctx context.Context, e event) error {
		tx := db.MustBeginTx(ctx, nil)
		defer tx.Rollback()
		if isNew, err := changes(ctx, tx, claimSQL, e.ID); err != nil || isRight && !isNew {
			return err
		}
		if _, err := tx.NamedExecContext(ctx, `UPDATE accounts SET cents = cents + :cents WHERE id = :account`, e); err != nil {
			return err
		}
		return tx.Commit()
	}, nil
}

func gormOnMySQL(p *deliverytest.Process, isRight bool) (deliverytest.Handler[event], error) {
	pool, err := sql.Open("mysql", p.URL())
	if err != nil {
		return nil, err
	}
	p.Cleanup(func() { pool.Close() })
	// With RETURNING, which GORM uses on MariaDB, it counts a duplicate as a row.
	db, err := gorm.Open(mysql.New(mysql.Config{Conn: pool, DisableWithReturning: true}), &gorm.Config{Logger: logger.Discard, PrepareStmt: true})
	return func(ctx context.Context, e event) error {
		return db.WithContext(ctx).Transaction(func(tx *gorm.DB) error {
			if res := tx.Clauses(clause.OnConflict{DoNothing: true}).Create(&receipt{Message: e.ID}); res.Error != nil || isRight && res.RowsAffected == 0 {
				return res.Error
			}
			return tx.Table("accounts").Where("id = ?", e.Account).Update("cents", gorm.Expr("cents + ?", e.Cents)).Error
		})
	}, err
}

// transfer tries its second statement the given number of times. A deadlock has rolled back the first by then.
func transfer(attempts int) handler {
	return func(ctx context.Context, a *app, e event) error {
		return a.once(ctx, e.ID, func(tx *sql.Tx) (err error) {
			if err := run(ctx, tx, creditSQL, e.Account, e.Cents); err != nil {
				return err
			}
			for range attempts {
				if err = run(ctx, tx, creditSQL, map[string]string{"ann": "bob", "bob": "ann"}[e.Account], -e.Cents); err == nil {
					break
				}
			}
			return err
		})
	}
}

// readsSnapshot locks an account, and then reads it. Under repeatable read, an earlier query has fixed what that sees.
func readsSnapshot(hasEarlierQuery bool) handler {
	return func(ctx context.Context, a *app, e event) error {
		return a.once(ctx, e.ID, func(tx *sql.Tx) error {
			queries := []string{`SELECT 0 FROM accounts WHERE id = $1 FOR UPDATE`, `SELECT cents FROM accounts WHERE id = $1`}
			if hasEarlierQuery {
				queries = slices.Insert(queries, 0, `SELECT count(*) FROM accounts WHERE id = $1`)
			}
			var cents int
			for _, query := range queries {
				if err := queryRow(tx, query, e.Account).Scan(&cents); err != nil {
					return err
				}
			}
			return run(ctx, tx, `UPDATE accounts SET cents = $2 WHERE id = $1`, e.Account, cents+e.Cents)
		})
	}
}

func underLock(name func(event) string) handler {
	return func(ctx context.Context, a *app, e event) error {
		conn, err := a.db.Conn(ctx)
		if err != nil {
			return err
		}
		defer conn.Close()
		if err := run(ctx, conn, `SELECT GET_LOCK($1, 60)`, name(e)); err != nil {
			return err
		}
		return errors.Join(readAndWrite("")(ctx, a, e), run(ctx, conn, `DO RELEASE_LOCK($1)`, name(e)))
	}
}

func inProcedure(schema string) service {
	return newService(schema+`CREATE PROCEDURE credit(message text) BEGIN
		DECLARE seen int;
		SELECT count(*) INTO seen FROM inbox WHERE id = message;
		IF seen = 0 THEN
			INSERT INTO inbox VALUES (message);
			UPDATE accounts SET cents = cents + 100 WHERE id = 'ann';
		END IF;
	END`, func(ctx context.Context, a *app, e event) error { return run(ctx, a.db, `CALL credit($1)`, e.ID) })
}

// leaseInSeconds has a relay that takes a claimed row again under the given condition. Its seed has a time from the clock too.
func leaseInSeconds(hasExpired string) service {
	s := newService(`
		CREATE TABLE outbox (id text PRIMARY KEY, claims int DEFAULT 0, changed timestamp DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP);
		ALTER TABLE accounts ADD opened datetime DEFAULT CURRENT_TIMESTAMP`, nil)
	s.Start = func(p *deliverytest.Process) (deliverytest.Handler[event], error) {
		a, err := newApp(p)
		p.Relay(func(ctx context.Context) error {
			if isMine, err := changes(ctx, a.db, `UPDATE outbox SET claims = claims + 1 WHERE claims = 0 OR `+hasExpired); !isMine {
				return err
			}
			if err := a.Publish("events", first); err != nil {
				return err
			}
			return run(ctx, a.db, `DELETE FROM outbox`)
		})
		return func(ctx context.Context, e event) error {
			return run(ctx, a.db, `INSERT INTO outbox (id) VALUES ($1)`, e.ID)
		}, err
	}
	return s
}
