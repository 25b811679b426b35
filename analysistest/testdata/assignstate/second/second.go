// Package second holds code that resembles an ordering guard, beside the guard that it resembles.
package second

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"log"
	"slices"
	"time"

	"github.com/hibiken/asynq"
	"gorm.io/gorm"
)

var (
	db  *sql.DB
	orm *gorm.DB
)

type update struct {
	ID, Status, Source string
	Version            int64
	From, Until        time.Time
}

func decode(t *asynq.Task) (u update) {
	json.Unmarshal(t.Payload(), &u)
	return u
}

type barges struct{}

func (barges) set(u update) error {
	_, err := db.Exec(`UPDATE barges SET status = $2, version = $3 WHERE id = $1`, u.ID, u.Status, u.Version)
	return err
}

func (barges) load(id string) (status string, version int64) {
	db.QueryRow(`SELECT status, version FROM barges WHERE id = $1`, id).Scan(&status, &version)
	return status, version
}

func validate(u update) error {
	if u.Until.Before(u.From) || u.From.After(time.Now()) {
		return errors.New("bad period")
	}
	return nil
}

func FormatOfTimes(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	if err := validate(u); err != nil {
		return err
	}
	return barges{}.set(u) // want unguarded
}

func requireNewer(u update) error {
	if _, version := (barges{}).load(u.ID); version >= u.Version {
		return errors.New("stale")
	}
	return nil
}

func RejectionLogged(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	if err := requireNewer(u); err != nil {
		log.Print(err)
	}
	return barges{}.set(u) // want unguarded
}

func RejectionReturned(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	if err := requireNewer(u); err != nil {
		return err
	}
	return barges{}.set(u)
}

func skipStale(u update) error {
	if err := requireNewer(u); err != nil {
		log.Print(err)
		return nil
	}
	return nil
}

func RejectionSwallowed(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	if err := skipStale(u); err != nil {
		return err
	}
	return barges{}.set(u) // want unguarded
}

type Barge struct {
	ID, Status string
	Version    int64
}

func CheckEndsOnlyItsClosure(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	err := orm.Transaction(func(tx *gorm.DB) error {
		var b Barge
		if err := tx.First(&b, "id = ?", u.ID).Error; err != nil {
			return err
		}
		if b.Version >= u.Version {
			return nil
		}
		log.Print("newer")
		return nil
	})
	if err != nil {
		return err
	}
	return barges{}.set(u) // want unguarded
}

var known = map[string]bool{"moored": true, "sailing": true}

func (b *Barge) move(status string) error {
	if !known[status] {
		return errors.New("unknown status")
	}
	b.Status = status // want unguarded
	return nil
}

func FormatInSetter(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	var b Barge
	if err := orm.First(&b, "id = ?", u.ID).Error; err != nil {
		return err
	}
	if err := b.move(u.Status); err != nil {
		return err
	}
	return orm.Save(&b).Error
}

func (b *Barge) check() error {
	if b.Status == "" {
		return errors.New("no status")
	}
	return nil
}

func FormatOfEntity(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	var b Barge
	if err := orm.First(&b, "id = ?", u.ID).Error; err != nil {
		return err
	}
	b.Status = u.Status // want unguarded
	if err := b.check(); err != nil {
		return err
	}
	return orm.Save(&b).Error
}

func NextState(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	now, _ := barges{}.load(u.ID)
	next := map[string]string{"moored": "sailing", "sailing": "sunk"}
	if to, ok := next[now]; !ok || to != u.Status {
		return nil
	}
	return barges{}.set(u)
}

var steps = map[string][]string{"moored": {"sailing"}, "sailing": {"sunk"}}

func ListOfNextStates(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	now, _ := barges{}.load(u.ID)
	if !slices.Contains(steps[now], u.Status) {
		return nil
	}
	return barges{}.set(u)
}

var pairs = map[string]map[string]struct{}{"moored": {"sailing": {}}}

func SetOfPairs(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	now, _ := barges{}.load(u.ID)
	if _, ok := pairs[now][u.Status]; !ok {
		return nil
	}
	return barges{}.set(u)
}

var rank = map[string]int{"moored": 1, "sailing": 2}

func Ranks(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	if now, _ := (barges{}).load(u.ID); rank[u.Status] <= rank[now] {
		return nil
	}
	return barges{}.set(u)
}

func allowed(from, to string) bool {
	for _, s := range steps[from] {
		if s == to {
			return true
		}
	}
	return false
}

func TableInHelper(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	if now, _ := (barges{}).load(u.ID); !allowed(now, u.Status) {
		return nil
	}
	return barges{}.set(u)
}

func GuardForOneSource(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	if u.Source == "import" {
		if _, version := (barges{}).load(u.ID); version >= u.Version {
			return nil
		}
	}
	return barges{}.set(u) // want unguarded
}

func RuleForOneState(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	if now, _ := (barges{}).load(u.ID); u.Status == "moored" && now == "sunk" {
		return nil
	}
	return barges{}.set(u)
}

func moveTo(id, status string) error {
	if now, _ := (barges{}).load(id); now == status {
		return nil
	}
	return barges{}.set(update{ID: id, Status: status}) // want unguarded
}

func OnlySkipsTheSameState(_ context.Context, t *asynq.Task) error {
	return moveTo(decode(t).ID, "moored")
}

func Sail(id string) { db.Exec(`UPDATE barges SET status = 'sailing' WHERE id = $1`, id) }

// A table that has events of its own holds state, although it is named like a log.

type DiveLogChanged struct{ ID, Status string }

func saveDiveLog(e DiveLogChanged) error {
	_, err := db.Exec(`UPDATE dive_logs SET status = $2 WHERE id = $1`, e.ID, e.Status) // want unguarded
	return err
}

func AnnouncedLog(_ context.Context, t *asynq.Task) error {
	var e DiveLogChanged
	if err := json.Unmarshal(t.Payload(), &e); err != nil {
		return err
	}
	return saveDiveLog(e)
}

func PlainLog(_ context.Context, t *asynq.Task) error {
	u := decode(t)
	_, err := db.Exec(`UPDATE sync_logs SET status = $2 WHERE id = $1`, u.ID, u.Status) // want unguarded "has a Version"
	return err
}
