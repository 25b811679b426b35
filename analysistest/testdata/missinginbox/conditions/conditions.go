// Package conditions has increments that a condition elsewhere makes idempotent,
// and similar ones that it does not.
package conditions

import (
	"context"
	"encoding/json"

	amqp "github.com/rabbitmq/amqp091-go"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"gorm.io/gorm"
)

type Event struct {
	ID, Status string
	N          int
}

type Parcel struct {
	ID, Status     string
	Total, Version int
}

type Service struct {
	db   *gorm.DB
	docs *mongo.Collection
}

func consume(ctx context.Context, ch *amqp.Channel, handle func(context.Context, Event) error) {
	deliveries, _ := ch.Consume("parcels", "", false, false, false, false, nil)
	for d := range deliveries {
		var e Event
		if json.Unmarshal(d.Body, &e) == nil && handle(ctx, e) == nil {
			_ = d.Ack(false)
		}
	}
}

func (s *Service) Start(ctx context.Context, ch *amqp.Channel) {
	go consume(ctx, ch, s.countedTransition)
	go consume(ctx, ch, s.uncountedTransition)
	go consume(ctx, ch, s.transitionInMap)
	go consume(ctx, ch, s.guardedMethod)
	go consume(ctx, ch, s.branchOnMessage)
	go consume(ctx, ch, s.keyFromMigration)
	go consume(ctx, ch, s.listOfMessages)
	go consume(ctx, ch, s.documentTransition)
	go consume(ctx, ch, s.documentBound)
}

func (s *Service) countedTransition(_ context.Context, e Event) error {
	return s.db.Transaction(func(tx *gorm.DB) error {
		if ok, err := ship(tx, e); !ok {
			return err
		}
		return tx.Exec("UPDATE shelves SET n = n + ? WHERE id = ?", e.N, e.ID).Error
	})
}

func (s *Service) uncountedTransition(_ context.Context, e Event) error {
	return s.db.Transaction(func(tx *gorm.DB) error {
		if err := tx.Model(&Parcel{}).Where("id = ? AND status = ?", e.ID, "new").Update("status", "sent").Error; err != nil {
			return err
		}
		return tx.Exec("UPDATE shelves SET n = n + ? WHERE id = ?", e.N, e.ID).Error // want no-dedupe "adds"
	})
}

func (s *Service) transitionInMap(_ context.Context, e Event) error {
	return s.db.Model(&Parcel{}).Where("id = ? AND status = ?", e.ID, "new").
		Updates(map[string]any{"status": "sent", "total": gorm.Expr("total + ?", e.N)}).Error
}

func (s *Service) guardedMethod(_ context.Context, e Event) error {
	var p Parcel
	if err := s.db.First(&p, "id = ?", e.ID).Error; err != nil {
		return err
	}
	p.weigh(e.N)
	return s.db.Save(&p).Error
}

func (s *Service) branchOnMessage(_ context.Context, e Event) error {
	var p Parcel
	if err := s.db.First(&p, "id = ?", e.ID).Error; err != nil {
		return err
	}
	if e.N > 0 {
		p.Total += e.N
	}
	return s.db.Save(&p).Error // want no-dedupe "adjusts"
}

func (s *Service) keyFromMigration(_ context.Context, e Event) error {
	return s.db.Transaction(func(tx *gorm.DB) error {
		if err := tx.Create(&Waybill{Ref: e.ID}).Error; err != nil {
			return err
		}
		return tx.Exec("UPDATE shelves SET n = n + ? WHERE id = ?", e.N, e.ID).Error
	})
}

func (s *Service) listOfMessages(ctx context.Context, e Event) error {
	_, err := s.docs.UpdateOne(ctx, bson.M{"applied": bson.M{"$ne": e.ID}}, bson.M{"$inc": bson.M{"n": e.N}, "$push": bson.M{"applied": e.ID}})
	return err
}

func (s *Service) documentTransition(ctx context.Context, e Event) error {
	_, err := s.docs.UpdateOne(ctx, bson.M{"_id": e.ID, "status": "new"}, bson.M{"$inc": bson.M{"n": e.N}, "$set": bson.M{"status": "sent"}})
	return err
}

func (s *Service) documentBound(ctx context.Context, e Event) error {
	_, err := s.docs.UpdateOne(ctx, bson.M{"n": bson.M{"$gte": e.N}}, bson.M{"$inc": bson.M{"n": -e.N}, "$set": bson.M{"status": "sent"}}) // want no-dedupe "adds"
	return err
}

const Schema = "CREATE TABLE waybills (id serial PRIMARY KEY, ref text UNIQUE)"

type Waybill struct {
	ID  uint
	Ref string
}

func ship(tx *gorm.DB, e Event) (bool, error) {
	r := tx.Model(&Parcel{}).Where("id = ? AND status = ?", e.ID, "new").Updates(map[string]any{"status": "sent"})
	return r.RowsAffected > 0, r.Error
}

func (p *Parcel) weigh(n int) {
	if p.Status != "weighed" {
		p.Status = "weighed"
		p.Total += n
	}
}
