package state

import "testing"

func TestPatternEndsBeforeGeneratedName(t *testing.T) {
	for field, want := range map[string]string{
		"":                           "redis:rate:*",
		"value.address2":             "redis:rate:*.value.address2",
		"value.1799490403319:329389": "redis:rate:*.value",
		"value.9f86d081884c7d65.at":  "redis:rate:*.value.*.at",
		"value.1799490403.319":       "redis:rate:*.value",
		"value.0b9e1c52-7a41-4c8e-9d3f-5a6b7c8d9e0f": "redis:rate:*.value",
	} {
		if got := (Difference{Source: "redis:rate:*", Field: field}).Pattern(); got != want {
			t.Errorf("field %q: got %q, want %q", field, got, want)
		}
	}
}

func TestPatternKeepsFieldsBesideIt(t *testing.T) {
	const source = "call:POST api/pay"
	ignores := Patterns([]string{Difference{Source: source, Field: "accounts.400012345678.ref"}.Pattern()})
	if !ignores(source, "accounts.400087654321.ref") || ignores(source, "accounts.400012345678.cents") {
		t.Error("the pattern misses the reference, or selects the amount")
	}
}
