// Package replays consumes with auto-commit, so a crash replays recent messages.
package replays

import (
	"context"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/uptrace/bun"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"gorm.io/gorm"
)

type Crossing struct {
	ID    uint
	Plate string
}

type Toll struct {
	Plate string `bun:",pk"`
	Cents int
}

type Bridge struct {
	orm  *gorm.DB
	bun  *bun.DB
	docs *mongo.Database
}

func (b *Bridge) Run(ctx context.Context) error {
	if err := b.orm.AutoMigrate(&Crossing{}); err != nil {
		return err
	}
	r := kafka.NewReader(kafka.ReaderConfig{GroupID: "bridge", CommitInterval: time.Second})
	for {
		m, err := r.ReadMessage(ctx)
		if err != nil {
			return err
		}
		switch plate := string(m.Value); m.Topic {
		case "crossed":
			b.orm.Save(&Crossing{Plate: plate}) // want no-dedupe "inserts into"
		case "charged":
			b.bun.NewInsert().Model(&Toll{plate, 250}).On("CONFLICT (plate) DO UPDATE").Set("cents = toll.cents + EXCLUDED.cents").Exec(ctx) // want no-dedupe "adds to"
		case "repriced":
			b.orm.Exec("UPDATE fares_cache SET cents = cents + 10 WHERE plate = ?", plate) // want no-dedupe "adds to fares_cache"
		case "fined":
			b.rightClaim(ctx, string(m.Key), plate)
		case "towed":
			b.rightStampedClaim(ctx, string(m.Key), plate)
		}
	}
}

func (b *Bridge) rightClaim(ctx context.Context, id, plate string) error {
	res, err := b.docs.Collection("tickets").UpdateOne(ctx, bson.M{"_id": id}, bson.M{"$setOnInsert": bson.M{"plate": plate}}, options.UpdateOne().SetUpsert(true))
	if err != nil || res.UpsertedCount == 0 {
		return err
	}
	_, err = b.docs.Collection("drivers").UpdateOne(ctx, bson.M{"_id": plate}, bson.M{"$inc": bson.M{"owed": 50}})
	return err
}

// Only the filter of this claim names the message.
func (b *Bridge) rightStampedClaim(ctx context.Context, id, plate string) error {
	res, err := b.docs.Collection("tows").UpdateOne(ctx, bson.M{"_id": id}, bson.M{"$setOnInsert": bson.M{"at": time.Now()}}, options.UpdateOne().SetUpsert(true))
	if err != nil || res.UpsertedCount == 0 {
		return err
	}
	_, err = b.docs.Collection("drivers").UpdateOne(ctx, bson.M{"_id": plate}, bson.M{"$inc": bson.M{"owed": 200}})
	return err
}

// Count has no CommitInterval, so ReadMessage returns only messages that are committed.
func (b *Bridge) Count(ctx context.Context) error {
	r := kafka.NewReader(kafka.ReaderConfig{GroupID: "count"})
	for {
		m, err := r.ReadMessage(ctx)
		if err != nil {
			return err
		}
		b.orm.Exec("UPDATE lanes SET cars = cars + 1 WHERE id = ?", string(m.Key))            // verdict auto-ack-replay
		b.orm.Exec("UPDATE lanes SET tolls = tolls + ? WHERE id = ?", m.Value, string(m.Key)) // want no-dedupe "adds to"
	}
}
