// Package telemetry stores events in the background.
package telemetry

import "database/sql"

// Tracker queues events.
type Tracker struct {
	db     *sql.DB
	events chan []byte
}

// Track queues an event.
func (t *Tracker) Track(event []byte) {
	_ = t.db.QueryRow(`SELECT 1`)
	t.events <- event
}

// Run stores the events.
func (t *Tracker) Run() {
	for event := range t.events {
		_, _ = t.db.Exec(`INSERT INTO funnel (body) VALUES ($1)`, event)
	}
}
