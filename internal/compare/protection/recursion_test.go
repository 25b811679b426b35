package protection_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
)

// TestCyclesOfCallbacks checks that a cycle of callbacks ends, and that the write in it or behind it is still compared.
func TestCyclesOfCallbacks(t *testing.T) {
	const write = `db.Exec("UPDATE rooms SET status = 'held' WHERE id = $1 AND status = 'free'", id)`
	for name, src := range map[string]string{
		"a closure calls the one that it replaces": `
			type store struct{ audit func(id string) }
			func (s *store) AuditMore() {
				previous := s.audit
				s.audit = func(id string) { if previous != nil { previous(id) }; db.Exec("INSERT INTO visits (room) VALUES ($1)", id) }
			}
			func (s *store) Hold(id string) { s.audit(id); WRITE }`,
		"a closure calls itself": `
			func Hold(id string) {
				var hold func(id string)
				hold = func(id string) { WRITE; if id != "" { hold(id[1:]); hold(id[2:]) } }
				hold(id)
			}`,
		"two closures call each other": `
			func Hold(id string) {
				var hold, next func(id string)
				hold = func(id string) { WRITE; next(id) }
				next = func(id string) { if id != "" { hold(id[1:]) } }
				next(id)
			}`,
		"a function is given itself": `
			type step func(again step, id string)
			func hold(again step, id string) { WRITE; if id != "" { again(again, id[1:]) } }
			func Hold(id string) { hold(hold, id) }`,
		"a helper is entered again with another callback": `
			func run(task func()) { task() }
			func twice(runner func(func()), task func()) { runner(func() { runner(task) }) }
			func Hold(id string) { twice(run, func() { WRITE }) }`,
		"a helper is given the same helper again": `
			func run(task func()) { task() }
			func apply(runner func(func()), task func()) { runner(task) }
			func Hold(id string) { apply(run, func() { apply(run, func() { WRITE }) }) }`,
	} {
		t.Run(name, func(t *testing.T) {
			flowsWith := func(write string) []protection.Flow {
				return protection.Extract(t.Context(), enginetest.Build(t, strings.Replace(src, "WRITE", write, 1)).Result)
			}
			old := flowsWith(write)
			hasWrite := func(f protection.Flow) bool {
				return strings.HasSuffix(f.Entry, ".Hold") && slices.ContainsFunc(f.Steps, func(s protection.Step) bool { return s.Table == "rooms" })
			}
			if !slices.ContainsFunc(old, hasWrite) {
				t.Error("the flow of Hold lacks the write")
			}
			if lost := failing(t, old, flowsWith(write)); len(lost) > 0 {
				t.Errorf("the same program loses %v", lost)
			}
			if lost := failing(t, old, flowsWith(strings.Replace(write, " AND status = 'free'", "", 1))); !lost["the update of rooms"] {
				t.Errorf("without the condition: got the losses %v", lost)
			}
		})
	}
}
