package publishunconfirmed

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/producer"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file finds the transient AMQP messages that go to a durable queue:
//
//	ch.QueueDeclare("orders", true /* durable */, false, false, false, nil)
//	ch.Publish("", "orders", false, false, amqp.Publishing{Body: body}) // no DeliveryMode
//
// The declaration shows that the messages are meant to survive a restart of the broker, but a classic
// queue then comes back without them. To find the queue of a publish, the code below routes its topic,
// which has the form exchange/key, through the bindings that the module declares.

// A topology holds the calls that declare queues, exchanges and bindings.
type topology map[ir.RoutingKind][]ir.Call

// reportTransient reports those of publishes that send a transient message to a durable queue.
func (c *checker) reportTransient(publishes []*producer.Publish) {
	declared := topology{}
	for _, at := range c.prog.IR.Select(func(n *ir.Node) bool { return n.Routing() != nil }) {
		kind := at.Node.Routing().Kind
		declared[kind] = append(declared[kind], at)
	}
	if len(declared[ir.DurableQueue]) == 0 {
		return
	}
	setsQueueType := func(f store.File) bool { return strings.Contains(f.Text, catalog.DefaultQueueType) }
	if c.prog.Store.Repository().Find(setsQueueType) != "" {
		return // the broker may default to quorum queues, which persist every message
	}
	for _, p := range publishes {
		switch routing := p.Node.Routing(); {
		case routing == nil: // the mode of the message is not known
		case routing.Kind == ir.PersistentPublish:
			c.pass.Add(c.messageSite(p), verdict.Persistent.Reason())
		default:
			c.checkTransient(p, declared)
		}
	}
}

// checkTransient reports the transient publish p if, on some call path, it sends a message that must not
// be lost to a durable queue. The finding cites the first such queue.
func (c *checker) checkTransient(p *producer.Publish, declared topology) {
	var (
		firstQueue *ir.Node
		affected   [][]ir.Call
	)
	all, _ := c.pass.PublishPaths(p.Call) // a truncated list can only hide a finding
	for _, path := range all {
		queue := declared.durableQueue(p.Node.Routing().Queues, c.tracer.TextsAt(path, p.Node.Topics()))
		if _, exemption := c.newRoute(p, path); queue != nil && !exemption.IsValid() {
			firstQueue = cmp.Or(firstQueue, queue)
			affected = append(affected, path)
		}
	}
	if firstQueue != nil {
		c.reportMessage(p, firstQueue, affected)
	}
}

// messageSite returns the site of the message literal that p sends.
func (c *checker) messageSite(p *producer.Publish) check.Site {
	routing := p.Node.Routing()
	return check.Site{Kind: verdict.Producer, At: ir.Call{
		Func: cmp.Or(c.prog.IR.Funcs[routing.Func], p.Func),
		Node: &ir.Node{Pos: routing.Message, Text: catalog.DeliveryModeField}, // the IR has no node for a literal
	}}
}

// reportMessage reports the message literal that p sends to queue on the affected call paths.
func (c *checker) reportMessage(p *producer.Publish, queue *ir.Node, affected [][]ir.Call) {
	site := c.messageSite(p)
	at := site.At
	text := fmt.Sprintf("%s is not set, although the queue is durable (%s): a restart of the broker loses the message",
		at.Node.Text, check.Place(at.Func, queue.Pos))
	f := check.NewFinding(at, Name, category.Transient, text,
		check.Step(queue, "declares a durable classic queue"),
		check.Step(p.Node, "sends it a transient message"))
	f.Option = &finding.Option{
		Package: p.Node.Entry.Symbol.Package,
		Name:    catalog.DeliveryModeField,
		Value:   catalog.PersistentMode,
		Default: true,
	}
	c.pass.ReportShared(site, f, affected)
}

// durableQueue returns the declaration of a durable queue that is among queues, or that receives one
// of topics. It returns nil if there is none.
func (t topology) durableQueue(queues, topics []ir.Text) *ir.Node {
	reached := knownNames(queues)
	for _, topic := range topics {
		// The default exchange has no name, and takes the key as the name of a queue.
		if queue, isDirect := strings.CutPrefix(topic.String(), "/"); isDirect {
			reached = append(reached, queue)
		}
		for _, binding := range t[ir.Binding] {
			if t.routes(binding.Node.Routing(), topic.String()) {
				reached = append(reached, knownNames(binding.Node.Routing().Queues)...)
			}
		}
	}
	isReached := func(name string) bool { return slices.Contains(reached, name) }
	for _, queue := range t[ir.DurableQueue] {
		if slices.ContainsFunc(knownNames(queue.Node.Routing().Queues), isReached) {
			return queue.Node
		}
	}
	return nil
}

// routes reports whether a binding takes the messages of a topic.
func (t topology) routes(binding *ir.Routing, topic string) bool {
	return slices.ContainsFunc(knownNames(binding.Exchanges), func(exchange string) bool {
		key, ok := strings.CutPrefix(topic, exchange+"/")
		if !ok {
			return false
		}
		matches := func(pattern string) bool { return matchesKey(pattern, key) }
		return t.isFanout(exchange) || slices.ContainsFunc(knownNames(binding.Keys), matches)
	})
}

// isFanout reports whether exchange is declared to send each message to all its queues, whatever the key.
func (t topology) isFanout(exchange string) bool {
	return slices.ContainsFunc(t[ir.FanoutExchange], func(at ir.Call) bool {
		return slices.Contains(knownNames(at.Node.Routing().Exchanges), exchange)
	})
}

// wildcards replaces the wildcards in a binding's pattern, after [regexp.QuoteMeta], with regular expressions.
var wildcards = strings.NewReplacer(`\.\*`, `\.[^.]+`, `\.#`, `(\..*)?`)

// matchesKey reports whether a routing key matches a pattern such as order.*.eu or order.#, in which
// * stands for one word and # for any number. Both get a leading dot, so that every word follows one.
func matchesKey(pattern, key string) bool {
	matches, err := regexp.MatchString("^"+wildcards.Replace(regexp.QuoteMeta("."+pattern))+"$", "."+key)
	return err == nil && matches
}

// knownNames returns the texts that can be compared as strings: those in which each part is a constant,
// or the value of an identified field or variable.
func knownNames(texts []ir.Text) (names []string) {
	for _, t := range texts {
		if !slices.ContainsFunc(t, func(part ir.TextPart) bool { return part.Unknown && part.Location == "" }) {
			names = append(names, t.String())
		}
	}
	return names
}
