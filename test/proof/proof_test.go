// Package proof_test runs each mistake that deliverylint reports as a small service against real
// servers, and then its repair. The mistake must lose, double or misorder something, and the repair must not.
//
// The library deliverytest makes the runs where it can; see [subject]. A private harness makes the others; see [world].
package proof_test

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

var (
	schedules = flag.Int("schedules", 25, "how many random schedules each mended service has to stand")
	countAll  = flag.Bool("count-wrong", false, "make all runs of the library for a wrong form, and not only the one that shows its harm")
	seed      = flag.Uint64("seed", 1, "the first random schedule")
)

// isLong has the library make all runs for each right form. make test-all sets the variable.
var isLong = os.Getenv("DELIVERYLINT_LONG_TESTS") != ""

// workers returns how many worlds share the schedules of a service. Most of their time they
// wait, but each needs a schema and a broker.
func workers() int { return min(1+*schedules/100, 4) }

// TestMain has more tests run at once than there are processors: they wait.
func TestMain(m *testing.M) {
	flag.Parse()
	servers.SpeedUpBuilds()
	var err error
	shared.dir, err = os.MkdirTemp("", "proof")
	if err := errors.Join(err, flag.Set("test.parallel", "12")); err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(shared.dir)
	m.Run()
}

// A line is what came of a story.
type line struct {
	story *story
	// runs counts those of the faulty service, and failures those in which it did harm.
	runs, failures int
	// ran counts the schedules of the fixed service that came to an end, and wrong those in which it did harm.
	ran, wrong atomic.Int32
}

func TestProof(t *testing.T) {
	l, dir := newLab(t), t.TempDir()
	source, wrong, mended := fixed(t, tool(t)), filepath.Join(dir, "wrong"), filepath.Join(dir, "fixed")
	succeed(t, ".", "go", "build", "-o", wrong, "./services/cmd/service")
	succeed(t, source, "go", "build", "-o", mended, "./services/cmd/service")
	schema := append(servicesSchema(t, source), servicesRows(2))

	var lines []*line
	t.Cleanup(func() { fmt.Print(table(lines)) })
	for _, st := range stories() {
		to := &line{story: &st}
		lines = append(lines, to)
		t.Run("wrong_"+st.name, func(t *testing.T) {
			t.Parallel()
			s := st.subject(schema, wrong)
			if st.needsRelay {
				s.Commands = append(s.Commands, [2]string{mended, idle})
			}
			to.runs, to.failures = s.showHarm(t, st.harm)
		})
		if st.fix == "" {
			continue
		}
		program := mended
		if st.alone != "" {
			program = st.buildFixed(t)
		}
		t.Run("fixed_"+st.name, func(t *testing.T) {
			t.Parallel()
			s := st.subject(schema, program)
			if st.needsRelay {
				s.Commands = append(s.Commands, [2]string{program, idle})
			}
			s.ask(t)
		})
		for i := range workers() {
			t.Run(fmt.Sprintf("random_%s_%d", st.name, i), func(t *testing.T) {
				t.Parallel()
				l.world(t, st.name+strconv.Itoa(i), &st, source).runSchedules(t, to, program, i)
			})
		}
	}
}

// runSchedules runs the share of the random schedules that belongs to a worker.
func (w *world) runSchedules(t *testing.T, to *line, program string, worker int) {
	st := to.story
	calm := w.undisturbed(t, st, program)
	for n := worker; n < *schedules; n += workers() {
		seed := *seed + uint64(n)
		plan := random(rand.New(rand.NewPCG(seed, uint64(len(st.name)))), st, len(calm.counted)+len(calm.relayed))
		if _, o := w.must(t, st, program, plan); !o.right() {
			t.Errorf("-seed %d, %v: %v", seed, plan, o)
			to.wrong.Add(1)
		}
		to.ran.Add(1)
	}
}

// table says what came of the stories that have run.
func table(lines []*line) string {
	var b strings.Builder
	b.WriteString("| rule | service | runs | failed | fixed by | schedules | wrong |\n|---|---|---:|---:|---|---:|---:|\n")
	for _, l := range lines {
		if l.runs == 0 && l.ran.Load() == 0 {
			continue
		}
		fmt.Fprintf(&b, "| %s | %s | %d | %d | ", l.story.rule, l.story.name, l.runs, l.failures)
		if l.story.fix == "" {
			b.WriteString("– | | |\n")
		} else {
			fmt.Fprintf(&b, "%s | %d | %d |\n", l.story.fix, l.ran.Load(), l.wrong.Load())
		}
	}
	return b.String()
}
