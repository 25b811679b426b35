package impact

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

func TestReaches(t *testing.T) {
	for _, test := range []struct {
		from, sent, to, taken string
		want                  match
	}{
		{"kafka", "orders", "kafka", "orders", surely},
		{"kafka", "orders", "kafka", "orders.dlq", never},
		{"kafka", "{a/b.Config.Topic}", "kafka", "{a/b.Config.Topic}", perhaps},
		{"kafka", "{a/b.Config.Out}", "kafka", "{a/b.Config.In}", perhaps},
		{"kafka", "{?}", "kafka", "{?}", perhaps},
		{"kafka", "orders", "kafka", "{?}", perhaps},
		{"kafka", "{?}.placed", "kafka", "orders.paid", never},
		{"kafka", "orders", "nats", "{?}", never},
		{"watermill", "orders", "kafka", "orders", perhaps},
		{"nats", "orders.placed", "nats", "orders.*", surely},
		{"nats", "orders.placed.eu", "nats", "orders.*", never},
		{"nats", "orders.placed.eu", "nats", "orders.>", surely},
		{"nats", "{?}.placed", "nats", "orders.>", perhaps},
		{"amqp", "shop/placed", "amqp", "mailer", perhaps},
		{"amqp", "billing", "amqp", "mailer", never},
		{"pubsub", "orders", "pubsub", "mailer", perhaps},
		{"sqs", "orders", "sns", "mailer", never},
		{"sns", "orders", "sqs", "mailer", perhaps},
	} {
		c := finding.Consumer{Route: finding.Route{Broker: test.to, Topics: []string{test.taken}}}
		if got := reaches(finding.Route{Broker: test.from, Topics: []string{test.sent}}, c); got != test.want {
			t.Errorf("%v: got %d", test, got)
		}
	}
}

func TestReachesWithSeveralTopics(t *testing.T) {
	for _, test := range []struct {
		sent  []string
		taken string
		want  match
	}{
		{[]string{"orders.new", "orders.paid"}, "orders.paid", surely},
		{[]string{"orders.paid", "{?}"}, "orders.paid", perhaps},
		{[]string{"orders.paid", "stock", "mail", "users"}, "orders.paid", perhaps},
		{[]string{"orders.a", "orders.b", "orders.c", "orders.d"}, "orders.*", surely},
		{[]string{"orders.paid", "stock", "mail", "users"}, "bills", never},
	} {
		c := finding.Consumer{Route: finding.Route{Broker: "nats", Topics: []string{test.taken}}}
		if got := reaches(finding.Route{Broker: "nats", Topics: test.sent}, c); got != test.want {
			t.Errorf("%v: got %d", test, got)
		}
	}
}

func TestOnlyPossibleReceiversAreBounded(t *testing.T) {
	all := make([]finding.Consumer, finding.MaxPossibleConsumers+1)
	for i := range all {
		all[i].Route = finding.Route{Broker: "kafka", Topics: []string{"orders"}}
	}
	linker := Linker{All: all}
	if got := linker.Receivers(all[0].Route); len(got) != len(all) {
		t.Errorf("got %d sure consumers, want %d", len(got), len(all))
	}
	possible := linker.Receivers(finding.Route{Broker: "kafka", Topics: []string{"{?}"}})
	if got, want := finding.AnyOf(len(possible)), "not known; it may be any of 50 or more handlers"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestReceiversKeepTheirOrder(t *testing.T) {
	consumer := func(name, topic string, effects ...string) finding.Consumer {
		return finding.Consumer{Function: name, Route: finding.Route{Broker: "nats", Topics: []string{topic}}, Effects: effects}
	}
	dispatched := consumer("dispatched", "orders.paid")
	dispatched.Possible = true
	linker := Linker{All: []finding.Consumer{
		consumer("unknown", "{?}"), dispatched, consumer("first", "orders.paid"), consumer("wildcard", "orders.*"),
		consumer("other", "users.new"), consumer("second", "orders.paid"), consumer("busy", "orders.*", "publishes"),
	}}
	for topic, want := range map[string]string{"orders.paid": " busy first wildcard second", "stock.low": " unknown?"} {
		got := ""
		for _, c := range linker.Receivers(finding.Route{Broker: "nats", Topics: []string{topic}}) {
			if got += " " + c.Function; c.Possible {
				got += "?"
			}
		}
		if got != want {
			t.Errorf("the receivers of %s are %q, want %q", topic, got, want)
		}
	}
}
