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
	wired := func(t *testing.T, name string) string {
		pkg := filepath.Join(dir, name, "outbox")
		generateWired(t, pkg, generator.Options{Spec: generator.Spec{DB: "postgres", Driver: "sql"}}, generator.AMQP)
		install(t, pkg, "simulation/wired_test.go")
		return pkg
	}
	t.Run("defaults", func(t *testing.T) { simulate(t, wired(t, "defaults"), "Random|Incidents", 1+*schedules/100) })
	// With small settings, a few rows fill pages and workers, and a schedule needs few polls.
	small := []string{"10 * time.Second", "2 * time.Second", "3 * time.Minute", "12 * time.Second", "250 *", "1000 *", "= 1000", "= 6", "= 64", "= 2"}
	t.Run("wired", func(t *testing.T) {
		pkg := wired(t, "small")
		replaceIn(t, filepath.Join(pkg, "settings.go"), small...)
		simulate(t, pkg, "Random", *schedules)
	})
	t.Run("strict", func(t *testing.T) {
		pkg := wired(t, "strict")
		replaceIn(t, filepath.Join(pkg, "settings.go"), append(small, "strictOrder = false", "strictOrder = true", "maxAttempts = 0", "maxAttempts = 1")...)
		simulate(t, pkg, "Random", 1+*schedules/3)
	})
	t.Run("called", func(t *testing.T) {
		pkg := filepath.Join(dir, "called", "outbox")
		generateWired(t, pkg, generator.Options{Spec: generator.Spec{DB: "postgres", Driver: "sql", Broker: "custom"}})
		install(t, pkg, "simulation/called_test.go")
		simulate(t, pkg, "Random", *schedules)
	})
	t.Run("in order", func(t *testing.T) {
		pkg := filepath.Join(dir, "core", "outbox")
		files, err := generator.Render(generator.Spec{Kind: "outbox", Package: "outbox", DB: "postgres", Driver: "sql", Broker: "custom", Core: true})
		must(t, err)
		write(t, filepath.Join(pkg, files[0].Name), string(files[0].Data))
		install(t, pkg, "simulation/inorder_test.go")
		simulate(t, pkg, "Random|InOrder", *schedules)
	})
	// The simulation must find the faults of the released relays, which lack some of today's declarations.
	released := func(t *testing.T, version string, edits ...string) string {
		for _, name := range []string{"outbox", "dbtx"} {
			must(t, os.CopyFS(filepath.Join(dir, version, name), os.DirFS("../compat/testdata/"+version+"/wired/"+name)))
		}
		pkg := filepath.Join(dir, version, "outbox")
		replaceIn(t, filepath.Join(pkg, "context.go"), "example.org/wired", "example.com/written/"+version)
		install(t, pkg, "simulation/wired_test.go", append(edits, "maxAttempts > 0", "false")...)
		return pkg
	}
	t.Run("release 0.4", func(t *testing.T) {
		simulate(t, released(t, "v4", "brokerUp(", "(", "outage(", "(", "strictOrder", "false"), "KnownFaults", 0)
	})
	t.Run("release 0.6", func(t *testing.T) { simulate(t, released(t, "v6"), "KnownStalls", 0) })
}
