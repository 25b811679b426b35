// Command services takes the URL of a database, a table, and messages, which it gives to the handler of that table.
// Each handler has another form of a write that ignores the order of the messages.
package main

import (
	"database/sql"
	"encoding/json"
	"log"
	"os"
	"time"

	"gorm.io/driver/postgres"
	"gorm.io/gorm"
)

var (
	db  *sql.DB
	orm *gorm.DB
)

type BinUpdated struct {
	ID, Status string
	Version    int64 `json:",omitempty"`
}

// The table has no column for the version.
//
//deliverylint:handler ack=return on-error=redeliver message=0
func onBin(e BinUpdated) error {
	_, err := db.Exec("UPDATE bins SET status = $2 WHERE id = $1", e.ID, e.Status)
	return err
}

type CrateUpdated struct {
	ID, Status string
	Version    int64
}

// A new row has the version 0.
//
//deliverylint:handler ack=return on-error=redeliver message=0
func onCrate(e CrateUpdated) error {
	_, err := db.Exec("UPDATE crates SET status = $2, version = $3 WHERE id = $1", e.ID, e.Status, e.Version)
	return err
}

type DrumUpdated struct {
	ID, Status string
	Version    int64
}

// A new row has no version.
//
//deliverylint:handler ack=return on-error=redeliver message=0
func onDrum(e DrumUpdated) error {
	_, err := db.Exec(`INSERT INTO drums (id, status, version) VALUES ($1, $2, $3)
		ON CONFLICT (id) DO UPDATE SET status = EXCLUDED.status, version = EXCLUDED.version`, e.ID, e.Status, e.Version)
	return err
}

type PalletUpdated struct {
	ID, Status string
	Version    int64
}

//deliverylint:handler ack=return on-error=redeliver message=0
func onPallet(e PalletUpdated) error {
	return orm.Table("pallets").Where("id = ?", e.ID).Updates(map[string]any{"status": e.Status, "version": e.Version}).Error
}

type Sack struct {
	ID, Status string
	Version    int64
}

type SackUpdated struct {
	ID, Status string
	Version    int64
}

//deliverylint:handler ack=return on-error=redeliver message=0
func onSack(e SackUpdated) error {
	return orm.Transaction(func(tx *gorm.DB) error {
		var sack Sack
		if err := tx.First(&sack, "id = ?", e.ID).Error; err != nil {
			return err
		}
		sack.Status = e.Status
		sack.Version = e.Version
		return tx.Save(&sack).Error
	})
}

type VanUpdated struct {
	ID, Status string
	OccurredAt time.Time
}

type van struct {
	id, status string
	seenAt     time.Time
}

// The time reaches its column through a struct, under another name.
//
//deliverylint:handler ack=return on-error=redeliver message=0
func onVan(e VanUpdated) error {
	return saveVan(van{id: e.ID, status: e.Status, seenAt: e.OccurredAt.UTC()})
}

func saveVan(v van) error {
	_, err := db.Exec("UPDATE vans SET status = $2, seen_at = $3 WHERE id = $1", v.id, v.status, v.seenAt)
	return err
}

func main() {
	var err error
	if orm, err = gorm.Open(postgres.Open(os.Args[1])); err != nil {
		log.Fatal(err)
	}
	if db, err = orm.DB(); err != nil {
		log.Fatal(err)
	}
	handlers := map[string]func(string) error{
		"bins": decoding(onBin), "crates": decoding(onCrate), "drums": decoding(onDrum),
		"pallets": decoding(onPallet), "sacks": decoding(onSack), "vans": decoding(onVan),
	}
	for _, message := range os.Args[3:] {
		if err := handlers[os.Args[2]](message); err != nil {
			log.Fatal(err)
		}
	}
}

func decoding[E any](handle func(E) error) func(string) error {
	return func(message string) error {
		var e E
		if err := json.Unmarshal([]byte(message), &e); err != nil {
			return err
		}
		return handle(e)
	}
}
