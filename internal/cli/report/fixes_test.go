package report

import (
	"bytes"
	"encoding/json"
	"go/token"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
)

// TestOnlySafeFixesAreSuggested covers the formats whose readers apply edits.
func TestOnlySafeFixesAreSuggested(t *testing.T) {
	opts := Options{ReadFile: func(string) ([]byte, error) { return []byte("package p\n"), nil }}
	for _, kind := range []deliverylint.Applicability{deliverylint.ApplicabilitySafe, deliverylint.ApplicabilityUnsafe} {
		r := &deliverylint.Report{Findings: []deliverylint.Finding{{
			Pos:   token.Position{Filename: "a.go", Line: 1, Column: 1},
			Fixes: []deliverylint.Fix{{Applicability: kind, Edits: []deliverylint.Edit{{File: "a.go", Start: 8, End: 9, NewText: "replacement"}}}},
		}}}
		for _, format := range []string{"sarif", "rdjson", "json"} {
			w, err := New(format, opts)
			if err != nil {
				t.Fatal(err)
			}
			var out bytes.Buffer
			if err := w.Write(&out, r); err != nil {
				t.Fatal(err)
			}
			text := out.String()
			if format == "json" {
				var doc struct {
					Findings []struct{ Fixes json.RawMessage }
				}
				if err := json.Unmarshal(out.Bytes(), &doc); err != nil {
					t.Fatal(err)
				}
				text = string(doc.Findings[0].Fixes)
			}
			if got := strings.Contains(text, "replacement"); got != (kind == deliverylint.ApplicabilitySafe) {
				t.Errorf("%s suggests the %v fix: %v", format, kind, got)
			}
		}
	}
}
