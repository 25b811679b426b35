// Package updates has updates whose values are nested in a document or added by a helper.
package updates

import (
	"context"
	"time"

	"github.com/hibiken/asynq"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"gorm.io/gorm"
)

type Parcel struct {
	ID, Status string
	SeenAt     time.Time
}

func update(db *gorm.DB, id, status string, values map[string]any) error {
	values["status"] = status
	return db.Model(&Parcel{}).Where("id = ?", id).Updates(values).Error // want unguarded "status"
}

func Listen(mux *asynq.ServeMux, db *gorm.DB, plans *mongo.Collection) {
	mux.HandleFunc("parcel", func(_ context.Context, t *asynq.Task) error {
		return update(db, t.Type(), string(t.Payload()), map[string]any{"seen_at": time.Now()})
	})
	mux.HandleFunc("plan", func(ctx context.Context, t *asynq.Task) error {
		_, err := plans.UpdateOne(ctx, bson.M{"_id": t.Type()}, bson.M{"$set": bson.M{"status": string(t.Payload()), "updatedAt": time.Now()}}) // want unguarded "status"
		return err
	})
	mux.HandleFunc("touch", func(ctx context.Context, t *asynq.Task) error {
		_, err := plans.UpdateOne(ctx, bson.M{"_id": t.Type()}, bson.D{{Key: "$set", Value: bson.D{{Key: "updatedAt", Value: time.Now()}}}})
		return err
	})
}
