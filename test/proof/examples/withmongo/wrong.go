package withmongo

import (
	"context"
	"encoding/json"

	"go.mongodb.org/mongo-driver/v2/bson"
)

func (s *Shop) credit(ctx context.Context, data []byte) error {
	var e credited
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	_, err := s.db.Collection("wallets").UpdateOne(ctx, bson.M{"_id": e.Account}, bson.M{"$inc": bson.M{"cents": e.Cents}})
	return err
}

func (s *Shop) track(ctx context.Context, data []byte) error {
	var e statusChanged
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	_, err := s.db.Collection("deliveries").UpdateOne(ctx,
		bson.M{"_id": e.Order},
		bson.M{"$set": bson.M{"status": e.Status, "version": e.Version}})
	return err
}

// Pay stores the payment of an order.
func (s *Shop) Pay(ctx context.Context, id string) error {
	_, err := s.db.Collection("receipts").InsertOne(ctx, bson.M{"_id": id, "cents": 100})
	if err != nil {
		return err
	}
	_, err = s.js.Publish(ctx, "orders.paid", []byte(id))
	return err
}

// Relay has nothing to send.
func (s *Shop) Relay(context.Context) error { return nil }
