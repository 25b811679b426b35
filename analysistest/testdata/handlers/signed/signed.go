// Package signed has endpoints that authenticate their sender. Only some senders retry.
package signed

import (
	"context"
	"crypto/hmac"
	"database/sql"
	"encoding/json"
	"io"
	"net/http"

	"github.com/stripe/stripe-go/v82"
)

var (
	db     *sql.DB
	secret []byte
)

func credit(id string) error {
	_, err := db.Exec("UPDATE accounts SET cents = cents + 1 WHERE id = $1", id)
	return err
}

func authentic(h http.Header) bool { return hmac.Equal([]byte(h.Get("X-Signature")), secret) }

func Paid(w http.ResponseWriter, r *http.Request) { // handler http response redeliver
	if body, _ := io.ReadAll(r.Body); authentic(r.Header) {
		credit(string(body))
		json.NewEncoder(w).Encode(map[string]bool{"received": true})
	}
}

// Pay answers with data, so its client waits for it.
func Pay(w http.ResponseWriter, r *http.Request) {
	if body, _ := io.ReadAll(r.Body); authentic(r.Header) {
		credit(string(body))
		json.NewEncoder(w).Encode(map[string]string{"account": string(body)})
	}
}

// Settled answers with data only if it fails.
func Settled(w http.ResponseWriter, r *http.Request) { // handler http response redeliver
	body, _ := io.ReadAll(r.Body)
	if !authentic(r.Header) {
		w.WriteHeader(http.StatusUnauthorized)
		json.NewEncoder(w).Encode(map[string]string{"refused": string(body)})
	} else if err := credit(string(body)); err != nil {
		json.NewEncoder(w).Encode(map[string]string{"error": err.Error()})
	}
}

func Upload(_ http.ResponseWriter, r *http.Request) { // handler http response redeliver
	if body, _ := io.ReadAll(r.Body); authentic(r.Header) {
		credit(string(body))
	}
}

func Task(_ http.ResponseWriter, r *http.Request) { // handler cloudtasks response redeliver
	credit(r.Header.Get("X-CloudTasks-TaskName"))
}

func Traced(_ http.ResponseWriter, r *http.Request) { credit(r.Header.Get("X-Request-ID")) }

func Topic(_ http.ResponseWriter, r *http.Request) { // handler sns response redeliver
	var envelope struct{ TopicArn, Message string }
	json.NewDecoder(r.Body).Decode(&envelope)
	credit(envelope.Message)
}

func Comment(_ http.ResponseWriter, r *http.Request) {
	var form struct{ Topic, Message string }
	json.NewDecoder(r.Body).Decode(&form)
	credit(form.Message)
}

// Context is a framework's wrapper of a request and its response.
type Context struct {
	Request *http.Request
	Writer  http.ResponseWriter
}

func Wrapped(c *Context) { // handler github response skip
	credit(c.Request.Header.Get("X-GitHub-Delivery"))
}

// Request wraps an outgoing request.
type Request struct{ Raw *http.Request }

func Sent(r *Request) { credit(r.Raw.Header.Get("X-GitHub-Delivery")) }

type (
	Service         struct{}
	CallbackRequest struct{ Raw []byte }
	Reply           struct{}
)

func apply(raw []byte) error {
	var event stripe.Event
	if err := json.Unmarshal(raw, &event); err != nil {
		return err
	}
	return credit(event.ID)
}

func (Service) Callback(_ context.Context, r *CallbackRequest) (*Reply, error) { // handler stripe return redeliver
	return &Reply{}, apply(r.Raw)
}

func (Service) Import(_ context.Context, r *CallbackRequest) (*Reply, error) {
	return &Reply{}, apply(r.Raw)
}
