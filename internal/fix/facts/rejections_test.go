package facts_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
)

const markedErrors = `
var errBusy, errInvalid = errors.New("busy"), errors.New("invalid")
var attempts int
func place() error { if _, err := db.Exec("UPDATE a SET n = 1"); err != nil { return errBusy }; return nil }
func statusOf(err error) int { if errors.Is(err, errBusy) { return 503 }; return 400 }
func isTransient(error) bool
`

// receiveLoop takes the statements for one delivery d.
const receiveLoop = `
func Run() {
	in, _ := ch.Consume("q", "", false, false, false, false, nil)
	for d := range in { %s }
}`

func TestAddedErrorsOfConsumer(t *testing.T) {
	const retry, discard, ack = "d.Nack(false, true)", "d.Nack(false, false)", "d.Ack(false)"
	choose := func(cond, then, otherwise string) string {
		return "if " + cond + " { " + then + " } else { " + otherwise + " }"
	}
	const bound = `ch.ExchangeDeclare("failed", "fanout", true, false, false, false, nil); ch.QueueBind("parked", "", "failed", false, nil);`
	deadLetters := func(queue string) string {
		return fmt.Sprintf(`ch.QueueDeclare(%q, true, false, false, false, amqp.Table{"x-dead-letter-exchange": "failed"});`, queue)
	}
	for _, test := range []struct{ name, reaction, obstacle string }{
		{"all retried", retry, ""},
		{"all left unacknowledged", "", ""},
		{"all dead-lettered", deadLetters("q") + bound + discard, ""},
		{"all forwarded", `ch.Publish("", "failed", false, false, amqp.Publishing{Body: d.Body});` + ack, ""},
		{"invalid ones discarded", choose("errors.Is(err, errInvalid)", discard, retry), ""},
		{"limited attempts", choose("attempts > 3", discard, retry), ""},
		{"pending status", "new(fiber.Ctx).Status(500)", ""},

		{"replaced status", "c := new(fiber.Ctx); c.Status(500); c.Status(200)", "cannot show"},
		{"all discarded", discard, "no dead-letter exchange"},
		{"dead letters without a queue", deadLetters("q") + discard, "no binding"},
		{"dead letters of another queue", deadLetters("other") + bound + discard, "no dead-letter exchange"},
		{"all acknowledged", ack, "cannot show"},
		{"unmarked ones discarded", choose("errors.Is(err, errBusy)", retry, discard), "only certain"},
		{"unmarked ones acknowledged", choose("errors.Is(err, errBusy)", retry, ack), "only certain"},
		{"mark as an argument", "d.Nack(false, errors.Is(err, errBusy))", "added statements"},
		{"unread test", choose("isTransient(err)", retry, ack), "cannot show"},
		{"too long", strings.Repeat("for i := range d.Body { if d.Body[i] > 0 { attempts += i } };", 400) + retry, "could be evaluated"},
	} {
		t.Run(test.name, func(t *testing.T) {
			src := markedErrors + fmt.Sprintf(receiveLoop, choose("err := place(); err == nil", ack, test.reaction))
			err := facts.MayAddErrors(fixtest.Call(t, fixtest.Build(t, src), "db.Exec"))
			if !strings.Contains(fmt.Sprint(err), cmp.Or(test.obstacle, "<nil>")) {
				t.Errorf("got %v, want %q", err, test.obstacle)
			}
		})
	}
}

func TestAddedErrorsOfEndpoint(t *testing.T) {
	for reaction, want := range map[string]bool{
		"w.WriteHeader(500)": true,
		"w.WriteHeader(429)": true,
		"if errors.Is(err, errInvalid) { w.WriteHeader(422) } else { w.WriteHeader(500) }": true,

		"w.WriteHeader(400)":           false,
		"w.WriteHeader(statusOf(err))": false,
		"w.WriteHeader(attempts)":      false,
	} {
		src := markedErrors + "func F(w http.ResponseWriter) { if err := place(); err != nil { " + reaction + " } }"
		s := fixtest.Call(t, fixtest.Build(t, src), "db.Exec")
		if added, returned := facts.MayAddErrors(s), facts.MayReturnError(s); (added == nil) != want || (returned == nil) != want {
			t.Errorf("%s: got %v and %v", reaction, added, returned)
		}
	}
}

func TestMayClaim(t *testing.T) {
	const src = `
func warn(string)
func credit(id []byte) (bool, error) {
	res, err := db.Exec("UPDATE a SET n = n + 1 WHERE id = $1", id)
	if err != nil { return false, err }
	n, _ := res.RowsAffected()
	%s
	return true, nil
}` + receiveLoop
	const settle = "if found, err := credit(d.Body); err != nil || !found { d.Nack(false, true) } else { d.Ack(false) }"
	for _, test := range []struct{ name, use, obstacle string }{
		{"unused count", "_ = n", ""},
		{"error", `if n == 0 { return false, errors.New("no row") }`, ""},
		{"insert instead", `if n == 0 { warn("new"); db.Exec("INSERT INTO a (id, n) VALUES ($1, 1)", id) }`, ""},

		{"result", "if n == 0 { return false, nil }", "still refuse"},
		{"copy of the count", "if changed := int(n); changed < 1 { return false, nil }", "still refuse"},
		{"result of a success", "if n > 0 && len(id) > 9 { return false, nil }", "still refuse"},
		{"switch that logs", `switch n { case 0: warn("replay it") }`, "skip a replay"},
	} {
		t.Run(test.name, func(t *testing.T) {
			f := fixtest.Build(t, fmt.Sprintf(src, test.use, settle))
			write, call := fixtest.Call(t, f, "db.Exec"), fixtest.Call(t, f, "credit(")
			for _, err := range []error{facts.MayClaim(write, write.Body(), facts.CommitAtEnd), facts.MayClaim(call, call.Call, facts.CommitByDo)} {
				if !strings.Contains(fmt.Sprint(err), cmp.Or(test.obstacle, "<nil>")) {
					t.Errorf("got %v, want %q", err, test.obstacle)
				}
			}
		})
	}
}

func TestMayClaimAfterRefusal(t *testing.T) {
	const src = `
var w http.ResponseWriter
func credit(id []byte) error { _, err := db.Exec("UPDATE a SET n = n + 1 WHERE id = $1", id); return err }
func admit(d amqp.Delivery) bool { if len(d.Body) > 9 { d.Nack(false, true); return false }; return true }
func allow(id []byte) bool { if len(id) > 9 { w.WriteHeader(503); return false }; return true }
` + receiveLoop
	const work = "; if err := credit(d.Body); err != nil { d.Nack(false, true) } else { d.Ack(false) }"
	for _, test := range []struct{ name, before, obstacle string }{
		{"nack that skips the work", "if len(d.Body) > 9 { d.Nack(false, true); continue }", ""},
		{"helper's nack that skips the work", "if !admit(d) { continue }", ""},
		{"helper's status that skips the work", "if !allow(d.Body) { continue }", ""},

		{"nack", "if len(d.Body) > 9 { d.Nack(false, true) }", "go on to commit"},
		{"dead letter", "if len(d.Body) > 9 { d.Nack(false, false) }", "go on to commit"},
		{"helper's nack", "admit(d)", "go on to commit"},
		{"helper's status", "allow(d.Body)", "go on to commit"},
	} {
		t.Run(test.name, func(t *testing.T) {
			write := fixtest.Call(t, fixtest.Build(t, fmt.Sprintf(src, test.before+work)), "db.Exec")
			err := facts.MayClaim(write, write.Body(), facts.CommitAtEnd)
			if !strings.Contains(fmt.Sprint(err), cmp.Or(test.obstacle, "<nil>")) {
				t.Errorf("got %v, want %q", err, test.obstacle)
			}
		})
	}
}
