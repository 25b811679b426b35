package upserts

import (
	"context"
	"encoding/json"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"gorm.io/gorm/clause"
)

func (t *Tracker) trackHaul(ctx context.Context, data []byte) error {
	var e versioned
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	_, err := t.DB.ExecContext(ctx, `INSERT INTO hauls (id, status, version) VALUES ($1, $2, $3)
		ON CONFLICT (id) DO UPDATE SET status = EXCLUDED.status, version = EXCLUDED.version`, e.Order, e.Status, e.Version)
	return err
}

func (t *Tracker) trackDocket(ctx context.Context, data []byte) error {
	var e statusChanged
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	_, err := t.DB.ExecContext(ctx, `INSERT INTO dockets (id, status) VALUES ($1, $2)
		ON CONFLICT (id) DO UPDATE SET status = EXCLUDED.status`, e.Order, e.Status)
	return err
}

func (t *Tracker) trackThermostat(ctx context.Context, data []byte) error {
	var e measured
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	_, err := t.DB.ExecContext(ctx, `INSERT INTO thermostats (id, reading, measured_at) VALUES ($1, $2, $3)
		ON CONFLICT (id) DO UPDATE SET reading = EXCLUDED.reading, measured_at = EXCLUDED.measured_at
		WHERE thermostats.measured_at < EXCLUDED.measured_at`, e.Meter, e.Reading, time.Now())
	return err
}

func (t *Tracker) trackShuttle(ctx context.Context, data []byte) error {
	var e versioned
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	return t.ORM.WithContext(ctx).Clauses(clause.OnConflict{
		Columns:   []clause.Column{{Name: "id"}},
		DoUpdates: clause.AssignmentColumns([]string{"status", "version"}),
	}).Create(&Shuttle{ID: e.Order, Status: e.Status, Version: e.Version}).Error
}

func (t *Tracker) trackJourney(ctx context.Context, data []byte) error {
	var e versioned
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	update := bson.M{"$set": bson.M{"status": e.Status, "version": e.Version}}
	_, err := t.Documents.Collection("journeys").UpdateOne(ctx, bson.M{"_id": e.Order}, update, options.UpdateOne().SetUpsert(true))
	return err
}
