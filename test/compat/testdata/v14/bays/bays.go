// Package bays has handlers that claim a message, and then publish.
package bays

import "database/sql"

// A Bus sends events.
type Bus interface {
	//deliverylint:publish
	Send(bay string) error
}

// A Load is a message.
type Load struct {
	ID, Bay string
	Pallets int
}

// OnArrival does nothing but publish.
//
//deliverylint:handler
func OnArrival(db *sql.DB, bus Bus, e Load) error {
	res, err := db.Exec(`INSERT INTO handled_messages (id) VALUES ($1) ON CONFLICT DO NOTHING`, e.ID)
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n == 0 {
		return err
	}
	return bus.Send(e.Bay)
}

// OnUnload also counts the pallets.
//
//deliverylint:handler
func OnUnload(db *sql.DB, bus Bus, e Load) error {
	res, err := db.Exec(`INSERT INTO handled_messages (id) VALUES ($1) ON CONFLICT DO NOTHING`, e.ID)
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n == 0 {
		return err
	}
	return unload(db, bus, e)
}

func unload(db *sql.DB, bus Bus, e Load) error {
	if err := bus.Send(e.Bay); err != nil {
		return err
	}
	_, err := db.Exec(`UPDATE bays SET pallets = pallets + $2 WHERE id = $1`, e.Bay, e.Pallets)
	return err
}

// OnMove has two like claims. Only the first is followed by a publish.
//
//deliverylint:handler
func OnMove(db *sql.DB, bus Bus, e Load) error {
	if e.Pallets > 0 {
		res, err := db.Exec(`INSERT INTO handled_messages (id) VALUES ($1) ON CONFLICT DO NOTHING`, e.ID)
		if err != nil {
			return err
		}
		if n, err := res.RowsAffected(); err != nil || n == 0 {
			return err
		}
		return unload(db, bus, e)
	}
	res, err := db.Exec(`INSERT INTO handled_messages (id) VALUES ($1) ON CONFLICT DO NOTHING`, e.ID)
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n == 0 {
		return err
	}
	_, err = db.Exec(`UPDATE bays SET pallets = pallets + $2 WHERE id = $1`, e.Bay, e.Pallets)
	return err
}
