package earlyack

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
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
