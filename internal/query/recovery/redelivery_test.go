package recovery_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

func TestRetryPolicy(t *testing.T) {
	if _, err := catalog.RetryOptions(); err != nil {
		t.Fatal(err)
	}
	type policy struct {
		limit, deadLetter verdict.Code
		deliveries        int
		window            time.Duration
	}
	const declare = `ch.QueueDeclare(%q, true, false, false, false, amqp.Table{%s});`
	plain := fmt.Sprintf(declare, "q", "")
	for setup, want := range map[string]policy{
		"":    {limit: verdict.BrokerSettings},
		plain: {},
		fmt.Sprintf(declare, "q", `"x-delivery-limit": 5`):                    {limit: verdict.DeliveryLimit, deliveries: 5},
		fmt.Sprintf(declare, "q", `"x-queue-type": "quorum"`):                 {limit: verdict.BrokerSettings},
		fmt.Sprintf(declare, "q", `"x-queue-type": "classic"`):                {},
		fmt.Sprintf(declare, "q", `"x-dead-letter-exchange": "d"`):            {deadLetter: verdict.DeadLettered},
		fmt.Sprintf(declare, "q", `"x-message-ttl": 60000`):                   {limit: verdict.BrokerSettings, window: time.Minute},
		fmt.Sprintf(declare, "other", `"x-delivery-limit": 5`) + "\n" + plain: {},
	} {
		p := enginetest.Build(t, `
func Setup() {`+setup+`}
func Consume() {
	deliveries, _ := ch.Consume("q", "", false, false, false, false, nil)
	for d := range deliveries { db.Exec("DELETE FROM carts WHERE id = $1", d.Body); d.Ack(false) }
}`)
		r := p.Recovery.RetryPolicy(p.Func("p.Consume"))
		if got := (policy{r.Limit.Code, r.DeadLetter.Code, r.MaxDeliveries, r.Window}); got != want {
			t.Errorf("%s\ngot %+v, want %+v", setup, got, want)
		}
	}
}

func TestKeepsRejected(t *testing.T) {
	short := strings.NewReplacer(
		"DEAD", `true, false, false, false, amqp.Table{"x-dead-letter-exchange": name + ".dead"}`,
		"UNSET", `true, false, false, false, amqp.Table{"x-dead-letter-exchange": name}`)
	for _, test := range []struct {
		setup, queue string
		want         bool
	}{
		{`ch.QueueDeclare(name, DEAD)`, "name", true},
		{`ch.QueueDeclare(other, DEAD)`, "name", false},
		{`ch.QueueDeclare(name, UNSET)`, "name", false},
		{`q, _ := ch.QueueDeclare(name, DEAD)`, "q.Name", true},
		{"ch.QueueDeclare(name, DEAD)\nq, _ := ch.QueueDeclare(other, true, false, false, false, nil)", "q.Name", false},
		{`declare(name)`, "name", true},
		{`declare(other)`, "name", false},
		{`declare("a")`, `"a"`, true},
		{`declare("a")`, `"b"`, false},
		{`c.declare(name)`, "c.orders.queue", true},
		{`c.declare(name)`, "c.mail.queue", false},
	} {
		p := enginetest.Build(t, short.Replace(`
type route struct{ queue string }
type C struct{ orders, mail route }
func New(env func() string) *C { return &C{route{env()}, route{env()}} }
func declare(name string) { ch.QueueDeclare(name, DEAD) }
func (c *C) declare(name string) { ch.QueueDeclare(c.orders.queue, DEAD) }
func (c *C) Consume(name, other string) {
	`+test.setup+`
	deliveries, _ := ch.Consume(`+test.queue+`, "", false, false, false, false, nil)
	for d := range deliveries { db.Exec("DELETE FROM carts WHERE id = $1", d.Body); d.Ack(false) }
}`))
		if got := p.Recovery.KeepsRejected(p.Func("(*p.C).Consume")).IsSafe(); got != test.want {
			t.Errorf("%s, consuming %s: got %v", test.setup, test.queue, got)
		}
	}
}
