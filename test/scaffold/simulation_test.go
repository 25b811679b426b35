package scaffold_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	generator "github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

var (
	firstSeed = flag.Int("first-seed", 1, "the first seed of the simulation")
	schedules = flag.Int("schedules", 300, "the number of simulated schedules for each kind of outbox")
)

// TestSimulation runs the generated relays in package simulation.
func TestSimulation(t *testing.T) {
	t.Parallel()
	dir := module(t)
	must(t, os.CopyFS(filepath.Join(dir, "simulation"), os.DirFS("simulation")))
	simulate := func(t *testing.T, pkg, tests string, n int) {
		install(t, pkg, "simulation/schedules_test.go")
		t.Log(run(t, pkg, nil, "go", "test", "-vet=off", "-v", "-cpu=1", "-timeout=0", "-run", tests, fmt.Sprint("-seed=", *firstSeed), fmt.Sprint("-schedules=", n)))
	}
	called := func(t *testing.T, name string) string {
		pkg := filepath.Join(dir, name, "outbox")
		generateCalled(t, pkg, "custom", false)
		install(t, pkg, "simulation/called_test.go")
		return pkg
	}
	t.Run("called", func(t *testing.T) { simulate(t, called(t, "called"), "Random|Incidents", *schedules) })
	t.Run("broken", func(t *testing.T) {
		pkg := called(t, "broken")
		replaceIn(t, filepath.Join(pkg, "sweep.go"), "s.after != 0 && !wasSeen", "false && !wasSeen")
		simulate(t, pkg, "FindsReordering", 0)
	})
	t.Run("in order", func(t *testing.T) {
		pkg := filepath.Join(dir, "core", "outbox")
		files, err := generator.Render(generator.Spec{Kind: "outbox", Package: "outbox", DB: "postgres", Driver: "sql", Broker: "custom", Core: true})
		must(t, err)
		write(t, filepath.Join(pkg, files[0].Name), string(files[0].Data))
		install(t, pkg, "simulation/inorder_test.go")
		simulate(t, pkg, "Random|InOrder", *schedules)
	})
}
