// Package sessions uses MongoDB transactions, which travel in a context.
package sessions

import (
	"context"
	"time"

	"github.com/segmentio/kafka-go"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
)

func Rent(ctx context.Context, s *mongo.Session, db *mongo.Database, id string) error {
	_, err := s.WithTransaction(ctx, func(inner context.Context) (any, error) {
		if _, err := db.Collection("kayaks").InsertOne(inner, bson.M{"_id": id}); err != nil {
			return nil, err
		}
		if id == "" {
			return db.Collection("dockslips").InsertOne(inner, bson.M{"text": id})
		}
		return db.Collection("dockslips").InsertOne(ctx, bson.M{"text": id}) // want outbox-outside-tx "is not in the transaction"
	})
	return err
}

// Forward is the relay that makes dockslips an outbox.
func Forward(ctx context.Context, s *mongo.Session, db *mongo.Database, out *kafka.Writer) {
	for range time.Tick(time.Second) {
		s.WithTransaction(ctx, func(ctx context.Context) (any, error) {
			cursor, err := db.Collection("dockslips").Find(ctx, bson.M{})
			if err != nil {
				return nil, err
			}
			var slips []struct{ ID, Text string }
			if err := cursor.All(ctx, &slips); err != nil {
				return nil, err
			}
			for _, slip := range slips {
				if err := out.WriteMessages(ctx, kafka.Message{Value: []byte(slip.Text)}); err != nil {
					return nil, err
				}
				if _, err := db.Collection("dockslips").DeleteOne(ctx, bson.M{"_id": slip.ID}); err != nil {
					return nil, err
				}
			}
			return nil, nil
		})
	}
}
