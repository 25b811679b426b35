package publishoutsidetx

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestTiers(t *testing.T) {
	direct := `func Do(id string) error { if err := save(id); err != nil { return err }; <<return send(id)~if send(id) != nil { println() }; return nil>> }`
	inTx := `func Do(id string) error {
		tx, _ := db.Begin()
		if _, err := tx.Exec("DELETE FROM carts WHERE id = $1", id); err != nil { return err }
		if err := send(id); err != nil { return err }
		<<~if _, err := tx.Exec("DELETE FROM items WHERE id = $1", id); err != nil { return err }>>
		return tx.Commit()
	}`
	enginetest.NearMiss(t, "dual-write warning", direct, outcomes)
	enginetest.NearMiss(t, "inside-tx warning", inTx, outcomes)
}
