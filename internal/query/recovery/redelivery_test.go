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

func TestDeadLettersNeedABinding(t *testing.T) {
	const rekeyed = `"dead", "x-dead-letter-routing-key": "failed"`
	for _, test := range []struct {
		exchange, kind, boundTo, key string
		want                         bool
	}{
		{`"dead"`, "fanout", "dead", "", true},
		{`"dead"`, "fanout", "other", "", false},
		{`"dead"`, "topic", "dead", "#", true},
		{`"dead"`, "topic", "dead", "orders.*", false},
		{`"dead"`, "direct", "dead", "#", false},
		{`"dead"`, "direct", "dead", "failed", false},
		{rekeyed, "direct", "dead", "failed", true},
		{rekeyed, "topic", "dead", "failed", true},
		{rekeyed, "direct", "dead", "orders", false},
		{`"amq.fanout"`, "direct", "amq.fanout", "", true},
	} {
		p := enginetest.Build(t, fmt.Sprintf(`
func Consume() {
	ch.ExchangeDeclare("dead", %q, true, false, false, false, nil)
	ch.QueueBind("parked", %q, %q, false, nil)
	ch.QueueDeclare("orders", true, false, false, false, amqp.Table{"x-dead-letter-exchange": %s})
	deliveries, _ := ch.Consume("orders", "", false, false, false, false, nil)
	for d := range deliveries { db.Exec("DELETE FROM carts WHERE id = $1", d.Body); d.Ack(false) }
}`, test.kind, test.key, test.boundTo, test.exchange))
		if why := p.Recovery.KeepsRejected(p.Func("p.Consume")); !why.IsValid() || why.IsSafe() != test.want {
			t.Errorf("%+v: got %v", test, why)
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
		if got := p.Recovery.KeepsRejected(p.Func("(*p.C).Consume")).IsValid(); got != test.want {
			t.Errorf("%s, consuming %s: got %v", test.setup, test.queue, got)
		}
	}
}
