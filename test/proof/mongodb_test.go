package proof_test

import (
	"context"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
)

// initiateMongoDB makes a new server the primary of its replica set, and returns a client.
func initiateMongoDB(t *testing.T, address string) *mongo.Client {
	t.Helper()
	connect := func(o *options.ClientOptions) *mongo.Client {
		client, err := mongo.Connect(o.SetHosts([]string{address}))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { client.Disconnect(context.Background()) })
		return client
	}
	config := bson.M{"_id": "test", "members": bson.A{bson.M{"_id": 0, "host": address}}}
	if err := connect(options.Client().SetDirect(true)).Database("admin").RunCommand(t.Context(), bson.M{"replSetInitiate": config}).Err(); err != nil {
		t.Fatal(err)
	}
	return connect(options.Client().SetReplicaSet("test")) // this one waits for the election
}

func (w *world) resetMongoDB(entities int) error {
	documents := map[string][]bson.M{"deliveries": {{"_id": entity(0), "version": -1}}, "journeys": nil, "handled": nil, "receipts": nil, "outbox": nil}
	for i := range entities {
		documents["wallets"] = append(documents["wallets"], bson.M{"_id": entity(i), "cents": 0})
	}
	for name, initial := range documents {
		_, err := w.mongo.Collection(name).DeleteMany(context.Background(), bson.M{})
		if err == nil && initial != nil {
			_, err = w.mongo.Collection(name).InsertMany(context.Background(), initial)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// mirrorMongoDB copies the documents into the tables that the checks read.
func (w *world) mirrorMongoDB() error {
	ctx := context.Background()
	for _, c := range []struct{ collection, field, statement string }{
		{"wallets", "cents", "UPDATE accounts SET cents = $2 WHERE id = $1"},
		{"deliveries", "version", "UPDATE shipments SET version = $2 WHERE id = $1"},
		{"journeys", "version", "INSERT INTO hauls VALUES ($1, '', $2)"},
		{"receipts", "cents", "INSERT INTO payments VALUES ($1, 'shop', $2)"},
	} {
		cursor, err := w.mongo.Collection(c.collection).Find(ctx, bson.M{})
		if err != nil {
			return err
		}
		var documents []bson.M
		if err := cursor.All(ctx, &documents); err != nil {
			return err
		}
		for _, d := range documents {
			if _, err := w.db.Exec(c.statement, d["_id"], d[c.field]); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *world) mongoOutboxIsEmpty() (bool, error) {
	n, err := w.mongo.Collection("outbox").CountDocuments(context.Background(), bson.M{})
	return n == 0, err
}
