// Package second holds code that resembles a duplicate guard, beside the guard that it resembles.
package second

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"errors"
	"log"
	"slices"
	"strings"
	"sync"

	"github.com/hibiken/asynq"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
)

const schema = `
CREATE TABLE purses (id text PRIMARY KEY, coins bigint, frozen bool);
CREATE TABLE stubs (ref text PRIMARY KEY, note text);
CREATE TABLE perks (no serial PRIMARY KEY, purse text, coins bigint);
CREATE TABLE owners (no serial PRIMARY KEY, name text UNIQUE);
CREATE TABLE tolls (id text PRIMARY KEY, purse text);
CREATE TABLE vouchers (id text PRIMARY KEY, state text);
CREATE TABLE tickets_held (id text PRIMARY KEY);
`

var (
	db  *sql.DB
	orm *gorm.DB
)

type event struct {
	ID, Purse, Kind string
	Coins           int64
	Tags            []string
}

func decode(t *asynq.Task) (e event) {
	json.Unmarshal(t.Payload(), &e)
	return e
}

type execer interface {
	Exec(string, ...any) (sql.Result, error)
}

type purses struct{ db execer }

func (p purses) credit(e event) error {
	_, err := p.db.Exec(`UPDATE purses SET coins = coins + $2 WHERE id = $1`, e.Purse, e.Coins)
	return err
}

var errConflict = errors.New("conflict")

func isConflict(err error) bool { return err != nil && strings.Contains(err.Error(), "duplicate key") }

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

// The outcome must skip the write.

func ConflictLogged(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	if _, err := db.Exec(`INSERT INTO stubs (ref, note) VALUES ($1, $2)`, e.ID, e.Kind); err != nil {
		log.Print(err)
	}
	return purses{db}.credit(e) // want no-dedupe
}

func ConflictTolerated(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	if _, err := db.Exec(`INSERT INTO stubs (ref, note) VALUES ($1, $2)`, e.ID, e.Kind); err != nil && !isConflict(err) {
		return err
	}
	return purses{db}.credit(e) // want no-dedupe
}

func ConflictCleared(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	_, err := db.Exec(`INSERT INTO stubs (ref, note) VALUES ($1, $2)`, e.ID, e.Kind)
	if isConflict(err) {
		err = nil
	}
	if err != nil {
		return err
	}
	return purses{db}.credit(e) // want no-dedupe
}

func keepStub(x execer, e event) error {
	_, err := x.Exec(`INSERT INTO stubs (ref, note) VALUES ($1, $2)`, e.ID, e.Kind)
	if isConflict(err) {
		return nil
	}
	return err
}

func ConflictSwallowedByHelper(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	if err := keepStub(db, e); err != nil {
		return err
	}
	return purses{db}.credit(e) // want no-dedupe
}

func addStub(tx *sql.Tx, e event) (bool, error) {
	res, err := tx.Exec(`INSERT INTO stubs (ref, note) VALUES ($1, $2) ON CONFLICT DO NOTHING`, e.ID, e.Kind)
	if err != nil {
		return false, err
	}
	n, err := res.RowsAffected()
	return n == 1, err
}

func FlagDropped(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		if _, err := addStub(tx, e); err != nil {
			return err
		}
		return purses{tx}.credit(e) // want no-dedupe
	})
}

func FlagLogged(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		added, err := addStub(tx, e)
		if err != nil {
			return err
		}
		if !added {
			log.Print("seen before")
		}
		return purses{tx}.credit(e) // want no-dedupe
	})
}

func FlagTested(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		if added, err := addStub(tx, e); err != nil || !added {
			return err
		}
		return purses{tx}.credit(e) // verdict claimed
	})
}

func FlagKeptInVariable(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		seen := false
		if _, err := tx.Exec(`INSERT INTO stubs (ref, note) VALUES ($1, $2)`, e.ID, e.Kind); isConflict(err) {
			seen = true
		} else if err != nil {
			return err
		}
		if seen {
			return nil
		}
		return purses{tx}.credit(e) // verdict unique-key
	})
}

func LateClaimCommits(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		if err := (purses{tx}).credit(e); err != nil { // want no-dedupe
			return err
		}
		added, err := addStub(tx, e)
		if err != nil {
			return err
		}
		if !added {
			log.Print("seen before")
		}
		return nil
	})
}

func LateClaimRollsBack(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := (purses{tx}).credit(e); err != nil { // verdict claimed
		return err
	}
	if added, err := addStub(tx, e); err != nil || !added {
		return err
	}
	return tx.Commit()
}

func requireRow(res sql.Result) error {
	if n, _ := res.RowsAffected(); n == 0 {
		return errConflict
	}
	return nil
}

func redeem(tx *sql.Tx, id string) error {
	res, err := tx.Exec(`UPDATE vouchers SET state = 'used' WHERE id = $1 AND state = 'open'`, id)
	if err != nil {
		return err
	}
	return requireRow(res)
}

func TransitionInHelper(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		if err := redeem(tx, e.ID); err != nil {
			return err
		}
		return purses{tx}.credit(e) // verdict claimed
	})
}

func redeemIfOpen(tx *sql.Tx, id string) error {
	res, err := tx.Exec(`UPDATE vouchers SET state = 'used' WHERE id = $1 AND state = 'open'`, id)
	if err != nil {
		return err
	}
	if n, _ := res.RowsAffected(); n == 0 {
		log.Print("already used")
	}
	return nil
}

func TransitionSwallowedByHelper(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		if err := redeemIfOpen(tx, e.ID); err != nil {
			return err
		}
		return purses{tx}.credit(e) // want no-dedupe
	})
}

func take(tx *sql.Tx, id string) (int64, error) {
	res, err := tx.Exec(`DELETE FROM tickets_held WHERE id = $1`, id)
	if err != nil {
		return 0, err
	}
	return res.RowsAffected()
}

func DeleteInHelper(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		if n, err := take(tx, e.ID); err != nil || n == 0 {
			return err
		}
		return purses{tx}.credit(e) // verdict claimed
	})
}

func addStubs(tx *sql.Tx, e event) error {
	for _, tag := range e.Tags {
		added, err := addStub(tx, event{ID: e.ID + tag})
		if err != nil {
			return err
		}
		if !added {
			continue
		}
		log.Print("new tag")
	}
	return nil
}

func ClaimSkipsOnlyAnItem(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		if err := addStubs(tx, e); err != nil {
			return err
		}
		return purses{tx}.credit(e) // want no-dedupe
	})
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func ConflictPanics(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		_, err := tx.Exec(`INSERT INTO stubs (ref, note) VALUES ($1, $2)`, e.ID, e.Kind)
		must(err)
		return purses{tx}.credit(e) // verdict unique-key
	})
}

func once(e event, work func(*sql.Tx) error) error {
	return inTx(func(tx *sql.Tx) error {
		if added, err := addStub(tx, e); err != nil || !added {
			return err
		}
		return work(tx)
	})
}

func ClaimAroundCallback(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return once(e, func(tx *sql.Tx) error { return purses{tx}.credit(e) })
}

// A name is no guard if the code behind it can be read.

func markProcessed(tx *sql.Tx, id string) error {
	_, err := tx.Exec(`INSERT INTO stubs (ref) VALUES ($1) ON CONFLICT DO NOTHING`, id)
	return err
}

func NamedRecord(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		if err := markProcessed(tx, e.ID); err != nil {
			return err
		}
		return purses{tx}.credit(e) // want no-dedupe
	})
}

func dedupeTags(tags []string) []string {
	slices.Sort(tags)
	return slices.Compact(tags)
}

func NamedSliceHelper(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	if len(dedupeTags(e.Tags)) == 0 {
		return nil
	}
	return purses{db}.credit(e) // want no-dedupe
}

// A helper that gets or creates a row succeeds for a duplicate.

func ownerOf(tx *sql.Tx, name string) (no int, err error) {
	if _, err := tx.Exec(`INSERT INTO owners (name) VALUES ($1)`, name); err != nil && !isConflict(err) {
		return 0, err
	}
	return no, tx.QueryRow(`SELECT no FROM owners WHERE name = $1`, name).Scan(&no)
}

func CreateOrGet(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		no, err := ownerOf(tx, e.Purse)
		if err != nil {
			return err
		}
		e.Coins += int64(no)
		return purses{tx}.credit(e) // want no-dedupe
	})
}

// The guard must lie on the path of every message.

func ClaimForOneKind(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		if e.Kind == "refund" {
			if added, err := addStub(tx, e); err != nil || !added {
				return err
			}
		}
		return purses{tx}.credit(e) // want no-dedupe "unless a condition"
	})
}

func ClaimIfThereIsAnID(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return inTx(func(tx *sql.Tx) error {
		if e.ID != "" {
			if added, err := addStub(tx, e); err != nil || !added {
				return err
			}
		}
		return purses{tx}.credit(e) // verdict unlocked-guard
	})
}

// The guard must depend on which message this is.

func Cap(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	var n int
	if err := db.QueryRow(`SELECT count(*) FROM perks WHERE purse = $1`, e.Purse).Scan(&n); err != nil || n >= 10 {
		return err
	}
	_, err := db.Exec(`INSERT INTO perks (purse, coins) VALUES ($1, $2)`, e.Purse, e.Coins) // want no-dedupe
	return err
}

func overLimit(e event) bool {
	var sum int64
	db.QueryRow(`SELECT SUM(coins) FROM perks WHERE purse = $1`, e.Purse).Scan(&sum)
	return sum+e.Coins > 500
}

func CapInHelper(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	if overLimit(e) {
		return nil
	}
	_, err := db.Exec(`INSERT INTO perks (purse, coins) VALUES ($1, $2)`, e.Purse, e.Coins) // want no-dedupe
	return err
}

func RandomKey(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	var id [16]byte
	rand.Read(id[:])
	return inTx(func(tx *sql.Tx) error {
		if _, err := tx.Exec(`INSERT INTO tolls (id, purse) VALUES ($1, $2)`, hex.EncodeToString(id[:]), e.Purse); err != nil { // want no-dedupe
			return err
		}
		return purses{tx}.credit(e) // want no-dedupe
	})
}

// The guard must read what the first delivery changed for good.

var (
	mu   sync.Mutex
	busy = map[string]bool{}
	open sync.Map
)

func InFlightMap(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	mu.Lock()
	if busy[e.ID] {
		mu.Unlock()
		return nil
	}
	busy[e.ID] = true
	mu.Unlock()
	defer func() {
		mu.Lock()
		delete(busy, e.ID)
		mu.Unlock()
	}()
	return purses{db}.credit(e) // want no-dedupe
}

func InFlightUntilDone(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	if _, running := open.LoadOrStore(e.ID, true); running {
		return nil
	}
	err := purses{db}.credit(e) // want no-dedupe
	open.Delete(e.ID)
	return err
}

type Purse struct {
	ID     string
	Coins  int64
	Frozen bool
}

func LockedTestOfOtherColumn(_ context.Context, t *asynq.Task) error {
	e := decode(t)
	return orm.Transaction(func(tx *gorm.DB) error {
		var p Purse
		if err := tx.Clauses(clause.Locking{Strength: "UPDATE"}).First(&p, "id = ?", e.Purse).Error; err != nil {
			return err
		}
		if p.Frozen {
			return nil
		}
		p.Coins += e.Coins
		return tx.Save(&p).Error // want no-dedupe
	})
}

// The finding cites the worst of the writes behind its call.

type ledger struct{}

func (ledger) book(e event) error {
	if _, err := db.Exec(`INSERT INTO perks (purse, coins) VALUES ($1, $2)`, e.Purse, e.Coins); err != nil {
		return err
	}
	_, err := db.Exec(`UPDATE purses SET coins = coins + $2 WHERE id = $1`, e.Purse, e.Coins)
	return err
}

func SeveralWrites(_ context.Context, t *asynq.Task) error {
	return ledger{}.book(decode(t)) // want no-dedupe "adds to purses.coins"
}
