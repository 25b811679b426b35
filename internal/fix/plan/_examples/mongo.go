package main

import (
	"context"
	"log"
	"time"

	"example.org/testdata/mongooutbox"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
)

var (
	db     *mongo.Database
	outbox *mongooutbox.Outbox
)

// Copy recipes/mongooutbox from deliverylint's repository, and get outbox from its Open.
// A transaction needs a replica set, and may run its function again.
func placeOrder(ctx context.Context, id string, payload []byte) error {
	return outbox.Commit(ctx, func(ctx context.Context) (mongooutbox.Message, error) {
		_, err := db.Collection("orders").InsertOne(ctx, bson.M{"_id": id, "version": 1})
		return mongooutbox.Message{Key: id, Version: 1, Topic: "orders", Payload: payload}, err
	})
}

// One process runs relay. send must wait for the broker.
func relay(ctx context.Context) {
	for ; ctx.Err() == nil; time.Sleep(time.Second) {
		err := outbox.Drain(ctx, func(ctx context.Context, m mongooutbox.Message) error {
			return send(ctx, m.Topic, []byte(m.Key), m.Payload)
		})
		if err != nil {
			log.Print(err)
		}
	}
}

// A transaction needs a replica set, and may run its function again.
func credit(ctx context.Context, e Event) error {
	type claim struct {
		MessageID string `bson:"_id"`
	}
	session, err := db.Client().StartSession()
	if err != nil {
		return err
	}
	defer session.EndSession(ctx)
	_, err = session.WithTransaction(ctx, func(ctx context.Context) (any, error) {
		if _, err := db.Collection("credited_messages").InsertOne(ctx, claim{MessageID: e.MessageID}); err != nil {
			return nil, err
		}
		return db.Collection("accounts").UpdateOne(ctx, bson.M{"_id": e.Account}, bson.M{"$inc": bson.M{"balance": e.Amount}})
	})
	if mongo.IsDuplicateKeyError(err) { // only the claim can cause one here
		return nil
	}
	return err
}

// Every document needs the field event_version, at first 0. A late message matches none, so an upsert would insert it.
func setStatus(ctx context.Context, e Event) error {
	_, err := db.Collection("orders").UpdateOne(ctx, bson.M{"_id": e.Order, "event_version": bson.M{"$lte": e.Version}},
		bson.M{"$set": bson.M{"status": e.Status, "event_version": e.Version}})
	return err
}
