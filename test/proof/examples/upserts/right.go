//go:build ignore

package upserts

import (
	"context"
	"encoding/json"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"gorm.io/gorm/clause"
)

var earlierStates = map[string]string{"s0": "{s-1}", "s1": "{s-1,s0}", "s2": "{s-1,s0,s1}"}

func (t *Tracker) trackHaul(ctx context.Context, data []byte) error {
	var e versioned
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	//example:begin version-upsert/sql
	// id is a unique key, and the version is never NULL.
	_, err := t.DB.ExecContext(ctx, `INSERT INTO hauls (id, status, version) VALUES ($1, $2, $3)
		ON CONFLICT (id) DO UPDATE SET status = EXCLUDED.status, version = EXCLUDED.version
		WHERE hauls.version < EXCLUDED.version`, e.Order, e.Status, e.Version)
	return err // nil for a late message, which changes no row
	//example:end
}

func (t *Tracker) trackDocket(ctx context.Context, data []byte) error {
	var e statusChanged
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	//example:begin states-upsert/sql
	// id is a unique key. earlierStates holds all states that come before each, since a message may overtake
	// several others. Its values are array literals, such as "{new,paid}", which every driver accepts.
	_, err := t.DB.ExecContext(ctx, `INSERT INTO dockets (id, status) VALUES ($1, $2)
		ON CONFLICT (id) DO UPDATE SET status = EXCLUDED.status
		WHERE dockets.status = ANY($3)`, e.Order, e.Status, earlierStates[e.Status])
	return err // nil for a late message, which changes no row
	//example:end
}

func (t *Tracker) trackThermostat(ctx context.Context, data []byte) error {
	var e measured
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	//example:begin time-upsert/sql
	// id is a unique key, and the time is never NULL.
	_, err := t.DB.ExecContext(ctx, `INSERT INTO thermostats (id, reading, measured_at) VALUES ($1, $2, $3)
		ON CONFLICT (id) DO UPDATE SET reading = EXCLUDED.reading, measured_at = EXCLUDED.measured_at
		WHERE thermostats.measured_at < EXCLUDED.measured_at`, e.Meter, e.Reading, e.At)
	return err // nil for a late message, which changes no row
	//example:end
}

func (t *Tracker) trackShuttle(ctx context.Context, data []byte) error {
	var e versioned
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	//example:begin version-upsert/gorm
	// The version is never NULL. A late message changes no row, which is no error.
	return t.ORM.WithContext(ctx).Clauses(clause.OnConflict{
		Columns:   []clause.Column{{Name: "id"}},
		DoUpdates: clause.AssignmentColumns([]string{"status", "version"}),
		Where:     clause.Where{Exprs: []clause.Expression{clause.Expr{SQL: "shuttles.version < excluded.version"}}},
	}).Create(&Shuttle{ID: e.Order, Status: e.Status, Version: e.Version}).Error
	//example:end
}

func (t *Tracker) trackJourney(ctx context.Context, data []byte) error {
	var e versioned
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	//example:begin version-upsert/mongo
	// The filter needs _id. Without a unique key, a late message would add a second document.
	journeys := t.Documents.Collection("journeys")
	filter := bson.M{"_id": e.Order, "version": bson.M{"$not": bson.M{"$gte": e.Version}}}
	update := bson.M{"$set": bson.M{"status": e.Status, "version": e.Version}}
	_, err := journeys.UpdateOne(ctx, filter, update, options.UpdateOne().SetUpsert(true))
	if mongo.IsDuplicateKeyError(err) { // the document is newer, or another delivery has just created it
		_, err = journeys.UpdateOne(ctx, filter, update)
	}
	return err // nil for a late message, which changes nothing
	//example:end
}
