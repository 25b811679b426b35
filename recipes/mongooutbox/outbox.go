// Package mongooutbox is a transactional outbox for MongoDB.
// Transactions need a replica set or a sharded cluster.
package mongooutbox

import (
	"context"
	"errors"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readconcern"
	"go.mongodb.org/mongo-driver/v2/mongo/writeconcern"
)

// A Message is an event about one entity. Key and Version identify it.
type Message struct {
	// Key names the entity, and Version increases with each of its messages.
	Key     string
	Version int64
	Topic   string
	Headers map[string]string
	Payload []byte
}

// An Outbox is a collection of unsent messages.
type Outbox struct{ messages *mongo.Collection }

var byKeyAndVersion = bson.D{{Key: "key", Value: 1}, {Key: "version", Value: 1}}

// Open returns the outbox of db, and creates its collection and index if necessary.
func Open(ctx context.Context, db *mongo.Database) (*Outbox, error) {
	// The relay must not see a message that a failover can still roll back.
	messages := db.Collection("outbox", options.Collection().SetReadConcern(readconcern.Majority()))
	_, err := messages.Indexes().CreateOne(ctx, mongo.IndexModel{Keys: byKeyAndVersion, Options: options.Index().SetUnique(true)})
	return &Outbox{messages}, err
}

// Commit runs change and stores the message that it returns, in one transaction. change
// must use the context that it receives, and may be called more than once.
func (o *Outbox) Commit(ctx context.Context, change func(context.Context) (Message, error)) error {
	session, err := o.messages.Database().Client().StartSession()
	if err != nil {
		return err
	}
	defer session.EndSession(ctx)
	_, err = session.WithTransaction(ctx, func(ctx context.Context) (any, error) {
		m, err := change(ctx)
		if err != nil {
			return nil, err
		}
		return nil, o.Add(ctx, m)
	}, options.Transaction().SetWriteConcern(writeconcern.Majority()))
	return err
}

// Add stores a further message of a change. ctx must be that of its transaction.
func (o *Outbox) Add(ctx context.Context, m Message) error {
	_, err := o.messages.InsertOne(ctx, m)
	return err
}

// Drain publishes and deletes the stored messages. A message that fails holds back only
// the later ones with its key. publish must wait for the broker's confirmation.
func (o *Outbox) Drain(ctx context.Context, publish func(context.Context, Message) error) error {
	cursor, err := o.messages.Find(ctx, bson.D{}, options.Find().SetSort(byKeyAndVersion))
	if err != nil {
		return err
	}
	defer cursor.Close(ctx)
	var failure error
	blocked := map[string]bool{}
	for cursor.Next(ctx) {
		var m Message
		if err := cursor.Decode(&m); err != nil {
			return err
		}
		if blocked[m.Key] {
			continue
		}
		if err := publish(ctx, m); err != nil {
			blocked[m.Key], failure = true, err
			continue
		}
		if _, err := o.messages.DeleteOne(ctx, bson.M{"key": m.Key, "version": m.Version}); err != nil {
			return err
		}
	}
	return errors.Join(failure, cursor.Err())
}
