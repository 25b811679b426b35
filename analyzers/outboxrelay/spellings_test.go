package outboxrelay_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/outboxrelay"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// This file generates relays whose truth is known by construction. Each combines a library, a claim,
// a place for the batch, a way to mark its rows, and at most one fault.

// A library spells the statements of a relay. They run on q, which is the pool or a transaction.
type library struct {
	imports, open string
	// model is a field of the row that names its table.
	model string
	// pool and tx are types. begin declares tx and err.
	pool, tx, begin, commit, rollback string
	// These are function bodies. The first three return the waiting rows: plainly, locked, or with a new lease.
	list, lock, lease string
	// These store status: in the row id, in the rows ids, or in every row that is not sent.
	markOne, markMany, markAll string
}

const (
	waitingRows = `status IN ('pending', 'failed')`
	unleased    = `leased_until < now()`
	selectRows  = `SELECT id, payload FROM TABLE WHERE ` + waitingRows + ` ORDER BY id LIMIT 50`
	leaseRows   = `UPDATE TABLE SET leased_until = now() + interval '1 minute' WHERE id IN (SELECT id FROM TABLE WHERE ` +
		waitingRows + ` AND ` + unleased + ` ORDER BY id LIMIT 50 FOR UPDATE SKIP LOCKED) RETURNING id, payload`
)

// withSQL completes a library that takes SQL text, given the names of its methods.
func withSQL(l library, query, exec string) library {
	scan := func(text string) string {
		return fmt.Sprintf(`rows, err := q.%s(ctx, %q)
	if err != nil { return nil, err }
	defer rows.Close()
	var list []Row
	for rows.Next() {
		var r Row
		if err := rows.Scan(&r.ID, &r.Payload); err != nil { return nil, err }
		list = append(list, r)
	}
	return list, rows.Err()`, query, text)
	}
	update := func(condition, operand string) string {
		return fmt.Sprintf(`_, err := q.%s(ctx, "UPDATE TABLE SET status = $1 WHERE %s", status%s); return err`, exec, condition, operand)
	}
	l.list, l.lock, l.lease = scan(selectRows), scan(selectRows+" FOR UPDATE SKIP LOCKED"), scan(leaseRows)
	l.markOne, l.markMany, l.markAll = update("id = $2", ", id"), update("id = ANY($2)", ", ids"), update(waitingRows, "")
	return l
}

var libraries = map[string]library{
	"sql": withSQL(library{
		imports: `"database/sql"`, open: `sql.Open("pgx", "")`, pool: "*sql.DB", tx: "*sql.Tx",
		begin: "tx, err := s.db.BeginTx(ctx, nil)", commit: "tx.Commit()", rollback: "tx.Rollback()",
	}, "QueryContext", "ExecContext"),
	"pgx": withSQL(library{
		imports: `"github.com/jackc/pgx/v5"; "github.com/jackc/pgx/v5/pgxpool"`, open: `pgxpool.New(ctx, "")`, pool: "*pgxpool.Pool", tx: "pgx.Tx",
		begin: "tx, err := s.db.Begin(ctx)", commit: "tx.Commit(ctx)", rollback: "tx.Rollback(ctx)",
	}, "Query", "Exec"),
	"gorm": {
		imports: `"gorm.io/gorm"; "gorm.io/gorm/clause"`, open: `gorm.Open(nil); _ = clause.Locking{}`, pool: "*gorm.DB", tx: "*gorm.DB",
		begin: "tx := s.db.WithContext(ctx).Begin(); err := tx.Error", commit: "tx.Commit().Error", rollback: "tx.Rollback()",
		list: `var list []Row
	err := q.Where("status IN ?", []string{"pending", "failed"}).Order("id").Limit(50).Find(&list).Error
	return list, err`,
		lock: `var list []Row
	err := q.Clauses(clause.Locking{Strength: "UPDATE", Options: "SKIP LOCKED"}).Where("status IN ?", []string{"pending", "failed"}).Order("id").Limit(50).Find(&list).Error
	return list, err`,
		lease: `var list []Row
	err := q.Transaction(func(tx *gorm.DB) error {
		err := tx.Clauses(clause.Locking{Strength: "UPDATE", Options: "SKIP LOCKED"}).
			Where("status IN ? AND leased_until < ?", []string{"pending", "failed"}, time.Now()).Order("id").Limit(50).Find(&list).Error
		if err != nil || len(list) == 0 { return err }
		return tx.Model(&Row{}).Where("id IN ?", idsOf(list)).Update("leased_until", time.Now().Add(time.Minute)).Error
	})
	return list, err`,
		markOne:  `return q.Model(&Row{}).Where("id = ?", id).Update("status", status).Error`,
		markMany: `return q.Model(&Row{}).Where("id IN ?", ids).Update("status", status).Error`,
		markAll:  `return q.Model(&Row{}).Where("status IN ?", []string{"pending", "failed"}).Update("status", status).Error`,
	},
	"bun": {
		imports: `"github.com/uptrace/bun"`, open: `bun.NewDB(nil, nil), error(nil)`, pool: "*bun.DB", tx: "bun.Tx",
		model: "bun.BaseModel `bun:\"table:TABLE\"`",
		begin: "tx, err := s.db.BeginTx(ctx, nil)", commit: "tx.Commit()", rollback: "tx.Rollback()",
		list: `var list []Row
	err := q.NewSelect().Model(&list).Where("` + waitingRows + `").Order("id").Limit(50).Scan(ctx)
	return list, err`,
		lock: `var list []Row
	err := q.NewSelect().Model(&list).Where("` + waitingRows + `").Order("id").Limit(50).For("UPDATE SKIP LOCKED").Scan(ctx)
	return list, err`,
		lease: `var list []Row
	err := q.RunInTx(ctx, nil, func(ctx context.Context, tx bun.Tx) error {
		err := tx.NewSelect().Model(&list).Where("` + waitingRows + `").Where("` + unleased + `").Order("id").Limit(50).For("UPDATE SKIP LOCKED").Scan(ctx)
		if err != nil || len(list) == 0 { return err }
		_, err = tx.NewUpdate().Model((*Row)(nil)).Set("leased_until = ?", time.Now().Add(time.Minute)).Where("id IN (?)", bun.In(idsOf(list))).Exec(ctx)
		return err
	})
	return list, err`,
		markOne:  `_, err := q.NewUpdate().Model((*Row)(nil)).Set("status = ?", status).Where("id = ?", id).Exec(ctx); return err`,
		markMany: `_, err := q.NewUpdate().Model((*Row)(nil)).Set("status = ?", status).Where("id IN (?)", bun.In(ids)).Exec(ctx); return err`,
		markAll:  `_, err := q.NewUpdate().Model((*Row)(nil)).Set("status = ?", status).Where("` + waitingRows + `").Exec(ctx); return err`,
	},
}

// A relayFault is what is wrong with a generated relay.
type relayFault string

const (
	noFault      relayFault = "correct"
	lostContinue relayFault = "lostcontinue"
	marksFirst   relayFault = "marksfirst"
	marksAll     relayFault = "marksall"
	noClaim      relayFault = "noclaim"
)

// A markStyle is a way to record what has become of the rows.
type markStyle struct {
	// params follow q in the function mark, and prelude declares its status if they do not.
	params, prelude string
	isBatch         bool
	// These send list. FAIL ends the batch. If all is empty, the statement of mark lacks its key instead.
	correct, lostContinue, first, all string
}

var markStyles = map[string]markStyle{
	"perrow": {
		params: "id int64", prelude: `const status = "sent"`,
		correct:      `for _, r := range list { if err := s.send(ctx, r); err != nil { log.Print(err); continue }; if err := mark(ctx, Q, r.ID); err != nil { FAIL } }`,
		lostContinue: `for _, r := range list { if err := s.send(ctx, r); err != nil { log.Print(err) }; if err := mark(ctx, Q, r.ID); err != nil { FAIL } }`,
		first:        `for _, r := range list { if err := mark(ctx, Q, r.ID); err != nil { FAIL }; if err := s.send(ctx, r); err != nil { log.Print(err) } }`,
	},
	"collected": {
		params: "ids []int64", prelude: `const status = "sent"`, isBatch: true,
		correct: `var ids []int64
		for _, r := range list { if err := s.send(ctx, r); err != nil { log.Print(err); continue }; ids = append(ids, r.ID) }
		if len(ids) > 0 { if err := mark(ctx, Q, ids); err != nil { FAIL } }`,
		lostContinue: `var ids []int64
		for _, r := range list { if err := s.send(ctx, r); err != nil { log.Print(err) }; ids = append(ids, r.ID) }
		if len(ids) > 0 { if err := mark(ctx, Q, ids); err != nil { FAIL } }`,
		first: `if err := mark(ctx, Q, idsOf(list)); err != nil { FAIL }
		for _, r := range list { if err := s.send(ctx, r); err != nil { log.Print(err) } }`,
		all: `for _, r := range list { if err := s.send(ctx, r); err != nil { log.Print(err); continue } }
		if err := mark(ctx, Q, idsOf(list)); err != nil { FAIL }`,
	},
	"status": {
		params: "id int64, status string",
		correct: `for _, r := range list {
			if err := s.send(ctx, r); err != nil { if err := mark(ctx, Q, r.ID, "failed"); err != nil { FAIL }; continue }
			if err := mark(ctx, Q, r.ID, "sent"); err != nil { FAIL }
		}`,
		lostContinue: `for _, r := range list {
			if err := s.send(ctx, r); err != nil { if err := mark(ctx, Q, r.ID, "failed"); err != nil { FAIL } }
			if err := mark(ctx, Q, r.ID, "sent"); err != nil { FAIL }
		}`,
		first: `for _, r := range list { if err := mark(ctx, Q, r.ID, "sent"); err != nil { FAIL }; if err := s.send(ctx, r); err != nil { log.Print(err) } }`,
	},
}

// A spelling selects one generated relay.
type spelling struct {
	library, claim, place, mark string
	fault                       relayFault
}

func (s spelling) String() string {
	return strings.Join([]string{s.library, s.claim, s.place, s.mark, string(s.fault)}, "_")
}

// source returns the program, whose outbox has the given name.
func (s spelling) source(table string) string {
	lib, style := libraries[s.library], markStyles[s.mark]
	load, mark, loop := lib.lease, lib.markOne, style.correct
	if s.claim == "lock" {
		load = lib.lock
	}
	if style.isBatch {
		mark = lib.markMany
	}
	switch {
	case s.fault == lostContinue:
		loop = style.lostContinue
	case s.fault == marksFirst:
		loop = style.first
	case s.fault == marksAll && style.all != "":
		loop = style.all
	case s.fault == marksAll:
		mark = lib.markAll
	case s.fault == noClaim:
		load = lib.list
	}

	handle, handleType, rollback := "s.db", lib.pool, ""
	batch := "list, err := load(ctx, Q)\nif err != nil { FAIL }\n" + loop
	if s.claim == "lock" {
		handle, handleType, rollback = "tx", lib.tx, lib.rollback+"; "
		batch = fmt.Sprintf("%s\nif err != nil { LEAVE }\n%s\nif err := %s; err != nil { LEAVE }", lib.begin, batch, lib.commit)
	}
	leave, run := "return err", "for range time.Tick(time.Second) { if err := s.batch(ctx); err != nil { log.Print(err) } } }\n"+
		"func (s *relay) batch(ctx context.Context) error {\n"+batch+"\nreturn nil"
	if s.place == "loop" {
		leave, run = "log.Print(err); continue poll", "tick := time.NewTicker(time.Second)\n"+
			"poll: for { select { case <-ctx.Done(): return; case <-tick.C:\n"+batch+"\n} }"
	}
	run = strings.NewReplacer("FAIL", rollback+leave, "LEAVE", leave, ", Q", ", "+handle).Replace(run)

	return strings.ReplaceAll(`package main
import ("context"; "log"; "time"; "github.com/segmentio/kafka-go"; `+lib.imports+`)
type Row struct {
	`+lib.model+`
	ID int64; Payload []byte; Status string; LeasedUntil time.Time
}
func (Row) TableName() string { return "TABLE" }
func idsOf(list []Row) (ids []int64) { for _, r := range list { ids = append(ids, r.ID) }; return ids }
var _ `+lib.tx+`
func load(ctx context.Context, q `+handleType+`) ([]Row, error) { `+load+` }
func mark(ctx context.Context, q `+handleType+`, `+style.params+`) error { `+style.prelude+"\n"+mark+` }
type relay struct { db `+lib.pool+`; out *kafka.Writer }
func (s *relay) send(ctx context.Context, r Row) error { return s.out.WriteMessages(ctx, kafka.Message{Value: r.Payload}) }
func (s *relay) run(ctx context.Context) { `+run+` }
func main() {
	ctx := context.Background()
	db, _ := `+lib.open+`
	(&relay{db, &kafka.Writer{Topic: "events", RequiredAcks: kafka.RequireAll}}).run(ctx)
}`, "TABLE", table)
}

func allSpellings() (all []spelling) {
	for _, library := range slices.Sorted(maps.Keys(libraries)) {
		for _, claim := range []string{"lock", "lease"} {
			for _, place := range []string{"method", "loop"} {
				for _, mark := range slices.Sorted(maps.Keys(markStyles)) {
					for _, fault := range []relayFault{noFault, lostContinue, marksFirst, marksAll, noClaim} {
						all = append(all, spelling{library, claim, place, mark, fault})
					}
				}
			}
		}
	}
	return all
}

// TestSlowSpellings checks that no faulty relay is safe, that no correct one is reported, and that few are unknown.
func TestSlowSpellings(t *testing.T) {
	all, programs := allSpellings(), map[string]string{}
	for i, s := range all {
		programs[s.String()] = s.source(fmt.Sprintf("shop%d_outbox", i))
	}
	sites := relaySites(results(outboxrelay.Name, outboxrelay.Run, &enginetest.Program{Result: enginetest.BuildModule(t, "", programs)}))
	unknown := 0
	for _, s := range all {
		own := sites[s.String()]
		has := func(v verdict.Verdict) bool {
			return slices.ContainsFunc(own, func(r verdict.Result) bool { return r.Verdict == v })
		}
		switch isCorrect := s.fault == noFault; {
		case len(own) == 0:
			t.Errorf("%s has no site", s)
		case has(verdict.Unsafe) && isCorrect:
			t.Errorf("%s is reported: %s", s, describe(own))
		case has(verdict.Unsafe):
		case has(verdict.Unknown):
			unknown++
			t.Logf("%s is unknown: %s", s, describe(own))
		case !isCorrect:
			t.Errorf("%s is safe: %s", s, describe(own))
		case !hasCode(own, verdict.RelayLocked), !hasCode(own, verdict.MarkAfterPublish):
			t.Errorf("%s lacks a site: %s", s, describe(own))
		}
	}
	t.Logf("%d of %d relays are unknown", unknown, len(all))
	if unknown*10 > len(all) {
		t.Error("that is more than one in ten")
	}
}

func describe(sites []verdict.Result) string {
	var parts []string
	for _, r := range sites {
		parts = append(parts, fmt.Sprintf("%s %s [%v] %s", r.Callee, r.Category, r.Reasons[0].Code, r.Reasons[0].Detail))
	}
	return strings.Join(parts, "; ")
}
