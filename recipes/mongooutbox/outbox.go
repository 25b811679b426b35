// Package mongooutbox is a transactional outbox for MongoDB.
// Transactions need a replica set or a sharded cluster.
package mongooutbox

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readconcern"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"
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
type Outbox struct {
	// Timeout limits each publish of Drain.
	Timeout time.Duration

	messages *mongo.Collection
	// stoppedAt holds the key at which the last Drain ran out of time, or "".
	stoppedAt atomic.Value
}

var (
	byKeyAndVersion = bson.D{{Key: "key", Value: 1}, {Key: "version", Value: 1}}
	majority        = writeconcern.Majority()
)

// Open returns the outbox of db, and creates its collection and index if necessary.
func Open(ctx context.Context, db *mongo.Database) (*Outbox, error) {
	// The relay must not see a message that a failover can still roll back, nor one that
	// it has deleted. So none of these is left to the client's settings.
	messages := db.Collection("outbox", options.Collection().SetReadConcern(readconcern.Majority()).
		SetReadPreference(readpref.Primary()).SetWriteConcern(majority))
	_, err := messages.Indexes().CreateOne(ctx, mongo.IndexModel{Keys: byKeyAndVersion, Options: options.Index().SetUnique(true)})
	return &Outbox{Timeout: 10 * time.Second, messages: messages}, err
}

// Commit runs change and stores the message that it returns, in one transaction. change
// must use the context that it receives, and may be called more than once.
func (o *Outbox) Commit(ctx context.Context, change func(context.Context) (Message, error)) error {
	// A transaction rejects some of the read preferences and read concerns that a client may have.
	// The driver does not tell its read concern, so that is replaced only after the server has objected.
	settings := options.Transaction().SetReadPreference(readpref.Primary()).SetWriteConcern(majority)
	err := o.commit(ctx, change, settings)
	const invalidOptions = 72
	if rejection := (mongo.CommandError{}); errors.As(err, &rejection) && rejection.Code == invalidOptions {
		return o.commit(ctx, change, settings.SetReadConcern(readconcern.Snapshot()))
	}
	return err
}

func (o *Outbox) commit(ctx context.Context, change func(context.Context) (Message, error), settings *options.TransactionOptionsBuilder) error {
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
	}, settings)
	return err
}

// Add stores a further message of a change. ctx must be that of its transaction.
func (o *Outbox) Add(ctx context.Context, m Message) error {
	_, err := o.messages.InsertOne(ctx, m)
	return err
}

// Drain publishes and deletes the stored messages. A message that fails holds back only
// the later ones with its key. publish must wait for the broker's confirmation, and return
// when its context ends. If ctx ends first, the next call starts at the following key.
func (o *Outbox) Drain(ctx context.Context, publish func(context.Context, Message) error) error {
	stoppedAt, _ := o.stoppedAt.Swap("").(string)
	following := bson.M{"$gt": stoppedAt}
	err := o.drainKeys(ctx, following, publish)
	if err != nil && ctx.Err() != nil {
		return err
	}
	return errors.Join(err, o.drainKeys(ctx, bson.M{"$not": following}, publish))
}

// drainKeys is Drain for the keys that meet a condition.
func (o *Outbox) drainKeys(ctx context.Context, keys bson.M, publish func(context.Context, Message) error) error {
	cursor, err := o.messages.Find(ctx, bson.M{"key": keys}, options.Find().SetSort(byKeyAndVersion))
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
		attempt, cancel := context.WithTimeout(ctx, o.Timeout)
		err := publish(attempt, m)
		cancel()
		if ctx.Err() != nil {
			o.stoppedAt.Store(m.Key)
			return errors.Join(failure, err, ctx.Err())
		}
		if err != nil {
			blocked[m.Key], failure = true, err
			continue
		}
		// A client that omits empty fields stores no version 0, so only _id is sure to match.
		if _, err := o.messages.DeleteOne(ctx, bson.M{"_id": cursor.Current.Lookup("_id")}); err != nil {
			return err
		}
	}
	return errors.Join(failure, cursor.Err())
}
