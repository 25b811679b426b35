// Package obligations breaks a version guard in each store, one obligation at a time.
package obligations

import (
	"context"
	"encoding/json"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
)

type Gate struct {
	ID, Status string
	Version    int64
}

type Changed Gate

type Stores struct {
	db   *gorm.DB
	docs *mongo.Collection
}

func (s *Stores) filterRight(ctx context.Context, e Changed) error {
	v := e.Version
	_, err := s.docs.UpdateOne(ctx, bson.M{"_id": e.ID, "version": bson.M{"$lt": v}}, bson.M{"$set": bson.M{"status": e.Status, "version": v}})
	return err
}

func (s *Stores) filterReversed(ctx context.Context, e Changed) error {
	v := e.Version
	_, err := s.docs.UpdateOne(ctx, bson.M{"_id": e.ID, "version": bson.M{"$gt": v}}, bson.M{"$set": bson.M{"status": e.Status, "version": v}}) // want unguarded "wrong way round"
	return err
}

func (s *Stores) filterArrival(ctx context.Context, e Changed) error {
	v := time.Now().Unix()
	_, err := s.docs.UpdateOne(ctx, bson.M{"_id": e.ID, "version": bson.M{"$lt": v}}, bson.M{"$set": bson.M{"status": e.Status, "version": v}}) // want unguarded "time of arrival"
	return err
}

func (s *Stores) nestedRight(ctx context.Context, e Changed) error {
	v := e.Version
	newer := bson.A{bson.M{"version": bson.M{"$exists": false}}, bson.M{"version": bson.D{{Key: "$lt", Value: v}}}}
	_, err := s.docs.UpdateOne(ctx, bson.M{"_id": e.ID, "$or": newer}, bson.M{"$set": bson.M{"status": e.Status, "version": v}})
	return err
}

func (s *Stores) nestedReversed(ctx context.Context, e Changed) error {
	v := e.Version
	newer := bson.A{bson.M{"version": bson.M{"$exists": false}}, bson.M{"version": bson.D{{Key: "$gt", Value: v}}}}
	_, err := s.docs.UpdateOne(ctx, bson.M{"_id": e.ID, "$or": newer}, bson.M{"$set": bson.M{"status": e.Status, "version": v}}) // want unguarded "wrong way round"
	return err
}

func (s *Stores) nestedArrival(ctx context.Context, e Changed) error {
	v := time.Now().Unix()
	newer := bson.A{bson.M{"version": bson.M{"$exists": false}}, bson.M{"version": bson.D{{Key: "$lt", Value: v}}}}
	_, err := s.docs.UpdateOne(ctx, bson.M{"_id": e.ID, "$or": newer}, bson.M{"$set": bson.M{"status": e.Status, "version": v}}) // want unguarded "time of arrival"
	return err
}

func (s *Stores) builderRight(ctx context.Context, e Changed) error {
	v := e.Version
	return s.db.Model(&Gate{}).Where("id = ? AND version < ?", e.ID, v).Updates(map[string]any{"status": e.Status, "version": v}).Error
}

func (s *Stores) builderReversed(ctx context.Context, e Changed) error {
	v := e.Version
	return s.db.Model(&Gate{}).Where("id = ? AND version > ?", e.ID, v).Updates(map[string]any{"status": e.Status, "version": v}).Error // want unguarded "wrong way round"
}

func (s *Stores) builderArrival(ctx context.Context, e Changed) error {
	v := time.Now().Unix()
	return s.db.Model(&Gate{}).Where("id = ? AND version < ?", e.ID, v).Updates(map[string]any{"status": e.Status, "version": v}).Error // want unguarded "time of arrival"
}

func (s *Stores) upsertRight(ctx context.Context, e Changed) error {
	v := e.Version
	newer := clause.Where{Exprs: []clause.Expression{clause.Expr{SQL: "gates.version < excluded.version"}}}
	return s.db.Clauses(clause.OnConflict{UpdateAll: true, Where: newer}).Create(&Gate{ID: e.ID, Status: e.Status, Version: v}).Error
}

func (s *Stores) upsertReversed(ctx context.Context, e Changed) error {
	v := e.Version
	newer := clause.Where{Exprs: []clause.Expression{clause.Expr{SQL: "gates.version > excluded.version"}}}
	return s.db.Clauses(clause.OnConflict{UpdateAll: true, Where: newer}).Create(&Gate{ID: e.ID, Status: e.Status, Version: v}).Error // want unguarded "wrong way round"
}

func (s *Stores) upsertArrival(ctx context.Context, e Changed) error {
	v := time.Now().Unix()
	newer := clause.Where{Exprs: []clause.Expression{clause.Expr{SQL: "gates.version < excluded.version"}}}
	return s.db.Clauses(clause.OnConflict{UpdateAll: true, Where: newer}).Create(&Gate{ID: e.ID, Status: e.Status, Version: v}).Error // want unguarded "time of arrival"
}

func (s *Stores) entityRight(ctx context.Context, e Changed) error {
	v := e.Version
	return s.db.Transaction(func(tx *gorm.DB) error {
		var g Gate
		if err := tx.Clauses(clause.Locking{Strength: "UPDATE"}).First(&g, "id = ?", e.ID).Error; err != nil {
			return err
		}
		if v < g.Version {
			return nil
		}
		g.Status, g.Version = e.Status, v
		return tx.Save(&g).Error
	})
}

func (s *Stores) entityReversed(ctx context.Context, e Changed) error {
	v := e.Version
	return s.db.Transaction(func(tx *gorm.DB) error {
		var g Gate
		if err := tx.Clauses(clause.Locking{Strength: "UPDATE"}).First(&g, "id = ?", e.ID).Error; err != nil {
			return err
		}
		if v > g.Version {
			return nil
		}
		g.Status, g.Version = e.Status, v // want unguarded "wrong way round"
		return tx.Save(&g).Error
	})
}

func (s *Stores) entityArrival(ctx context.Context, e Changed) error {
	v := time.Now().Unix()
	return s.db.Transaction(func(tx *gorm.DB) error {
		var g Gate
		if err := tx.Clauses(clause.Locking{Strength: "UPDATE"}).First(&g, "id = ?", e.ID).Error; err != nil {
			return err
		}
		if v < g.Version {
			return nil
		}
		g.Status, g.Version = e.Status, v // want unguarded "time of arrival"
		return tx.Save(&g).Error
	})
}

func (s *Stores) entityUnlocked(ctx context.Context, e Changed) error {
	v := e.Version
	return s.db.Transaction(func(tx *gorm.DB) error {
		var g Gate
		if err := tx.First(&g, "id = ?", e.ID).Error; err != nil {
			return err
		}
		if v < g.Version {
			return nil
		}
		g.Status, g.Version = e.Status, v // want unguarded "without locking"
		return tx.Save(&g).Error
	})
}

func (s *Stores) Consume(ctx context.Context, in <-chan amqp.Delivery) {
	routes := map[string]func(context.Context, Changed) error{
		"filterRight":     s.filterRight,
		"filterReversed":  s.filterReversed,
		"filterArrival":   s.filterArrival,
		"nestedRight":     s.nestedRight,
		"nestedReversed":  s.nestedReversed,
		"nestedArrival":   s.nestedArrival,
		"builderRight":    s.builderRight,
		"builderReversed": s.builderReversed,
		"builderArrival":  s.builderArrival,
		"upsertRight":     s.upsertRight,
		"upsertReversed":  s.upsertReversed,
		"upsertArrival":   s.upsertArrival,
		"entityRight":     s.entityRight,
		"entityReversed":  s.entityReversed,
		"entityArrival":   s.entityArrival,
		"entityUnlocked":  s.entityUnlocked,
	}
	for d := range in {
		var e Changed
		if json.Unmarshal(d.Body, &e) != nil || routes[d.Type](ctx, e) != nil {
			d.Nack(false, true)
			continue
		}
		d.Ack(false)
	}
}
