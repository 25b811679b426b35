package runner

import (
	"cmp"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/repo"
)

// Stats describes the work of a run. Only -stats prints it, so that timings do not
// affect reports.
type Stats struct {
	// Packages and Functions count those that reach a known library. Read counts all
	// functions with bodies, and Skipped the remaining packages.
	Packages, Functions, Read, Skipped int
	// Limits lists the limits that were reached, sorted by limit and function.
	Limits []LimitHit
	// Phases are the parts of the work, in order.
	Phases []Phase
	// Sizes has an entry for each module of the run.
	Sizes []ModuleSize
}

// A ModuleSize is the size of the module with the given path.
type ModuleSize struct {
	Module string
	Size   repo.Size
}

// A LimitHit is a limit that was reached in the named function.
type LimitHit struct {
	Limit    limit.Limit
	Function string
	// InDriver reports whether the function belongs to a dependency and involves no message.
	InDriver bool
}

// Reached returns the functions in which l was reached.
func (s *Stats) Reached(l limit.Limit) []string {
	var names []string
	for _, hit := range s.Limits {
		if hit.Limit == l {
			names = append(names, hit.Function)
		}
	}
	return names
}

// Phase is one part of the work and how long it took.
type Phase struct {
	Name      string
	Took, CPU time.Duration
}

// A phaseTimer measures consecutive phases.
type phaseTimer struct {
	phases []Phase
	start  time.Time
	cpu    time.Duration
}

func startTimer() *phaseTimer { return &phaseTimer{start: time.Now(), cpu: processCPU()} }

// end records the current phase under the given name and starts the next.
func (t *phaseTimer) end(name string) {
	now, cpu := time.Now(), processCPU()
	t.phases = append(t.phases, Phase{name, now.Sub(t.start), cpu - t.cpu})
	t.start, t.cpu = now, cpu
}

// add sums up the runs of several modules.
func (s *Stats) add(o Stats) {
	s.Packages += o.Packages
	s.Functions += o.Functions
	s.Read += o.Read
	s.Skipped += o.Skipped
	s.Limits = append(s.Limits, o.Limits...)
	slices.SortFunc(s.Limits, func(a, b LimitHit) int {
		return cmp.Or(cmp.Compare(a.Limit, b.Limit), cmp.Compare(a.Function, b.Function))
	})
	s.Limits = slices.Compact(s.Limits)
	for _, p := range o.Phases {
		s.addPhase(p)
	}
}

func (s *Stats) addPhase(p Phase) {
	for i := range s.Phases {
		if s.Phases[i].Name == p.Name {
			s.Phases[i].Took += p.Took
			s.Phases[i].CPU += p.CPU
			return
		}
	}
	s.Phases = append(s.Phases, p)
}
