package report

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
)

func TestOnlyThreeMajorGapsArePrinted(t *testing.T) {
	major := deliverylint.Gap{Major: true, Message: strings.Repeat("long ", 40), Settings: "functions:\n  a\n  b\n"}
	list := []deliverylint.Gap{{Message: "minor"}, major, major, major, major}
	var brief, full strings.Builder
	WriteGaps(&brief, list, Options{})
	if got := brief.String(); strings.Count(got, "not checked:") != 3 || strings.Count(got, "\n") != 6 || strings.Contains(got, "minor") {
		t.Errorf("got\n%swant three major gaps of two lines", got)
	}
	WriteGaps(&full, list, Options{Unknown: true})
	if got := full.String(); strings.Count(got, "not checked:") != len(list) {
		t.Errorf("got\n%swant every gap", got)
	}
}
