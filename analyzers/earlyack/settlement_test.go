package earlyack

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// The first program of each pair may keep its message after a failure, and the second loses it.
func TestSettlement(t *testing.T) {
	const (
		ack     = `; m.Ack(false)`
		requeue = ` != nil { m.Nack(false, true); continue }`
	)
	for name, src := range map[string]string{
		"refusedCount": `func Setup() { Subscribe(func(id string) error {
			if res, _ := db.Exec("UPDATE orders SET paid = true WHERE id = $1", id); res == nil { <<return sql.ErrNoRows~println()>> }; return nil }) }`,
		"retriedInPlace": consume(`<<for~>> { if done, _ := attempt(id); done { m.Ack(false); break } }`) + `
			func attempt(id string) (bool, error) { if id == "" { return true, nil }; if err := save(id); err != nil { return <<false~true>>, err }; return true, nil }`,
		"retriedInPlace/kind": consume(`settle(m)`) + `func isFinal(error) bool
			func settle(m amqp.Delivery) { for try := 0; ; try++ { var err error; if m.MessageId != "" { err = save(m.MessageId) }; if err != nil && !isFinal(err) <<~&& try < 3>> { continue } else if err != nil { println() }; m.Ack(false); return } }`,
		"retriedInPlace/hidden": consume(`settle(m)`) + `func isFinal(error) bool
			func attempt(id string) error { if err := save(id); err != nil { return <<err~nil>> }; return nil }
			func settle(m amqp.Delivery) { for { var err error; if m.MessageId != "" { err = attempt(m.MessageId) }; if err != nil && !isFinal(err) { continue } else if err != nil { println() }; m.Ack(false); return } }`,
		"retriedInPlace/large": consume(`var err error; <<for~>> { err = attempt(id); <<if !isTemporary(err) { break }~>> }; if err != nil { println() }`+ack) + `
			func isTemporary(error) bool
			func attempt(id string) error { if err := save(id); err != nil { ` + strings.Repeat(`err = wrap(err); `, 200) + `return err }; return nil }
			func wrap(err error) error { ` + strings.Repeat(`err = same(err); `, 200) + `return err }
			func same(err error) error { if err == nil { return nil }; return err }`,
		"reportedFailure": consume(`if step(id)`+requeue+ack) + `func tell(failure error) error { return ch.Publish("", "saga", false, false, amqp.Publishing{}) }
			func step(id string) error {
				failure := save(id)
				var unsent error
				if id != "" { <<unsent = tell(failure)~>> }
				if failure != nil { <<if id == "" { return failure };~>> if unsent != nil { <<return failure~println()>> } }
				return nil
			}`,
		"requeuedElsewhere/flag": consume(`settle(m, n)`) + `func settle(m amqp.Delivery, n int) {
			again := false
			defer func() { if again { m.Nack(false, true); return }; m.Ack(false) }()
			if m.MessageId == "" { again = true; return }
			if save(m.MessageId) != nil { <<if n < 3 { again = true }~println()>> } }`,
		"requeuedElsewhere/drain": consume(`if save(id) != nil { <<settle(m)~println()>> }`+ack+`}; { drain(in)`) + `
			func settle(m amqp.Delivery) { if m.MessageId == "" { m.Nack(false, true) } else { m.Ack(false) } }
			func drain(in <-chan amqp.Delivery) { for m := range in { if save(m.MessageId)` + requeue + ack + ` } }`,
		"statusByString": `type Context struct { Request *http.Request; Writer http.ResponseWriter }
			func (*Context) String(status int, body string)
			func PaymentWebhook(c *Context) { if save(c.Request.FormValue("id")) != nil { c.String(<<500~200>>, "done"); return }; c.String(200, "done") }`,
		"statusInFramework": `func review(id string) error { save(id); return sql.ErrNoRows }
			func PaymentWebhook(c *teamqueue.Context) error {
				if review(c.Request.FormValue("id")) != nil { return c.Status(<<500~200>>).Send("done") }
				return c.Status(200).Send("done") }`,
		"statusInRequest": `func Status(r *http.Request, status int)
			func fail(w http.ResponseWriter, r *http.Request) { <<Status(r, 500)~println()>> }
			func PaymentWebhook(w http.ResponseWriter, r *http.Request) { if save(r.FormValue("id")) != nil { fail(w, r) } }`,
		"beforeConsumer": consume(`<<if id == "" { m.Ack(false); continue }; if save(id)`+requeue+`~backfill(id)>>`+ack) + `
			func backfill(id string) { if ship(id) != nil { println(); return } }
			func Start(ctx context.Context) { backfill("all"); Consume(ctx, struct{ AutoAck, Fast bool }{}) }`,
		"readAsMissing": consume(`ok, err := exists(id); if err`+requeue+`; if ok && save(id)`+requeue+ack) + `
			func exists(id string) (bool, error) {
				err := db.QueryRow("SELECT id FROM orders WHERE id = $1", id).Scan(&id)
				return err == nil, <<err~nil>> }`,
		"failureAsResult":   consume(`if handle(id) == 1 { continue }`+ack) + `func handle(id string) int { if save(id) != nil { return <<1~0>> }; return 0 }`,
		"requeuedElsewhere": consume(`if save(id) != nil && n < 3 { <<m.Nack(false, true); continue~println()>> }` + ack),
	} {
		enginetest.NearMiss(t, name, src, func(t *testing.T, src string) []string {
			pass := check.NewPass(Name, enginetest.BuildWith(t, settings, declarations+src).Result)
			if Run(pass); len(pass.Findings()) > 0 {
				return nil
			}
			return []string{name}
		})
	}
}

// A controller of beego does not return from an abort, and sends the status that the call names.
func TestAbortedWebhook(t *testing.T) {
	for onError, want := range map[string]verdict.Verdict{
		`c.Abort("500")`:              verdict.Safe,
		`c.CustomAbort(503, "later")`: verdict.Safe,
		`c.Ctx.Abort(500, "later")`:   verdict.Safe,
		`c.fail()`:                    verdict.Safe,
		`c.Abort("dbError")`:          verdict.Unknown,
		`c.Abort("200")`:              verdict.Unsafe,
		`c.CustomAbort(200, "later")`: verdict.Unsafe,
		`println()`:                   verdict.Unsafe,
	} {
		pass := check.NewPass(Name, enginetest.BuildWith(t, settings, declarations+`
type Payments struct{ beego.Controller }
func (c *Payments) fail() { c.Abort("500") }
//deliverylint:handler
func (c *Payments) PaymentWebhook() { if save(c.GetString("id")) != nil { `+onError+` } }`).Result)
		Run(pass)
		var worst verdict.Result
		for _, r := range pass.Results() {
			worst.Add(r.Reasons[0])
		}
		if worst.Verdict != want || len(worst.Reasons) == 0 {
			t.Errorf("%s: got %v %v, want %v", onError, worst.Verdict, worst.Reasons, want)
		}
	}
}
