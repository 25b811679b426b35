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
