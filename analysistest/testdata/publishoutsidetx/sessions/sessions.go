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

func collection(db *mongo.Database, tenant, name string) *mongo.Collection {
	if tenant == "" {
		return db.Collection(name)
	}
	return db.Collection(tenant + "_" + name)
}

// RentForTenant may add a prefix to the names of its collections.
func RentForTenant(ctx context.Context, s *mongo.Session, db *mongo.Database, tenant, id string) error {
	_, err := s.WithTransaction(ctx, func(inner context.Context) (any, error) {
		if _, err := collection(db, tenant, "kayaks").InsertOne(inner, bson.M{"_id": id}); err != nil {
			return nil, err
		}
		return collection(db, tenant, "dockslips").InsertOne(ctx, bson.M{"text": id}) // want outbox-outside-tx
	})
	return err
}

// Uncommitted lets the end of the session abort its transaction.
func Uncommitted(ctx context.Context, db *mongo.Database, id string) error {
	return db.Client().UseSession(ctx, func(ctx context.Context) error {
		s := mongo.SessionFromContext(ctx)
		if err := s.StartTransaction(); err != nil {
			return err
		}
		if _, err := db.Collection("kayaks").InsertOne(ctx, bson.M{"_id": id}); err != nil {
			return err
		}
		if _, err := db.Collection("dockslips").InsertOne(ctx, bson.M{"text": id}); err != nil { // want outbox-uncommitted
			return err
		}
		return nil
	})
}

// Committed leaves its transaction open only after a failure.
func Committed(ctx context.Context, db *mongo.Database, id string) error {
	return db.Client().UseSession(ctx, func(ctx context.Context) error {
		s := mongo.SessionFromContext(ctx)
		if err := s.StartTransaction(); err != nil {
			return err
		}
		if _, err := db.Collection("kayaks").InsertOne(ctx, bson.M{"_id": id}); err != nil {
			return err
		}
		if _, err := db.Collection("dockslips").InsertOne(ctx, bson.M{"text": id}); err != nil {
			return err
		}
		return s.CommitTransaction(ctx)
	})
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
