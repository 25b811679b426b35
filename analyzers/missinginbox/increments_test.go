package missinginbox_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/analyzers/missinginbox"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// TestErrorNeedsAmountOfMessage checks that the same write is only a warning if it adds another value.
func TestErrorNeedsAmountOfMessage(t *testing.T) {
	for name, body := range map[string]string{
		"statement": `db.Exec("UPDATE wallets SET balance = balance + $2 WHERE id = $1", id, amount)`,
		"upsert":    `db.Exec("INSERT INTO wallets (id, balance) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET balance = wallets.balance + EXCLUDED.balance", id, amount)`,
		"sum": `var old int; db.QueryRow("SELECT balance FROM wallets WHERE id = $1", id).Scan(&old)
			db.Exec("UPDATE wallets SET balance = $2 WHERE id = $1", id, old+amount)`,
		"entity": `var w Wallet; new(gorm.DB).First(&w, id); w.Balance += amount; new(gorm.DB).Save(&w)`,
	} {
		for amount, want := range map[string]finding.Tier{"n": finding.Error, "fee": finding.Warning} {
			src := `type Wallet struct{ ID string; Balance int }
				func apply(id string, n int) error {
					var fee int
					db.QueryRow("SELECT fee FROM plans").Scan(&fee)
					amount := ` + amount + "; " + body + "; return nil }" + receiver
			if got := missinginbox.Check(enginetest.Build(t, src).Result, nil); len(got) != 1 || got[0].Tier != want {
				t.Errorf("%s adds %s: got %v, want one %s", name, amount, got, want)
			}
		}
	}
}
