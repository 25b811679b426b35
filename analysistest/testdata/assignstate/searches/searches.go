// Package searches keeps a search engine's copy up to date.
package searches

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"strings"

	"github.com/elastic/go-elasticsearch/v8"
	"github.com/elastic/go-elasticsearch/v8/esapi"
	"github.com/nats-io/nats.go/jetstream"
)

type Listing struct {
	ID, Title string
	Version   int
}

type Index struct {
	es   *elasticsearch.Client
	db   *sql.DB
	name string
}

// put replaces the document, whatever it says.
func (x *Index) put(ctx context.Context, l Listing) error {
	body, err := json.Marshal(l)
	if err != nil {
		return err
	}
	res, err := x.es.Index(x.name, strings.NewReader(string(body)), x.es.Index.WithContext(ctx), x.es.Index.WithDocumentID(l.ID))
	if err != nil {
		return err
	}
	return res.Body.Close()
}

func (x *Index) putNewer(ctx context.Context, l Listing) error {
	body, err := json.Marshal(l)
	if err != nil {
		return err
	}
	res, err := x.es.Index(x.name, bytes.NewReader(body), x.es.Index.WithDocumentID(l.ID),
		x.es.Index.WithVersion(l.Version), x.es.Index.WithVersionType("external"))
	if err != nil {
		return err
	}
	return res.Body.Close()
}

func (x *Index) send(ctx context.Context, l Listing, version *int) error {
	var body bytes.Buffer
	if err := json.NewEncoder(&body).Encode(l); err != nil {
		return err
	}
	req := esapi.IndexRequest{Index: x.name, DocumentID: l.ID, Body: &body, Version: version}
	res, err := req.Do(ctx, x.es)
	if err != nil {
		return err
	}
	return res.Body.Close()
}

type Handlers struct{ index *Index }

func (h *Handlers) wrongUpdated(ctx context.Context, l Listing) error {
	return h.index.put(ctx, l) // want unguarded "a search document from the message"
}

func (h *Handlers) wrongSent(ctx context.Context, l Listing) error {
	return h.index.send(ctx, l, nil) // want unguarded "a search document"
}

// wrongCreated replaces an updated document when it is redelivered.
func (h *Handlers) wrongCreated(ctx context.Context, l Listing) error {
	return h.index.put(ctx, l) // want unguarded "a search document"
}

func (h *Handlers) rightVersion(ctx context.Context, l Listing) error {
	return h.index.putNewer(ctx, l)
}

func (h *Handlers) rightSent(ctx context.Context, l Listing) error {
	return h.index.send(ctx, l, &l.Version)
}

// rightRead takes what is true now, and not what the message says.
func (h *Handlers) rightRead(ctx context.Context, l Listing) error {
	var now Listing
	if err := h.index.db.QueryRowContext(ctx, "SELECT id, title FROM listings WHERE id = $1", l.ID).Scan(&now.ID, &now.Title); err != nil {
		return err
	}
	return h.index.put(ctx, now)
}

func handler(ctx context.Context, handle func(context.Context, Listing) error) jetstream.MessageHandler {
	return func(m jetstream.Msg) {
		var l Listing
		if err := json.Unmarshal(m.Data(), &l); err != nil {
			_ = m.Term()
			return
		}
		if err := handle(ctx, l); err != nil {
			_ = m.Nak()
			return
		}
		_ = m.Ack()
	}
}

func Start(ctx context.Context, c jetstream.Consumer, h *Handlers) error {
	for _, handle := range []func(context.Context, Listing) error{
		h.wrongUpdated, h.wrongSent, h.wrongCreated, h.rightVersion, h.rightSent, h.rightRead,
	} {
		if _, err := c.Consume(handler(ctx, handle)); err != nil {
			return err
		}
	}
	return nil
}
