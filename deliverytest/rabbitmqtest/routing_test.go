package rabbitmqtest

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
)

func TestUnusedSubscriptions(t *testing.T) {
	s := &server{
		queues: map[string]*queue{
			"credits": {hasDelivered: true}, "debits": {deadLetters: &route{"errors", ""}}, "failed": {}, "debits.retry": {},
			"answers": {isForReplies: true}, "inbox": {isPrivate: true}, "generated": {isPrivate: true, isNameless: true},
		},
		topology: topology{map[string]string{"errors": "topic"}, map[binding]bool{
			{route{"amq.topic", "debit.made"}, "debits", false}: true,
			{route{"errors", "debit.#"}, "failed", false}:       true,
			{route{"amq.topic", "price.*"}, "generated", false}: true,
		}},
	}
	c := s.Connect(nil, nil).(*client)
	for name, q := range s.queues {
		q.isConsumed = true
		c.consumed[name] = true
	}
	if got := c.UnusedSubscriptions(); !slices.Equal(got, []string{"amq.topic:price.*", "debits"}) {
		t.Errorf("got %q", got)
	}
}

// FuzzTopicPattern compares the matching of a topic exchange's binding key with a regular
// expression. The input has the form PATTERN KEY.
func FuzzTopicPattern(f *testing.F) {
	seeds := []string{"order.* order.new", "#.paid.# a.b.paid", "*.#.* a..b", "# ", strings.Repeat("#.", 40) + "x " + strings.Repeat("a.", 40)}
	fuzztest.Run(f, seeds, func(t *testing.T, input string) {
		pattern, key, _ := strings.Cut(strings.ToValidUTF8(input, "?"), " ")
		// In the expression and in its subject, each word ends with a dot. An empty key has no word.
		expression := ""
		subject := ""
		if key != "" {
			subject = key + "."
		}
		for _, word := range strings.Split(pattern, ".") {
			switch {
			case pattern == "":
			case word == "*":
				expression += `[^.]*\.`
			case word == "#":
				expression += `(?:[^.]*\.)*`
			default:
				expression += regexp.QuoteMeta(word + ".")
			}
		}
		if want := regexp.MustCompile("^" + expression + "$").MatchString(subject); selects("topic", pattern, key) != want {
			t.Errorf("the pattern %q selects the key %q: want %t", pattern, key, want)
		}
	})
}

// testTopicRouting checks that the proxy predicts which keys a real topic exchange routes to a queue.
func testTopicRouting(t *testing.T) {
	opened, err := open()
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	c := opened.Connect(nil, nil).(*client)
	exchange, err := c.exchange("amq.topic")
	if err != nil {
		t.Fatal(err)
	}
	queue := c.prefix + anchor
	for _, pattern := range []string{"", "*", "#", "a", "a.*", "*.*", "a.#", "#.*", "#.a.#", "a.", "a*"} {
		if err := c.do(func(ch *amqp.Channel) error { return ch.QueueBind(queue, pattern, exchange, false, nil) }); err != nil {
			t.Fatal(err)
		}
		for _, key := range []string{"", "a", "ab", "a.", ".", "a.b", "b.a.b"} {
			missing, err := c.send(Message{Exchange: "amq.topic", Key: key}, "")
			if isRouted := missing == ""; err != nil || isRouted != selects("topic", pattern, key) {
				t.Errorf("RabbitMQ routes the key %q by the pattern %q: %t, %v", key, pattern, isRouted, err)
			}
		}
		if err := c.do(func(ch *amqp.Channel) error { return ch.QueueUnbind(queue, pattern, exchange, nil) }); err != nil {
			t.Fatal(err)
		}
	}
}
