// Package guards asks what is stored before it adds to it.
package guards

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/google/uuid"
	"github.com/hibiken/asynq"
	"gorm.io/gorm"
)

const schema = `
CREATE TABLE reports (id uuid PRIMARY KEY, stopped bool, state text, files int);
CREATE TABLE accounts (id uuid PRIMARY KEY, client uuid NOT NULL UNIQUE, cents int);
CREATE TABLE calls (id uuid PRIMARY KEY, report uuid, attempt int NOT NULL);
CREATE TABLE answers (id uuid PRIMARY KEY, report uuid, response_status int);
CREATE TABLE likes (id uuid PRIMARY KEY, report uuid, by text);
CREATE TABLE holds (report uuid PRIMARY KEY, result text);
CREATE TABLE mails (id uuid PRIMARY KEY, report uuid, sent bool, error text);
`

type Report struct {
	ID      string `gorm:"primaryKey"`
	Stopped bool
	State   string
	Files   int
}

type Part struct {
	Report string `gorm:"primaryKey"`
	Number int    `gorm:"primaryKey"`
}

type Jobs struct {
	db    *gorm.DB
	sql   *sql.DB
	rules Rules
}

// count adds to one of several columns.
func (j *Jobs) count(id, kind string) error {
	column := kind + "_files"
	return j.db.Model(&Report{}).Where("id = ?", id).UpdateColumn(column, gorm.Expr(column+" + ?", 1)).Error // want no-dedupe "adds to"
}

// wrongStopped asks what only people change.
func (j *Jobs) wrongStopped(ctx context.Context, t *asynq.Task) error {
	var r Report
	if err := j.db.First(&r, "id = ?", string(t.Payload())).Error; err != nil {
		return err
	}
	if r.Stopped {
		return nil
	}
	return j.count(r.ID, "good")
}

// rightState asks what it changes.
func (j *Jobs) rightState(ctx context.Context, t *asynq.Task) error {
	var r Report
	if err := j.db.First(&r, "id = ?", string(t.Payload())).Error; err != nil {
		return err
	}
	if r.State == "done" {
		return nil
	}
	return j.db.Transaction(func(tx *gorm.DB) error {
		if err := tx.Model(&r).Update("files", gorm.Expr("files + 1")).Error; err != nil {
			return err
		}
		return tx.Model(&r).Update("state", "done").Error
	})
}

// Rules say whether a report is wanted.
type Rules interface{ Wanted(r Report) bool }

type sizes struct{ most int }

func (s sizes) Wanted(r Report) bool { return r.ID != "" && len(r.ID) < s.most }

// NewJobs has the rules that there are.
func NewJobs(db *gorm.DB, sql *sql.DB) *Jobs { return &Jobs{db: db, sql: sql, rules: sizes{40}} }

// wrongRule asks a function that looks at the message alone.
func (j *Jobs) wrongRule(ctx context.Context, t *asynq.Task) error {
	var r Report
	if err := json.Unmarshal(t.Payload(), &r); err != nil {
		return err
	}
	if !j.rules.Wanted(r) {
		return errors.New("not wanted")
	}
	_, err := j.sql.ExecContext(ctx, `UPDATE reports SET files = files + 1 WHERE id = $1`, r.ID) // want no-dedupe "adds to reports.files"
	return err
}

// Like is one of a report, and Report counts them.
type Like struct {
	ID     string `gorm:"primaryKey"`
	Report string
	By     string
}

// rightLiked leaves where the like is there.
func (j *Jobs) rightLiked(ctx context.Context, t *asynq.Task) error {
	return j.db.Transaction(func(tx *gorm.DB) error {
		var old Like
		err := tx.Where("report = ? AND by = ?", string(t.Payload()), "x").First(&old).Error
		if err == nil {
			return nil
		}
		if !errors.Is(err, gorm.ErrRecordNotFound) {
			return err
		}
		if err := tx.Create(&Like{ID: uuid.NewString(), Report: string(t.Payload()), By: "x"}).Error; err != nil {
			return err
		}
		return tx.Model(&Report{}).Where("id = ?", string(t.Payload())).Update("files", gorm.Expr("files + 1")).Error
	})
}

// rightUnliked leaves where there was none to delete, wrongUnliked doesn't ask.
func (j *Jobs) rightUnliked(ctx context.Context, t *asynq.Task) error {
	return j.db.Transaction(func(tx *gorm.DB) error {
		res := tx.Where("report = ?", string(t.Payload())).Delete(&Like{})
		if res.Error != nil {
			return res.Error
		}
		if res.RowsAffected == 0 {
			return nil
		}
		return tx.Model(&Report{}).Where("id = ?", string(t.Payload())).Update("files", gorm.Expr("files - 1")).Error
	})
}

func (j *Jobs) wrongUnliked(ctx context.Context, t *asynq.Task) error {
	return j.db.Transaction(func(tx *gorm.DB) error {
		if err := tx.Where("report = ?", string(t.Payload())).Delete(&Like{}).Error; err != nil {
			return err
		}
		return tx.Model(&Report{}).Where("id = ?", string(t.Payload())).Update("files", gorm.Expr("files - 1")).Error // want no-dedupe "subtracts from"
	})
}

// rightReleased changes a row from one thing to another, and leaves where that was done.
func (j *Jobs) rightReleased(ctx context.Context, t *asynq.Task) error {
	tx, err := j.sql.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	res, err := tx.ExecContext(ctx, `UPDATE holds SET result = 'released' WHERE report = $1 AND result = 'reserved'`, string(t.Payload()))
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n == 0 {
		return err
	}
	if _, err := tx.ExecContext(ctx, `UPDATE reports SET files = files + 1 WHERE id = $1`, string(t.Payload())); err != nil {
		return err
	}
	return tx.Commit()
}

// rightOnce meets a unique key that the clause on conflicts doesn't name.
func (j *Jobs) rightOnce(ctx context.Context, t *asynq.Task) error {
	_, err := j.sql.ExecContext(ctx, `INSERT INTO accounts (id, client) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET cents = 0`, uuid.NewString(), string(t.Payload()))
	return err
}

// rightAttempts keeps a row for each attempt.
func (j *Jobs) rightAttempts(ctx context.Context, t *asynq.Task) error {
	if _, err := j.sql.ExecContext(ctx, `INSERT INTO calls (id, report) VALUES ($1, $2)`, uuid.NewString(), string(t.Payload())); err != nil {
		return err
	}
	if _, err := j.sql.ExecContext(ctx, `INSERT INTO answers (id, report) VALUES ($1, $2)`, uuid.NewString(), string(t.Payload())); err != nil {
		return err
	}
	_, err := j.sql.ExecContext(ctx, `INSERT INTO mails (id, report, sent) VALUES ($1, $2, true)`, uuid.NewString(), string(t.Payload()))
	return err
}

// rightParts inserts by a number that is the same each time.
func (j *Jobs) rightParts(ctx context.Context, t *asynq.Task) error {
	for i := range 3 {
		if err := j.db.Create(&Part{Report: string(t.Payload()), Number: i}).Error; err != nil {
			return err
		}
	}
	return nil
}

// Migrate makes the tables of the structs.
func (j *Jobs) Migrate() error { return j.db.AutoMigrate(&Report{}, &Part{}, &Credit{}) }

// Register hands them to the library.
func (j *Jobs) Register(mux *asynq.ServeMux) {
	mux.HandleFunc("stopped", j.wrongStopped)
	mux.HandleFunc("state", j.rightState)
	mux.HandleFunc("rule", j.wrongRule)
	mux.HandleFunc("once", j.rightOnce)
	mux.HandleFunc("liked", j.rightLiked)
	mux.HandleFunc("unliked", j.rightUnliked)
	mux.HandleFunc("unliked badly", j.wrongUnliked)
	mux.HandleFunc("released", j.rightReleased)
	mux.HandleFunc("attempts", j.rightAttempts)
	mux.HandleFunc("parts", j.rightParts)
}

type Credit struct {
	ID    string `gorm:"primaryKey"`
	Order string
	Cents int64
}

// PaymentNotification is called by the provider until it is answered.
func (j *Jobs) PaymentNotification(w http.ResponseWriter, r *http.Request) {
	var paid struct {
		Order string
		Cents int64
	}
	if err := json.NewDecoder(r.Body).Decode(&paid); err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	credit := Credit{ID: uuid.NewString(), Order: paid.Order, Cents: paid.Cents}
	if err := j.db.Create(&credit).Error; err != nil { // want no-dedupe "inserts into Credit"
		w.WriteHeader(http.StatusInternalServerError)
	}
}
