package proof_test

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/result/example/exampletest"
)

func wiredExcerpt(v exampletest.Variant) string { return "wired/" + v.Driver }

// TestWiredVariants is like TestVariants, for the plan that follows scaffold outbox -wire.
func TestWiredVariants(t *testing.T) {
	newLab(t)
	st := story{name: "wired", tables: []string{"orders"}}
	for _, v := range exampletest.WiredVariants() {
		t.Run(v.Driver, func(t *testing.T) {
			t.Parallel()
			dir, programs := t.TempDir(), t.TempDir()
			repairWired(t, v, dir, programs)
			schema := readFiles(t, dir, "schema.sql", "outbox/*.up.sql")
			t.Run("wrong", func(t *testing.T) {
				t.Parallel()
				variantSubject(v, st, schema, filepath.Join(programs, "wrong")).showHarm(t, eventLost)
			})
			t.Run("right", func(t *testing.T) {
				t.Parallel()
				variantSubject(v, st, schema, filepath.Join(programs, "right")).showRepair(t, eventLost)
			})
		})
	}
}

// repairWired commits the wrong form of v in dir, wires it, and follows its plan. It builds the wired
// service into the directory programs, before and after that last step.
func repairWired(t *testing.T, v exampletest.Variant, dir, programs string) {
	render := func(form exampletest.Form) map[string]string {
		files, err := v.RenderWired("variants", form)
		if err != nil {
			t.Fatal(err)
		}
		return files
	}
	copyRequirements(t, dir, "services/consume")
	writeFiles(t, dir, render(exampletest.Wrong))
	commitWrongForm(t, dir)
	succeed(t, dir, tool(t), "scaffold", "outbox", "-wire", "-db", v.DB, "-driver", v.Driver, "-migrations", "none")
	succeed(t, dir, "go", "build", "-o", filepath.Join(programs, "wrong"), ".")

	type step struct{ Text, Code string }
	var report struct {
		Findings []struct{ Plan struct{ Steps []step } }
	}
	if err := json.Unmarshal([]byte(output(t, dir, tool(t), "-f", "json", "./...")), &report); err != nil {
		t.Fatal(err)
	}
	excerpt := printableExcerpts(t)[wiredExcerpt(v)]
	if len(report.Findings) != 1 || !slices.ContainsFunc(report.Findings[0].Plan.Steps, func(s step) bool { return s.Code == excerpt }) {
		t.Errorf("want one plan, which prints %s: %+v", wiredExcerpt(v), report)
	}

	writeFiles(t, dir, map[string]string{"store.go": render(exampletest.Right)["store.go"]})
	succeed(t, dir, "go", "build", "-o", filepath.Join(programs, "right"), ".")
	checkComparison(t, dir)
}
