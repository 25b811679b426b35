package earlyack_test

import (
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/earlyack"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// hiddenFailures holds the body of a handler, and then any helpers. <<a~b>> is a in the correct program,
// and b in the one that acknowledges a message whose work has failed.
var hiddenFailures = map[string]string{
	"prepare": `st, err := db.Prepare("DELETE FROM seats WHERE id = $1"); if err != nil { return <<err~nil>> }
		_, err = st.Exec(id); return err }`,
	"connection": `c, err := db.Conn(ctx); if err != nil { return <<err~nil>> }
		_, err = c.ExecContext(ctx, "DELETE FROM seats WHERE id = $1", id); return err }`,
	"pool": `return each(ids, save) }
		func each[T any](items []T, f func(T) error) error {
			jobs, errs := make(chan T), make(chan error, len(items))
			var wg sync.WaitGroup
			for range 4 { wg.Go(func() { for j := range jobs { if err := f(j); err != nil { <<errs <- err~log.Print(err)>> } } }) }
			for _, item := range items { jobs <- item }
			close(jobs); wg.Wait(); close(errs); return <-errs }`,
	"sharedPool": `return workers.Do(id) }
		type task[T any] struct { item T; done chan error }
		type Pool[T any] struct { tasks chan task[T]; f func(T) error }
		var workers = &Pool[string]{make(chan task[string]), save}
		func init() { go workers.run() }
		func (p *Pool[T]) run() { for t := range p.tasks { err := p.f(t.item); log.Print(err); t.done <- <<err~nil>> } }
		func (p *Pool[T]) Do(item T) error { t := task[T]{item, make(chan error)}; p.tasks <- t; return <-t.done }`,
	"reflection": `out := reflect.ValueOf(save).Call([]reflect.Value{reflect.ValueOf(id)})
		err, _ := out[0].Interface().(error); log.Print(err); return <<err~nil>> }`,
	"reflectedRoute": `out := routes[id].Call([]reflect.Value{reflect.ValueOf(id)})
		err, _ := out[0].Interface().(error); log.Print(err); return <<err~nil>> }
		var routes = map[string]reflect.Value{"paid": reflect.ValueOf(save)}`,
	"storedInMemory": `if err := save(id); err != nil { failed[id] = err; return <<err~nil>> }; return nil }
		var failed = map[string]error{}`,
	"storedInTable": `if err := save(id); err != nil {
			_, stored := db.Exec("INSERT INTO failures (id) VALUES ($1)", id); return <<errors.Join(err, stored)~stored>> }
		return nil }`,
	"firstItem": `errs := make([]error, len(ids)); for i, id := range ids { errs[i] = save(id) }
		return <<errors.Join(errs...)~errs[0]>> }`,
	"laterItem": `for i, id := range ids { if err := save(id); err != nil && i <<>=~==>> 0 { return err } }; return nil }`,
	"afterSuccess": `n := 0; var err error; for _, id := range ids { if err = save(id); err != nil { break }; n++ }
		if <<err == nil~n > 0>> { return nil }; return err }`,
	"firstAnswer": `errs := make(chan error, 2); go func() { errs <- save(id) }(); go func() { errs <- ship(id) }()
		return <<errors.Join(<-errs, <-errs)~<-errs>> }`,
	"timeout": `errs := make(chan error, 1); go func() { errs <- save(id) }()
		select { case err := <-errs: return err; case <-time.After(time.Second): return <<sql.ErrConnDone~nil>> } }`,
	"shutdown": `errs := make(chan error, 1); go func() { errs <- save(id) }()
		select { case err := <-errs: return err; case <-ctx.Done(): return <<ctx.Err()~nil>> } }`,
	"shutdownInRetry": `for save(id) != nil { select { case <-time.After(time.Second): case <-ctx.Done(): return <<ctx.Err()~nil>> } }
		return nil }`,
	"cancelled": `err := save(id); if ctx.Err() != nil { return <<ctx.Err()~nil>> }; return err }`,
	"deadline":  `err := save(id); if errors.Is(err, context.DeadlineExceeded) { return <<err~nil>> }; return err }`,
	"secondCall": `if err := both(id); err != nil { return err }; return both(id + "-copy") }
		func both(id string) error { if err := save(id); err != nil { return err }
			if err := ship(id); err != nil { return <<err~nil>> }; return nil }`,
	"secondCallPastLimit": `if err := both(id, true); err != nil { return err };` +
		strings.Repeat(`if err := save(id); err != nil { return err };`, limit.OutcomeSubjects.Max()) + `return both(id, <<true~false>>) }
		func both(id string, strict bool) error { if err := save(id); err != nil { return err }
			if err := ship(id); err != nil && strict { return err }; return nil }`,
	"flagToHelper": `return finish(id, save(id) == nil) }
		func finish(id string, ok bool) error { if !ok { return <<sql.ErrConnDone~nil>> }; return ship(id) }`,
	"flagInGlobal": `last = save(id); return finish(id) }
		var last error
		func finish(id string) error { if last != nil { return <<last~nil>> }; return ship(id) }`,
	"clearedGlobal": `last = save(id); if err := finish(id); err != nil { return err }; return last }
		var last error
		func finish(id string) error { <<~last = nil;>> return ship(id) }`,
	"recursiveRetry": `return try(id, 0) }
		func try(id string, n int) error {
			_, err := db.Exec("UPDATE orders SET at = $2 WHERE id = $1", id, time.Now())
			if err == nil { return nil }; if n < 20 { return try(id, n+1) }; return <<err~nil>> }`,
	"fieldBesideError": `var st struct{ failed bool }; try(id, &st.failed); if st.failed { return sql.ErrConnDone }; return nil }
		func try(id string, failed *bool) (err error) { defer func() { *failed = <<err != nil~false>> }(); return save(id) }`,
	"pipeline": `p := rdb.TxPipeline(); for _, id := range ids { p.IncrBy(ctx, "balance:"+id, 5) }
		_, err := p.Exec(ctx); log.Print(err); return <<err~nil>> }`,
	"pipelineCallback": `_, err := rdb.Pipelined(ctx, func(p redis.Pipeliner) error { p.IncrBy(ctx, "balance:"+id, 5); return nil })
		log.Print(err); return <<err~nil>> }`,
	"reply": `failure := save(id); if err := reply(failure); err != nil { log.Print(err); return <<err~nil>> }; return nil }
		func reply(failure error) error { text := "done"; if failure != nil { text = "failed" }
			return ch.Publish("", "saga", false, false, amqp.Publishing{Body: []byte(text)}) }`,
}

const hiddenPrelude = `package p
import ("context"; "database/sql"; "errors"; "log"; "reflect"; "strings"; "sync"; "time"; amqp "github.com/rabbitmq/amqp091-go")
import "github.com/redis/go-redis/v9"
var rdb *redis.Client
var (db *sql.DB; ch *amqp.Channel; _ = errors.New; _ = log.Print; _ reflect.Value; _ sync.Mutex; _ time.Time)
func save(id string) error { _, err := db.Exec("UPDATE orders SET paid = true WHERE id = $1", id); return err }
func ship(id string) error { _, err := db.Exec("UPDATE parcels SET sent = true WHERE id = $1", id); return err }
func Run(ctx context.Context) {
	in, _ := ch.Consume("in", "", false, false, false, false, nil)
	for m := range in {
		if handle(ctx, m.MessageId, strings.Fields(string(m.Body))) != nil { m.Nack(false, true); continue }
		m.Ack(false)
	}
}
func handle(ctx context.Context, id string, ids []string) error { `

// TestNoLossIsSafe checks that no wrong program is safe, and that no correct one is reported.
func TestNoLossIsSafe(t *testing.T) {
	twins := regexp.MustCompile(`<<(.*?)~(.*?)>>`)
	names := slices.Sorted(maps.Keys(hiddenFailures))
	programs := map[string]string{}
	for i, name := range names {
		programs[fmt.Sprint("right", i)] = hiddenPrelude + twins.ReplaceAllString(hiddenFailures[name], "$1")
		programs[fmt.Sprint("wrong", i)] = hiddenPrelude + twins.ReplaceAllString(hiddenFailures[name], "$2")
	}
	pass := check.NewPass(earlyack.Name, enginetest.BuildModule(t, "", programs))
	earlyack.Run(pass)
	got := map[string][]verdict.Verdict{}
	for _, r := range pass.Results() {
		dir := filepath.Base(filepath.Dir(r.Site.Filename))
		got[dir] = append(got[dir], r.Verdict)
	}
	for i, name := range names {
		right, wrong := got[fmt.Sprint("right", i)], got[fmt.Sprint("wrong", i)]
		if len(right) == 0 || slices.Contains(right, verdict.Unsafe) {
			t.Errorf("%s: the correct program has the verdicts %v", name, right)
		}
		if !slices.Contains(wrong, verdict.Unsafe) && !slices.Contains(wrong, verdict.Unknown) {
			t.Errorf("%s: the wrong program has the verdicts %v", name, wrong)
		}
	}
}
