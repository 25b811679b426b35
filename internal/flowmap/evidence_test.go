package flowmap

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

func TestInferredRecoveryIsNotSafe(t *testing.T) {
	for code, want := range map[verdict.Code]Verdict{verdict.Polled: Unknown, verdict.Swept: Unknown, verdict.DeclaredPolled: Safe} {
		var f Flow
		f.answer(&evidence{loss: {new(Builder).reason(code.Reason())}})
		if f.Lost.Verdict != want {
			t.Errorf("%s: lost is %s, want %s", code, f.Lost.Verdict, want)
		}
	}
}
