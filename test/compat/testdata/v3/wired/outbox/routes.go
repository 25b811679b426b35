package outbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
)

// errRefused marks an error that the message itself causes. Any other may be an outage.
var errRefused = errors.New("message refused")

func refusal(cause error) error { return fmt.Errorf("%w: %w", errRefused, cause) }

// envelopeHeader is the first header of a row. It is not sent.
const envelopeHeader = "outbox-envelope"

// An envelope holds the parts of a client call that the table has no column for.
type envelope[P any] struct {
	Route      string
	NoTopic    bool `json:",omitempty"` // the row's topic stands in for an empty one
	Properties P
}

// record stores m with the properties that its client needs to send it.
func record[P any](r *recorder, m Message, properties P) error {
	data, err := json.Marshal(envelope[P]{r.route, m.Topic == "", properties})
	if err != nil {
		return r.fail(err)
	}
	m.Type, m.Topic = r.route, cmp.Or(m.Topic, r.route)
	m.Headers = append([]Header{{envelopeHeader, data}}, m.Headers...)
	args, err := m.insertArgs()
	if err == nil {
		err = r.insert(args)
	}
	if err != nil {
		return r.fail(err)
	}
	return nil
}

// A route connects the calls of a client (Wrap...) to the places where that client is
// built (Use...). Its name is stored with each message, so rename a route only when none
// of its messages is waiting. Its clients must be interchangeable.
type route struct {
	name    string
	clients []func(context.Context, Message) error
	current int
}

var (
	routesMu sync.Mutex // guards routes and their clients
	routes   []*route
)

// register makes send, which must wait for the broker, the current client of a route.
func register[P any](name string, send func(context.Context, Message, P) error) {
	routesMu.Lock()
	defer routesMu.Unlock()
	i := slices.IndexFunc(routes, func(r *route) bool { return r.name == name })
	if i < 0 {
		i, routes = len(routes), append(routes, &route{name: name})
	}
	r := routes[i]
	r.current = min(len(r.clients), 3) // keep the earliest clients, which tend to last
	r.clients = append(r.clients[:r.current], func(ctx context.Context, m Message) error {
		var e envelope[P]
		if err := json.Unmarshal(m.Headers[0].Value, &e); err != nil {
			return refusal(err)
		}
		if m.Headers = m.Headers[1:]; e.NoTopic {
			m.Topic = ""
		}
		return send(ctx, m, e.Properties)
	})
}

func registered() []*route {
	routesMu.Lock()
	defer routesMu.Unlock()
	return routes
}

// send uses the current client. The program may have closed it, so a failure passes the
// turn to the next.
func (r *route) send(ctx context.Context, m Message) error {
	routesMu.Lock()
	turn, client := r.current, r.clients[r.current]
	routesMu.Unlock()
	err := client(ctx, m)
	if err != nil && !errors.Is(err, errRefused) {
		routesMu.Lock()
		defer routesMu.Unlock()
		r.current = (turn + 1) % len(r.clients)
	}
	return err
}
