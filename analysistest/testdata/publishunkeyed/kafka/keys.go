package kafka

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/segmentio/kafka-go"
)

type Shop struct {
	db *sql.DB
	w  *kafka.Writer
}

func NewShop(db *sql.DB) *Shop { return &Shop{db, &kafka.Writer{Balancer: &kafka.Hash{}}} }

func (s *Shop) send(msgs ...kafka.Message) error {
	return s.w.WriteMessages(context.Background(), msgs...)
}

func (s *Shop) emit(topic string, key []byte, body string) error {
	return s.send(kafka.Message{Topic: topic, Key: key, Value: []byte(body)})
}

func (s *Shop) store(id, name string) {
	s.db.Exec("UPDATE products SET name = $2 WHERE id = $1", id, name)
}

func (s *Shop) wrongNoKey(id, name string) {
	s.store(id, name)
	s.send(kafka.Message{Topic: "products", Value: []byte(id + name)}) // want no-key "sets no ordering key"
	s.emit("products", nil, id+name)                                   // want no-key "sets no ordering key"
}

func (s *Shop) wrongFirstEvent(id string) {
	s.db.Exec("INSERT INTO products (id) VALUES ($1)", id)
	s.emit("products", nil, id) // want no-key "sets no ordering key"
}

func (s *Shop) wrongByName(id string) {
	s.emit("user.updated", nil, id) // want no-key "sets no ordering key"
}

func (s *Shop) wrongRandom(id, name string) {
	s.store(id, name)
	s.emit("products", []byte(uuid.New().String()), id)                         // want per-message-key "new key"
	s.emit("products", []byte(fmt.Sprintf("%s-%d", id, time.Now().Unix())), id) // want per-message-key "new key"
}

func (s *Shop) wrongEventInKey(id string) {
	s.emit("orders", []byte("order-created-"+id), id) // want per-message-key "kind of event"
	s.emit("orders", []byte("order-paid-"+id), id)    // want per-message-key "kind of event"
}

func (s *Shop) rightEntityInKey(id string) {
	s.emit("all", []byte("shop-order-"+id), id) // verdict keyed
	s.emit("all", []byte("shop-user-"+id), id)  // verdict keyed
}

func (s *Shop) rightKeys(id, name string) {
	s.store(id, name)
	s.emit("products", []byte(id), name)    // verdict keyed
	s.emit("products", []byte("all"), name) // verdict keyed
	s.emit("products.dlq", nil, name)       // verdict order-not-needed

	m := kafka.Message{Value: []byte(name)}
	m.Key = []byte(id)
	s.send(m) // verdict keyed
}

func (s *Shop) rightBatch(ids []string) {
	var batch []kafka.Message
	for _, id := range ids {
		batch = append(batch, kafka.Message{Topic: "user.updated", Key: []byte(id)})
	}
	s.send(batch...) // verdict keyed
}

func (s *Shop) rightNewEntity() {
	id := uuid.NewString()
	s.db.Exec("INSERT INTO products (id) VALUES ($1)", id)
	s.emit("products", []byte(id), id) // verdict ordering-key-unresolved
}

func (s *Shop) rightAppendOnly(id string) {
	s.db.Exec("INSERT INTO votes (id) VALUES ($1)", id)
	s.emit("votes", nil, id) // verdict order-not-needed
}

func (s *Shop) rightForwarded(ctx context.Context, r *kafka.Reader) {
	m, _ := r.FetchMessage(ctx)
	m.Topic = "user.updated"
	s.send(m) // verdict ordering-key-unresolved
}

func (s *Shop) wrongDeclared(id string) {
	s.emit("stock.updated", nil, id) // verdict declared-unordered
	s.emit("prices", nil, id)        // want no-key "sets no ordering key"
}

type (
	writer interface {
		WriteMessages(context.Context, ...kafka.Message) error
	}
	Bus interface{ Send(...kafka.Message) error }
	bus struct{ w writer }
)

func NewBus() Bus { return &bus{&kafka.Writer{Balancer: &kafka.Hash{}}} }

func (b *bus) Send(msgs ...kafka.Message) error {
	return b.w.WriteMessages(context.Background(), msgs...)
}

func wrongThroughInterfaces(b Bus, id []byte) {
	b.Send(kafka.Message{Topic: "user.updated"})          // want no-key "sets no ordering key"
	b.Send(kafka.Message{Topic: "user.updated", Key: id}) // verdict keyed
}

func (s *Shop) wrongRelay() {
	var id, payload string
	s.db.QueryRow("SELECT id, payload FROM outbox").Scan(&id, &payload)
	if s.emit("events", nil, payload) == nil { // want no-key "sets no ordering key"
		s.db.Exec("DELETE FROM outbox WHERE id = $1", id)
	}
}

type envelope struct {
	ID   uuid.UUID
	Body string
}

func (s *Shop) sendEnvelope(e envelope) { s.emit("products", []byte(e.ID.String()), e.Body) }

func (s *Shop) wrongEnvelopeID(id, name string) {
	s.store(id, name)
	s.sendEnvelope(envelope{uuid.New(), id + name}) // want per-message-key "new key"
}

func (s *Shop) rightEnvelopeID(id uuid.UUID, name string) {
	s.store(id.String(), name)
	s.sendEnvelope(envelope{id, name}) // verdict keyed
}

type (
	sendable interface{ sendTo(*Shop) }
	product  struct{ id string }
	vote     struct{ id string }
)

func (p product) sendTo(s *Shop) { s.emit("products", nil, p.id) } // want no-key "sets no ordering key"

func (v vote) sendTo(s *Shop) { s.emit("votes", nil, v.id) } // verdict order-not-needed

func (s *Shop) dispatch(m sendable) { m.sendTo(s) }

func (s *Shop) wrongProduct(id string) {
	s.store(id, "")
	s.dispatch(product{id})
}

func (s *Shop) rightVote(id string) { s.dispatch(vote{id}) }

var dirty []string

func (s *Shop) collect(id string) {
	if dirty = append(dirty, id); len(dirty) == 100 {
		s.emit("recompute", nil, fmt.Sprint(dirty)) // verdict order-not-needed
	}
}

func (s *Shop) rightManyRows(id string) {
	s.store(id, "")
	s.collect(id)
}
