package earlyack

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// Each program acknowledges a message whose write has failed, and its near miss may not.
func TestAckOfFailedItem(t *testing.T) {
	flush := func(setup, work, between, settle string) string {
		return `func Run() {
			in, _ := ch.Consume("in", "", false, false, false, false, nil)
			var batch []amqp.Delivery
			for m := range in { if batch = append(batch, m); len(batch) > 9 { flush(batch); batch = nil } } }
			func flush(batch []amqp.Delivery) {
			` + setup + `
			for i, m := range batch { id := m.MessageId; _ = i; ` + work + ` }
			` + between + `
			for i, m := range batch { id := m.MessageId; _, _ = i, id; ` + settle + ` } }
			func review(again map[int]bool) { for i := range again { again[i] = true } }
			`
	}
	const (
		flags     = `again := map[int]bool{}`
		giveUp    = `if save(id) != nil { again[i] = false }`
		byFlag    = `if again[i] { m.Nack(false, true) } else { m.Ack(false) }`
		list      = `var failed []string`
		addToList = `if save(id) != nil { failed = append(failed, id) }`
	)
	for _, src := range []string{
		flush(flags, `if save(id) != nil { again[i] = <<false~true>> }`, ``, byFlag),
		flush(flags, `if err := save(id); err != nil { again[i] = <<false~err != sql.ErrNoRows>> }`, ``, byFlag),
		flush(flags, `if err := save(id); err == sql.ErrNoRows { again[i] = false } else if err != nil { again[i] = <<false~true>> }`, ``, byFlag),
		flush(flags, `again[i] = <<false~true>>; if save(id) == nil { again[i] = false }`, ``, byFlag),
		flush(flags, `if save(id) != nil { again[i<<+1~>>] = true }`, ``, byFlag),
		flush(flags, `if save(id) != nil { again[i] = false<<~; ship(id)>> }`, ``, byFlag),
		flush(flags, `if save(id) != nil { again[i] = false<<~; m.Nack(false, true)>> }`, ``, byFlag),
		flush(flags, giveUp, `<<~review(again)>>`, byFlag),
		flush(flags, giveUp, `<<~again[0] = true>>`, byFlag),
		flush(flags, giveUp, ``, `if <<~_, ok := again[i]; ok || >>again[i] { continue }; m.Ack(false)`),
		flush(`done := make([]bool, len(batch))`, `if save(id) != nil { <<println()~continue>> }; done[i] = true`, ``, `if done[i] { m.Ack(false) }`),
		flush(`errs := map[string]error{}`, `if err := save(id); err != nil { errs[id] = err }`, ``, `if errs[id] != nil { <<println()~continue>> }; m.Ack(false)`),
		flush(`const (saved = iota; invalid; retry); state := make([]int, len(batch))`, `if save(id) != nil { state[i] = <<invalid~retry>> }`, ``,
			`switch state[i] { case saved, invalid: m.Ack(false); case retry: m.Nack(false, true) }`),
		flush(list, addToList, `if len(failed) > 0 { <<println()~return>> }`, `m.Ack(false)`),
		flush(list, addToList, `for _, id := range failed { <<println(id)~if ship(id) != nil { return }>> }`, `m.Ack(false)`),
		flush(list, `if save(id) != nil { failed = append(failed, id)<<~; batch[i] = amqp.Delivery{}>> }`, ``, `m.Ack(false)`),
	} {
		enginetest.NearMiss(t, "lost", src, stepAnswers)
	}
}

// The first of each pair of programs acknowledges only the messages that it has collected after a success.
func TestAckOfCollectedItems(t *testing.T) {
	const save = `func save(id string) error { _, err := db.Exec("DELETE FROM carts WHERE id = $1", id); return err }; `
	stream := func(work, ack string) string {
		return save + `func Run(ctx context.Context, rdb redis.StreamCmdable) {
			for {
				streams, err := rdb.XReadGroup(ctx, &redis.XReadGroupArgs{}).Result()
				if err != nil { return }
				for _, s := range streams { var ids []string; for _, m := range s.Messages { ` + work + ` }; ` + ack + ` }
			} }`
	}
	const (
		skips   = `if err := save(m.ID); err != nil { println(err); <<continue~>> }; ids = append(ids, m.ID)`
		collect = `ids = append(ids, m.ID)`
		ackAll  = `rdb.XAck(ctx, s.Stream, "g", ids...)`
	)
	for name, src := range map[string]string{
		"list":            stream(skips, ackAll),
		"unless empty":    stream(skips, `if len(ids) > 0 { `+ackAll+` }`),
		"one by one":      stream(skips, `for _, id := range ids { rdb.XAck(ctx, s.Stream, "g", id) }`),
		"before the work": stream(`<<~`+collect+`>>; if err := save(m.ID); err != nil { println(err); continue }; <<`+collect+`~>>`, ackAll),
		"cumulative": save + `func Run() {
			in, _ := ch.Consume("in", "", false, false, false, false, nil)
			var batch []amqp.Delivery
			for m := range in { if batch = append(batch, m); len(batch) > 9 { flush(batch); batch = nil } } }
			func flush(batch []amqp.Delivery) {
			var done []amqp.Delivery
			for _, m := range batch { if err := save(m.MessageId); err != nil { println(err); continue }; done = append(done, m) }
			for _, m := range done { m.Ack(<<false~true>>) } }`,
	} {
		enginetest.Broken(t, name, category.OnFailure, src, Name, Run)
	}
}
