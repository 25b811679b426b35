// Package second holds guards that stop a later duplicate, but are not atomic with their write.
package second

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"log"
	"net/http"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
)

const schema = `
CREATE TABLE jars (id text PRIMARY KEY, coins bigint, label text);
CREATE TABLE slips (id text PRIMARY KEY, state text);
CREATE TABLE stamps (ref text PRIMARY KEY);
CREATE TABLE shelves (id text PRIMARY KEY, name text, plan text);
CREATE TABLE jottings (no serial PRIMARY KEY, text text);
`

var (
	db  *sql.DB
	rdb *redis.Client
)

type event struct {
	ID, Jar string
	Coins   int64
}

func decode(t *asynq.Task) (e event) {
	json.Unmarshal(t.Payload(), &e)
	return e
}

func fill(e event) error {
	_, err := db.Exec(`UPDATE jars SET coins = coins + $2 WHERE id = $1`, e.Jar, e.Coins)
	return err
}

func begin(id string) error {
	res, err := db.Exec(`UPDATE slips SET state = 'running' WHERE id = $1 AND state = 'new'`, id)
	if err != nil {
		return err
	}
	if n, _ := res.RowsAffected(); n == 0 {
		return errors.New("taken")
	}
	return nil
}

func ClaimInHelper(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	if err := begin(e.ID); err != nil { // want mark-before-effect
		return err
	}
	if _, err := http.Post("http://localhost/"+e.Jar, "text/plain", nil); err != nil {
		return err
	}
	_, err := db.Exec(`UPDATE slips SET state = 'done' WHERE id = $1`, e.ID)
	return err
}

func prepare(e event) error { return begin(e.ID) }

func ClaimDeepInHelpers(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	if err := prepare(e); err != nil { // want mark-before-effect
		return err
	}
	return fill(e)
}

func ClaimBeforeGoroutine(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	res, err := db.Exec(`INSERT INTO stamps (ref) VALUES ($1) ON CONFLICT DO NOTHING`, e.ID) // want mark-before-effect
	if err != nil {
		return err
	}
	if n, _ := res.RowsAffected(); n == 0 {
		return nil
	}
	go fill(e)
	return nil
}

func HashOfMessage(ctx context.Context, t *asynq.Task) error {
	e := decode(t)
	h := sha256.New()
	io.WriteString(h, e.ID)
	first, err := rdb.SetNX(ctx, hex.EncodeToString(h.Sum(nil)), 1, 48*time.Hour).Result() // want mark-before-effect
	if err != nil || !first {
		return err
	}
	return fill(e)
}

func InsertBlocksRetry(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	if _, err := db.Exec(`INSERT INTO shelves (id, name) VALUES ($1, $2)`, e.ID, e.Jar); err != nil { // want mark-before-effect
		return err
	}
	_, err := db.Exec(`UPDATE jars SET label = $2 WHERE id = $1`, e.Jar, e.ID)
	return err
}

func InsertAdmitsRetry(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	if _, err := db.Exec(`INSERT INTO shelves (id, name) VALUES ($1, $2) ON CONFLICT DO NOTHING`, e.ID, e.Jar); err != nil {
		return err
	}
	_, err := db.Exec(`UPDATE jars SET label = $2 WHERE id = $1`, e.Jar, e.ID)
	return err
}

func RecordBetweenWrites(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	var state string
	if err := db.QueryRow(`SELECT state FROM slips WHERE id = $1`, e.ID).Scan(&state); err != nil || state != "new" {
		return err
	}
	if err := fill(e); err != nil {
		return err
	}
	if _, err := db.Exec(`UPDATE slips SET state = 'done' WHERE id = $1`, e.ID); err != nil { // want record-outside-tx "after fill"
		return err
	}
	_, err := db.Exec(`UPDATE jars SET label = 'filled' WHERE id = $1`, e.Jar)
	return err
}

func WorstEffect(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	res, err := db.Exec(`INSERT INTO stamps (ref) VALUES ($1) ON CONFLICT DO NOTHING`, e.ID) // want mark-before-effect "before fill"
	if err != nil {
		return err
	}
	if n, _ := res.RowsAffected(); n == 0 {
		return nil
	}
	if _, err := db.Exec(`INSERT INTO jottings (text) VALUES ($1)`, e.Jar); err != nil {
		return err
	}
	return fill(e)
}

func LostRaceLogged(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	var seen bool
	if err := db.QueryRow(`SELECT EXISTS (SELECT 1 FROM stamps WHERE ref = ?)`, e.ID).Scan(&seen); err != nil || seen { // want check-outside-tx
		return err
	}
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.Exec(`INSERT INTO stamps (ref) VALUES (?)`, e.ID); err != nil {
		log.Print(err)
	}
	if _, err := tx.Exec(`UPDATE jars SET coins = coins + ? WHERE id = ?`, e.Coins, e.Jar); err != nil {
		return err
	}
	return tx.Commit()
}

func inTx(work func(*sql.Tx) error) error {
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := work(tx); err != nil {
		return err
	}
	return tx.Commit()
}

func settle(tx *sql.Tx, e event) error {
	if _, err := tx.Exec(`UPDATE jars SET coins = coins + $2 WHERE id = $1`, e.Jar, e.Coins); err != nil {
		return err
	}
	_, err := tx.Exec(`UPDATE slips SET state = 'done' WHERE id = $1`, e.ID)
	return err
}

func LockAfterTest(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		var state string
		if err := tx.QueryRow(`SELECT state FROM slips WHERE id = $1`, e.ID).Scan(&state); err != nil || state == "done" { // want check-outside-tx
			return err
		}
		if _, err := tx.Exec(`SELECT 1 FROM jars WHERE id = $1 FOR UPDATE`, e.Jar); err != nil {
			return err
		}
		return settle(tx, e)
	})
}

func LockBeforeTest(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		if _, err := tx.Exec(`SELECT 1 FROM jars WHERE id = $1 FOR UPDATE`, e.Jar); err != nil {
			return err
		}
		var state string
		if err := tx.QueryRow(`SELECT state FROM slips WHERE id = $1`, e.ID).Scan(&state); err != nil || state == "done" {
			return err
		}
		return settle(tx, e)
	})
}
