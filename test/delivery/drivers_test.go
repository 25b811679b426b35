package delivery

import (
	"context"
	"database/sql"
	"errors"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jmoiron/sqlx"
	"github.com/lib/pq"
	"github.com/uptrace/bun"
	"github.com/uptrace/bun/dialect/pgdialect"
	"github.com/uptrace/bun/driver/pgdriver"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
	"gorm.io/gorm/logger"

	"github.com/deliverylint/deliverylint/deliverytest"
)

// A client builds a handler that claims a message, and credits it if the claim has succeeded or isRight is not set.
type client func(p *deliverytest.Process, isRight bool) (deliverytest.Handler[event], error)

// driverCases have a right and a wrong inbox for each client.
func driverCases() (cases []testCase) {
	for _, c := range []struct {
		name  string
		start client
	}{
		{"pgx", onPgx("")}, {"pgxSimpleProtocol", onPgx("&default_query_exec_mode=simple_protocol")}, {"pgxExec", onPgx("&default_query_exec_mode=exec&sslmode=prefer")},
		{"sqlx", onSqlx}, {"gorm", onGorm}, {"bun", onBun}, {"global", onGlobal},
	} {
		test := func(isRight bool) func(*testing.T) {
			s := newService("CREATE TABLE history (id text)", nil)
			s.Start = func(p *deliverytest.Process) (deliverytest.Handler[event], error) { return c.start(p, isRight) }
			return messages(s)
		}
		cases = append(cases, testCase{name: c.name, test: test(true)},
			testCase{name: c.name + "Wrong", test: test(false), only: "message_1/duplicate_race_at_(COMMIT|UPDATE)", fails: "accounts.cents[^:]*: got 200, want 100.*waits for a lock"})
	}
	return cases
}

func onPgx(options string) client {
	return func(p *deliverytest.Process, isRight bool) (deliverytest.Handler[event], error) {
		pool, err := pgxpool.New(context.Background(), p.URL()+"&pool_min_conns=2"+options)
		if err != nil {
			return nil, err
		}
		p.Cleanup(pool.Close)
		return func(ctx context.Context, e event) error {
			if _, err := pool.Exec(ctx, guardSQL, "bob", e.Status, e.Version); err != nil {
				return err
			}
			return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
				if tag, err := tx.Exec(ctx, claimSQL, e.ID); err != nil || isRight && tag.RowsAffected() == 0 {
					return err
				}
				batch := new(pgx.Batch)
				batch.Queue(creditSQL, e.Account, e.Cents)
				batch.Queue(guardSQL, e.Account, e.Status, e.Version)
				if err := tx.SendBatch(ctx, batch).Close(); err != nil {
					return err
				}
				_, err := tx.CopyFrom(ctx, pgx.Identifier{"history"}, []string{"id"}, pgx.CopyFromRows([][]any{{e.ID}}))
				return err
			})
		}, nil
	}
}

func onSqlx(p *deliverytest.Process, isRight bool) (deliverytest.Handler[event], error) {
	db, err := sqlx.Connect("postgres", p.URL())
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
		copyIn, err := tx.Prepare(pq.CopyIn("history", "id"))
		if err != nil {
			return err
		}
		_, errRow := copyIn.Exec(e.ID)
		_, errEnd := copyIn.Exec()
		return errors.Join(errRow, errEnd, copyIn.Close(), tx.Commit())
	}, nil
}

func onGorm(p *deliverytest.Process, isRight bool) (deliverytest.Handler[event], error) {
	type claim struct {
		gorm.Model
		Message string `gorm:"uniqueIndex"`
	}
	db, err := gorm.Open(postgres.Open(p.URL()), &gorm.Config{Logger: logger.Discard})
	if err != nil {
		return nil, err
	}
	pool, err := db.DB()
	if err != nil {
		return nil, err
	}
	p.Cleanup(func() { pool.Close() })
	return func(ctx context.Context, e event) error {
		return db.WithContext(ctx).Transaction(func(tx *gorm.DB) error {
			if res := tx.Clauses(clause.OnConflict{DoNothing: true}).Create(&claim{Message: e.ID}); res.Error != nil || isRight && res.RowsAffected == 0 {
				return res.Error
			}
			return tx.Table("accounts").Where("id = ?", e.Account).Update("cents", gorm.Expr("cents + ?", e.Cents)).Error
		})
	}, db.AutoMigrate(&claim{})
}

func onBun(p *deliverytest.Process, isRight bool) (deliverytest.Handler[event], error) {
	db := bun.NewDB(sql.OpenDB(pgdriver.NewConnector(pgdriver.WithDSN(p.URL()))), pgdialect.New())
	p.Cleanup(func() { db.Close() })
	return func(ctx context.Context, e event) error {
		if _, err := db.ExecContext(ctx, `UPDATE accounts SET status = ? WHERE id = 'bob'`, e.Status); err != nil {
			return err
		}
		return db.RunInTx(ctx, nil, func(ctx context.Context, tx bun.Tx) error {
			if isNew, err := changes(ctx, tx, `INSERT INTO inbox VALUES (?) ON CONFLICT DO NOTHING`, e.ID); err != nil || isRight && !isNew {
				return err
			}
			_, err := tx.NewUpdate().Table("accounts").Set("cents = cents + ?", e.Cents).Where("id = ?", e.Account).Exec(ctx)
			return err
		})
	}, db.Ping()
}

// global is the only handle of a service that keeps it in a package-level variable.
var global *app

func onGlobal(p *deliverytest.Process, isRight bool) (_ deliverytest.Handler[event], err error) {
	global, err = newApp(p)
	return func(ctx context.Context, e event) error {
		return global.inTx(ctx, func(tx *sql.Tx) error {
			if isNew, err := changes(ctx, tx, claimSQL, e.ID); err != nil || isRight && !isNew {
				return err
			}
			return run(ctx, tx, creditSQL, e.Account, e.Cents)
		})
	}, err
}
