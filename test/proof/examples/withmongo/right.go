//go:build ignore

package withmongo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/deliverylint/deliverylint/test/proof/mongooutbox"
)

var errDuplicate = errors.New("the message has been handled")

func (s *Shop) credit(ctx context.Context, data []byte) error {
	var e credited
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	//example:begin claim/mongo
	session, err := s.db.Client().StartSession()
	if err != nil {
		return err
	}
	defer session.EndSession(ctx)
	_, err = session.WithTransaction(ctx, func(ctx context.Context) (any, error) { // needs a replica set
		// e.ID must differ for each message, and be the same in each delivery of it. With the ID of an account
		// or an order, every later message about it would be dropped.
		_, err := s.db.Collection("handled").InsertOne(ctx, bson.M{"_id": "credits/" + e.ID})
		if mongo.IsDuplicateKeyError(err) {
			return nil, errDuplicate // the server has aborted the transaction
		} else if err != nil {
			return nil, err
		}
		return s.db.Collection("wallets").UpdateOne(ctx, bson.M{"_id": e.Account}, bson.M{"$inc": bson.M{"cents": e.Cents}})
	})
	if errors.Is(err, errDuplicate) {
		return nil
	}
	return err
	//example:end
}

func (s *Shop) track(ctx context.Context, data []byte) error {
	var e statusChanged
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	//example:begin version/mongo
	// The document exists. The filter also matches one without the field, so spell the name as it is stored.
	_, err := s.db.Collection("deliveries").UpdateOne(ctx,
		bson.M{"_id": e.Order, "version": bson.M{"$not": bson.M{"$gte": e.Version}}},
		bson.M{"$set": bson.M{"status": e.Status, "version": e.Version}})
	return err // nil for a late message, which changes nothing
	//example:end
}

// Pay stores the payment of an order.
func (s *Shop) Pay(ctx context.Context, id string) error {
	box, err := mongooutbox.Open(ctx, s.db)
	if err != nil {
		return err
	}
	//example:begin outbox/mongo
	// box comes from mongooutbox.Open. Version increases with each message of a key.
	return box.Commit(ctx, func(ctx context.Context) (mongooutbox.Message, error) { // needs a replica set
		_, err := s.db.Collection("receipts").InsertOne(ctx, bson.M{"_id": id, "cents": 100})
		return mongooutbox.Message{Topic: "orders.paid", Key: id, Version: 1, Payload: []byte(id)}, err
	})
	//example:end
}

// Relay sends the stored events until ctx is done.
func (s *Shop) Relay(ctx context.Context) error {
	box, err := mongooutbox.Open(ctx, s.db)
	if err != nil {
		return err
	}
	//example:begin outbox/mongo
	// In a goroutine that main starts:
	for ctx.Err() == nil {
		if err := box.Drain(ctx, s.publish); err != nil { // publish waits for the broker
			log.Print(err)
		}
		time.Sleep(time.Second)
	}
	//example:end
	return ctx.Err()
}

func (s *Shop) publish(ctx context.Context, m mongooutbox.Message) error {
	_, err := s.js.Publish(ctx, m.Topic, m.Payload, jetstream.WithMsgID(fmt.Sprint(m.Topic, "/", m.Key, "/", m.Version)))
	return err
}
