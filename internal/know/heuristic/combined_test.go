package heuristic

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

func TestConditionPreventsRepeat(t *testing.T) {
	for where, want := range map[string]bool{
		"last_event <> $2":   true,
		"status = 'open'":    false,
		"status = 'ACTIVE'":  false,
		"stock >= $1":        false,
		"owner = $2":         false,
		"deleted_at IS NULL": false,
	} {
		s := sqltext.ParseText("UPDATE items SET stock = stock - $1 WHERE " + where)[0]
		if got := ConditionPreventsRepeat(s.Set, s.Compared); got != want {
			t.Errorf("WHERE %s: got %t, want %t", where, got, want)
		}
	}
}
