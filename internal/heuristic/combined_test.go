package heuristic

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/sqltext"
)

func TestAttemptLog(t *testing.T) {
	for columns, want := range map[string]string{
		"id attempt_no":    "attempt_no",
		"id error sent_at": "error",
		"id error":         "",
		"id sent_at":       "",
	} {
		if got := AttemptLog(strings.Fields(columns)).Name; got != want {
			t.Errorf("AttemptLog(%s) matches %q, want %q", columns, got, want)
		}
	}
}

func TestConditionPreventsRepeat(t *testing.T) {
	for where, want := range map[string]bool{
		"last_event <> $2":   true,
		"status = 'open'":    true,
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
