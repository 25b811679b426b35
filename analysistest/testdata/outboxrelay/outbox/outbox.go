// Package outbox has relays on MongoDB. Only the package names their collection, and their client
// returns its error inside a result.
package outbox

import (
	"context"
	"log"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
)

type event struct {
	ID   int64
	Body []byte
}

func claim(ctx context.Context, c *mongo.Collection) (*event, error) {
	var e event
	due := bson.M{"sent_at": nil, "taken_at": bson.M{"$lt": time.Now().Add(-time.Minute)}}
	err := c.FindOneAndUpdate(ctx, due, bson.M{"$set": bson.M{"taken_at": time.Now()}}).Decode(&e)
	return &e, err
}

func mark(ctx context.Context, c *mongo.Collection, id int64) {
	if _, err := c.UpdateByID(ctx, id, bson.M{"$set": bson.M{"sent_at": time.Now()}}); err != nil {
		log.Print(err)
	}
}

func RightMarksLast(ctx context.Context, c *mongo.Collection, client *kgo.Client) {
	e, err := claim(ctx, c)
	if err != nil {
		return
	}
	if err := client.ProduceSync(ctx, &kgo.Record{Value: e.Body}).FirstErr(); err != nil {
		return
	}
	mark(ctx, c, e.ID)
}

func WrongMarksFirst(ctx context.Context, c *mongo.Collection, client *kgo.Client) {
	e, err := claim(ctx, c)
	if err != nil {
		return
	}
	mark(ctx, c, e.ID)
	if err := client.ProduceSync(ctx, &kgo.Record{Value: e.Body}).FirstErr(); err != nil { // want mark-before-confirm "for good"
		log.Print(err)
	}
}

func WrongMarksFailure(ctx context.Context, c *mongo.Collection, client *kgo.Client) {
	e, err := claim(ctx, c)
	if err != nil {
		return
	}
	if err := client.ProduceSync(ctx, &kgo.Record{Value: e.Body}).FirstErr(); err != nil { // want mark-before-confirm "still marks"
		log.Print(err)
	}
	mark(ctx, c, e.ID)
}
