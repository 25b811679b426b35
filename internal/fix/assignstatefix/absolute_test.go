package assignstatefix

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

func TestRelativeColumnIsNamed(t *testing.T) {
	for column, want := range map[string]string{
		"stock":             "the new value of the column stock depends",
		facts.UnnamedColumn: "the new value of a column depends",
	} {
		if err := checkAbsolute(column); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
