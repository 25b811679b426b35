package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// An outcome classifies a finding or a labelled bug.
type outcome int

const (
	right      outcome = iota // a function with a finding that matches a bug
	wrong                     // a finding that matches only correct code
	unlabelled                // a finding without a label in code that was read in full
	found                     // a bug that a finding matches
	missed                    // any other bug
	numOutcomes
)

func (o outcome) String() string {
	return [...]string{"right", "wrong", "unlabelled", "found", "missed"}[o]
}

type tally [numOutcomes]int

// A score accumulates the outcomes of modules.
type score struct {
	total      tally
	byAnalyzer map[string]tally
	causes     map[string][]string // for each cause, the analyzer of each miss
	verdicts   build.Totals
	modules    int
	noAnalyzer int       // bugs of a kind that no analyzer checks
	details    io.Writer // receives a line for each bad outcome
}

func newScore(details io.Writer) *score {
	return &score{byAnalyzer: map[string]tally{}, causes: map[string][]string{}, details: details}
}

func (s *score) count(analyzer string, o outcome) {
	t := s.byAnalyzer[analyzer]
	t[o]++
	s.byAnalyzer[analyzer] = t
	s.total[o]++
}

func (s *score) add(m *module, r *build.Report) {
	s.modules++
	if v := r.Verdicts; v != nil {
		s.verdicts.Safe += v.Safe
		s.verdicts.Unsafe += v.Unsafe
		s.verdicts.Unknown += v.Unknown
	}
	s.addFindings(m, r)
	s.addBugs(m, r)
}

func (s *score) addFindings(m *module, r *build.Report) {
	type function struct{ analyzer, file, name string }
	counted := map[function]bool{}
	for _, f := range r.Findings {
		if !m.scored[analyzerOf(f)] {
			continue
		}
		matched := map[isBug]bool{}
		for _, l := range m.labels {
			if l.matches(f) {
				matched[l.Bug] = true
			}
		}
		fn := function{analyzerOf(f), f.File, f.Function}
		reject := func(o outcome) {
			s.count(fn.analyzer, o)
			fmt.Fprintf(s.details, "%s %s %s %s: %s\n", o, m.Repo, m.rooted(f.Position), f.Rule, f.Message)
		}
		switch {
		case matched[true]:
			if !counted[fn] {
				counted[fn] = true
				s.count(fn.analyzer, right)
			}
		case matched[false]:
			reject(wrong)
		case m.Exhaustive && m.contains(m.rooted(f.Position).File):
			reject(unlabelled)
		}
	}
}

func (s *score) addBugs(m *module, r *build.Report) {
	for _, l := range m.labels {
		switch analyzer := l.Rule.analyzer(); {
		case !bool(l.Bug) || l.DupOf != "":
		case analyzer == "":
			s.noAnalyzer++
		case slices.ContainsFunc(r.Findings, l.matches):
			s.count(analyzer, found)
		default:
			cause := "no verdicts in the report"
			if r.Verdicts != nil {
				cause = l.cause(r.Sites)
			}
			s.count(analyzer, missed)
			s.causes[cause] = append(s.causes[cause], analyzer)
			fmt.Fprintf(s.details, "%s %s %s %s [%s]: %s\n", missed, m.Repo, l.Position, l.Rule, cause, l.Why)
		}
	}
}

func (s *score) print(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	row := func(name string, t tally) {
		fmt.Fprintf(w, "%s\t%d\t%d\t%d\t%s\t%d\t%d\t%s\n", name,
			t[right], t[wrong], t[unlabelled], proportion(t[right], t[right]+t[wrong]+t[unlabelled]),
			t[found], t[missed], proportion(t[found], t[found]+t[missed]))
	}
	fmt.Fprintln(w, "rule\tright\twrong\tunlabelled\tprecision\tfound\tmissed\trecall")
	for _, name := range slices.Sorted(maps.Keys(s.byAnalyzer)) {
		row(name, s.byAnalyzer[name])
	}
	row("total", s.total)

	fmt.Fprintf(w, "\nmodules: %d\n", s.modules)
	if s.noAnalyzer > 0 {
		fmt.Fprintf(w, "bugs that no rule checks, not scored: %d\n", s.noAnalyzer)
	}
	if v := s.verdicts; v != (build.Totals{}) {
		fmt.Fprintf(w, "verdicts: %d safe, %d unsafe, %d unknown\n", v.Safe, v.Unsafe, v.Unknown)
	}

	fmt.Fprintln(w, "\nmissed\tcause\trules")
	byFrequency := func(a, b string) int { return cmp.Or(len(s.causes[b])-len(s.causes[a]), cmp.Compare(a, b)) }
	for _, cause := range slices.SortedFunc(maps.Keys(s.causes), byFrequency) {
		fmt.Fprintf(w, "%d\t%s\t%s\n", len(s.causes[cause]), cause, frequencies(s.causes[cause]))
	}
	return w.Flush()
}

// frequencies formats the list a, b, a as "a 2, b 1".
func frequencies(names []string) string {
	count := map[string]int{}
	for _, name := range names {
		count[name]++
	}
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(count)) {
		parts = append(parts, fmt.Sprint(name, " ", count[name]))
	}
	return strings.Join(parts, ", ")
}

// proportion formats k of n as a percentage with its 95% Wilson score interval.
func proportion(k, n int) string {
	if n == 0 {
		return "-"
	}
	const z = 1.96
	p, size := float64(k)/float64(n), float64(n)
	center := p + z*z/(2*size)
	margin := z * math.Sqrt(p*(1-p)/size+z*z/(4*size*size))
	scale := 100 / (1 + z*z/size)
	return fmt.Sprintf("%.1f%% (%.0f-%.0f)", 100*p, max(0, center-margin)*scale, (center+margin)*scale)
}
