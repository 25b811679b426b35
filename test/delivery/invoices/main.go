// Command invoices is an invented service on MySQL and GORM, with a fixed address for each server. It
// migrates its database as it starts, stores an invoice for each request, and has a relay that mails it.
//
// Usage:
//
//	invoices right|marks-first
package main

import (
	"errors"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"gorm.io/driver/mysql"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
	"gorm.io/gorm/logger"
)

type invoice struct {
	gorm.Model
	Number string `gorm:"size:20;uniqueIndex"`
}

type outboxEvent struct {
	ID     uint
	Number string
	SentAt *time.Time
}

var variant = os.Args[1]

func main() {
	db, err := gorm.Open(mysql.Open("billing:secret@tcp(db.test:3306)/billing?parseTime=true&tls=true&charset=utf8mb4"), &gorm.Config{Logger: logger.Discard})
	if err == nil {
		err = db.AutoMigrate(&invoice{}, &outboxEvent{})
	}
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		for range time.Tick(200 * time.Millisecond) {
			if err := relay(db); err != nil {
				log.Print(err)
			}
		}
	}()
	log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if number, err := io.ReadAll(r.Body); err != nil || store(db, string(number)) != nil {
			w.WriteHeader(http.StatusInternalServerError)
		}
	})))
}

func store(db *gorm.DB, number string) error {
	return db.Transaction(func(tx *gorm.DB) error {
		if err := tx.Create(&invoice{Number: number}).Error; err != nil {
			return err
		}
		return tx.Create(&outboxEvent{Number: number}).Error
	})
}

func relay(db *gorm.DB) error {
	var e outboxEvent
	err := db.Transaction(func(tx *gorm.DB) error {
		if res := tx.Clauses(clause.Locking{Strength: "UPDATE", Options: "SKIP LOCKED"}).Where("sent_at IS NULL").Limit(1).Find(&e); res.RowsAffected == 0 {
			return res.Error
		}
		if variant != "marks-first" {
			if err := mail(e); err != nil {
				return err
			}
		}
		return tx.Model(&e).Update("sent_at", time.Now()).Error
	})
	if variant == "marks-first" && err == nil && e.ID != 0 {
		return mail(e)
	}
	return err
}

func mail(e outboxEvent) error {
	request, err := http.NewRequest("POST", "https://mail.test/mails", strings.NewReader(e.Number))
	if err != nil {
		return err
	}
	request.Header.Set("Idempotency-Key", e.Number)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	if response.Body.Close(); response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	return nil
}
