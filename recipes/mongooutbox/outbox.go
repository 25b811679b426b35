// Package mongooutbox is a transactional outbox for MongoDB.
// Transactions need a replica set or a sharded cluster.
package mongooutbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readconcern"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"
	"go.mongodb.org/mongo-driver/v2/mongo/writeconcern"
)

// Owner is stored with each message, and Drain skips those of other owners. So services can share
// the collection. A program may set it before it uses this package, or to "" if it sends for all services.
// Waiting messages keep their owner, so let them drain before you change it.
var Owner = "example.com/shop/mongooutbox"

// Destination names where this program's messages go, and Drain skips those with another. If it is empty,
// each program that has called Drain is its own. So set it, before you use this package, in programs that
// should send each other's messages.
var Destination string

// hasDrained is set once this process has called Drain.
var hasDrained atomic.Bool

// destination returns that of the messages which this process stores, or "" if any program may send them.
func destination() string {
	if Destination != "" || !hasDrained.Load() {
		return Destination
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Path != "" && info.Path != "command-line-arguments" {
		return info.Path
	}
	return filepath.Base(os.Args[0]) // it was built from a list of files
}

// checkClaimed returns an error if a message for another destination has waited for over a minute.
func checkClaimed(theirs string, storedAt time.Time) error {
	if time.Since(storedAt) < time.Minute {
		return nil
	}
	return fmt.Errorf("outbox: messages wait for the destination %q: start that program, or change their destination to %q", theirs, destination())
}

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
	// Timeout limits each publish of Drain. Zero stands for 10 seconds.
	Timeout time.Duration

	messages *mongo.Collection
	// resumeAt holds the key at which the next Drain starts, if the last one ran out of time.
	resumeAt atomic.Value
}

var (
	byKeyAndVersion = bson.D{{Key: "key", Value: 1}, {Key: "version", Value: 1}}
	majority        = writeconcern.Majority()
)

// Open returns the outbox of db, and creates its collection and index if necessary.
func Open(ctx context.Context, db *mongo.Database) (*Outbox, error) {
	// The relay must not see a message that a failover can still roll back, nor one that
	// it has deleted, and a nil payload must stay nil. So none of these is left to the client's settings.
	messages := db.Collection("outbox", options.Collection().SetReadConcern(readconcern.Majority()).
		SetReadPreference(readpref.Primary()).SetWriteConcern(majority).SetBSONOptions(&options.BSONOptions{}))
	_, err := messages.Indexes().CreateOne(ctx, mongo.IndexModel{Keys: byKeyAndVersion, Options: options.Index().SetUnique(true)})
	return &Outbox{Timeout: 10 * time.Second, messages: messages}, err
}

// Commit runs change and stores the message that it returns, in one transaction. change
// must use the context that it receives, and may be called more than once.
func (o *Outbox) Commit(ctx context.Context, change func(context.Context) (Message, error)) error {
	session, err := o.messages.Database().Client().StartSession()
	if err != nil {
		return err
	}
	defer session.EndSession(ctx)
	store := func(ctx context.Context) (any, error) {
		m, err := change(ctx)
		if err != nil {
			return nil, err
		}
		return nil, o.Add(ctx, m)
	}
	// A transaction rejects some of the read preferences and read concerns that a client may have.
	// The driver does not tell its read concern, so that is replaced only after the server has objected.
	settings := options.Transaction().SetReadPreference(readpref.Primary()).SetWriteConcern(majority)
	_, err = session.WithTransaction(ctx, store, settings)
	const invalidOptions = 72
	if rejection := (mongo.CommandError{}); errors.As(err, &rejection) && rejection.Code == invalidOptions {
		_, err = session.WithTransaction(ctx, store, settings.SetReadConcern(readconcern.Snapshot()))
	}
	return err
}

// Add stores a further message of a change. ctx must be that of its transaction.
func (o *Outbox) Add(ctx context.Context, m Message) error {
	_, err := o.messages.InsertOne(ctx, struct {
		Message     `bson:",inline"`
		Owner       string `bson:"owner"`
		Destination string `bson:"destination,omitempty"`
	}{m, Owner, destination()})
	return err
}

// Drain publishes and deletes the stored messages. A message that fails holds back only
// the later ones with its key. publish must wait for the broker's confirmation, and return
// when its context ends. If ctx ends first, the next call starts at the following key.
func (o *Outbox) Drain(ctx context.Context, publish func(context.Context, Message) error) error {
	hasDrained.Store(true)
	resumeAt, _ := o.resumeAt.Swap("").(string)
	ours := destination()
	var failure error
	blocked := map[string]bool{}
	for _, firstKey := range slices.Compact([]string{resumeAt, ""}) {
		cursor, err := o.messages.Find(ctx, bson.D{}, options.Find().SetSort(byKeyAndVersion))
		if err != nil {
			return errors.Join(failure, err)
		}
		defer cursor.Close(ctx)
		for cursor.Next(ctx) {
			var m Message
			var stored struct {
				ID           bson.RawValue `bson:"_id"`
				Owner        string        `bson:"owner"`       // a message that names none is anyone's
				Destination  string        `bson:"destination"` // likewise
				Key, Version any           // nil where the client has omitted an empty field
			}
			if err := errors.Join(cursor.Decode(&m), cursor.Decode(&stored)); err != nil {
				return err
			}
			isForeign := stored.Owner != Owner && stored.Owner != "" && Owner != ""
			if isForeign || m.Key < firstKey || blocked[m.Key] {
				continue
			}
			if stored.Destination != ours && stored.Destination != "" && Owner != "" {
				id, _ := stored.ID.ObjectIDOK()
				blocked[m.Key] = true // the other program may send to the same broker
				failure = cmp.Or(failure, checkClaimed(stored.Destination, id.Timestamp()))
				continue
			}
			attempt, cancel := context.WithTimeout(ctx, cmp.Or(o.Timeout, 10*time.Second))
			err := publish(attempt, m)
			cancel()
			if ctx.Err() != nil {
				o.resumeAt.Store(m.Key + "\x00") // the lowest of the following keys
				return errors.Join(failure, err, ctx.Err())
			}
			if err != nil {
				blocked[m.Key], failure = true, err
				continue
			}
			// The ID singles out the document, and the other fields lead to its shard.
			if _, err := o.messages.DeleteOne(ctx, bson.M{"_id": stored.ID, "key": stored.Key, "version": stored.Version}); err != nil {
				return err
			}
		}
		if err := cursor.Err(); err != nil {
			return errors.Join(failure, err)
		}
	}
	return failure
}
