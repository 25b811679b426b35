package phrase

import "testing"

func TestFirstCharacter(t *testing.T) {
	for lower, upper := range map[string]string{"": "", "orderID": "OrderID", "événement": "Événement", "注文": "注文"} {
		if got := UpperFirst(lower); got != upper {
			t.Errorf("UpperFirst(%q) = %q, want %q", lower, got, upper)
		}
		if got := LowerFirst(upper); got != lower {
			t.Errorf("LowerFirst(%q) = %q, want %q", upper, got, lower)
		}
	}
}
