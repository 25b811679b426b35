package outbox

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"sync"
)

// A route connects the calls of a client (Wrap...) to the place where that client is
// built (Use...). Its name is stored with each message, so rename a route only when
// none of its messages is waiting.

// envelopeHeader is the first header of a routed row. It is not sent.
const envelopeHeader = "outbox-envelope"

// An envelope holds the parts of a client call that the table has no column for.
type envelope[P any] struct {
	Route string
	// NoTopic is set if the row's topic stands in for an empty one.
	NoTopic    bool `json:",omitempty"`
	Properties P
}

// A recorder takes the place of a client and stores its messages in a transaction.
type recorder struct {
	tx    *ambientTx
	route string
}

// recorderOf returns a recorder if ctx carries a transaction and Start was called, or nil.
func recorderOf(ctx context.Context, route string) *recorder {
	if ctx == nil || !started.Load() { // some clients accept a nil context
		return nil
	}
	if tx := txOf(ctx); tx != nil {
		return &recorder{tx, route}
	}
	return nil
}

// record stores m with the properties that its client needs to send it.
func record[P any](r *recorder, m Message, properties P) error {
	data, err := json.Marshal(envelope[P]{r.route, m.Topic == "", properties})
	if err != nil {
		return r.fail(err)
	}
	m.Topic = cmp.Or(m.Topic, r.route)
	m.Headers = append([]Header{{envelopeHeader, data}}, m.Headers...)
	args, err := m.insertArgs()
	if err == nil {
		err = r.tx.exec(args)
	}
	if err != nil {
		return r.fail(err)
	}
	return nil
}

// fail keeps the transaction from committing without its message.
func (r *recorder) fail(cause error) error {
	err := fmt.Errorf("outbox: storing a message for %s: %w", r.route, cause)
	r.tx.fail(err)
	return err
}

// A sender sends one message and waits for the broker's confirmation.
type sender func(ctx context.Context, m Message, properties json.RawMessage) error

// A senderSet holds the clients that were built for one route. The program may have
// closed some, so a failure passes the turn to the next.
type senderSet struct {
	list    []sender
	current int
}

// add makes send the current client. It keeps the earliest ones, which tend to last.
func (s *senderSet) add(send sender) {
	const keep = 3
	s.current = min(len(s.list), keep)
	s.list = append(s.list[:s.current], send)
}

// A router is the Publisher that sends each message through the client of its route.
type router struct {
	mu      sync.Mutex
	senders map[string]*senderSet
	// ready is closed when the first client is registered.
	ready chan struct{}
}

var routes = &router{senders: map[string]*senderSet{}, ready: make(chan struct{})}

// register adds a client to a route.
func register[P any](route string, send func(context.Context, Message, P) error) {
	routes.mu.Lock()
	defer routes.mu.Unlock()
	if len(routes.senders) == 0 {
		close(routes.ready)
	}
	if routes.senders[route] == nil {
		routes.senders[route] = new(senderSet)
	}
	routes.senders[route].add(func(ctx context.Context, m Message, data json.RawMessage) error {
		var properties P
		if data != nil {
			if err := json.Unmarshal(data, &properties); err != nil {
				return refusal(err)
			}
		}
		return send(ctx, m, properties)
	})
}

// Publish implements Publisher.
func (r *router) Publish(ctx context.Context, m Message) error {
	var e envelope[json.RawMessage]
	if len(m.Headers) > 0 && m.Headers[0].Key == envelopeHeader {
		if err := json.Unmarshal(m.Headers[0].Value, &e); err != nil {
			return refusal(err)
		}
		m.Headers = m.Headers[1:]
	}
	switch {
	case e.NoTopic:
		m.Topic = ""
	case m.Topic == "":
		m.Topic = "outbox.event." + m.AggregateType
		if m.Key == nil {
			m.Key = []byte(m.AggregateID)
		}
	}
	send, skip := r.sender(e.Route)
	if send == nil {
		// The client may not be built yet, or may belong to another process's relay.
		return fmt.Errorf("this process has no client for route %q", e.Route)
	}
	if err := send(ctx, m, e.Properties); err != nil {
		skip()
		return err
	}
	return nil
}

// sender returns the current client of a route, or nil, and a function that passes its
// turn on. A message from Enqueue has no route; it is sent only if there is just one.
func (r *router) sender(route string) (send sender, skip func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	set := r.senders[route]
	if route == "" && len(r.senders) == 1 {
		for _, only := range r.senders {
			set = only
		}
	}
	if set == nil {
		return nil, nil
	}
	turn := set.current
	return set.list[turn], func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		set.current = (turn + 1) % len(set.list)
	}
}
