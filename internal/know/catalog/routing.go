package catalog

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

//go:embed routing.yaml
var routingFile []byte

// routing holds the lists of brokers in routing.yaml.
var routing = sync.OnceValue(func() map[string][]string {
	p, lists := &problems{file: "routing.yaml"}, map[string][]string{}
	for _, list := range p.mapping(p.parseDocument(routingFile), "the file") {
		lists[list.key] = p.texts(list)
	}
	return lists
})

// Feeds reports whether a topic of one broker can be set up to deliver to the queues of another.
func Feeds(from, to string) bool { return slices.Contains(routing()[from+" feeds"], to) }

// RoutesByBinding reports whether the consumers of one of the topics name a queue or
// subscription that is bound to it elsewhere. A topic with an exchange is written exchange/key.
func RoutesByBinding(broker string, topics []string) bool {
	hasExchange := slices.ContainsFunc(topics, func(topic string) bool { return strings.Contains(topic, "/") })
	return slices.Contains(routing()["subscriptions"], broker) || hasExchange && slices.Contains(routing()["exchanges"], broker)
}
