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

// copyToMongoDB replaces the documents of the story by the rows of its tables.
func (w *world) copyToMongoDB() error {
	ctx := context.Background()
	for _, table := range w.variant.tables {
		collection := w.mongo.Collection(table)
		if _, err := collection.DeleteMany(ctx, bson.M{}); err != nil {
			return err
		}
		for _, row := range initialRows[table] {
			document := bson.M{"_id": row[0]}
			for i, column := range columns[table] {
				document[column] = row[i+1]
			}
			if _, err := collection.InsertOne(ctx, document); err != nil {
				return err
			}
		}
	}
	return nil
}

// copyFromMongoDB copies the documents into the tables that the checks read.
func (w *world) copyFromMongoDB() error {
	ctx := context.Background()
	for _, table := range w.variant.tables {
		if columns[table] == nil {
			continue
		}
		cursor, err := w.mongo.Collection(table).Find(ctx, bson.M{})
		if err != nil {
			return err
		}
		var documents []bson.M
		if err := cursor.All(ctx, &documents); err != nil {
			return err
		}
		if _, err := w.db.Exec("DELETE FROM " + table); err != nil {
			return err
		}
		for _, d := range documents {
			row := []any{d["_id"]}
			for _, column := range columns[table] {
				if at, ok := d[column].(bson.DateTime); ok {
					d[column] = at.Time()
				}
				row = append(row, d[column])
			}
			if err := w.insert(table, row); err != nil {
				return err
			}
		}
	}
	return nil
}
