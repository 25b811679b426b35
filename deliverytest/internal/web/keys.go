package web

import (
	"encoding/json"
	"mime"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file keeps the idempotency keys of a stubbed HTTP API. A key belongs to the whole API, and
// to the first request with it that succeeds. A repeat of that request gets the first response, and
// any other request with the key is refused.

// A keyHistory holds the successful requests with one idempotency key.
type keyHistory struct {
	// The mutex guards uses, and makes requests with the same idempotency key run one at a time.
	sync.Mutex

	// uses holds the first successful request with the key for each method and path. It has several
	// elements only if the test lets the service use one key on several paths.
	uses []keyUse
}

// A keyUse is an HTTP request with an idempotency key.
type keyUse struct {
	// name is the name of the request's operation, such as "POST pay.example/orders/ID/refunds".
	name string

	// endpoint is the request's method and its path as it was sent, such as "POST /orders/17".
	endpoint string

	// fields holds the request's parameters, the fields of its body and its [eventHeaders], with a
	// fixed text in place of each value that correct code may renew, such as a signature.
	fields state.Row

	// response is the response of the test's handler. It is nil until the request has succeeded.
	response *httptest.ResponseRecorder
}

// eventHeaders lists the headers that say what a CloudEvent in the binary mode is about. Two events
// that differ in these are no duplicates, even if they have the same body.
var eventHeaders = []string{"Ce-Type", "Ce-Subject"}

// useOf returns what an API remembers of the request r, which the operation o describes.
func useOf(o op.Operation, r *http.Request) keyUse {
	event := map[string]string{}
	for _, name := range eventHeaders {
		event[name] = r.Header.Get(name)
	}
	request := state.Request{Row: state.RequestRow(o.HTTP.Params, event, o.HTTP.Body), Volatile: o.HTTP.Volatile}
	return keyUse{
		name:     o.Name.String(),
		endpoint: r.Method + " " + r.URL.EscapedPath(),
		fields:   state.Calls([]state.Request{request}, nil, nil)[0].Row,
	}
}

// lookUp compares a new request with the earlier requests that have its key. It returns the
// response to repeat, or nil if the request is the first for its method and path. isRefused is true
// if the request is unlike an earlier request, and refuses has confirmed that the API minds this.
// The caller must hold the lock of h.
func (h *keyHistory) lookUp(use keyUse, refuses func(op.KeyReuse) bool) (response *httptest.ResponseRecorder, isRefused bool) {
	if i := slices.IndexFunc(h.uses, func(u keyUse) bool { return u.endpoint == use.endpoint }); i >= 0 {
		first := h.uses[i]
		changed := first.fields.Changed(use.fields)
		return first.response, changed != nil && refuses(op.KeyReuse{First: first.name, Second: use.name, Fields: changed})
	}
	return nil, slices.ContainsFunc(h.uses, func(u keyUse) bool {
		return refuses(op.KeyReuse{First: u.name, Second: use.name})
	})
}

// cloudEventKey returns the source and the ID of the CloudEvent in an HTTP request, by which a
// receiver recognizes a duplicate. They are in the headers, or in the body if the event is in the
// structured mode. The result is "" for any other request.
func cloudEventKey(header http.Header, body []byte) string {
	event := struct{ Source, ID string }{header.Get("Ce-Source"), header.Get("Ce-Id")}
	if kind, _, _ := mime.ParseMediaType(header.Get("Content-Type")); kind == "application/cloudevents+json" {
		json.Unmarshal(body, &event) // A malformed event has no ID.
	}
	if event.ID == "" {
		return ""
	}
	return event.Source + "\n" + event.ID
}
