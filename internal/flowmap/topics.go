package flowmap

import (
	"cmp"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/flowmap/pointsto"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the topics of library calls and compares them.

// A topic is a topic, subject, queue or job type, or an AMQP exchange and routing key.
type topic struct {
	broker, exchange, name string
	file                   string // the deployment file that names it
	// guessed reports whether it is only one of several readings of the code.
	guessed bool
}

func unresolved(broker string) topic { return topic{broker: broker, name: pointsto.Gap} }

func (t topic) isResolved() bool { return strings.ContainsFunc(t.exchange+t.name, unicode.IsLetter) }

func (t topic) String() string {
	switch {
	case !t.isResolved():
		return ""
	case t.exchange != "" && t.name != "":
		return t.exchange + "/" + t.name
	}
	return t.exchange + t.name
}

// A topicSearch follows the operands of a library call back to the calls that created them.
type topicSearch struct {
	publishing bool
	seen       map[*pointsto.Call]bool
	sets       map[*pointsto.Set]bool
}

func newTopicSearch(publishing bool) *topicSearch {
	return &topicSearch{publishing, map[*pointsto.Call]bool{}, map[*pointsto.Set]bool{}}
}

func (s *topicSearch) inCall(c *pointsto.Call) []pointsto.Text {
	pkg, name := c.Callee()
	if c.Entry != nil && c.Node.Iface != "" { // it may be an interface of the program
		pkg = c.Entry.Symbol.Package
	}
	if s.seen[c] || !s.mayNameTopic(c, pkg, name) {
		return nil
	}
	s.seen[c] = true
	for i, arg := range c.Args {
		if isTopicArg(c, name, i) {
			if names := s.names(arg); len(names) > 0 {
				return names
			}
		}
	}
	if catalog.QueueNamers.Has(name) { // the broker chooses the name
		return []pointsto.Text{{Value: anonymousQueue + c.Context()}}
	}
	var out []pointsto.Text
	for _, method := range c.Methods {
		if _, name := method.Callee(); !s.publishing && method.Entry == nil && catalog.TopicAdders.Has(name) {
			out = append(out, s.inCall(method)...)
		}
	}
	for i, arg := range c.Args {
		if len(out) == 0 && !holdsStrings(c.Param(i).Type()) {
			out = s.inValue(arg, pkg)
		}
	}
	if len(out) == 0 && c.Receiver != nil {
		out = s.inValue(c.Receiver, pkg)
	}
	return out
}

// mayNameTopic reports whether c, a call of pkg.name, can name a topic for the side that s searches.
func (s *topicSearch) mayNameTopic(c *pointsto.Call, pkg, name string) bool {
	switch {
	case c.Entry == nil && pkg != "" && catalog.HasStdlibForm(pkg): // it knows no broker
		return false
	case s.publishing: // one client may also consume other topics
		return !catalog.ConsumedTopics.Has(name) && !isSubscription(c)
	}
	return !catalog.ProducedTopics.Has(name)
}

// isTopicArg reports whether argument i of c, a call of the named function, is a topic.
func isTopicArg(c *pointsto.Call, name string, i int) bool {
	switch param := c.Param(i); {
	case c.Entry != nil && i == c.Entry.Topic:
		return true
	case catalog.TopicParams.Has(strings.ToLower(param.Name())):
		return holdsStrings(param.Type())
	case catalog.TopicFirstFuncs.Has(name): // a context may come first
		return i < 2 && param.Type() == types.Typ[types.String]
	}
	return false
}

// anonymousQueue starts the internal name of a queue that the program does not name.
const anonymousQueue = "\x00"

// inValue searches a message, configuration or client of the library pkg.
func (s *topicSearch) inValue(v *pointsto.Set, pkg string) []pointsto.Text {
	if s.sets[v] {
		return nil
	}
	s.sets[v] = true
	var out []pointsto.Text
	for _, f := range v.Fields() {
		if catalog.TopicHolders.Has(f.Name()) && (pkg == "" || strings.HasPrefix(f.Pkg().Path(), pkg)) {
			out = append(out, s.names(f.Value)...)
		}
	}
	for _, o := range v.Objects() {
		if o.Origin != nil {
			out = append(out, s.inCall(o.Origin)...)
		}
	}
	return out
}

// names returns the topics that v stands for. It may be the result of a library call
// that looks up or declares the topic.
func (s *topicSearch) names(v *pointsto.Set) []pointsto.Text {
	indirect := s.inValue(v, "")
	return append(slices.DeleteFunc(v.Texts(), func(t pointsto.Text) bool { return len(indirect) > 0 && t.Value == pointsto.Gap }), indirect...)
}

func holdsStrings(t types.Type) bool { return ssax.ItemType(t).Underlying() == types.Typ[types.String] }

// topicsOf returns the topics of a publish or subscription. The result is never empty.
func topicsOf(c *pointsto.Call, broker string, publishing bool) []topic {
	var out []topic
	switch e := c.Entry; {
	case publishing && routesByType(c) && e.Payload != catalog.NoArg:
		for _, o := range c.Args[e.Payload].Objects() {
			if o.Type != nil {
				out = append(out, topic{broker: broker, name: ssax.TypeName(o.Type)})
			}
		}
	case publishing && e != nil && broker == catalog.AMQPBroker && e.Topic != catalog.NoArg && e.Key != catalog.NoArg:
		out = routingKeys(c.Args[e.Topic], c.Args[e.Key])
	default:
		for _, t := range newTopicSearch(publishing).inCall(c) {
			if strings.HasPrefix(t.Value, "arn:") || strings.HasPrefix(t.Value, "http") && broker == catalog.SQSBroker {
				t.Value = t.Value[strings.LastIndexAny(t.Value, ":/")+1:]
			}
			if broker != catalog.RedisBroker || !slices.Contains([]string{">", "$", "0"}, t.Value) { // stream positions
				out = append(out, topic{broker: broker, name: t.Value, file: t.File})
			}
		}
	}
	for i, t := range out { // only one value of a setting applies to a publish
		out[i].guessed = t.guessed || publishing && t.file != "" && len(out) > 1
	}
	if len(out) == 0 {
		return []topic{unresolved(broker)}
	}
	return out
}

// routesByType reports whether the library of c selects a handler by the Go type of the message.
func routesByType(c *pointsto.Call) bool {
	return c.Entry != nil && c.Entry.RoutesByType()
}

// routingKeys returns the combinations of an AMQP exchange and key, either of which may be empty.
func routingKeys(exchange, key *pointsto.Set) []topic {
	values := func(s *pointsto.Set) []pointsto.Text {
		if names := newTopicSearch(true).names(s); len(names) > 0 {
			return names
		}
		if len(s.Objects()) == 0 {
			return []pointsto.Text{{Value: pointsto.Gap}}
		}
		return []pointsto.Text{{}}
	}
	var out []topic
	exchanges, keys := values(exchange), values(key)
	for _, e := range exchanges {
		for _, k := range keys {
			if strings.HasPrefix(k.Value, anonymousQueue) {
				k.Value = pointsto.Gap
			}
			out = append(out, topic{catalog.AMQPBroker, e.Value, k.Value, cmp.Or(e.File, k.File), len(exchanges) > 1 && len(keys) > 1})
		}
	}
	return out
}

// A binding routes the matching messages of an AMQP exchange to a queue. Without a queue,
// it marks the exchange as one that ignores keys.
type binding struct {
	queue string
	topic
}

func (m *module) addBindings() {
	for _, c := range m.callsWhere(func(c *pointsto.Call) bool {
		return catalog.RouteDeclarers.Has(c.Node.Text) && len(c.Callees) == 0 && len(c.Args) >= 5
	}) {
		for _, name := range newTopicSearch(false).names(c.Args[0]) {
			if strings.HasSuffix(c.Node.Text, "QueueBind") {
				for _, t := range routingKeys(c.Args[2], c.Args[1]) {
					m.bindings = append(m.bindings, binding{name.Value, t})
				}
			} else if kinds := c.Args[1].Texts(); len(kinds) == 1 && kinds[0].Value == "fanout" {
				m.bindings = append(m.bindings, binding{topic: topic{exchange: name.Value}})
			}
		}
	}
}

// bound returns the topics that reach the queue t: its bindings, and then t itself.
func (b *Builder) bound(t topic) []topic {
	var out []topic
	for _, x := range b.bindings {
		if t.broker == catalog.AMQPBroker && t.isResolved() && x.queue == t.name && x.isResolved() {
			if slices.Contains(b.bindings, binding{topic: topic{exchange: x.exchange}}) {
				x.name = "#"
			}
			out = append(out, x.topic)
		}
	}
	if strings.HasPrefix(t.name, anonymousQueue) {
		t = unresolved(t.broker)
	}
	return append(out, t)
}

// A match says whether a subscription receives a published topic.
type match uint8

const (
	noMatch match = iota
	possibleMatch
	exactMatch
)

// wildcards translates the wildcards of a broker, once quoted, to a regular expression.
var wildcards = map[string]*strings.Replacer{
	catalog.NATSBroker:  strings.NewReplacer(`\*`, `[^.]+`, `>`, `.+`),
	catalog.AMQPBroker:  strings.NewReplacer(`\*`, `[^.]+`, `\.#`, `(\..*)?`, `#\.`, `(.*\.)?`, `#`, `.*`),
	catalog.MQTTBroker:  strings.NewReplacer(`\+`, `[^/]+`, `/#`, `(/.*)?`, `#`, `.*`),
	catalog.RedisBroker: strings.NewReplacer(`\*`, `.*`),
}

func (t topic) receives(published topic) match {
	if !t.isResolved() || !published.isResolved() ||
		t.broker != published.broker && isSpecific(t.broker) && isSpecific(published.broker) {
		return noMatch
	}
	if (t.exchange == "") != (published.exchange == "") {
		return noMatch
	}
	m := min(matchName(t.exchange, published.exchange, nil), matchName(t.name, published.name, wildcards[t.broker]))
	if t.guessed || published.guessed {
		return min(m, possibleMatch)
	}
	return m
}

func matchName(pattern, name string, wildcard *strings.Replacer) match {
	matches := func(pattern, name string, wildcard *strings.Replacer) bool {
		if !strings.ContainsAny(pattern, "*>#+?") {
			return pattern == name
		}
		expr := regexp.QuoteMeta(pattern)
		if wildcard != nil {
			expr = wildcard.Replace(expr)
		}
		ok, _ := regexp.MatchString("(?s)^"+strings.ReplaceAll(expr, regexp.QuoteMeta(pointsto.Gap), ".*")+"$", name)
		return ok
	}
	switch direct := matches(pattern, name, wildcard); {
	case direct && pointsto.Text{Value: pattern}.IsConst():
		return exactMatch
	case direct || matches(name, pattern, nil):
		return possibleMatch
	}
	return noMatch
}

// isSpecific reports whether broker is known, and is no library that runs on top of any broker.
func isSpecific(broker string) bool { return broker != "" && !catalog.PortableBrokers.Has(broker) }
