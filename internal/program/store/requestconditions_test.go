package store

import "testing"

func TestMayStopLateMessage(t *testing.T) {
	for condition, want := range map[string]bool{
		"version = :v":                                  false,
		"attribute_exists(id) AND version = :v":         false,
		"attribute_not_exists(id) OR version = :v":      false,
		"(#version = :v0 OR attribute_not_exists(#id))": false,
		"version = :v AND attribute_not_exists(done)":   true,
		"begins_with(stage, :open) AND version = :v":    true,
		"attribute_exists(pk) AND attribute_exists(sk)": false,
		"version <= :v":                                 true,
	} {
		if got := mayStopLateMessage(condition); got != want {
			t.Errorf("%s: got %t, want %t", condition, got, want)
		}
	}
}

func TestMayRejectRepeat(t *testing.T) {
	for _, test := range []struct {
		condition, update string
		want              bool
	}{
		{"stock >= :n", "", false},
		{"stock >= :n", "SET stock = stock - :n, note = :note", false},
		{"stock >= :n", "ADD stock :minus", false},
		{"#pending > :zero", "SET #pending = :zero ADD balance :n", true},
		{"hold.cents > :zero", "REMOVE hold ADD balance :n", true},
		{"attribute_exists(hold)", "REMOVE hold ADD balance :n", true},
		{"attribute_exists(note)", "SET note = :note ADD balance :n", false},
	} {
		if got := mayRejectRepeat(test.condition, parseActions(test.update, nil)); got != test.want {
			t.Errorf("%s if %s: got %t, want %t", test.update, test.condition, got, test.want)
		}
	}
}
