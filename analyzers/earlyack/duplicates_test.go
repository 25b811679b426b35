package earlyack_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/earlyack"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// TestCommitOfDuplicate checks that a failed commit loses a message only if its transaction has work.
func TestCommitOfDuplicate(t *testing.T) {
	enginetest.Broken(t, "empty transaction", category.OnFailure, `package main;
		func handle(id string) error {
			tx, err := db.Begin(); if err != nil { return err }; defer tx.Rollback()
			res, err := tx.Exec("INSERT INTO inbox (id) VALUES ($1) ON CONFLICT DO NOTHING", id); if err != nil { return err }
			if n, _ := res.RowsAffected(); n == 0 { if err := tx.Commit(); err != nil { println(err) }; return nil }
			if _, err := tx.Exec("UPDATE items SET n = n + 1 WHERE id = $1", id); err != nil { return err }
			if err := tx.Commit(); err != nil { <<return err~println(err)>> }
			return nil
		}
		func main() {
			in, _ := ch.Consume("q", "", false, false, false, false, nil)
			for d := range in { if handle(d.MessageId) != nil { d.Nack(false, true); continue }; d.Ack(false) }
		}`, earlyack.Name, earlyack.Run)
}
